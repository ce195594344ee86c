// Starts a wedsync node for an application's tests. Runs in Node.js only.
import { spawn } from 'node:child_process'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

/** Starts a node in an empty directory, on a free port of 127.0.0.1. Resolves when the node is ready. */
export async function startNode({ binary = process.env.WEDSYNC_BINARY || 'wedsync', args = [] } = {}) {
  const data = await mkdtemp(join(tmpdir(), 'wedsync-'))
  const ready = join(data, 'ready')
  const child = spawn(binary, [
    'serve', '--ready-file', ready, '--set', `data=${data}`,
    '--set', 'http.addr=127.0.0.1:0', '--set', 'clickhouse.dsn=off', '--set', 'logging.level=warn', // flags in args override these
    '--set', 'delivery.allowPrivate=127.0.0.0/8,::1/128', ...args,
  ], { stdio: ['ignore', 'ignore', 'pipe'] })
  let said = ''
  child.stderr.setEncoding('utf8').on('data', (text) => { said = (said + text).slice(-4096) })
  let over = false
  const ended = new Promise((resolve) => {
    child.on('error', (err) => { said += 'code' in err && err.code === 'ENOENT' ? `${binary} not found; set the binary option or WEDSYNC_BINARY` : err.message; resolve(null) })
    child.on('close', resolve)
  }).then(() => { over = true })
  const kill = () => child.kill('SIGKILL')
  process.once('exit', kill) // in case the test process exits without calling stop

  const stop = async () => {
    child.kill()
    await ended
    process.off('exit', kill)
    await rm(data, { recursive: true, force: true })
  }
  const read = async (name) => (await readFile(join(data, name), 'utf8')).trim()
  for (;;) {
    const url = await read('ready').catch(() => '')
    if (url) return { url, key: await read('api.key'), tokenKey: await read('ws.key'), stop }
    if (over) {
      await stop()
      throw new Error(`the node did not start: ${said.trim()}`)
    }
    await sleep(20)
  }
}
