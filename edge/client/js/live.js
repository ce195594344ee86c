// Values that follow wedsync's live channels. This module imports nothing, so a page can load it without a bundler.

/** @typedef {import('./live.js').LiveClient} LiveClient */
/** @typedef {import('./live.js').Snapshot<any>} Snapshot */
/** @typedef {import('./live.js').Store<any>} Store */
/** @typedef {import('./index.js').ListedWedding} ListedWedding */
/** @typedef {{ code: number, reason: string }} Ending */
/** @typedef {(value: any, payload: any) => any} Reducer */

/** @type {typeof import('./live.js').liveWedding} */
export function liveWedding(client, id) {
  return sharedStore(client, `wedsync:wedding:${checkID(id)}`, replace)
}

/** @type {typeof import('./live.js').liveRecipients} */
export function liveRecipients(client, id) {
  return sharedStore(client, `wedsync:recipients:${checkID(id)}`, replace)
}

/** @type {typeof import('./live.js').liveWeddings} */
export function liveWeddings(client, { from, to, upcoming } = {}) {
  if (upcoming && (from || to)) throw new TypeError('upcoming cannot be combined with from or to')
  if (upcoming) return sharedStore(client, 'wedsync:weddings:upcoming', updateList)
  const dates = (to ? [from || '0001-01-01', to] : [from]).filter(Boolean)
  for (const date of dates) {
    if (!/^\d{4}-\d\d-\d\d$/.test(`${date}`)) throw new TypeError(`from and to must be dates such as '2027-06-12', not ${date}`)
  }
  return sharedStore(client, ['wedsync:weddings', ...dates].join(':'), updateList)
}

/** @param {unknown} id */
function checkID(id) {
  const valid = typeof id === 'string' ? id !== '' : Number.isSafeInteger(id)
  if (!valid) throw new TypeError(`a wedding's id must be a non-empty string or an integer, not '${id}'`)
  return id
}

/** @type {Reducer} */
const replace = (_, payload) => payload

/** @type {Reducer} */
function updateList(list, { reset, items, removed = [], more = false }) {
  const outdated = new Set([...removed, ...items.map((row) => row.id)])
  const kept = reset ? [] : list.items.filter((row) => !outdated.has(row.id))
  return { items: [...kept, ...items].sort(compareRows), more }
}

/** @type {(a: ListedWedding, b: ListedWedding) => number} */
function compareRows(a, b) {
  const seconds = (row) => (row.start ? Math.floor(Date.parse(row.start) / 1000) : Number.MAX_SAFE_INTEGER)
  return seconds(a) - seconds(b) || (a.id < b.id ? -1 : 1)
}

/**
 * @typedef {object} Connection
 * @property {LiveClient} client
 * @property {Map<string, Store>} stores A client can have only one subscription to a channel, so its callers share a store.
 * @property {Set<(error: Ending) => void>} watchers They are called when the client gives up.
 * @property {Ending} [error] Why the client has given up, until it connects again.
 */

/** @type {WeakMap<LiveClient, Connection>} */
const connections = new WeakMap()

/** The SDK's code for a disconnect or an unsubscribe that the application has called. */
const CALLED = 0

/** @param {LiveClient} client */
function newConnection(client) {
  /** @type {Connection} */
  const connection = { client, stores: new Map(), watchers: new Set() }
  client.on?.('connecting', () => { connection.error = undefined })
  client.on?.('disconnected', (/** @type {Ending} */ { code, reason }) => {
    if (code === CALLED) return
    connection.error = { code, reason }
    for (const notify of connection.watchers) notify({ code, reason })
  })
  connections.set(client, connection)
  return connection
}

/** @type {(client: LiveClient, channel: string, reduce: Reducer) => Store} */
function sharedStore(client, channel, reduce) {
  const connection = connections.get(client) ?? newConnection(client)
  const store = connection.stores.get(channel) ?? newStore(connection, channel, reduce)
  connection.stores.set(channel, store)
  return store
}

/** @type {Snapshot} */
const loading = Object.freeze({ status: 'loading' })

/** Returns the milliseconds until an ended store subscribes again. Nothing announces that access has returned. @param {number} failures */
const retryDelay = (failures) => Math.min(500 * 2 ** failures, 30_000) * (0.5 + Math.random() / 2)

/** @type {(connection: Connection, channel: string, reduce: Reducer) => Store} */
function newStore(connection, channel, reduce) {
  const { client } = connection
  const listeners = new Set()
  let snapshot = loading
  let subscription
  let failures = 0
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let retry

  /** @param {Snapshot} next */
  function set(next) {
    snapshot = next
    for (const notify of listeners) notify()
  }

  /** @param {'live' | 'offline'} status */
  function setStatus(status) {
    if (snapshot.value && snapshot.status !== status) set({ status, value: snapshot.value })
  }

  // Each attempt gets a new subscription, because a used one is not sent an unchanged wedding again.
  function subscribe() {
    subscription = client.newSubscription(channel)
    subscription.on('publication', ({ data }) => {
      failures = 0
      set({ status: 'live', value: reduce(snapshot.value, data.payload) })
    })
    subscription.on('subscribing', () => setStatus('offline'))
    subscription.on('subscribed', () => setStatus('live'))
    subscription.on('unsubscribed', (/** @type {Ending} */ { code, reason }) => {
      if (code !== CALLED) end({ code, reason })
    })
    subscription.subscribe()
  }

  function unsubscribe() {
    clearTimeout(retry)
    subscription.unsubscribe()
    client.removeSubscription(subscription)
  }

  /** Drops the value, and subscribes again later. The store stays ended until a value arrives. @param {Ending} error */
  function end(error) {
    unsubscribe()
    retry = setTimeout(subscribe, retryDelay(failures++))
    retry.unref?.() // it must not keep Node.js running
    if (snapshot.error?.code !== error.code) set({ status: 'ended', error })
  }

  function open() {
    connection.watchers.add(end)
    if (connection.error) snapshot = { status: 'ended', error: connection.error }
    subscribe()
  }

  function close() {
    connection.watchers.delete(end)
    unsubscribe()
    snapshot = loading
    failures = 0
  }

  return {
    subscribe(listener) {
      if (listeners.size === 0) open()
      const notify = () => listener(snapshot)
      listeners.add(notify)
      if (snapshot.status === 'ended') queueMicrotask(() => listeners.has(notify) && notify()) // no change may follow
      return () => {
        if (listeners.delete(notify) && listeners.size === 0) close()
      }
    },
    getSnapshot: () => snapshot,
    getServerSnapshot: () => loading,
  }
}
