// The application of outbox.test.mjs. It runs the example in docs/backend.md on PostgreSQL (PGlite), and performs the
// step that its argument names. Most steps end with SIGKILL.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { PGlite } from '@electric-sql/pglite'

const library = import.meta.resolve('../../edge/client/js/index.js')
const { Wedsync } = await import(library)
const section = readFileSync(new URL('../../docs/backend.md', import.meta.url), 'utf8').split('## Transactional outbox')[1]
const block = (language) => section.split('```' + language + '\n')[1].split('```')[0]
const { moveCeremony, relay } = await import('data:text/javascript,' + encodeURIComponent(block('js').replace('@wedsync/client', library)))

const db = await PGlite.create(process.env.DATABASE)
const crash = () => process.kill(process.pid, 'SIGKILL')
const move = (hour, connection = db) => moveCeremony(connection, 'c1', `2031-05-17T${hour}:00:00Z`)
const rows = async (sql) => (await db.query(sql)).rows

// Returns a client that publishes through the given function.
const client = (publish) => new Wedsync({
  url: process.env.WEDSYNC_URL, key: process.env.WEDSYNC_KEY, retryFor: 0,
  fetch: (url, init) => (init.method === 'POST' ? publish : fetch)(url, init),
})

// Publishes, and fails if only the node's ten-minute memory of IDs prevented a duplicate.
async function publishOnce(url, init) {
  const response = await fetch(url, init)
  assert.doesNotMatch(await response.clone().text(), /"duplicate"/)
  return response
}

const steps = {
  async 'crash after the commit'() {
    await db.exec(block('sql') + `CREATE TABLE weddings (id text PRIMARY KEY, ceremony_time text); INSERT INTO weddings VALUES ('c1')`)
    await move(11)
    await move(12)
    await db.query('INSERT INTO outbox (event) VALUES ($1)', [{ channels: ['couple:updates:c1'], type: 'Not a type', payload: {} }])
    await move(13)
    crash()
  },
  async 'crash before the commit'() {
    await move(23, { query: (sql, values) => (sql === 'COMMIT' ? crash() : db.query(sql, values)) })
  },
  async 'crash after the publish'() {
    await assert.rejects(relay(db, client(() => Promise.reject(new TypeError('fetch failed')))), /fetch failed/)
    await relay(db, client((url, init) => publishOnce(url, init).then(crash)))
  },
  async 'crash after the first channel'() {
    await relay(db, client((url, init) => {
      const event = JSON.parse(init.body)
      return publishOnce(url, { ...init, body: JSON.stringify({ ...event, channels: event.channels.slice(0, 1) }) }).then(crash)
    }))
  },
  async finish() {
    await move(14)
    await relay(db, client(publishOnce))
    assert.deepEqual(await rows(`SELECT error LIKE '%type_invalid%' AS rejected FROM outbox`), [{ rejected: true }])
    await db.close()
  },
}
await steps[process.argv[2]]()
