// Measures what the admin page costs a browser. loadtest/bench/admin.go starts it. To run it by hand:
//
//   echo '{"url":"http://127.0.0.1:8080","key":"wsk_...","pages":[{"name":"overview","path":"/admin/integrations/channels","find":"alice","watch":5}]}' |
//     node admin-bench.mjs
//
// Each page is opened with an empty cache and an existing session. The output is one line of JSON for each page:
//
//   name
//   bytes     bytes transferred until the page is current, including headers, assets and the first live update
//   ready     ms until the page is usable: painted, scripts run, and no task of 50 ms or more in progress
//   updates   the most DOM changes in any one second, over "watch" seconds
//   find      ms from the last keystroke of the search "find" until the list has one row
//   filter    ms from a click on a state filter until the list matches it
import { launch } from './browser.mjs';
import { text } from 'node:stream/consumers';

const config = JSON.parse(await text(process.stdin));
const browser = await launch();

const first = await browser.newContext();
const door = await first.newPage();
await door.goto(`${config.url}/admin/sign-in`);
await door.fill('#key', config.key);
await door.click('button.primary');
await door.waitForSelector('#nav');
const session = await first.storageState();
await first.close();

// watch runs in the page and records long tasks and DOM changes.
function watch() {
  window.benched = { long: 0, live: 0, changes: [] };
  new PerformanceObserver((list) => {
    for (const e of list.getEntries()) window.benched.long = Math.max(window.benched.long, e.startTime + e.duration);
  }).observe({ type: 'longtask', buffered: true });
  document.addEventListener('htmx:after:settle', (e) => { if (!e.detail.task.sourceElement) window.benched.live += 1; }); // a live update has no source
  document.addEventListener('DOMContentLoaded', () => {
    new MutationObserver(() => window.benched.changes.push(performance.now())).observe(document.body, { subtree: true, childList: true, characterData: true });
  });
}

// most returns the largest number of times that fall within one second.
function most(times) {
  let most = 0;
  for (let from = 0, to = 0; to < times.length; to += 1) {
    while (times[to] - times[from] >= 1000) from += 1;
    most = Math.max(most, to - from + 1);
  }
  return most;
}

async function measure({ name, path, find, watch: seconds }) {
  const context = await browser.newContext({ storageState: session, viewport: { width: 1440, height: 900 } });
  context.setDefaultTimeout(20000);
  const page = await context.newPage();
  await page.addInitScript(watch);
  const network = await context.newCDPSession(page);
  await network.send('Network.enable');
  const sizes = new Map(); // by request
  network.on('Network.responseReceived', (e) => { sizes.set(e.requestId, e.response.encodedDataLength); });
  network.on('Network.dataReceived', (e) => { sizes.set(e.requestId, (sizes.get(e.requestId) || 0) + e.encodedDataLength); }); // a stream never fires loadingFinished
  network.on('Network.loadingFinished', (e) => { sizes.set(e.requestId, e.encodedDataLength); });
  await page.goto(config.url + path, { waitUntil: 'load' });
  await page.waitForFunction(() => window.benched.live > 0); // all parts arrive together
  await page.waitForTimeout(300);
  const told = { name, bytes: [...sizes.values()].reduce((a, b) => a + b, 0) };
  told.ready = await page.evaluate(() => {
    const [painted] = performance.getEntriesByName('first-contentful-paint');
    const [loaded] = performance.getEntriesByType('navigation');
    return Math.max(painted.startTime, loaded.domContentLoadedEventEnd, window.benched.long);
  });
  if (seconds) {
    await page.waitForTimeout(1000 * seconds);
    told.updates = most(await page.evaluate((from) => window.benched.changes.filter((at) => at > from), told.ready));
  }
  if (find) {
    const rows = '#fleet tbody tr';
    await page.locator('#q').pressSequentially(find);
    let begun = Date.now();
    await page.waitForFunction((rows) => document.querySelectorAll(rows).length === 1, rows);
    told.find = Date.now() - begun;
    await page.goto(config.url + path);
    await page.waitForSelector('#fleet');
    begun = Date.now();
    await page.click('#state-working');
    await page.waitForFunction((rows) => {
      const all = [...document.querySelectorAll(rows)];
      return document.querySelector('#state-working[aria-current="true"]') && all.length > 0 && all.every((row) => row.querySelector('.is-idle, .is-healthy'));
    }, rows);
    told.filter = Date.now() - begun;
  }
  process.stdout.write(`${JSON.stringify(told)}\n`);
  await context.close();
}

for (const one of config.pages) await measure(one);
await browser.close();
