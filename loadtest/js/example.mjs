// The browser of loadtest/example. It opens the page at $1, and carries out one command for each line of its input:
// "open URL", "press BUTTON" or "see TEXT". It prints "ok" after each.
import { createInterface } from 'node:readline';
import { newContext } from './actions.mjs';
import { launch } from './browser.mjs';

const browser = await launch();
const page = await (await newContext(browser)).newPage();
page.on('pageerror', (e) => console.error(`script: ${e.message}`));

try {
  await page.goto(process.argv[2]);
  for await (const line of createInterface({ input: process.stdin })) {
    const [, verb, text] = line.match(/^(\w+) (.*)$/);
    if (verb === 'open') await page.goto(text);
    else if (verb === 'press') await page.getByRole('button', { name: text }).click();
    else await page.waitForFunction((wanted) => document.body.innerText.replace(/\s+/g, ' ').includes(wanted), text);
    console.log('ok');
  }
} catch (e) {
  console.error(`${e.message}\nThe page shows:\n${await page.innerText('body')}`);
  console.log('failed');
} finally {
  await browser.close();
}
