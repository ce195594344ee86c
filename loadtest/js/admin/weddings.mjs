// The planner's pages, and Suppliers.
import { inDays } from '../dates.mjs';

const day = inDays(3);
const publish = (t, channel, payload) => t.api('POST', `/api/channels/${channel}/publish`, { type: 'timeline.updated', payload });

// book creates a wedding with a florist, who gets mail, and a DJ, whom nothing reaches.
async function book(t, id, coupleName) {
  await t.api('PATCH', `/api/weddings/${id}`, { couple: coupleName });
  await t.api('PUT', `/api/integrations/${id}-mail`, { vendor: 'email', owner: { supplierId: `${id}-florist` }, account: 'sim-email', settings: { to: 'rosa@florist.test' } });
  await t.api('PUT', `/api/mappings/${id}-mail`, { pattern: `supplier:dashboard:${id}-florist`, targets: [{ integration: `${id}-mail` }] });
  await t.api('PUT', `/api/weddings/${id}/participants/${id}-florist`, { name: 'Rosa Klein', role: 'florist', phone: '+49 171 3920001' });
  await t.api('PUT', `/api/weddings/${id}/participants/${id}-dj`, { name: 'Malik Aydın', role: 'DJ', phone: '+49 171 3920002' });
  await publish(t, `supplier:dashboard:${id}-florist`, { coupleId: id, coupleName, venue: 'Old Mill', ceremonyTime: `${day}T15:00:00+02:00` });
  await t.eventually('the wedding to have a date', async () => (await t.api('GET', `/api/weddings/${id}`)).start);
}

export const pages = [
  { name: 'weddings', path: async (t) => { await book(t, 'shown', 'Lea & Noor'); return '/admin/weddings'; }, ready: '.concerns' },
  { name: 'weddings-empty', path: '/admin/weddings?q=nobody', ready: '.empty' },
  { name: 'wedding', path: '/admin/wedding/shown', ready: '.people' },
  { name: 'suppliers', path: '/admin/suppliers', ready: '.people' },
  { name: 'supplier', path: '/admin/supplier?owner=shown-florist', ready: '#portal-title' },
];

export const flows = {
  'a planner confirms by phone while the wedding changes': async (t) => {
    await book(t, 'phoned', 'Ida & Paul');
    const made = await t.api('POST', '/api/keys', { name: 'planner', scopes: ['weddings:read', 'weddings:write'] });
    const c = await t.context({ viewport: { width: 390, height: 844 } });
    const page = await c.newPage();
    const wrong = t.watch(page);
    await t.signIn(page, made.key);
    t.must(page.url().endsWith('/admin/weddings'), `signing in led to ${page.url()}`);
    await page.getByRole('searchbox').fill('ida paul');
    t.must(page.url().includes('q=ida'), `the address is ${page.url()}`);

    await page.getByLabel('More actions for Rosa Klein').press('Enter');
    const ask = page.getByRole('button', { name: 'Ask again Rosa Klein' });
    await ask.focus();
    await publish(t, 'supplier:dashboard:phoned-florist', { coupleId: 'phoned', venue: 'Town Hall' });
    await page.getByText('Town Hall').waitFor();
    t.must(await ask.evaluate((el) => el === document.activeElement), 'an update took the focus');
    await page.keyboard.press('Escape');

    await page.getByLabel('More actions for Malik').click();
    await page.getByRole('button', { name: 'Confirmed by phone Malik' }).click();
    await page.getByLabel('Note').pressSequentially('Arrives');
    await publish(t, 'supplier:dashboard:phoned-florist', { coupleId: 'phoned', ceremonyTime: `${day}T16:00:00+02:00` });
    await page.locator('#weddings').getByText('16:00').waitFor();
    await page.keyboard.type(' at noon');
    await page.getByRole('button', { name: 'Save answer' }).click();
    await page.getByText('The wedding changed during your call').waitFor();
    await page.getByRole('button', { name: 'Save answer' }).click();
    await page.getByText('1 of 2 confirmed').waitFor();
    await page.getByRole('link', { name: 'Ida & Paul' }).click();
    await page.getByText('Arrives at noon').waitFor();
    await page.locator('.history p', { hasText: 'Ceremony 15:00 → 16:00' }).first().waitFor();
    t.must(wrong.length === 0, wrong.join('\n'));
    await c.close();
  },
};
