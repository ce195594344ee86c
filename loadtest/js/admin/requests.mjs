// How the pages use htmx: history, queued requests, and the values that a button sends.
import { act } from '../actions.mjs';
import { inDays } from '../dates.mjs';

// whileHeld runs an action, and holds the page's matching requests until the action has ended.
async function whileHeld(page, pattern, action) {
  const { promise, resolve } = Promise.withResolvers();
  await page.route(pattern, (route) => promise.then(() => route.continue()));
  await act(page, () => action().finally(resolve));
  await page.unroute(pattern);
}

async function search(page, text) {
  await page.fill('#q', text);
  await page.keyboard.press('Enter');
}

export const flows = {
  'going back shows the previous search in a complete page': async (t) => {
    await t.open('/admin/channels');
    await search(t.page, 'first');
    await search(t.page, 'second');
    await t.page.goBack();
    await t.page.waitForSelector('#q[value="first"]');
    await t.page.waitForSelector('#nav');
  },

  'a slow search ends with the latest text': async (t) => {
    await t.open('/admin/channels');
    await whileHeld(t.page, '**/admin/channels?*', async () => {
      for (const text of ['a', 'ab', 'abc']) await search(t.page, text);
    });
    t.must(t.page.url().endsWith('q=abc'), `the address is ${t.page.url()}`);
  },

  'saving settings with a double click is not a conflict': async (t) => {
    await t.open('/admin/integration/sim-irisworks?tab=settings');
    await whileHeld(t.page, '**/sim-irisworks/settings', () => t.page.getByRole('button', { name: 'Save settings' }).dblclick());
    const notices = await t.page.locator('#notices').innerText();
    t.must(notices.startsWith('Saved'), `the notices are: ${notices}`);
  },

  'a wedding is merged into its duplicate from the delete dialog': async (t) => {
    for (const id of ['twin-kept', 'twin-merged']) await t.api('PATCH', `/api/weddings/${id}`, { couple: 'Edda & Quirin', start: `${inDays(40)}T15:00:00+02:00` });
    await t.open('/admin/weddings?q=edda');
    await t.page.locator('a[href$="/twin-kept"]').first().waitFor();
    await t.open('/admin/wedding/twin-merged');
    await t.page.getByLabel('More actions for the wedding').click();
    await t.page.getByRole('button', { name: 'Delete' }).click();
    await t.page.getByRole('button', { name: 'Merge into that wedding' }).click();
    t.must(t.page.url().endsWith('/twin-kept'), `the address is ${t.page.url()}`);
  },
};
