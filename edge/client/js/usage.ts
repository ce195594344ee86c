// "make lint" compiles this file, which uses the types as an application does. It is never run.
import { clientToken, Problem, Wedsync, type Schemas } from '@wedsync/client'
import { liveWedding, liveWeddings, type LiveClient } from '@wedsync/client/live'
import type { paths } from '@wedsync/client/openapi'
import { startNode } from '@wedsync/client/testing'

const node = await startNode()
const wedsync = new Wedsync({ ...node, retryFor: 5000, timeout: 2000 })
try {
  const { id } = await wedsync.publish<{ ceremonyTime: string }>({ channels: ['couple:updates:c1'], type: 'timeline.updated', payload: { ceremonyTime: '2030-06-15T16:00:00+02:00' } })
  ;(await wedsync.progress(id, { wait: 1000 })).settled satisfies boolean
} catch (err) {
  if (err instanceof Problem) err.code satisfies string
}
await wedsync.request('GET', '/api/integrations', { query: { category: 'florist' }, timeout: 1000 })
for (const c of (await wedsync.wedding('couple:8')).conflicts ?? []) {
  if (c.kind === 'disputed') (await wedsync.acceptProposal('couple:8', c.fact, { value: c.otherValue })).pending satisfies boolean | undefined
}
const setUp = await wedsync.item('couple:8', 'set-up')
;(await wedsync.setItem('couple:8', { ...setUp, time: '09:00' })).events.length satisfies number
;(await wedsync.changeItem('couple:8', setUp.id, { note: null }, { dryRun: true })).unreached satisfies string[]
;(await wedsync.runLate('couple:8', { minutes: 20 })).warnings[0]?.message satisfies string | undefined
await clientToken(node.tokenKey, { sub: 7, channels: ['couple:updates:c1'] })
const rosa = await wedsync.createContact({ name: 'Rosa', addresses: [{ address: 'rosa@flowers.example' }] })
await wedsync.changeContact(rosa.id, { addresses: rosa.addresses?.reverse() }, { revision: rosa.revision })
const { items: [listed] } = await wedsync.weddings({ agency: 'linden', undated: true })
;(await wedsync.patchWedding(listed.id, { room: null, advice: 'Park at the gate' }, { together: true })).agency satisfies string | undefined

const path = { id: 'w7' }
;(await wedsync.call('GET', '/api/status')).version satisfies string
;(await wedsync.call('GET', '/api/live', { query: { by: 'vendor', last: 5 } })).rows[0].p95 satisfies string
;(await wedsync.call('PATCH', '/api/agencies/{id}', { path, body: { name: 'Linden', reminders: null } })) satisfies Schemas['Agency']
;(await wedsync.call('GET', '/api/weddings/{id}/participants/{participant}', { path: { ...path, participant: '9' } })).role satisfies string | undefined
;(await wedsync.call('POST', '/api/channels/{name}/publish', { path: { name: 'a:1' }, body: { type: 'a.b', weddingId: 7, payload: {} } })).seq satisfies number
;(await wedsync.call('POST', '/api/weddings/{id}/erase', { path, body: { dryRun: true } })).elsewhere.length satisfies number
;(await wedsync.call('GET', '/api/weddings.csv')) satisfies Blob
;(await wedsync.call('DELETE', '/api/dead-letters/{seq}', { path: { seq: 4 } })) satisfies undefined
await wedsync.call('PATCH', '/api/weddings/{id}', { path, headers: { 'If-Match': '"3"' }, body: { status: 'postponed', items: { toast: null, bus: { time: '13:00' } } } })
await wedsync.call('POST', '/api/weddings/{id}/remarks/read', { path })
await wedsync.call('POST', '/api/webhooks/{vendor}/{integrationId}', { path: { vendor: 'webhook', integrationId: 'forms' }, headers: { 'Webhook-Id': 'm1' }, body: { a: 1 } })
export type Agencies = paths['/api/agencies']['get']

// @ts-expect-error The route does not have this method.
await wedsync.call('DELETE', '/api/agencies')
// @ts-expect-error The route has a variable.
await wedsync.call('GET', '/api/agencies/{id}')
// @ts-expect-error The operation needs a body.
await wedsync.call('POST', '/api/people')
// @ts-expect-error The operation takes no body.
await wedsync.call('GET', '/api/status', { body: {} })
// @ts-expect-error The parameter is misspelled.
await wedsync.call('GET', '/api/weddings', { query: { agencyId: 'linden' } })
// @ts-expect-error A couple's name cannot be cleared.
await wedsync.call('PATCH', '/api/weddings/{id}', { path, body: { couple: null } })
// @ts-expect-error A publish response has a delivery status only with wait.
;(await wedsync.call('POST', '/api/events', { body: { channels: ['a:1'], type: 'a.b', payload: {} } })).settled satisfies boolean
// @ts-expect-error An address is an object.
await wedsync.createContact({ addresses: ['rosa@flowers.example'] })
// @ts-expect-error The payload must match its type.
await wedsync.publish<{ ceremonyTime: string }>({ channels: ['couple:updates:c1'], type: 'timeline.updated', payload: { ceremonyTime: 16 } })
// @ts-expect-error A timeout is a number.
new Wedsync({ ...node, timeout: '2s' })
// @ts-expect-error An expiry is in seconds.
await clientToken(node.tokenKey, { sub: 'ana', exp: new Date() })

// The signature is React's.
declare function useSyncExternalStore<T>(subscribe: (onChange: () => void) => () => void, getSnapshot: () => T, getServerSnapshot?: () => T): T
declare const centrifuge: LiveClient
const june = liveWeddings(centrifuge, { from: '2030-06-01', to: '2030-06-30' })
const shown = useSyncExternalStore(june.subscribe, june.getSnapshot, june.getServerSnapshot)
if (shown.status === 'live') shown.value.items[0].couple satisfies string
// @ts-expect-error: there is no value while it is loading
shown.value.items
liveWedding(centrifuge, 8).subscribe(({ value }) => value?.guestCount satisfies number | undefined)
