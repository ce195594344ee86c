// Finding, inspecting, replaying and discarding failed deliveries.
import { year } from '../dates.mjs';

const dead = async (t, query = '') => (await t.api('GET', `/api/dead-letters?${query}`)).items;

// die publishes count events that the vendor rejects permanently.
async function die(t, vendor, channel, count) {
  const integration = `sim-${vendor}`;
  const before = (await dead(t, `integration=${integration}`)).length;
  const sim = t.vendor(vendor);
  await sim.fail({ status: 422 });
  for (let i = 0; i < count; i++) {
    await t.api('POST', `/api/channels/${channel}/publish`, { type: 'timeline.updated', payload: { coupleId: `c${i}`, ceremonyTime: `${year}-06-12T16:00:00+02:00` } });
  }
  await t.eventually('the dead letters', async () => (await dead(t, `integration=${integration}`)).length >= before + count);
  await sim.recover();
}

const page = async (t) => {
  if ((await dead(t, 'integration=sim-webhook')).length === 0) await die(t, 'webhook', 'supplier:dashboard:42', 3);
  return '/admin/dead-letters';
};

export const pages = [
  { name: 'dead-letters', path: page, ready: '#letters table' },
  { name: 'dead-letter', path: async (t) => { await page(t); return `/admin/dead-letters/${(await dead(t, 'integration=sim-webhook'))[0].seq}`; }, ready: '#attempts-title' },
];

export const flows = {
  'a dead letter is inspected and replayed, and the vendor gets it': async (t) => {
    await die(t, 'webhook', 'supplier:dashboard:90', 1);
    const before = (await t.vendor('webhook').received()).length;
    await t.open(t.home);
    await t.page.getByRole('link', { name: 'Failed deliveries' }).click();
    await t.page.getByLabel('Channel').fill('supplier:dashboard:90');
    t.must(t.page.url().includes('channel=supplier'), `the address is ${t.page.url()}`);
    t.must((await t.page.locator('#letters tbody tr').count()) === 1, 'the filter does not leave one row');
    await t.page.locator('#letters tbody a.title').click();
    await t.page.getByText('The vendor responded with HTTP 422').waitFor();
    await t.page.getByRole('button', { name: 'Replay…' }).click();
    const dialog = t.page.locator('dialog#replay');
    t.must((await dialog.innerText()).includes('idempotency ID'), 'the dialog does not say what it does');
    await dialog.getByRole('button', { name: 'Replay' }).click();
    await t.page.getByText(/Queued for delivery|1 pending|The replay was delivered/).waitFor();
    await t.eventually('the vendor to have it', async () => (await t.vendor('webhook').received()).length > before);
    t.must((await dead(t, 'channel=supplier:dashboard:90')).length === 0, 'the dead letter was not removed');
    await t.page.getByText('The replay was delivered.').waitFor();
  },

  'a replay that is rejected again is reported as failed': async (t) => {
    await die(t, 'webhook', 'supplier:dashboard:92', 1);
    const sim = t.vendor('webhook');
    await sim.fail({ status: 422 });
    await t.open('/admin/dead-letters?channel=supplier:dashboard:92');
    await t.page.getByRole('button', { name: 'Replay all matching…' }).click();
    await t.page.locator('#plan').getByRole('button', { name: 'Replay 1' }).click();
    await t.page.getByText('0 delivered, 1 failed again: HTTP 422.').waitFor();
    await sim.recover();
  },

  'one delivery is discarded and the rest are replayed after a confirmation': async (t) => {
    await die(t, 'webhook', 'supplier:dashboard:91', 4);
    const before = (await t.vendor('webhook').received()).length;
    await t.open('/admin/dead-letters?channel=supplier:dashboard:91');
    await t.page.locator('#letters tbody input').first().check();
    await t.page.getByRole('button', { name: 'Discard selected…' }).click();
    await t.page.locator('dialog#discard-chosen').getByRole('button', { name: 'Discard' }).click();
    await t.page.getByText('1 failed delivery discarded').waitFor();
    await t.eventually('three rows, live', async () => (await t.page.locator('#letters tbody tr').count()) === 3);
    await t.page.getByRole('checkbox', { name: 'Select all on this page' }).check();
    await t.page.getByRole('button', { name: 'Replay selected…' }).click();
    await t.page.getByRole('heading', { name: 'Replay 3 failed deliveries?' }).waitFor();
    await t.page.getByRole('button', { name: 'Replay all matching…' }).click();
    await t.page.locator('#plan').getByText(/3 to Any system.*, which/).waitFor();
    await t.shot('replay-plan', { fullPage: true });
    await t.page.locator('#plan').getByRole('button', { name: 'Replay 3' }).click();
    await t.page.getByText('All 3 were delivered.').waitFor();
    await t.eventually('no rows, live', async () => (await t.page.locator('#letters tbody tr').count()) === 0);
    await t.eventually('the vendor to have three', async () => (await t.vendor('webhook').received()).length >= before + 3);
  },
};
