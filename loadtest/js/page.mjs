// Like client.mjs, but runs in a real browser. The environment variable PAGE sets the page's origin. If SERVED is
// set, the page comes from that server, because Chromium does not let a made-up page reach other loopback origins.
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { launch } from './browser.mjs';
import { operations } from './operations.mjs';

const say = (event, fields) => process.stdout.write(JSON.stringify({ event, ...fields }) + '\n');

const browser = await launch();
const page = await browser.newPage();
page.on('pageerror', (e) => say('error', { reason: `script: ${e.message}` }));
if (!process.env.SERVED) await page.route(process.env.PAGE, (route) => route.fulfill({ contentType: 'text/html', body: '<!doctype html><title>client</title>' }));
await page.goto(process.env.PAGE);
await page.addScriptTag({ path: fileURLToPath(new URL('./node_modules/centrifuge/dist/centrifuge.js', import.meta.url)) });
await page.exposeFunction('say', say);
await page.evaluate(`ops = (${operations})(Centrifuge, {}, say)`);
say('ready', { browser: browser.version() });

for await (const line of createInterface({ input: process.stdin })) {
  await page.evaluate((command) => { ops[command.op](command); }, JSON.parse(line));
}
await browser.close();
