// Publishes events to wedsync, reports their delivery status, and reads and changes weddings. Runs in Node.js and
// browsers. Types are in index.d.ts.

const maxEvents = 1000 // per request; an event counts once per channel
const maxBytes = 900 * 1024
const maxWait = 30_000 // how long one request waits for deliveries, in milliseconds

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

/** The Problem for a wedding that does not have the expected version. */
export class StaleVersion extends Problem {
  name = 'StaleVersion'
}

export class Wedsync {
  #url
  #key
  #retryFor
  #fetch

  constructor({ url, key = '', retryFor = 30_000, fetch = globalThis.fetch }) {
    this.#url = new URL(url).href.replace(/\/$/, '')
    this.#key = key.trim()
    this.#retryFor = retryFor
    this.#fetch = (url, init) => fetch(url, init)
  }

  /** Publishes an event on all of its channels. Resolves once the event is stored durably. */
  publish(event) {
    const body = complete(event)
    return this.#repeat(() => this.request('POST', '/api/events', { body }))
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
    const end = Date.now() + wait
    for (;;) {
      const left = Math.min(Math.max(end - Date.now(), 0), maxWait)
      const query = { wait: `${left}ms` }
      const now = await this.#repeat(() => this.request('GET', `/api/events/${encodeURIComponent(id)}`, { query }))
      if (now.settled || Date.now() >= end) return now
    }
  }

  /** Returns the wedding with an ID or alias. */
  wedding(id) {
    return this.#repeat(() => this.request('GET', weddingPath(id)))
  }

  /** Returns one page of weddings, ordered by start. */
  weddings(filter = {}) {
    const query = Object.fromEntries(Object.entries(filter).filter(([, value]) => value))
    return this.#repeat(() => this.request('GET', '/api/weddings', { query }))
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
   * @param {{ version?: number, dryRun?: boolean }} [options]
   */
  async patchWedding(id, changes, { version, dryRun = false } = {}) {
    const options = { body: changes, ...(dryRun && { query: { dryRun: 'true' } }), ...(version !== undefined && { headers: { 'If-Match': `"${version}"` } }) }
    try {
      return await this.#repeat(() => this.request('PATCH', weddingPath(id), options))
    } catch (err) {
      throw err instanceof Problem && err.status === 412 ? new StaleVersion(err.status, err) : err
    }
  }

  /** Returns a wedding's participants. */
  async participants(wedding) {
    return (await this.#repeat(() => this.request('GET', weddingPath(wedding, 'participants')))).items
  }

  /** Adds or updates a participant. */
  setParticipant(wedding, participant) {
    return this.#repeat(() => this.request('PUT', weddingPath(wedding, 'participants', participant.id), { body: participant }))
  }

  /** Removes a participant. It is not retried. */
  async removeParticipant(wedding, id) {
    await this.request('DELETE', weddingPath(wedding, 'participants', id))
  }

  /** Hides the conflict about a fact until its values change. It is not retried. */
  async dismissConflict(wedding, fact) {
    await this.request('DELETE', weddingPath(wedding, 'conflicts', fact))
  }

  /** Returns who has which of a wedding's facts. */
  recipients(wedding) {
    return this.#repeat(() => this.request('GET', weddingPath(wedding, 'recipients')))
  }

  /** Records an answer that a person gave by phone. Throws a StaleVersion if answer.version is outdated. It is not retried. */
  async confirm(wedding, recipient, answer = {}) {
    try {
      return await this.request('POST', weddingPath(wedding, 'recipients', recipient, 'confirm'), { body: answer })
    } catch (err) {
      throw err instanceof Problem && err.status === 412 ? new StaleVersion(err.status, err) : err
    }
  }

  /** Sends a participant the current facts now. It is not retried. */
  async askAgain(wedding, participant) {
    return this.request('POST', weddingPath(wedding, 'recipients', participant, 'ask'))
  }

  /** Corrects or adds a participant's address, and asks again. It is not retried. */
  async setAddress(wedding, participant, address) {
    return this.request('PUT', weddingPath(wedding, 'recipients', participant, 'address'), { body: address })
  }

  /** Returns the latest changes of a wedding's facts, newest first. */
  async weddingHistory(wedding) {
    return (await this.#repeat(() => this.request('GET', weddingPath(wedding, 'history')))).items
  }

  /** Checks the weddings from today until some days later. */
  preflight({ days = 7 } = {}) {
    return this.#repeat(() => this.request('GET', '/api/preflight', { query: { days: String(days) } }))
  }

  /** Checks the upcoming weddings and publishes the result as an event. It is not retried. */
  publishPreflight({ days = 7 } = {}) {
    return this.request('POST', '/api/preflight', { query: { days: String(days) } })
  }

  /**
   * Sends one API request, without retries. Throws a Problem for an error response. See /api/openapi.json.
   * @param {string} method
   * @param {string} path
   * @param {{ query?: Record<string, string>, body?: unknown, headers?: Record<string, string> }} [options]
   */
  async request(method, path, { query = {}, body, headers = {} } = {}) {
    const search = new URLSearchParams(query).toString()
    const answer = await this.#fetch(this.#url + path + (search && `?${search}`), {
      method,
      headers: {
        ...(this.#key && { Authorization: `Bearer ${this.#key}` }),
        ...(body !== undefined && { 'Content-Type': 'application/json' }),
        ...headers,
      },
      body: body === undefined ? undefined : JSON.stringify(body),
    })
    const text = await answer.text()
    if (answer.ok) return text === '' ? undefined : JSON.parse(text)
    throw new Problem(answer.status, parsed(text))
  }

  async #publishBatch(batch) {
    const results = []
    let left = batch.map((_, i) => i)
    try {
      await this.#repeat(async () => {
        const { items } = await this.request('POST', '/api/events', { body: { events: left.map((i) => batch[i]) } })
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
        const again = err instanceof Problem ? err.retryAfter > 0 || [502, 503, 504].includes(err.status) : err instanceof TypeError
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
  if (!key?.trim() || !claims.sub) throw new TypeError('a token needs a signing key and a sub claim')
  const now = Math.floor(Date.now() / 1000)
  const bytes = (text) => new TextEncoder().encode(text)
  const text = [{ alg: 'HS256', typ: 'JWT' }, { iat: now, exp: now + 3600, ...claims }].map((part) => base64url(bytes(JSON.stringify(part)))).join('.')
  const hmac = await crypto.subtle.importKey('raw', bytes(key.trim()), { name: 'HMAC', hash: 'SHA-256' }, false, ['sign'])
  return `${text}.${base64url(new Uint8Array(await crypto.subtle.sign('HMAC', hmac, bytes(text))))}`
}

/** Returns the path of a wedding or of one of its parts. fetch would resolve a segment such as .. to another path. */
function weddingPath(...segments) {
  for (const s of segments) {
    if ([undefined, null, '', '.', '..'].includes(s)) throw new RangeError(`${JSON.stringify(s)} is not an ID`)
  }
  return `/api/weddings/${segments.map((s) => encodeURIComponent(s)).join('/')}`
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
