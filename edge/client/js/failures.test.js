// A Go test in edge/client runs this file. It needs no node.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { test } from 'node:test'
import { clientToken, Wedsync } from './index.js'

const url = 'https://wedsync.example.com' // never called: these tests replace fetch
const event = { channels: ['menu:c1'], type: 'menu.changed' }
const claimsOf = async (claims) => JSON.parse(Buffer.from((await clientToken('key', claims)).split('.')[1], 'base64url'))
const silence = (signal) => new Promise((_, reject) => signal.addEventListener('abort', () => reject(new Error('aborted'))))

test('a token expires after an hour unless exp has a value', async () => {
  for (const more of [{}, { exp: undefined }, { exp: null, iat: undefined }]) {
    const { iat, exp } = await claimsOf({ sub: 'ana', ...more })
    assert.equal(exp - iat, 3600)
  }
  assert.equal((await claimsOf({ sub: 'ana', exp: 4102444800 })).exp, 4102444800)
})

test('integer IDs in a token become strings', async () => {
  for (const id of [0, 31, 2n ** 60n, '007']) {
    const { sub, weddingViewer } = await claimsOf({ sub: id, weddingViewer: { owner: { supplierId: id } } })
    assert.deepEqual([sub, weddingViewer.owner.supplierId], [`${id}`, `${id}`])
  }
})

test('invalid claims are not signed', async () => {
  const invalid = {
    exp: [NaN, Infinity, 0, '1h', new Date(), Date.now()],
    nbf: [Date.now()],
    sub: [undefined, '', 1.5, 2 ** 60, {}],
    channels: ['menu:c1', [undefined]],
    subs: [['menu:c1'], 'menu:c1'],
    weddingViewer: [{ owner: { supplierId: undefined } }],
  }
  for (const [name, values] of Object.entries(invalid)) {
    for (const value of values) {
      await assert.rejects(clientToken('key', { sub: 'ana', [name]: value }), { name: 'TypeError', message: new RegExp(`^invalid ${name}`) })
    }
  }
})

test('invalid options are rejected', async () => {
  for (const option of [{ url: 'localhost:8080' }, { url: undefined }, { key: 'a\nb' }, { retryFor: '2000' }, { retryFor: NaN }, { timeout: 0 }]) {
    assert.throws(() => new Wedsync({ url, ...option }), new RegExp(`TypeError: invalid ${Object.keys(option)[0]}`))
  }
  await assert.rejects(new Wedsync({ url, fetch: assert.fail }).progress('e1', { wait: '1000' }), /invalid wait/)
})

test("a caller's mistake is not retried", async () => {
  const wedsync = new Wedsync({ url, fetch: assert.fail })
  let encoded = 0
  const payload = { toJSON: () => ({ portions: BigInt(++encoded) }) }
  await assert.rejects(wedsync.publish({ ...event, payload }), /BigInt/)
  await assert.rejects(wedsync.patchWedding('c1', payload), /BigInt/)
  assert.equal(encoded, 2)
})

test('a timeout and a network error are retried with the same ID', async () => {
  const ids = []
  const fetch = async (_, { body, signal }) => {
    ids.push(JSON.parse(body).id)
    if (ids.length === 1) await silence(signal)
    if (ids.length === 2) throw new TypeError('fetch failed')
    return new Response(body)
  }
  const { id } = await new Wedsync({ url, timeout: 20, retryFor: Infinity, fetch }).publish(event)
  assert.deepEqual(ids, [id, id, id])
})

test('the timeout ends a request whose response or body never comes', async (t) => {
  const server = createServer((request, response) => request.method === 'GET' && response.write('{')).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.after(() => server.close().closeAllConnections())
  const wedsync = new Wedsync({ url: `http://127.0.0.1:${server.address().port}`, timeout: 100, retryFor: 0 })
  const calls = [wedsync.publish(event), wedsync.publishAll([event]), wedsync.wedding('c1'), wedsync.askAgain('c1', 'p1'), wedsync.request('GET', '/api')]
  await Promise.all(calls.map((call) => assert.rejects(call, { name: 'TimeoutError', message: /within 100 ms/ })))
})

test('there are default timeouts, and waiting for deliveries extends them', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] })
  const wedsync = new Wedsync({ url, retryFor: 0, fetch: (_, { signal }) => silence(signal) })
  const calls = [
    [wedsync.publish(event), 25_000],
    [wedsync.progress('e1', { wait: 10_000 }), 35_000],
    [wedsync.request('GET', '/api'), 300_000],
    [wedsync.request('GET', '/api', { timeout: 7 }), 7],
  ]
  t.mock.timers.tick(300_000)
  await Promise.all(calls.map(([call, timeout]) => assert.rejects(call, new RegExp(`within ${timeout} ms`))))
})

test('a retry is not refused because of its first attempt', async () => {
  for (const [method, code, second, status] of [
    ['PATCH', 'log_unavailable', 412, 503],
    ['DELETE', 'log_unavailable', 404, 503],
    ['GET', 'log_unavailable', 404, 404],
    ['PATCH', 'shutting_down', 412, 412],
  ]) {
    const responses = [Response.json({ code }, { status: 503 }), Response.json({}, { status: second })]
    const wedsync = new Wedsync({ url, fetch: async () => responses.shift() })
    await assert.rejects(wedsync.call(method, '/api/weddings/{id}', { path: { id: 'c1' } }), { status })
    assert.equal(responses.length, 0)
  }
})
