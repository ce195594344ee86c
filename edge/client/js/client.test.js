// A Go test in edge/api runs this file against the node at WEDSYNC_URL, and drops the first responses.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Problem, Wedsync } from './index.js'

const wedsync = new Wedsync({ url: process.env.WEDSYNC_URL + '/', key: process.env.WEDSYNC_KEY })

test('publishes an event on several channels once, even if responses are lost', async () => {
  const { id, channels } = await wedsync.publish({ channels: ['js:1', 'js:2'], type: 'ceremony.moved', weddingId: 'c1', payload: { to: '16:00' } })
  assert.deepEqual(channels.map((c) => c.channel), ['js:1', 'js:2'])
  assert.ok(channels[0].duplicate)
  const { settled, deliveries } = await wedsync.progress(id, { wait: 60_000 })
  assert.ok(settled)
  assert.equal(deliveries[0].outcome, 'delivered')
})

test('publishes more events than fit in one request, with one result each', async () => {
  const events = Array.from({ length: 1500 }, (_, n) => ({ channels: ['js:3'], type: n === 7 ? 'No type' : 'a.b', payload: { n } }))
  const results = await wedsync.publishAll(events)
  assert.equal(results.length, 1500)
  assert.equal(results[7].error.code, 'type_invalid')
  const places = results.filter((r) => !r.error).map((r) => r.channels[0].seq)
  assert.deepEqual(places, places.toSorted((a, b) => a - b))
})

test('throws a Problem for an error response', async () => {
  await assert.rejects(wedsync.publish({ channels: ['js:*'], type: 'a.b' }), (err) => err instanceof Problem && err.status === 422 && err.code === 'channel_wildcard')
  await assert.rejects(wedsync.request('GET', '/api/nothing'), { code: 'not_found' })
})
