// The browser of cmd/wedsync/outboxbrowser_test.go. A supplier connects Google Calendar in the portal at $1. The couple
// then opens their page at $2, and the script prints the page's text whenever it changes, until its input ends.
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { newContext } from './actions.mjs';
import { launch } from './browser.mjs';

const [portal, product] = process.argv.slice(2);
const browser = await launch();
const page = await (await newContext(browser)).newPage();
page.on('pageerror', (e) => console.error(`script: ${e.message}`));

await page.goto(portal);
await page.getByRole('link', { name: 'Calendar', exact: true }).click();
await page.getByRole('link', { name: 'Connect Google Calendar' }).click();
await page.getByRole('button', { name: 'Continue' }).click();
await page.getByText('Connected. Your upcoming weddings').waitFor();

await page.exposeFunction('report', console.log);
await page.route('**/centrifuge.js', (route) => route.fulfill({ path: fileURLToPath(new URL('./node_modules/centrifuge/dist/centrifuge.js', import.meta.url)) }));
await page.addInitScript(() => {
  new MutationObserver(() => window.report(document.body?.innerText ?? '')).observe(document, { childList: true, subtree: true });
});
await page.goto(product);

await text(process.stdin);
await browser.close();
