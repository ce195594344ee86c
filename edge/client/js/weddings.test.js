// A Go test in cmd/wedsync runs this file against the node at WEDSYNC_URL.
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { EventEmitter, on } from 'node:events'
import { test } from 'node:test'
import { clientToken, Problem, StaleVersion, Wedsync } from './index.js'
import { liveWeddings } from './live.js'

const { WEDSYNC_URL: url, WEDSYNC_KEY: key, WEDSYNC_TOKEN_KEY: tokenKey } = process.env
const wedsync = new Wedsync({ url, key })
const year = new Date().getFullYear() + 1

test('creates, lists and changes weddings', async () => {
  for (const day of [11, 12, 13]) await wedsync.patchWedding(`j${day}`, { couple: `Couple ${day}`, start: `${year}-05-${day}` }, { version: 0 })
  const ids = []
  for await (const w of wedsync.allWeddings({ from: `${year}-05-01`, to: `${year}-05-31`, name: undefined, limit: 2 })) ids.push(w.id)
  assert.deepEqual(ids, ['j11', 'j12', 'j13'])

  assert.deepEqual((await wedsync.setParticipant('j11', { id: '42', role: 'florist' })).owner, { supplierId: '42' })
  const { version } = await wedsync.wedding('j11')
  const preview = await wedsync.patchWedding('j11', { guestCount: 90, capacity: 80 }, { version, dryRun: true })
  assert.deepEqual([preview.guestCount, preview.unreached], [90, ['42']])
  assert.ok((await wedsync.patchWedding('j11', { guestCount: 90, capacity: 80 }, { version })).events.length > 0)
  await assert.rejects(wedsync.patchWedding('j11', { guestCount: 1 }, { version }), (err) => err instanceof StaleVersion && err instanceof Problem && err.status === 412)

  await wedsync.dismissConflict('j11', 'guestCount')
  assert.deepEqual([await wedsync.reviewWedding('j11'), await wedsync.reviewWeddings()], [{ weddings: 0 }, { weddings: 0 }])
  await assert.rejects(wedsync.removeParticipant('j11', '..'), RangeError)
  await wedsync.removeParticipant('j11', '42')
  assert.deepEqual(await wedsync.participants('j11'), [])
  await assert.rejects(wedsync.wedding('j99'), { status: 404 })
})

test('records answers and checks the coming week', async () => {
  const start = new Date(Date.now() + 3 * 86_400_000).toISOString().slice(0, 10)
  await wedsync.patchWedding('j30', { couple: 'Ida & Ben', start })
  await wedsync.setParticipant('j30', { id: '7', phone: '+49 171 555' })
  const problems = async () => (await wedsync.preflight()).weddings.find((w) => w.id === 'j30').problems.map((p) => p.kind)
  assert.deepEqual(await problems(), ['unreachable'])
  await assert.rejects(wedsync.askAgain('j30', '7'), { code: 'participant_unreachable' })
  await assert.rejects(wedsync.setAddress('j30', '7', { address: 'rosa@flowers.example' }), /portal\.accounts/)
  await assert.rejects(wedsync.confirm('j30', '7', { version: 0 }), StaleVersion)

  const { version, items } = await wedsync.recipients('j30')
  assert.equal((await wedsync.confirm('j30', items[0].id, { version })).state, 'confirmed')
  assert.deepEqual(await problems(), [])
  assert.equal((await wedsync.publishPreflight({ days: 0 })).days, 0)
  assert.equal((await wedsync.weddingHistory('j30'))[0].version, version)
})

test('manages contacts', async () => {
  const created = await wedsync.createContact({ owner: { supplierId: 'j40' }, name: 'Zoë Baker', role: 'cake' })
  await wedsync.createContact({ name: 'Zoe Singer' })
  await assert.rejects(wedsync.createContact({ owner: created.owner }), { code: 'contact_exists' })
  const names = []
  for await (const c of wedsync.allContacts({ search: 'zoe', limit: 1 })) names.push(c.name)
  assert.deepEqual(names.toSorted(), ['Zoe Singer', 'Zoë Baker'])

  const changed = await wedsync.changeContact(created.id, { role: '', language: 'fr' }, { revision: created.revision })
  assert.deepEqual([changed.name, changed.role, changed.language], ['Zoë Baker', undefined, 'fr'])
  assert.deepEqual((await wedsync.contacts({ owner: created.owner })).items, [changed])
  await assert.rejects(wedsync.changeContact(created.id, { name: 'Z' }, { revision: created.revision }), StaleVersion)
  await wedsync.patchWedding('j40', { couple: 'Uma & Kai' })
  await assert.rejects(wedsync.setParticipant('j40', { id: 'j40', email: 'zoe@cakes.example' }), /portal\.accounts/)

  await assert.rejects(wedsync.removeContact('..'), RangeError)
  await wedsync.removeContact(created.id)
  await assert.rejects(wedsync.contact(created.id), { code: 'contact_unknown' })
})

test("a planner's screen shows one of two simultaneous changes", async (t) => {
  const require = createRequire(new URL('../../../loadtest/js/', import.meta.url))
  const { Centrifuge } = require('centrifuge')
  const getToken = () => clientToken(tokenKey, { sub: 'p1', channels: ['wedsync:weddings:**'], weddingViewer: { planner: true } })
  async function save({ id, version }, changes) {
    try {
      await wedsync.patchWedding(id, changes, { version })
      return 'saved'
    } catch (err) {
      if (err instanceof StaleVersion) return 'changed by someone else'
      throw err
    }
  }
  await wedsync.patchWedding('j20', { couple: 'Zoë & Tom', start: `${year}-09-04T15:00:00+02:00` })

  const centrifuge = new Centrifuge(`${url.replace('http', 'ws')}/connection/websocket`, { getToken })
  t.after(() => centrifuge.disconnect())
  const screen = new EventEmitter()
  const rows = on(screen, 'row')
  const nextRow = async () => (await rows.next()).value[0]
  liveWeddings(centrifuge, { from: `${year}-09-01`, to: `${year}-09-30` }).subscribe(({ value }) => screen.emit('row', value?.items[0]))
  centrifuge.connect()
  const first = await nextRow()
  assert.equal(first.couple, 'Zoë & Tom')

  const places = ['Barn', 'Castle']
  const results = await Promise.all(places.map((place) => save(first, { place })))
  assert.deepEqual(results.toSorted(), ['changed by someone else', 'saved'])
  assert.equal((await nextRow()).place, places[results.indexOf('saved')])
})

test('keeps remarks and declines, and postpones', async () => {
  await wedsync.patchWedding('j40', { couple: 'Uma & Kai', start: `${year}-09-04`, place: 'Boathouse' })
  await wedsync.setParticipant('j40', { id: '9' }, { notify: true })
  await wedsync.confirm('j40', '9', { declined: true, comment: 'Our van has broken down' })
  const [remark] = await wedsync.remarks('j40')
  assert.deepEqual([remark.row, remark.text], ['9', 'Our van has broken down'])
  await wedsync.readRemarks('j40', { upTo: remark.number })
  assert.ok((await wedsync.remarks('j40'))[0].read)

  assert.equal((await wedsync.patchWedding('j40', { place: null })).place, undefined)
  assert.ok((await wedsync.recipients('j40')).items[0].decline)
  assert.equal((await wedsync.withdrawDecline('j40', '9')).decline, undefined)
  assert.equal((await wedsync.patchWedding('j40', { status: 'postponed' })).postponed, true)
  await wedsync.removeParticipant('j40', '9', { notify: false })
  assert.deepEqual(await wedsync.participants('j40'), [])
})

test('tidies up duplicates, and settles a removal', async () => {
  for (const id of ['j70', 'j71', 'j72']) await wedsync.patchWedding(id, { couple: 'Zoë & Malik', start: `${year}-10-02` })
  await wedsync.setParticipant('j71', { id: '9' })
  await wedsync.confirm('j71', '9')
  await wedsync.deleteWedding('j72')
  assert.deepEqual((await wedsync.twins('j70')).map((twin) => twin.id), ['j71'])
  await wedsync.mergeWedding('j70', 'j71')
  await wedsync.removeParticipant('j70', '9')
  const [row] = (await wedsync.recipients('j70')).removed
  await wedsync.noteTold('j70', row.id)
  assert.equal((await wedsync.recipients('j70')).removed, undefined)
})

test('edits a schedule and runs late', async () => {
  await wedsync.patchWedding('j50', { couple: 'Åsa & Rui', start: `${year}-10-02T15:00:00+02:00` })
  assert.deepEqual((await wedsync.schedule('j50')).items, [])
  const { version } = await wedsync.editItems('j50', { toast: { title: 'Toast', after: 'ceremony', offset: 50, note: 'No alcohol' }, bus: { title: 'Bus', time: '13:10' } })
  const times = ({ items }) => items.map((item) => `${item.id} ${item.start.slice(11, 16)}`).join(', ')
  assert.equal(times(await wedsync.runLate('j50', { minutes: 15 }, { dryRun: true })), 'bus 13:10, ceremony 15:15, toast 16:05')

  await wedsync.setItem('j50', { ...(await wedsync.item('j50', 'bus')), time: '12:40' }, { version })
  await assert.rejects(wedsync.removeItem('j50', 'bus', { version }), StaleVersion)
  const changed = await wedsync.changeItem('j50', 'toast', { offset: 40, note: null })
  assert.deepEqual([times(changed), changed.items[2].note], ['bus 12:40, ceremony 15:00, toast 15:40', undefined])
  await wedsync.removeItem('j50', 'bus')
  assert.equal(times((await wedsync.wedding('j50')).runSheet), 'ceremony 15:00, toast 15:40')
  await assert.rejects(wedsync.item('j50', 'bus'), { status: 404 })
  await assert.rejects(wedsync.item('j50', '..'), RangeError)
})
