// Publishes events to wedsync, reports their delivery status, and reads and changes weddings. Runs in Node.js and
// browsers. Types are in index.d.ts.

const maxEvents = 1000 // per request; an event counts once per channel
const maxBytes = 900 * 1024
const maxWait = 30_000 // how long one request waits for deliveries, in milliseconds
const defaultTimeout = 25_000 // a node ends most requests after 20 s
const defaultRequestTimeout = 300_000 // request can also call the slow operations, such as an erasure
const maxTimer = 2 ** 31 - 1 // setTimeout fires immediately for a longer delay

/** The errors of requests that got no complete response. Unlike a caller's mistakes, these are worth retrying. */
const networkErrors = new WeakSet()

/** An error response from the API (RFC 9457). */
export class Problem extends Error {
  constructor(status, body) {
    const { code = '', title = '', detail = '', retryAfter = 0, requestId = '', errors = [] } = body
    super([detail || title || `status ${status}`, ...errors.map((e) => `${e.field}: ${e.reason}`)].join('; ') + ` (${status} ${code})`)
    Object.assign(this, { name: 'Problem', code, title, detail, requestId, errors })
    this.status = status
    this.retryAfter = retryAfter
  }
}

/** The Problem for a wedding or a contact that does not have the expected version. */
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
      const query = { wait: `${left}ms` }
      const timeout = left + (this.#timeout ?? defaultTimeout)
      const now = await this.#repeat(() => this.#send('GET', `/api/events/${encodeURIComponent(id)}`, { query, timeout }))
      if (now.settled || Date.now() >= end) return now
    }
  }

  /** Returns the wedding with an ID or alias. */
  wedding(id) {
    return this.#repeat(() => this.#send('GET', weddingPath(id)))
  }

  /** Returns one page of weddings, ordered by start. */
  weddings(filter = {}) {
    const query = Object.fromEntries(Object.entries(filter).filter(([, value]) => value))
    return this.#repeat(() => this.#send('GET', '/api/weddings', { query }))
  }

  /** Iterates over the weddings on all pages. */
  async *allWeddings(filter = {}) {
    for (let after = filter.after; ; ) {
      const { items, next } = await this.weddings({ ...filter, after })
      yield* items
      if (!next) return
      after = next
    }
  }

  /**
   * Changes a wedding's facts, and creates the wedding if there is none. Throws a StaleVersion if version is outdated.
   * @param {string} id
   * @param {object} changes
   * @param {{ version?: number, dryRun?: boolean, confirm?: string[] }} [options]
   */
  async patchWedding(id, changes, options) {
    return this.#edit('PATCH', weddingPath(id), changes, options)
  }

  /** @type {import('./index.js').Wedsync['schedule']} */
  async schedule(wedding) {
    return this.#repeat(() => this.#send('GET', weddingPath(wedding, 'schedule')))
  }

  /** @type {import('./index.js').Wedsync['item']} */
  async item(wedding, id) {
    return this.#repeat(() => this.#send('GET', weddingPath(wedding, 'schedule', id)))
  }

  /** @type {import('./index.js').Wedsync['setItem']} */
  async setItem(wedding, item, options) {
    return this.#edit('PUT', weddingPath(wedding, 'schedule', item.id), item, options)
  }

  /** @type {import('./index.js').Wedsync['changeItem']} */
  async changeItem(wedding, id, changes, options) {
    return this.#edit('PATCH', weddingPath(wedding, 'schedule', id), changes, options)
  }

  /** @type {import('./index.js').Wedsync['editItems']} */
  async editItems(wedding, items, options) {
    return this.#edit('PATCH', weddingPath(wedding, 'schedule'), { items }, options)
  }

  /** @type {import('./index.js').Wedsync['removeItem']} */
  removeItem(wedding, id, options) {
    return this.editItems(wedding, { [id]: null }, options)
  }

  /** @type {import('./index.js').Wedsync['runLate']} */
  async runLate(wedding, delay, options) {
    return this.#edit('PUT', weddingPath(wedding, 'delay'), delay, options)
  }

  /**
   * @param {string} method
   * @param {string} path
   * @param {object} changes
   * @param {{ version?: number, dryRun?: boolean, confirm?: string[] }} [options]
   */
  async #edit(method, path, changes, { version, dryRun = false, confirm } = {}) {
    const query = { ...(dryRun && { dryRun: 'true' }), ...(confirm && { confirm: confirm.join(',') || '-' }) }
    const options = { body: changes, ...((dryRun || confirm) && { query }), ...(version !== undefined && { headers: { 'If-Match': `"${version}"` } }) }
    try {
      return await this.#repeat(() => this.#send(method, path, options))
    } catch (err) {
      throw err instanceof Problem && err.status === 412 ? new StaleVersion(err.status, err) : err
    }
  }

  /** Returns a wedding's participants. */
  async participants(wedding) {
    return (await this.#repeat(() => this.#send('GET', weddingPath(wedding, 'participants')))).items
  }

  /**
   * Adds or updates a participant.
   * @param {string} wedding
   * @param {{ id: string }} participant
   * @param {{ notify?: boolean }} [options]
   */
  setParticipant(wedding, participant, { notify } = {}) {
    return this.#repeat(() => this.#send('PUT', weddingPath(wedding, 'participants', participant.id), { body: participant, ...notifyQuery(notify) }))
  }

  /**
   * Removes a participant. It is not retried.
   * @param {string} wedding
   * @param {string} id
   * @param {{ notify?: boolean }} [options]
   */
  async removeParticipant(wedding, id, { notify } = {}) {
    await this.#send('DELETE', weddingPath(wedding, 'participants', id), notifyQuery(notify))
  }

  /**
   * Restores the value that a change has overwritten. Throws a StaleVersion if value is not the conflict's otherValue.
   * It is not retried.
   * @param {string} wedding
   * @param {string} fact
   * @param {{ value?: string }} [options]
   */
  undoConflict(wedding, fact, { value } = {}) {
    return this.#settle(wedding, fact, 'undo', value)
  }

  /**
   * Sets the value that was proposed for a fact, and any that were proposed with it. Otherwise it is like undoConflict.
   * @param {string} wedding
   * @param {string} fact
   * @param {{ value?: string }} [options]
   */
  acceptProposal(wedding, fact, { value } = {}) {
    return this.#settle(wedding, fact, 'accept', value)
  }

  /**
   * @param {string} wedding
   * @param {string} fact
   * @param {'undo' | 'accept'} action
   * @param {string | undefined} value
   */
  async #settle(wedding, fact, action, value) {
    try {
      return await this.#send('POST', weddingPath(wedding, 'conflicts', fact, action), value ? { query: { value } } : {})
    } catch (err) {
      throw err instanceof Problem && err.status === 412 ? new StaleVersion(err.status, err) : err
    }
  }

  /** Hides the conflict about a fact until its values change, or else the problems with that name. It is not retried. */
  async dismissConflict(wedding, fact) {
    await this.#send('DELETE', weddingPath(wedding, 'conflicts', fact))
  }

  /** Marks a wedding as reviewed after a restore, which resumes its reminders. It is not retried. */
  async reviewWedding(wedding) {
    return this.#send('POST', weddingPath(wedding, 'review'))
  }

  /** Marks all weddings as reviewed after a restore. It is not retried. */
  async reviewWeddings() {
    return this.#send('POST', '/api/review')
  }

  /** Returns who has which of a wedding's facts. */
  recipients(wedding) {
    return this.#repeat(() => this.#send('GET', weddingPath(wedding, 'recipients')))
  }

  /** Records an answer that a person gave by phone. Throws a StaleVersion if answer.version is outdated. It is not retried. */
  async confirm(wedding, recipient, answer = {}) {
    try {
      return await this.#send('POST', weddingPath(wedding, 'recipients', recipient, 'confirm'), { body: answer })
    } catch (err) {
      throw err instanceof Problem && err.status === 412 ? new StaleVersion(err.status, err) : err
    }
  }

  /**
   * Returns what people have written about a wedding.
   * @param {string} wedding
   */
  async remarks(wedding) {
    return (await this.#repeat(() => this.#send('GET', weddingPath(wedding, 'remarks')))).items
  }

  /**
   * Marks remarks as read. It is not retried.
   * @param {string} wedding
   * @param {{ upTo?: number, row?: string }} [which]
   */
  async readRemarks(wedding, which = {}) {
    await this.#send('POST', weddingPath(wedding, 'remarks', 'read'), { body: which })
  }

  /**
   * Withdraws a person's decline on their behalf. It is not retried.
   * @param {string} wedding
   * @param {string} recipient
   */
  async withdrawDecline(wedding, recipient) {
    return this.#send('DELETE', weddingPath(wedding, 'recipients', recipient, 'decline'))
  }

  /**
   * Notes that the planner has told a removed or misinformed supplier whether she is needed. It is not retried.
   * @param {string} wedding
   * @param {string} recipient
   */
  async noteTold(wedding, recipient) {
    await this.#send('POST', weddingPath(wedding, 'recipients', recipient, 'told'))
  }

  /**
   * Returns the weddings with the same agency, the same names and nearly the same date.
   * @param {string} wedding
   */
  async twins(wedding) {
    return (await this.#repeat(() => this.#send('GET', weddingPath(wedding, 'twins')))).items
  }

  /**
   * Merges a duplicate into a wedding, which keeps its values. It is not retried.
   * @param {string} wedding
   * @param {string} duplicate
   */
  async mergeWedding(wedding, duplicate) {
    await this.#send('POST', weddingPath(wedding, 'merge'), { body: { duplicate } })
  }

  /**
   * Deletes a wedding that was entered by mistake. It is not retried.
   * @param {string} wedding
   */
  async deleteWedding(wedding) {
    await this.#send('DELETE', weddingPath(wedding))
  }

  /** Sends a participant or their system the current facts now. It is not retried. */
  async askAgain(wedding, participant) {
    return this.#send('POST', weddingPath(wedding, 'recipients', participant, 'ask'))
  }

  /** Corrects or adds a participant's address, and asks again. It is not retried. */
  async setAddress(wedding, participant, address) {
    return this.#send('PUT', weddingPath(wedding, 'recipients', participant, 'address'), { body: address })
  }

  /** @type {import('./index.js').Wedsync['contacts']} */
  contacts({ search, owner = {}, limit, after } = {}) {
    const given = { q: search, owner: Object.entries(owner).map((pair) => pair.join('=')).join(','), limit, after }
    const query = Object.fromEntries(Object.entries(given).flatMap(([name, value]) => (value ? [[name, String(value)]] : [])))
    return this.#repeat(() => this.#send('GET', '/api/contacts', { query }))
  }

  /** @type {import('./index.js').Wedsync['allContacts']} */
  async *allContacts(filter = {}) {
    for (let after = filter.after; ; ) {
      const { items, next } = await this.contacts({ ...filter, after })
      yield* items
      if (!next) return
      after = next
    }
  }

  /** @type {import('./index.js').Wedsync['contact']} */
  contact(id) {
    return this.#repeat(() => this.#send('GET', pathOf('contacts', id)))
  }

  /** @type {import('./index.js').Wedsync['createContact']} */
  createContact(contact) {
    const headers = { 'Idempotency-Key': newID() }
    return this.#repeat(() => this.#send('POST', '/api/contacts', { body: contact, headers }))
  }

  /** @type {import('./index.js').Wedsync['changeContact']} */
  async changeContact(id, changes, { revision } = {}) {
    const headers = { 'Idempotency-Key': newID(), ...(revision !== undefined && { 'If-Match': `"${revision}"` }) }
    try {
      return await this.#repeat(() => this.#send('PATCH', pathOf('contacts', id), { body: changes, headers }))
    } catch (err) {
      throw err instanceof Problem && err.status === 412 ? new StaleVersion(err.status, err) : err
    }
  }

  /** @type {import('./index.js').Wedsync['removeContact']} */
  async removeContact(id) {
    await this.#send('DELETE', pathOf('contacts', id))
  }

  /** Returns a channel's current position. A client that subscribes from it receives every later event. */
  async position(channel) {
    const { offset, epoch } = await this.#repeat(() => this.#send('GET', `/api/channels/${encodeURIComponent(channel)}/history`, { query: { limit: '1' } }))
    return { offset, epoch }
  }

  /** Returns the latest changes of a wedding's facts, newest first. */
  async weddingHistory(wedding) {
    return (await this.#repeat(() => this.#send('GET', weddingPath(wedding, 'history')))).items
  }

  /** Checks the weddings from today until some days later. */
  preflight({ days = 7 } = {}) {
    return this.#repeat(() => this.#send('GET', '/api/preflight', { query: { days: String(days) } }))
  }

  /** Checks the upcoming weddings and publishes the result as an event. It is not retried. */
  publishPreflight({ days = 7 } = {}) {
    return this.#send('POST', '/api/preflight', { query: { days: String(days) } })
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
   * @param {import('./index.js').RequestOptions} [options]
   */
  async #send(method, path, { query = {}, body, headers = {}, timeout = this.#timeout ?? defaultTimeout } = {}) {
    const search = new URLSearchParams(query).toString()
    const init = {
      method,
      headers: {
        ...(this.#key && { Authorization: `Bearer ${this.#key}` }),
        ...(body !== undefined && { 'Content-Type': 'application/json' }),
        ...headers,
      },
      body: body === undefined ? undefined : JSON.stringify(body),
    }
    const { ok, status, text } = await this.#exchange(this.#url + path + (search && `?${search}`), init, timeout)
    if (ok) return text === '' ? undefined : JSON.parse(text)
    throw new Problem(status, parsed(text))
  }

  /** Sends a request and reads the whole response within the timeout. */
  async #exchange(url, init, timeout) {
    const controller = new AbortController()
    const { signal } = controller
    const expire = () => controller.abort(new DOMException(`${init.method} ${url}: no response within ${timeout} ms`, 'TimeoutError'))
    const timer = setTimeout(expire, Math.min(timeout, maxTimer))
    try {
      const response = await this.#fetch(url, { ...init, signal })
      return { ok: response.ok, status: response.status, text: await response.text() }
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

/** Returns the path of a wedding or of one of its parts. */
const weddingPath = (...segments) => pathOf('weddings', ...segments)

/**
 * Returns a path below /api. fetch would resolve a segment such as .. to another path.
 * @param {string[]} segments
 */
function pathOf(...segments) {
  for (const s of segments) {
    if ([undefined, null, '', '.', '..'].includes(s)) throw new RangeError(`${JSON.stringify(s)} is not an ID`)
  }
  return `/api/${segments.map((s) => encodeURIComponent(s)).join('/')}`
}

const base64url = (bytes) => btoa(Array.from(bytes, (b) => String.fromCharCode(b)).join('')).replace(/[+/=]/g, (c) => ({ '+': '-', '/': '_' })[c] ?? '')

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
  const hex = Array.from(b, (x) => x.toString(16).padStart(2, '0')).join('')
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-')
}

function parsed(text) {
  try {
    return JSON.parse(text) ?? {}
  } catch {
    return { detail: `unexpected response: ${JSON.stringify(text.slice(0, 200))}` }
  }
}

/** @param {boolean | undefined} notify */
function notifyQuery(notify) {
  return notify === undefined ? {} : { query: { notify: String(notify) } }
}
