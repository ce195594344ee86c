// A Go test in cmd/wedsync runs this file against the node at WEDSYNC_URL.
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { clientToken, Wedsync } from './index.js'
import { liveRecipients, liveWedding, liveWeddings } from './live.js'

const require = createRequire(new URL('../../../loadtest/js/', import.meta.url))
const { Centrifuge } = require('centrifuge')
const { WEDSYNC_URL: url, WEDSYNC_KEY: key, WEDSYNC_TOKEN_KEY: tokenKey } = process.env
const wedsync = new Wedsync({ url, key })
const year = new Date().getFullYear() + 1

const connect = (t, weddingViewer) => connectWith(t, () => clientToken(tokenKey, { sub: 'u1', channels: ['wedsync:**'], weddingViewer }))

function connectWith(t, getToken) {
  const client = new Centrifuge(`${url.replace('http', 'ws')}/connection/websocket`, { getToken, timeout: 60_000 })
  t.after(() => client.disconnect())
  client.connect()
  return client
}

/** Returns the first snapshot that meets a condition. Its listener stays, and keeps the store open. */
function until({ subscribe, getSnapshot }, wanted) {
  return new Promise((resolve) => {
    const check = () => wanted(getSnapshot()) && resolve(getSnapshot())
    subscribe(check)
    check()
  })
}

const shows = (store, value) => until(store, (snapshot) => isDeepStrictEqual(snapshot, { status: 'live', value }))

test("a supplier's list equals the API's, also after time offline", async (t) => {
  const client = connect(t, { owner: { supplierId: 7 } })
  const store = liveWeddings(client)
  async function expect(...ids) {
    const { items } = await wedsync.weddings({ owner: 'supplierId=7' })
    assert.deepEqual(items.map((row) => row.id), ids)
    return (await shows(store, { items, more: false })).value.items
  }
  await expect()
  const starts = { open: undefined, west: `${year}-05-04T09:00:00-07:00`, east: `${year}-05-04T18:00:00+09:00`, day: `${year}-05-04` }
  for (const [id, start] of Object.entries(starts)) {
    await wedsync.patchWedding(id, { couple: `Couple ${id}`, start })
    await wedsync.setParticipant(id, { id: '7' })
  }
  const [unchanged] = await expect('day', 'east', 'west', 'open')
  await wedsync.patchWedding('east', { start: `${year}-06-01` })
  assert.equal((await expect('day', 'west', 'east', 'open'))[0], unchanged)

  client.disconnect()
  assert.equal(store.getSnapshot().status, 'offline')
  await wedsync.removeParticipant('day', '7')
  await wedsync.patchWedding('west', { status: 'cancelled' })
  client.connect()
  const [west, east, open] = await expect('west', 'east', 'open')
  await shows(liveWeddings(client, { to: `${year}-05-31` }), { items: [west], more: false })
  await shows(liveWeddings(client, { from: `${year}-06-01` }), { items: [east], more: false })
  await wedsync.patchWedding('east', { start: `${year - 2}-12-01`, past: true })
  await shows(liveWeddings(client, { upcoming: true }), { items: [west, open], more: false })
})

test('a wedding is shared, can be opened again, and follows the access to it', async (t) => {
  await wedsync.patchWedding('solo', { couple: 'Uma & Kai' })
  await wedsync.setParticipant('solo', { id: '9' })
  await shows(liveRecipients(connect(t, { planner: true }), 'solo'), await wedsync.recipients('solo'))

  const client = connect(t, { owner: { supplierId: 9 } })
  const store = liveWedding(client, 'solo')
  assert.equal(liveWedding(client, 'solo'), store)
  store.subscribe(() => {})() // as React's strict mode does
  let stop
  await new Promise((resolve) => (stop = store.subscribe(resolve)))
  assert.equal(store.getSnapshot(), store.getSnapshot())
  stop()
  assert.deepEqual([client.subscriptions(), store.getSnapshot()], [{}, { status: 'loading' }])

  await until(store, ({ value }) => value?.couple === 'Uma & Kai')
  await wedsync.removeParticipant('solo', '9')
  const { value, error } = await until(store, ({ status }) => status === 'ended')
  assert.deepEqual([value, error.code], [undefined, 2100])
  await wedsync.setParticipant('solo', { id: '9' })
  await until(store, ({ value }) => value?.couple === 'Uma & Kai')
})

test('a final disconnect ends every store, until the client connects again', async (t) => {
  await wedsync.patchWedding('final', { couple: 'Noa & Eli' })
  const client = connectWith(t, () => clientToken(tokenKey, { sub: 'u2', channels: ['wedsync:**'], weddingViewer: { planner: true } }))
  const [store, later] = [liveWedding(client, 'final'), liveRecipients(client, 'final')]
  const bystander = liveWedding(connect(t, { planner: true }), 'final')
  const [live] = await Promise.all([store, bystander].map((one) => until(one, ({ value }) => value)))

  await wedsync.call('POST', '/api/users/{user}/disconnect', { path: { user: 'u2' } })
  const ended = await until(store, ({ status }) => status === 'ended')
  assert.deepEqual([ended.value, ended.error.code, bystander.getSnapshot().status], [undefined, 3503, 'live'])
  assert.deepEqual(await new Promise((resolve) => later.subscribe(resolve)), ended)

  client.connect()
  await shows(store, live.value)
  await until(later, ({ status }) => status === 'live')
})

test('a store resumes when a later token covers it', async (t) => {
  let channels = ['wedsync:wedding:*']
  const getToken = () => clientToken(tokenKey, { sub: 'u3', channels, weddingViewer: { owner: { supplierId: 'nobody1' } } })
  const client = connectWith(t, getToken)
  const store = liveWeddings(client)
  assert.equal((await until(store, ({ status }) => status === 'ended')).error.code, 103)
  channels = ['wedsync:weddings']
  client.disconnect()
  client.setToken(await getToken())
  client.connect()
  await shows(store, { items: [], more: false })
})

test('a number keeps its couple after a reconnect', async (t) => {
  const enter = async (weddingId, coupleId, coupleName) => {
    const { id } = await wedsync.publish({ channels: [`couple:updates:${coupleId}`], type: 'timeline.updated', weddingId, payload: { coupleId, coupleName } })
    await wedsync.progress(id, { wait: 30_000 })
  }
  await enter('30', '31', 'Ida & Jo')
  const client = connect(t, { planner: true })
  const store = liveWedding(client, 31)
  const before = await until(store, ({ value }) => value)
  client.disconnect()
  await enter('31', '32', 'Max & Noor')
  await wedsync.patchWedding('30', { guestCount: 40 })
  client.connect()
  assert.equal((await until(store, ({ value }) => value !== before.value)).value.couple, 'Ida & Jo')
})

const readManual = (page) => readFile(new URL(`../../../docs/${page}`, import.meta.url), 'utf8')

test("the manual's tokens open every list", async (t) => {
  for (const page of ['build/clients.md', 'build/agencies.md', 'example/server.js']) {
    const [, patterns] = (await readManual(page)).match(/channels"?(?::| =) (\[['"]wedsync:.*?\])/)
    const claims = { sub: 'u4', channels: JSON.parse(patterns.replaceAll("'", '"')), weddingViewer: { owner: { coupleId: 'solo' } } }
    const client = connectWith(t, () => clientToken(tokenKey, claims))
    for (const dates of [{}, { upcoming: true }, { from: `${year}-01-01`, to: `${year}-12-31` }]) {
      const { error } = await until(liveWeddings(client, dates), ({ status }) => status !== 'loading')
      assert.equal(error, undefined, page)
    }
  }
})

test("the manual's getToken outlasts a 502, and the list shows which weddings are off", async (t) => {
  const start = `${year}-07-03`
  for (const [id, change] of Object.entries({ m1: { guestCount: 9 }, m2: { status: 'cancelled' }, m3: { start: null } })) {
    await wedsync.patchWedding(id, { couple: id, start })
    await wedsync.setParticipant(id, { id: '42' })
    await wedsync.patchWedding(id, change)
  }
  const token = await clientToken(tokenKey, { sub: 'u5', channels: ['wedsync:**'], weddingViewer: { owner: { supplierId: '42' } } })
  const responses = [new Response('Bad Gateway', { status: 502 }), new Response(token)]
  const [script] = (await readManual('build/clients.md')).match(/async function getToken.*?^}/ms)
  const getToken = new Function('fetch', `return ${script}`)(async () => responses.shift())
  const { value } = await until(liveWeddings(connectWith(t, getToken), { upcoming: true }), ({ status }) => status === 'live')
  const rows = value.items.map((w) => [w.couple, w.status, w.postponed ? 'postponed' : w.start])
  assert.deepEqual(rows, [['m1', 'planned', start], ['m2', 'cancelled', start], ['m3', 'planned', 'postponed']])
})

test("the manual's subscription prints an event", async (t) => {
  const channel = 'supplier:dashboard:42'
  const client = connectWith(t, () => clientToken(tokenKey, { sub: 'u6', channels: [channel] }))
  const [, script] = (await readManual('build/clients.md')).match(/## Follow events.*?```js\n(.*?)```/s)
  const { promise: printed, resolve } = Promise.withResolvers()
  new Function('client', 'console', script)(client, { log: (type, payload) => type === 'note.added' && resolve(payload) })
  await client.getSubscription(channel).ready()
  await wedsync.publish({ channels: [channel], type: 'note.added', payload: { text: 'Bring umbrellas' } })
  assert.deepEqual(await printed, { text: 'Bring umbrellas' })
})

test('mistakes are reported', async (t) => {
  const client = connect(t)
  assert.throws(() => liveWedding(client, undefined), /not 'undefined'/)
  assert.throws(() => liveWeddings(client, { from: new Date() }), /2027-06-12/)
  assert.throws(() => liveWeddings(client, { upcoming: true, to: '2030-01-01' }), /combined/)
  const { error } = await until(liveWeddings(client), ({ status }) => status === 'ended')
  assert.match(error.reason, /weddingViewer/)
})
