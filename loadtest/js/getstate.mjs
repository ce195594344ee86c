// Runs the getState example of edge/client/js/README.md against the API at API_URL and the WebSocket endpoint at WS_URL. It writes
// events to stdout as JSON lines. Reading the database takes until a line arrives on stdin.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { Centrifuge } from 'centrifuge';
import { Wedsync } from '../../edge/client/js/index.js';

const say = (event, fields) => process.stdout.write(JSON.stringify({ event, ...fields }) + '\n');
const lines = createInterface({ input: process.stdin }).on('close', () => process.exit(0));
const doc = readFileSync(new URL('../../edge/client/js/README.md', import.meta.url), 'utf8');
const [, example] = doc.match(/## Load state without a gap.*?```js\n(.*?)```/s);

const scope = {
  wedsync: new Wedsync({ url: process.env.API_URL, key: process.env.API_KEY }),
  client: new Centrifuge(process.env.WS_URL, { token: process.env.TOKEN, timeout: 60_000 }),
  readFromDatabase: () => { say('reading'); return once(lines, 'line'); },
  show: () => say('shown'),
  apply: (data) => say('publication', { data }),
};
say('ready');
new Function(...Object.keys(scope), example)(...Object.values(scope));
scope.client.connect();
