// Publishes events to wedsync, reports their delivery status, and reads and changes weddings. Runs in Node.js and
// browsers. Types and the methods' documentation are in index.d.ts.

/** @typedef {import('./index.js').Wedsync} Methods */
/** @typedef {Record<string, unknown>} Values */
/** @typedef {{ path?: Values, query?: Values, headers?: Values, body?: unknown, timeout?: number, blobs?: boolean }} AnyOptions */

const maxEvents = 1000 // per request; an event counts once per channel
const maxBytes = 900 * 1024
const maxWait = 30_000 // how long one request waits for deliveries, in milliseconds
const defaultTimeout = 25_000 // a node ends most requests after 20 s
const defaultRequestTimeout = 300_000 // call and request can also reach the slow operations, such as an erasure
const maxTimer = 2 ** 31 - 1 // setTimeout fires immediately for a longer delay

/** The errors of requests that got no complete response. Unlike a caller's mistakes, these are worth retrying. */
const networkErrors = new WeakSet()

/** An error response from the API (RFC 9457). */
export class Problem extends Error {
  constructor(status, body) {
    const { code = '', title = '', detail = '', retryAfter = 0, requestId = '', errors = [] } = body
    super([detail || title || `status ${status}`, ...errors.map((e) => `${e.field}: ${e.reason}`)].join('; ') + ` (${status} ${code})`)
    Object.assign(this, { name: 'Problem', title, detail, requestId, errors })
    this.code = code
    this.status = status
    this.retryAfter = retryAfter
  }
}

/** The Problem for a resource that does not have the expected version. */
export class StaleVersion extends Problem {
  name = 'StaleVersion'
}

export class Wedsync {
  #url
  #key
  #retryFor
  #timeout
  #fetch

  /** @param {import('./index.js').Options} options */
  constructor({ url, key = '', retryFor = 30_000, timeout, fetch = globalThis.fetch }) {
    if (!/^\s*https?:/i.test(url)) throw new TypeError(`invalid url ${show(url)}: use an http or https URL, such as https://wedsync.example.com`)
    this.#url = new URL(url).href.replace(/\/$/, '')
    this.#key = key.trim()
    if (/[^ -~]/.test(this.#key)) throw new TypeError('invalid key: it contains a line break or another character that no API key has')
    this.#retryFor = milliseconds('retryFor', retryFor)
    this.#timeout = timeout === undefined ? undefined : milliseconds('timeout', timeout, 1)
    this.#fetch = (url, init) => fetch(url, init)
  }

  /** Publishes an event on all of its channels. Resolves once the event is stored durably. */
  publish(event) {
    const body = complete(event)
    return this.#repeat(() => this.#send('POST', '/api/events', { body }))
  }

  /** Publishes events in as few requests as possible. Returns one result per event, in the same order. */
  async publishAll(events) {
    const all = events.map(complete)
    const results = []
    while (results.length < all.length) {
      results.push(...(await this.#publishBatch(firstOf(all.slice(results.length)))))
    }
    return results
  }

  /** Returns the status of an event's deliveries. Waits up to `wait` milliseconds for pending deliveries to finish. */
  async progress(id, { wait = 0 } = {}) {
    const end = Date.now() + milliseconds('wait', wait)
    for (;;) {
      const left = Math.min(Math.max(end - Date.now(), 0), maxWait)
      const timeout = left + (this.#timeout ?? defaultTimeout)
      const now = await this.#call('GET', '/api/events/{id}', { path: { id }, query: { wait: `${left}ms` }, timeout })
      if (now.settled || Date.now() >= end) return now
    }
  }

  /** @type {Methods['wedding']} */
  async wedding(id) {
    return narrowed(this.#call('GET', '/api/weddings/{id}', { path: { id } }))
  }

  /** @type {Methods['weddings']} */
  async weddings(filter = {}) {
    return this.#call('GET', '/api/weddings', { query: { ...given(filter), owner: filter.owner } }) // an empty owner must not mean everybody
  }

  /** @type {Methods['allWeddings']} */
  async *allWeddings(filter = {}) {
    yield* allPages(filter.after, (after) => this.weddings({ ...filter, after }))
  }

  /**
   * @param {string} id
   * @param {import('./index.js').WeddingChanges} body
   * @param {import('./index.js').PatchOptions} [options]
   */
  async patchWedding(id, body, options) {
    return this.#call('PATCH', '/api/weddings/{id}', { path: { id }, body, ...editing(options) })
  }

  /** @type {Methods['schedule']} */
  async schedule(id) {
    return this.#call('GET', '/api/weddings/{id}/schedule', { path: { id } })
  }

  /** @type {Methods['item']} */
  async item(id, item) {
    return this.#call('GET', '/api/weddings/{id}/schedule/{item}', { path: { id, item } })
  }

  /** @type {Methods['setItem']} */
  async setItem(id, body, options) {
    return narrowed(this.#call('PUT', '/api/weddings/{id}/schedule/{item}', { path: { id, item: body.id }, body, ...editing(options) }))
  }

  /** @type {Methods['changeItem']} */
  async changeItem(id, item, body, options) {
    return narrowed(this.#call('PATCH', '/api/weddings/{id}/schedule/{item}', { path: { id, item }, body, ...editing(options) }))
  }

  /** @type {Methods['editItems']} */
  async editItems(id, items, options) {
    return narrowed(this.#call('PATCH', '/api/weddings/{id}/schedule', { path: { id }, body: { items }, ...editing(options) }))
  }

  /** @type {Methods['removeItem']} */
  async removeItem(id, item, options) {
    return this.editItems(id, { [item]: null }, options)
  }

  /** @type {Methods['runLate']} */
  async runLate(id, body, { version, dryRun } = {}) {
    return narrowed(this.#call('PUT', '/api/weddings/{id}/delay', { path: { id }, body, ...editing({ version, dryRun }) }))
  }

  /** @type {Methods['participants']} */
  async participants(id) {
    return narrowed((await this.#call('GET', '/api/weddings/{id}/participants', { path: { id } })).items)
  }

  /** @type {Methods['setParticipant']} */
  async setParticipant(id, body, options) {
    return narrowed(this.#call('PUT', '/api/weddings/{id}/participants/{participant}', { path: { id, participant: body.id }, body, query: notifying(options) }))
  }

  /** @type {Methods['removeParticipant']} */
  async removeParticipant(id, participant, options) {
    await this.#call('DELETE', '/api/weddings/{id}/participants/{participant}', { path: { id, participant }, query: notifying(options) })
  }

  /** @type {Methods['undoConflict']} */
  async undoConflict(id, fact, { value } = {}) {
    return narrowed(this.#call('POST', '/api/weddings/{id}/conflicts/{fact}/undo', { path: { id, fact }, query: given({ value }) }))
  }

  /** @type {Methods['acceptProposal']} */
  async acceptProposal(id, fact, { value } = {}) {
    return narrowed(this.#call('POST', '/api/weddings/{id}/conflicts/{fact}/accept', { path: { id, fact }, query: given({ value }) }))
  }

  /** @type {Methods['dismissConflict']} */
  async dismissConflict(id, fact) {
    await this.#call('DELETE', '/api/weddings/{id}/conflicts/{fact}', { path: { id, fact } })
  }

  /** @type {Methods['reviewWedding']} */
  async reviewWedding(id) {
    return this.#call('POST', '/api/weddings/{id}/review', { path: { id } })
  }

  /** @type {Methods['reviewWeddings']} */
  async reviewWeddings() {
    return this.#call('POST', '/api/review')
  }

  /** @type {Methods['recipients']} */
  async recipients(id) {
    return this.#call('GET', '/api/weddings/{id}/recipients', { path: { id } })
  }

  /** @type {Methods['confirm']} */
  async confirm(id, row, body = {}) {
    return this.#call('POST', '/api/weddings/{id}/recipients/{row}/confirm', { path: { id, row }, body })
  }

  /** @type {Methods['remarks']} */
  async remarks(id) {
    return (await this.#call('GET', '/api/weddings/{id}/remarks', { path: { id } })).items
  }

  /** @type {Methods['readRemarks']} */
  async readRemarks(id, body = {}) {
    await this.#call('POST', '/api/weddings/{id}/remarks/read', { path: { id }, body })
  }

  /** @type {Methods['withdrawDecline']} */
  async withdrawDecline(id, row) {
    return this.#call('DELETE', '/api/weddings/{id}/recipients/{row}/decline', { path: { id, row } })
  }

  /** @type {Methods['noteTold']} */
  async noteTold(id, row) {
    await this.#call('POST', '/api/weddings/{id}/recipients/{row}/told', { path: { id, row } })
  }

  /** @type {Methods['twins']} */
  async twins(id) {
    return (await this.#call('GET', '/api/weddings/{id}/twins', { path: { id } })).items
  }

  /** @type {Methods['mergeWedding']} */
  async mergeWedding(id, duplicate) {
    await this.#call('POST', '/api/weddings/{id}/merge', { path: { id }, body: { duplicate } })
  }

  /** @type {Methods['deleteWedding']} */
  async deleteWedding(id) {
    await this.#call('DELETE', '/api/weddings/{id}', { path: { id } })
  }

  /** @type {Methods['askAgain']} */
  async askAgain(id, row) {
    return this.#call('POST', '/api/weddings/{id}/recipients/{row}/ask', { path: { id, row } })
  }

  /** @type {Methods['setAddress']} */
  async setAddress(id, row, body) {
    return this.#call('PUT', '/api/weddings/{id}/recipients/{row}/address', { path: { id, row }, body })
  }

  /** @type {Methods['contacts']} */
  async contacts({ search, owner = {}, limit, after } = {}) {
    const variables = Object.entries(owner).map((pair) => pair.join('='))
    return narrowed(this.#call('GET', '/api/contacts', { query: given({ q: search, owner: variables.join(','), limit, after }) }))
  }

  /** @type {Methods['allContacts']} */
  async *allContacts(filter = {}) {
    yield* allPages(filter.after, (after) => this.contacts({ ...filter, after }))
  }

  /** @type {Methods['contact']} */
  async contact(id) {
    return narrowed(this.#call('GET', '/api/contacts/{id}', { path: { id } }))
  }

  /** @type {Methods['createContact']} */
  async createContact(body) {
    return narrowed(this.#call('POST', '/api/contacts', { body }))
  }

  /** @type {Methods['changeContact']} */
  async changeContact(id, body, { revision } = {}) {
    return narrowed(this.#call('PATCH', '/api/contacts/{id}', { path: { id }, body, headers: ifMatch(revision) }))
  }

  /** @type {Methods['removeContact']} */
  async removeContact(id) {
    await this.#call('DELETE', '/api/contacts/{id}', { path: { id } })
  }

  /** @type {Methods['position']} */
  async position(name) {
    const { offset, epoch } = await this.#call('GET', '/api/channels/{name}/history', { path: { name }, query: { limit: 1 } })
    return { offset, epoch }
  }

  /** @type {Methods['weddingHistory']} */
  async weddingHistory(id) {
    return (await this.#call('GET', '/api/weddings/{id}/history', { path: { id } })).items
  }

  /** @type {Methods['preflight']} */
  async preflight({ days = 7 } = {}) {
    return this.#call('GET', '/api/preflight', { query: { days } })
  }

  /** @type {Methods['publishPreflight']} */
  async publishPreflight({ days = 7 } = {}) {
    return this.#call('POST', '/api/preflight', { query: { days } })
  }

  /**
   * @param {string} method
   * @param {string} route
   * @param {AnyOptions} [options]
   */
  async call(method, route, { timeout = this.#timeout ?? defaultRequestTimeout, ...options } = {}) {
    return this.#perform(method, route, { ...options, timeout: milliseconds('timeout', timeout, 1), blobs: true })
  }

  /**
   * Like call, for the operations that respond quickly and with JSON.
   * @type {Methods['call']}
   */
  #call = /** @type {any} */ (this.#perform)

  /**
   * Calls an operation, with retries. Each attempt of a write has the same idempotency key.
   * @param {string} method
   * @param {string} route
   * @param {AnyOptions} [options]
   */
  async #perform(method, route, { path = {}, query = {}, headers = {}, ...options } = {}) {
    const target = pathOf(route, path)
    const hasKey = Object.keys(texts(headers)).some((name) => name.toLowerCase() === 'idempotency-key')
    const mayRepeatWrite = method !== 'GET' && !query.dryRun && this.#retryFor > 0
    const key = mayRepeatWrite && !hasKey ? newID() : undefined
    const request = { ...options, query: texts(query), headers: { ...texts(headers), ...texts({ 'Idempotency-Key': key }) } }
    /** @type {Problem | undefined} The error of an attempt that may have succeeded, and so caused a later one's refusal. */
    let unknown
    const attempt = () =>
      this.#send(method, target, request).catch((err) => {
        if (err instanceof Problem && err.code === 'log_unavailable') unknown = err
        throw err
      })
    try {
      return await this.#repeat(attempt)
    } catch (err) {
      if (!(err instanceof Problem)) throw err
      const deleted = err.status === 404 && method === 'DELETE'
      if (unknown && (deleted || err.status === 412)) throw unknown
      throw err.status === 412 ? new StaleVersion(err.status, err) : err
    }
  }

  /**
   * Sends one API request, without retries. Throws a Problem for an error response. See /api/openapi.json.
   * @param {string} method
   * @param {string} path
   * @param {import('./index.js').RequestOptions} [options]
   */
  async request(method, path, { timeout = this.#timeout ?? defaultRequestTimeout, ...options } = {}) {
    return this.#send(method, path, { ...options, timeout: milliseconds('timeout', timeout, 1) })
  }

  /**
   * @param {string} method
   * @param {string} path
   * @param {import('./index.js').RequestOptions & { blobs?: boolean }} [options] With blobs, a response need not be JSON.
   */
  async #send(method, path, { query = {}, body, headers = {}, timeout = this.#timeout ?? defaultTimeout, blobs = false } = {}) {
    const search = new URLSearchParams(query).toString()
    const isJSON = body !== undefined && !(body instanceof Blob)
    const init = {
      method,
      headers: {
        ...(this.#key && { Authorization: `Bearer ${this.#key}` }),
        ...(isJSON && { 'Content-Type': 'application/json' }),
        ...headers,
      },
      body: isJSON ? JSON.stringify(body) : body,
    }
    const { ok, status, text = '', blob } = await this.#exchange(this.#url + path + (search && `?${search}`), init, timeout, blobs)
    if (blob) return blob
    if (ok) return text === '' ? undefined : JSON.parse(text)
    throw new Problem(status, parsed(text))
  }

  /** Sends a request and reads the whole response within the timeout. */
  async #exchange(url, init, timeout, blobs) {
    const controller = new AbortController()
    const { signal } = controller
    const expire = () => controller.abort(new DOMException(`${init.method} ${url}: no response within ${timeout} ms`, 'TimeoutError'))
    const timer = setTimeout(expire, Math.min(timeout, maxTimer))
    try {
      const response = await this.#fetch(url, { ...init, signal })
      const { ok, status } = response
      if (blobs && ok && isFile(response)) return { ok, status, blob: await response.blob() }
      return { ok, status, text: await response.text() }
    } catch (caught) {
      const err = signal.aborted ? signal.reason : caught
      if (signal.aborted || err instanceof TypeError) networkErrors.add(err)
      throw err
    } finally {
      clearTimeout(timer)
    }
  }

  async #publishBatch(batch) {
    const results = []
    let left = batch.map((_, i) => i)
    try {
      await this.#repeat(async () => {
        const { items } = await this.#send('POST', '/api/events', { body: { events: left.map((i) => batch[i]) } })
        items.forEach((item, i) => (results[left[i]] = item))
        left = left.filter((i) => results[i].error?.retryAfter > 0)
        if (left.length > 0) throw new Problem(results[left[0]].error.status, results[left[0]].error)
      })
    } catch (err) {
      if (results.length === 0) throw err // otherwise each result carries its own error
    }
    return results
  }

  async #repeat(what) {
    const end = Date.now() + this.#retryFor
    for (let pause = 100; ; pause = Math.min(2 * pause, 5000)) {
      try {
        return await what()
      } catch (err) {
        const wait = Math.max(pause / 2 + (Math.random() * pause) / 2, 1000 * (err instanceof Problem ? err.retryAfter : 0))
        const again = err instanceof Problem ? err.retryAfter > 0 || [502, 503, 504].includes(err.status) : networkErrors.has(Object(err))
        if (!again || Date.now() + wait > end) throw err
        await new Promise((resolve) => setTimeout(resolve, wait))
      }
    }
  }
}

/**
 * Creates the token that a browser or phone connects with. It is valid for an hour unless exp is set. The key is one of
 * the node's ws.tokenKeys, or the contents of the ws.key file in its data directory. Never send the key to a client.
 */
export async function clientToken(key, claims) {
  if (!key?.trim()) throw new TypeError('a token needs a signing key')
  const bytes = (text) => new TextEncoder().encode(text)
  const text = [{ alg: 'HS256', typ: 'JWT' }, completeClaims(claims)].map((part) => base64url(bytes(JSON.stringify(part)))).join('.')
  const hmac = await crypto.subtle.importKey('raw', bytes(key.trim()), { name: 'HMAC', hash: 'SHA-256' }, false, ['sign'])
  return `${text}.${base64url(new Uint8Array(await crypto.subtle.sign('HMAC', hmac, bytes(text))))}`
}

/** Fills in the default times, and throws a TypeError for a claim that the node would reject or misread. */
function completeClaims(given) {
  const now = Math.floor(Date.now() / 1000)
  const claims = { ...given, sub: idText('sub', given.sub), iat: given.iat ?? now, exp: given.exp ?? now + 3600 }
  for (const name of ['iat', 'exp', 'nbf']) {
    const time = claims[name] ?? now
    // JSON turns NaN into null, which means no expiry, and a time in milliseconds is thousands of years away.
    if (typeof time !== 'number' || !(time > 0 && time < 1e11)) {
      throw new TypeError(`invalid ${name} ${show(time)}: use seconds since the Unix epoch, such as ${now}`)
    }
  }
  for (const name of ['channels', 'publish', 'presence']) {
    const list = claims[name] ?? []
    if (!Array.isArray(list) || list.some((channel) => typeof channel !== 'string')) {
      throw new TypeError(`invalid ${name} ${show(list)}: use an array of channel names or patterns`)
    }
  }
  if (typeof (claims.subs ?? {}) !== 'object' || Array.isArray(claims.subs)) {
    throw new TypeError(`invalid subs ${show(claims.subs)}: use an object such as { 'couple:updates:c1': {} }`)
  }
  if (claims.weddingViewer?.owner) {
    const owner = Object.entries(claims.weddingViewer.owner).map(([name, id]) => [name, idText(`weddingViewer.owner.${name}`, id)])
    claims.weddingViewer = { ...claims.weddingViewer, owner: Object.fromEntries(owner) }
  }
  return claims
}

/** Returns an ID as the string that the node requires. Databases often return IDs as integers. */
function idText(name, id) {
  if ((typeof id === 'string' && id !== '') || typeof id === 'bigint' || Number.isSafeInteger(id)) return String(id)
  throw new TypeError(`invalid ${name} ${show(id)}: use a non-empty string or an integer`)
}

/** Returns a duration option, or throws a TypeError. A string or NaN would otherwise make the wait endless. */
function milliseconds(name, value, least = -Infinity) {
  if (typeof value === 'number' && value >= least) return value
  throw new TypeError(`invalid ${name} ${show(value)}: use a positive number of milliseconds, such as 10000`)
}

/** Formats a value for an error message. */
const show = (value) => (typeof value === 'string' || Array.isArray(value) ? JSON.stringify(value) : String(value))

/**
 * Fills in a route's variables. fetch would resolve a segment such as .. to another path.
 * @param {string} route
 * @param {Values} values
 */
function pathOf(route, values) {
  return route.replace(/\{(\w+)\}/g, (_, name) => {
    const id = String(values[name] ?? '')
    if (['', '.', '..'].includes(id)) throw new RangeError(`${JSON.stringify(values[name])} is not an ID; set ${name} in ${route}`)
    return encodeURIComponent(id)
  })
}

/**
 * Returns parameters as strings, without those that are undefined or null.
 * @param {Values} values
 */
function texts(values) {
  return Object.fromEntries(Object.entries(values).flatMap(([name, value]) => (value === undefined || value === null ? [] : [[name, String(value)]])))
}

/**
 * Returns a filter without its empty values.
 * @template {Values} T
 * @param {T} filter
 */
function given(filter) {
  return /** @type {Partial<T>} */ (Object.fromEntries(Object.entries(filter).filter(([, value]) => value)))
}

/** @param {number | undefined} version */
const ifMatch = (version) => ({ 'If-Match': version === undefined ? undefined : `"${version}"` })

/**
 * Returns the parameters of a change of a wedding.
 * @param {import('./index.js').PatchOptions} [options]
 */
function editing({ version, dryRun, together, combine, messages, confirm } = {}) {
  const audience = confirm && (confirm.join(',') || '-')
  return { query: given({ dryRun, together, combine, messages, confirm: audience }), headers: ifMatch(version) }
}

/** @param {import('./index.js').ParticipantOptions} [options] */
const notifying = ({ notify } = {}) => ({ notify: notify === undefined ? undefined : /** @type {const} */ (`${notify}`) })

/**
 * Marks a result of which index.d.ts knows more than the OpenAPI document, such as that a stored contact has an ID.
 * @type {(result: unknown) => any}
 */
const narrowed = (result) => result

/** @param {Response} response */
const isFile = (response) => !/json/.test(response.headers.get('Content-Type') ?? 'json')

/**
 * Iterates over the items of a list, from the page after the cursor first.
 * @template T
 * @param {string | undefined} first
 * @param {(after: string | undefined) => Promise<{ items: T[], next?: string }>} page
 */
async function* allPages(first, page) {
  for (let after = first; ; ) {
    const { items, next } = await page(after)
    yield* items
    if (!next) return
    after = next
  }
}

/** @param {Uint8Array} bytes */
const base64url = (bytes) => bytes.toBase64({ alphabet: 'base64url', omitPadding: true })

/** Returns as many leading events as fit in one request, and always at least one. */
function firstOf(events) {
  const encoder = new TextEncoder()
  let [count, size] = [0, 0]
  const end = events.findIndex((event, i) => {
    count += Math.max(event.channels.length, 1)
    size += encoder.encode(JSON.stringify(event)).length + 1
    return i > 0 && (count > maxEvents || size > maxBytes)
  })
  return end < 0 ? events : events.slice(0, end)
}

/** Fills in the payload and the ID, which the node uses to deduplicate retries. */
const complete = (event) => ({ ...event, id: event.id ?? newID(), payload: event.payload ?? {} })

/** Returns a UUIDv7 (RFC 9562, section 5.7). Its timestamp lets the log find the event faster. */
function newID() {
  const b = crypto.getRandomValues(new Uint8Array(16))
  for (let i = 0, ms = Date.now(); i < 6; i++) b[i] = Math.floor(ms / 2 ** (40 - 8 * i)) % 256
  b[6] = (b[6] & 0x0f) | 0x70
  b[8] = (b[8] & 0x3f) | 0x80
  const hex = b.toHex()
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-')
}

function parsed(text) {
  try {
    return JSON.parse(text) ?? {}
  } catch {
    return { detail: `unexpected response: ${JSON.stringify(text.slice(0, 200))}` }
  }
}
