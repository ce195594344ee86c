import { Problem } from '@wedsync/client'
import { Webhook, WebhookVerificationError } from 'standardwebhooks'

// A webhook can arrive twice, and a replayed one can arrive late. The sequence keeps the newest state.
const saveAnswer = `
  INSERT INTO answers (wedding_id, supplier_id, state, need, unread, comment, sequence) VALUES ($1, $2, $3, $4, $5, $6, $7)
  ON CONFLICT (wedding_id, supplier_id) DO UPDATE
  SET state = excluded.state, need = excluded.need, unread = excluded.unread, comment = excluded.comment, sequence = excluded.sequence
  WHERE answers.sequence < excluded.sequence`

// wedsync takes no new date while a wedding is cancelled, so the product then keeps its own.
const saveFacts = `
  UPDATE weddings SET couple = $2, time_zone = coalesce($3, time_zone), venue = $4, status = $5,
    ceremony_time = CASE WHEN $5 = 'cancelled' THEN ceremony_time ELSE $6 END
  WHERE id = $1`

const unsentChanges = `SELECT FROM wedsync.outbox WHERE error IS NULL AND event ->> 'wedding' = $1 LIMIT 1`

// wedsync lacks a cancellation that waits for approval, so copying its facts would undo that cancellation.
const waitingChanges = `SELECT FROM wedsync.outbox WHERE event -> 'waiting' @> '[{"kind": "wedding"}]' AND event ->> 'wedding' = $1 LIMIT 1`

// A wedding whose number is another wedding's couple's has a channel of the second kind.
const factsChannel = /^(couple|wedding):updates:/

/**
 * Handles a webhook from wedsync, and returns the HTTP status. If it throws, respond with 500, and wedsync retries.
 *
 * @param {import('pg').Pool} db
 * @param {import('@wedsync/client').Wedsync} wedsync a client whose key has the scope weddings:read
 * @param {string} secret the integration's signing secret
 * @param {string} body the request's body, exactly as it was sent
 * @param {Record<string, string>} headers
 */
export async function handleWebhook(db, wedsync, secret, body, headers) {
  try {
    new Webhook(secret).verify(body, headers)
  } catch (err) {
    if (err instanceof WebhookVerificationError) return 401
    throw err
  }
  /** @type {import('@wedsync/client').WebhookBody} */
  const { type, channel, weddingId, changedBy, data } = JSON.parse(body)
  // The signature shows only that wedsync has delivered the event. Only wedsync can publish on this channel.
  if (channel.startsWith('wedsync:planner:') && type === 'wedding.participant_changed') {
    await db.query(saveAnswer, [data.weddingId, data.participant, data.state, data.need, data.unread, data.comment, data.sequence])
  }
  if (factsChannel.test(channel) && changedBy !== 'outbox') {
    return copyFacts(db, wedsync, weddingId ?? channel.replace(factsChannel, ''))
  }
  return 204
}

/**
 * Copies a wedding's current facts to its row, and returns the HTTP status. The webhook's own values may be outdated,
 * or come from a sender who may not change that wedding.
 *
 * @param {import('pg').Pool} db
 * @param {import('@wedsync/client').Wedsync} wedsync
 * @param {string} id
 */
async function copyFacts(db, wedsync, id) {
  const tx = await db.connect()
  try {
    await tx.query("BEGIN; SET LOCAL app.from_wedsync = 'true'") // see the trigger in migration.sql
    const row = await tx.query('SELECT FROM weddings WHERE id = $1 FOR NO KEY UPDATE', [id])
    if (row.rowCount === 0) return 204
    const unsent = await tx.query(unsentChanges, [id])
    if (unsent.rowCount !== 0) return 503 // the row is ahead of wedsync, which retries the webhook
    const waiting = await tx.query(waitingChanges, [id])
    if (waiting.rowCount !== 0) return 204 // an approval can take longer than the retries

    const { couple, timeZone, place, status, start } = await wedsync.wedding(`wedding:${id}`)
    if (timeZone) await tx.query("SELECT set_config('TimeZone', $1, true)", [timeZone]) // the start may be only a date
    await tx.query(saveFacts, [id, couple, timeZone, place, status, start])
    return 204
  } catch (err) {
    if (err instanceof Problem && err.status === 404) return 204 // it has been deleted in wedsync
    throw err
  } finally {
    await tx.query('COMMIT').finally(() => tx.release()) // this rolls back if a statement has failed
  }
}
