// A date change, from the couple's click to the last answer. The node must send reminders after a few seconds.
import { inDays } from '../dates.mjs';

const wedding = 'cpl_moving';
const channel = `journey:milestone:${wedding}`;
const team = { florist: 'Flora', baker: 'Basile', dj: 'Dino', band: 'Billie' };
const afternoonIn = (days) => `${inDays(days)}T15:00:00+02:00`;

// connect adds an integration that sends to a simulator.
async function connect(t, vendor, id, settings, owner) {
  const { integration, secrets } = await (await fetch(`${t.vendor(vendor).url}/_sim/settings`)).json();
  await t.api('PUT', `/api/integrations/${id}`, { ...integration, id, owner, everybody: !owner, settings: { ...integration.settings, ...settings } });
  await t.api('PUT', `/api/integrations/${id}/secrets`, secrets);
  return { integration: id };
}

// book creates the wedding. Date changes go to each supplier's mail. The baker's phone gets only cancellations and reminders.
async function book(t) {
  const map = (id, pattern, types, targets) => t.api('PUT', `/api/mappings/${id}`, { id, pattern, types, targets });
  const mails = [];
  for (const id of Object.keys(team)) mails.push(await connect(t, 'email', `${id}-email`, { to: `${id}@suppliers.test` }, { supplierId: id }));
  await map('dates', 'journey:milestone:{coupleId}', ['wedding.date_changed'], mails);
  await map('texts', 'journey:milestone:{coupleId}', ['wedding.cancelled'], [await connect(t, 'sms', 'baker-sms', {}, { supplierId: 'baker' })]);
  await map('planner', 'wedsync:planner:*', ['wedding.declined'], [await connect(t, 'email', 'planner-email', { to: 'planner@office.test' })]);
  await t.api('POST', `/api/channels/${channel}/publish?wait=30s`, {
    type: 'timeline.updated', payload: { coupleId: wedding, coupleName: 'Amélie & Jonas', venue: 'Old Mill', ceremonyTime: afternoonIn(4) },
    occurredAt: afternoonIn(-30), // two recent values from different sources would be a conflict
  });
  for (const [id, name] of Object.entries(team)) await t.api('PUT', `/api/weddings/${wedding}/participants/${id}`, { name, role: id });
}

// moveDate presses the button on the couple's page.
async function moveDate(t, page) {
  const ceremonyTime = afternoonIn(5);
  const event = JSON.stringify({ type: 'wedding.date_changed', payload: { coupleId: wedding, ceremonyTime } });
  await page.goto(`${t.couplePage}?${new URLSearchParams({ node: t.url.replace('http', 'ws'), channel, event })}`);
  await page.getByRole('button').click();
  await page.waitForFunction(() => document.title !== 'Our wedding');
  t.must(await page.title() === 'Moved', `the couple cannot publish: ${await page.title()}`);
  await t.eventually('the new date', async () => Date.parse((await t.api('GET', `/api/weddings/${wedding}`)).start) === Date.parse(ceremonyTime));
}

// messages returns the texts that a simulator has accepted for an address, without their transfer encoding.
async function messages(t, vendor, address) {
  const accepted = (await t.vendor(vendor).received()).filter((r) => r.taken);
  if (vendor === 'sms') return accepted.map((r) => new URLSearchParams(r.body).get('Body'));
  return accepted.filter((r) => r.body.match(/^To: .*/m)[0].includes(address)).map((r) => r.body.replaceAll('=\r\n', ''));
}

// link waits for a supplier's nth message, and returns the path of its link.
async function link(t, vendor, id, nth = 1) {
  let text;
  await t.eventually(`${vendor} number ${nth} to the ${id}`, async () => (text = (await messages(t, vendor, `${id}@`))[nth - 1]));
  const path = text.match(/\/c\/[\w-]+\.[\w-]+/)?.[0];
  t.must(path && text.includes(t.url + path), `the message has no link to the node: ${text}`);
  return path;
}

async function confirm(t, phone, path) {
  await phone.goto(t.url + path);
  await phone.getByRole('heading', { name: 'What has changed' }).waitFor();
  await phone.getByRole('button', { name: 'Got it' }).click();
  await phone.getByText('Thank you, you have confirmed.').waitFor();
}

export const confirmations = {
  'the planner watches a date change until everybody has answered': async (t) => {
    await t.vendor('email').fail({ stage: 'rcpt', contains: 'baker@', status: 550, code: 'no such mailbox' });
    await book(t);
    await t.open('/admin/weddings');
    await t.page.evaluate(() => { window.neverReloaded = true; });
    const card = t.page.getByRole('article').filter({ hasText: 'Amélie & Jonas' }).first(); // while it needs her, it is also above the days
    const shows = (...texts) => t.eventually(`the Weddings page to show ${texts.join(' and ')}`, async () => {
      const shown = await card.innerText();
      return texts.every((text) => shown.includes(text));
    });
    await shows('0 of 4 confirmed');

    const phone = await (await t.context({ viewport: { width: 390, height: 844 } })).newPage(); // it is not signed in
    await moveDate(t, phone);

    // A mail scanner opens the link in a real browser. That must not count as an answer.
    await t.check(phone, { name: 'confirmation', path: await link(t, 'email', 'dj'), ready: 'form' });
    const { items } = await t.api('GET', `/api/weddings/${wedding}/recipients`);
    t.must(items.length >= 4 && !items.some((row) => row.answer), `opening a link has answered: ${JSON.stringify(items)}`);

    await confirm(t, phone, await link(t, 'email', 'florist'));
    await shows('1 of 4 confirmed');

    await confirm(t, phone, await link(t, 'sms', 'baker'));
    t.must((await messages(t, 'email', 'baker@')).length === 0, 'the baker\'s mail did not bounce');
    await shows('2 of 4 confirmed');

    const declined = await link(t, 'email', 'band');
    await phone.goto(t.url + declined);
    await phone.getByText('Add a comment').click();
    await phone.getByLabel('Your comment').fill('On tour <b>that week</b>');
    await phone.getByRole('button', { name: 'I can’t make it' }).click();
    await t.check(phone, { name: 'confirmation-declined', path: declined, ready: '[role=status]' });
    await t.eventually('the planner\'s mail', async () => (await messages(t, 'email', 'planner@')).some((text) => text.includes('On tour')));

    await confirm(t, phone, await link(t, 'email', 'dj', 2));
    await shows('3 of 4 confirmed', 'Billie');
    t.must(await t.page.evaluate(() => window.neverReloaded), 'the Weddings page was loaded again');

    await t.check(t.page, { name: 'weddings-answered', path: '/admin/weddings' });
    await t.check(t.page, { name: 'wedding-answered', path: await card.getByRole('link', { name: 'Amélie & Jonas' }).getAttribute('href') });
    for (const [name, text] of [['Flora', 'Confirmed'], ['Basile', 'Confirmed'], ['Dino', 'Confirmed'], ['Billie', 'On tour <b>that week</b>']]) {
      const row = await t.page.getByRole('row').filter({ hasText: name }).innerText();
      t.must(row.includes(text), `the row of ${name} lacks "${text}": ${row}`);
    }
  },
};
