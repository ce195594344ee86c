// A Go test in loadtest/e2e runs this file with WEDSYNC_BINARY set.
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { Wedsync } from '../../edge/client/js/index.js'
import { startNode } from '../../edge/client/js/testing.js'

test('the outbox example loses, repeats and reorders nothing', async (t) => {
  const database = await mkdtemp(join(tmpdir(), 'outbox-'))
  t.after(() => rm(database, { recursive: true }))
  const node = await startNode()
  t.after(node.stop)
  const admin = new Wedsync(node)
  const { key } = await admin.request('POST', '/api/keys', { body: { name: 'backend', scopes: ['channels:publish', 'deliveries:read'] } })
  const env = { ...process.env, DATABASE: database, WEDSYNC_URL: node.url, WEDSYNC_KEY: key }

  const history = async (channel) => (await admin.request('GET', `/api/channels/${channel}/history`)).events.map((e) => e.event)
  const hours = async (channel) => (await history(channel)).map((e) => new Date(e.payload.ceremonyTime).getUTCHours())
  let committed
  for (const [step, couple, supplier] of [
    ['crash after the commit', [], []],
    ['crash before the commit', [], []],
    ['crash after the publish', [11], [11]],
    ['crash after the first channel', [11, 12], [11]],
    ['finish', [11, 12, 13, 14], [11, 12, 13, 14]],
  ]) {
    const app = promisify(execFile)(process.execPath, ['outbox-app.mjs', step], { env })
    await (step === 'finish' ? app : assert.rejects(app, (err) => err.signal === 'SIGKILL'))
    committed ??= new Date()
    assert.deepEqual([await hours('couple:updates:c1'), await hours('supplier:dashboard:42')], [couple, supplier], step)
  }
  const old = (await history('couple:updates:c1')).map((e) => new Date(e.occurredAt) <= committed)
  assert.deepEqual(old, [true, true, true, false], 'occurredAt is the time of the change')
})
