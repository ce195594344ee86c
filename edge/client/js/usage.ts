// "make lint" compiles this file, which uses the types as an application does. It is never run.
import { clientToken, Problem, Wedsync } from '@wedsync/client'
import { startNode } from '@wedsync/client/testing'

const node = await startNode()
const wedsync = new Wedsync({ ...node, retryFor: 5000, timeout: 2000 })
try {
  const { id } = await wedsync.publish<{ to: string }>({ channels: ['couple:updates:c1'], type: 'ceremony.moved', payload: { to: '16:00' } })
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

// @ts-expect-error An address is an object.
await wedsync.createContact({ addresses: ['rosa@flowers.example'] })
// @ts-expect-error The payload must match its type.
await wedsync.publish<{ to: string }>({ channels: ['couple:updates:c1'], type: 'ceremony.moved', payload: { to: 16 } })
// @ts-expect-error A timeout is a number.
new Wedsync({ ...node, timeout: '2s' })
// @ts-expect-error An expiry is in seconds.
await clientToken(node.tokenKey, { sub: 'ana', exp: new Date() })
