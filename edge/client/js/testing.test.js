// A Go test in loadtest/e2e runs this file with WEDSYNC_BINARY set.
import assert from 'node:assert/strict'
import { createServer } from 'node:http'
import { once } from 'node:events'
import { test } from 'node:test'
import { clientToken, Wedsync } from './index.js'
import { startNode } from './testing.js'

test('an event is delivered to a webhook', async (t) => {
  const florist = createServer((request, answer) => { request.resume(); answer.end(); florist.emit('told', request.url) })
  florist.listen(0, '127.0.0.1')
  await once(florist, 'listening')
  t.after(() => florist.close())
  const node = await startNode()
  t.after(node.stop)

  const wedsync = new Wedsync(node)
  await wedsync.request('PUT', '/api/integrations/florist', {
    body: {
      vendor: 'webhook', category: 'florist', everybody: true,
      settings: { url: `http://127.0.0.1:${florist.address().port}/hooks`, signature: 'none' },
    },
  })
  await wedsync.request('PUT', '/api/mappings/colours', { body: { pattern: 'couple:**', targets: [{ category: 'florist' }] } })
  const told = once(florist, 'told')
  const { id } = await wedsync.publish({ channels: ['couple:flowers:c1'], type: 'colour.changed', payload: { to: 'yellow' } })
  assert.deepEqual(await told, ['/hooks'])
  const { deliveries } = await wedsync.progress(id, { wait: 60_000 })
  assert.equal(deliveries[0].outcome, 'delivered')
})

test('a client can subscribe only to the channels in its token', async (t) => {
  const node = await startNode()
  t.after(node.stop)
  const listen = async (token, channel) => {
    const stream = await fetch(`${node.url}/connection/uni_http_stream`, { method: 'POST', body: JSON.stringify({ token, subs: { [channel]: {} } }) })
    const { value } = await stream.body.getReader().read()
    return JSON.parse(new TextDecoder().decode(value).split('\n')[0])
  }
  const token = await clientToken(node.tokenKey + '\n', { sub: 'Zoë', channels: ['table:plan:*'] })
  assert.ok((await listen(token, 'table:plan:7')).connect.subs['table:plan:7'])
  assert.equal((await listen(token, 'table:secrets:7')).code, 'channel_not_granted')
  await assert.rejects(clientToken('', { sub: 'Zoë' }), TypeError)
})

test('startNode reports why a node failed to start', async () => {
  await assert.rejects(startNode({ args: ['--set', 'ws.maxClients=many'] }), /ws\.maxClients/)
  await assert.rejects(startNode({ binary: './no-such-program' }), /WEDSYNC_BINARY/)
})
