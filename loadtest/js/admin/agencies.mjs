// Two agencies work side by side on one node, and share a supplier of the product. The flows build on each other.
import { inDays } from '../dates.mjs';
import { mails, mailWith } from './callsheet.mjs';

const day = inDays(3);
const planners = {}; // by agency, a signed-in page
const keyIds = {}; // by agency, the random ID of its key, which every page shows
const weddings = {}; // by agency, the ID of its wedding

const button = (page, name) => page.getByRole('button', { name, exact: true });
const dialog = (page) => page.locator('dialog[open]');

async function fill(root, values) {
  for (const [label, value] of Object.entries(values)) await root.getByLabel(label, { exact: true }).filter({ visible: true }).fill(value);
}

export const agencies = {
  'an admin adds two agencies': async (t) => {
    const { integration, secrets } = await (await fetch(`${t.vendor('email').url}/_sim/settings`)).json();
    await t.api('PUT', '/api/integrations/agency-mail', { vendor: 'email', settings: integration.settings });
    await t.api('PUT', '/api/integrations/agency-mail/secrets', secrets);
    await t.open('/admin/agencies');
    for (const [id, name] of [['rose', 'Rose Weddings'], ['lily', 'Lily Events']]) {
      await fill(t.page, { Name: name, ID: id });
      await button(t.page, 'Add agency').click();
      const scopes = ['weddings:read', 'weddings:write', 'contacts:read', 'contacts:write', 'settings:write', 'integrations:read', 'integrations:write', 'secrets:write'];
      const { key, id: keyId } = await t.api('POST', '/api/keys', { name: id, scopes, owner: { agencyId: id } });
      keyIds[id] = keyId;
      planners[id] = await (await t.context()).newPage();
      await t.signIn(planners[id], key, '/admin/weddings');
    }
    await t.look('agencies');
  },

  'each adds the same couple and the same florist': async (t) => {
    for (const [id, page] of Object.entries(planners)) {
      await button(page, 'Add a wedding').click();
      await fill(dialog(page), { Couple: 'Anna & Jonas', Date: day, Ceremony: '15:00', Venue: `${id} barn` });
      await button(page, 'Add wedding').click();
      weddings[id] = new URL(page.url()).pathname.split('/').pop();
      await button(page, 'Add a supplier').click();
      await fill(dialog(page), { Name: 'Ida Berg', Role: 'Florist', Email: 'ida@suppliers.test' });
      await button(page, 'Add and send details').click();
      const mail = await mailWith(t, 'ida', `${id} barn`);
      t.must(mail.includes('Rose Weddings') === (id === 'rose') && mail.includes('Lily Events') === (id === 'lily'), `the mail of ${id} is: ${mail}`);
    }
    t.must((await mails(t, 'ida')).length === 2, 'Ida did not get one mail from each');
  },

  'a shared supplier appears live, without the other couple': async (t) => {
    await t.api('PATCH', `/api/weddings/${weddings.lily}`, { couple: 'Lou & Max' });
    await planners.rose.goto(`${t.url}/admin/weddings`);
    for (const id of ['lily', 'rose']) await t.api('PUT', `/api/weddings/${weddings[id]}/participants/42`, { name: 'Kim Cakes', email: 'kim@suppliers.test' });
    await planners.rose.getByText('Has another wedding that day').waitFor();
    await planners.lily.locator('#people').getByText('Kim Cakes').first().waitFor();
    for (const path of ['weddings', 'suppliers', 'setup']) {
      await t.check(planners.rose, { name: `agency-${path}`, path: `/admin/${path}` });
      const text = await planners.rose.locator('body').innerText();
      const leaks = text.replaceAll(keyIds.rose, '').match(/.*(Lou|lily).*/gi);
      t.must(!leaks, `${text}\n\nRose's ${path} show: ${leaks?.join(' | ')}`);
    }
    const response = await planners.rose.goto(`${t.url}/admin/wedding/${weddings.lily}`);
    t.must(response.status() === 404, `Rose opens Lily's wedding with ${response.status()}`);
  },

  'an agency connects its own account': async (t) => {
    const { integration: { settings }, secrets } = await (await fetch(`${t.vendor('email').url}/_sim/settings`)).json();
    const page = planners.lily;
    await page.goto(`${t.url}/admin/setup`);
    await page.getByText('Provided for you').click();
    const form = page.locator('details[open] form');
    for (const name of ['host', 'port', 'username']) await form.locator(`[name$=".${name}"]`).fill(String(settings[name]));
    await form.getByLabel('Encryption').selectOption(settings.tls === 'starttls' ? '' : settings.tls);
    await fill(form, { From: 'office@lily.test', Password: secrets.password, 'Send the test to': 'uma@suppliers.test' });
    await button(page, 'Save and send a test').click();
    await page.goto(`${t.url}/admin/wedding/${weddings.lily}`);
    await button(page, 'Add a supplier').click();
    await fill(dialog(page), { Name: 'Ole Sound', Email: 'ole@suppliers.test' });
    await button(page, 'Add and send details').click();
    await mailWith(t, 'ole', 'office@lily.test');
  },
};
