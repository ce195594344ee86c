// The review before sending, and the delay. These flows follow those of editor.mjs, and build on each other.
import { today } from '../dates.mjs';
import { mails, mailWith } from './callsheet.mjs';

const [api, path] = ['/api/weddings/w5', '/admin/wedding/w5'];
const team = { cellist: 'Cleo Strand', barista: 'Bruno Sala', magician: 'Mara Voss' };

const button = (page, name) => page.getByRole('button', { name, exact: true });
const entry = (page, title) => page.getByRole('group', { name: title, exact: true });
const cell = (page, title, name) => entry(page, title).getByLabel(name, { exact: true });
const reviewed = (page, role) => page.locator('dialog[open] tr', { hasText: team[role] });
const at = (clock) => `${today.date}T${clock}:00${today.offset}`;

// shows fails unless an element's text matches.
async function shows(t, locator, pattern) {
  const text = (await locator.innerText()).replace(/\s+/g, ' ');
  t.must(pattern.test(text), `"${text}" does not match ${pattern}`);
}

export const editor = {
  'review: a title proposes its role, and each supplier has a row': async (t) => {
    const { page } = t;
    const { integration, secrets } = await (await fetch(`${t.vendor('email').url}/_sim/settings`)).json();
    await t.api('PUT', '/api/integrations/agency-mail', { ...integration, id: 'agency-mail' });
    await t.api('PUT', '/api/integrations/agency-mail/secrets', secrets);
    await t.api('PATCH', api, { couple: 'Lea & Tom', start: at('18:00'), end: at('23:00'), timeZone: today.timeZone, place: 'Kornhaus' });
    for (const [role, name] of Object.entries(team)) {
      await t.api('PUT', `${api}/participants/${role}`, { name, role, email: `${role}@suppliers.test` });
      await mailWith(t, role, 'Kornhaus');
    }
    await t.open(`${path}/edit`);
    for (const result of ['Added 3 items.', 'The schedule has these items already.']) { // a second paste settles nothing
      await button(page, 'Paste or import').click();
      await page.locator('#pasted').fill('16:30 Cellist tunes up @ Chapel\n19:00 Pay the magician\n21:00 Dancing (110 min)');
      await page.locator('#paste .primary').click();
      await page.getByText(result, { exact: true }).waitFor();
      await page.getByText('Check the 2 marked rows').waitFor();
    }
    await button(entry(page, 'Cellist tunes up'), 'Keep').click();
    await button(entry(page, 'Pay the magician'), 'Remove magician').click();
    await button(page, 'Add an item').click();
    await cell(page, 'New item', 'Time').fill('17:00');
    await cell(page, 'New item', 'What').fill('Barista opens');
    await page.keyboard.press('Tab');
    await button(entry(page, 'Barista opens'), 'Remove barista').waitFor();
    await button(page, 'Review and send').click();
    await entry(page, 'Barista opens').locator(':focus').waitFor();
    t.must(!await page.locator('dialog[open]').count(), 'the review has opened despite a guessed role');
    await t.look('review-guessed');
    await button(entry(page, 'Barista opens'), 'Keep').click();

    await button(page, 'Review and send').click();
    await shows(t, page.locator('dialog[open] tbody'), /Cleo.*Bruno.*Mara/);
    await shows(t, reviewed(page, 'cellist'), /was 18:00 16:30 Cellist tunes up · Chapel.* Is told/);
    await shows(t, reviewed(page, 'magician'), /18:00 Ceremony · Kornhaus .*has no item.* No message/);
    await t.look('review-first');
    await button(page, 'Save and send').click();
    await mailWith(t, 'cellist', '16:30');
    await mailWith(t, 'barista', '17:00');
    t.must((await mails(t, 'magician')).length === 1, 'the magician got a message');
  },

  'review: confirmations do not hide a supplier without an item': async (t) => {
    const { page } = t;
    for (const role of Object.keys(team)) await t.api('POST', `${api}/recipients/${role}/confirm`, {});
    await t.open(path);
    await shows(t, page.locator('.tally'), /^3 of 3 confirmed 1 without an item$/);
    await shows(t, page.locator('#people'), /Cleo.*Bruno.*Mara/);
    await t.look('review-wedding');
    const printed = await page.evaluate(() => dispatchEvent(new Event('beforeprint')) && document.getElementById('print-date').textContent);
    t.must(printed.startsWith('Printed on'), `the print date is "${printed}"`);
    await page.locator('#warnings').getByRole('button', { name: /^Dismiss/ }).click();
    await page.getByText('Everyone confirmed').waitFor();
  },

  'review: any item can be late, and the typed time is sent': async (t) => {
    const { page } = t;
    await t.open(path);
    await page.getByLabel('Starting with').selectOption({ label: '19:00 Pay the magician' });
    await t.api('PATCH', api, { guestCount: 60, confirm: [] }); // the choice outlasts a live update
    await page.getByText('Guests set to 60').first().waitFor();
    await button(page, '15 min').click();
    await page.locator('#warnings p', { hasText: 'Dancing now ends at 23:05, after the wedding’s end' }).waitFor();

    await t.open(`${path}/edit`);
    await page.getByText('The day is running 15 minutes late').waitFor();
    t.must(await cell(page, 'Dancing', 'Time').inputValue() === '21:15', 'the editor hides the delay');
    await cell(page, 'Dancing', 'Time').fill('21:05');
    await cell(page, 'Cellist tunes up', 'Where').fill('Vestry');
    await page.getByLabel('Guests', { exact: true }).fill('64');
    await button(page, 'Review and send').click();
    await shows(t, page.getByRole('group', { name: 'What changes' }), /tunes up was Chapel Vestry Dancing was 21:15–23:05 21:05–22:55 · pinned$/);
    t.must(await page.getByRole('group', { name: 'What changes' }).evaluate((box) => getComputedStyle(box).maxHeight) === 'none', 'a long list of changes is cut off');
    await shows(t, reviewed(page, 'cellist'), /was Chapel Vestry Is told/);
    await shows(t, reviewed(page, 'barista'), /Guests: was 60 64 No message/);
    await reviewed(page, 'barista').getByRole('checkbox').check();
    await reviewed(page, 'barista').getByText('Is told').waitFor();
    await t.look('review-change');

    const { revision } = await t.api('GET', `${api}/draft`);
    const { review } = await t.api('PATCH', `${api}?dryRun=true`, { draft: revision, confirm: [] });
    const told = review.filter((row) => row.told).map((row) => [row.participant, row.callTimes, row.changes.at(-1).previous]).join();
    t.must(told === `cellist,${at('16:30')},Chapel`, `the API’s review is ${JSON.stringify(review)}`);
    await button(page, 'Save and send').click();
    await mailWith(t, 'cellist', 'Vestry');
    await page.getByText('Dancing, 21:15 → Dancing, 21:05').first().waitFor();
  },
};
