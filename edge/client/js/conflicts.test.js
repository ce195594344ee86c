// A Go test in cmd/wedsync runs this file against the node at WEDSYNC_URL, on which a venue owns the fact place.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { StaleVersion, Wedsync } from './index.js'

const { WEDSYNC_URL: url, WEDSYNC_KEY: key } = process.env
const wedsync = new Wedsync({ url, key })
const inDays = (/** @type {number} */ days) => `${new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10)}T15:00:00+02:00`

test("undoes a supplier's move", async () => {
  await wedsync.request('PATCH', '/api/settings', { body: { movedBy: 'anyone' } }) // otherwise the move is only a proposal
  const start = inDays(3)
  await wedsync.patchWedding('wedding:8', { couple: 'Mei & Olu', start })
  await wedsync.setParticipant('wedding:8', { id: '42' })
  const created = await wedsync.request('POST', '/api/keys', { body: { name: 'noor', scopes: ['weddings:read', 'weddings:write'], owner: { supplierId: '42' } } })
  await new Wedsync({ url, key: created.key }).patchWedding('8', { start: inDays(4000) })

  const { conflicts, problems } = await wedsync.wedding('wedding:8')
  assert.deepEqual([conflicts[0].participant, problems[0].kind], ['42', 'unlikely_date'])
  assert.equal((await wedsync.preflight()).weddings[0].movedFrom, start)
  await assert.rejects(wedsync.undoConflict('8', 'start', { value: inDays(2) }), StaleVersion)
  assert.equal((await wedsync.undoConflict('8', 'start', { value: conflicts[0].otherValue })).start, start)
  await assert.rejects(wedsync.undoConflict('8', 'room'), { status: 404 })
})

test('accepts a proposal', async () => {
  await wedsync.patchWedding('j1', { couple: 'Ana & Li', start: inDays(90) })
  const { place, proposed } = await wedsync.patchWedding('j1', { place: 'Mill & Barn' })
  assert.deepEqual([place, proposed], [undefined, ['place']])
  assert.equal((await wedsync.acceptProposal('j1', 'place', { value: 'Mill & Barn' })).place, 'Mill & Barn')
})
