// A supplier connects Google Calendar. The node must have portal.google, with the simulator on another site.
import { openTab } from '../actions.mjs';
import { inDays } from '../dates.mjs';

const owner = { supplierId: 'pia' };
const day = inDays(30);
const at = (clock) => `${day}T${clock}:00+02:00`;
const connect = { name: /Connect Google Calendar|Google Kalender verbinden/ };

async function book(t) {
  await t.api('PATCH', '/api/weddings/w1', { couple: 'Amélie & Jonas', start: at('15:00'), place: 'Old Mill' });
  await t.api('PUT', '/api/weddings/w1/participants/pia', { name: 'Pia', role: 'photographer' });
}

const portalLink = async (t, more) => (await t.api('POST', '/api/portal-links', { owner, name: 'Our Planner', color: '#8a3b62', ...more })).url;

function calendarHas(t, want) {
  return t.eventually(`the calendar to have "${want}"`, async () => {
    const entries = await (await fetch(`${t.vendor('google').url}/_sim/entries`)).json();
    return entries.map((e) => `${e.Summary} ${e.Start.DateTime}`).join() === want;
  });
}

export const google = {
  'a supplier connects Google Calendar, loses the access, connects again and disconnects': async (t) => {
    const { page } = t;
    const consent = async (button, before) => {
      await page.getByRole('link', connect).click();
      await before?.();
      await page.getByRole('button', { name: button }).click();
    };
    await book(t);
    await page.goto(await portalLink(t));
    await page.getByRole('link', { name: 'Calendar', exact: true }).click();
    await t.look('portal-google-offer');

    await consent('Cancel');
    await page.getByText('you did not allow access').waitFor();
    await consent('Continue', () => page.getByRole('checkbox').uncheck());
    await page.getByText('We could not connect').waitFor();
    await t.look('portal-google-failed');
    await consent('Continue');
    await page.getByText('Connected. Your upcoming weddings').waitFor();
    await t.timed('the wedding reaches a new calendar', () => calendarHas(t, `Amélie & Jonas ${at('15:00')}`));
    await t.look('portal-google-connected');
    await t.timed('a change reaches the calendar', async () => {
      await t.api('PATCH', '/api/weddings/w1', { start: at('16:00') });
      await calendarHas(t, `Amélie & Jonas ${at('16:00')}`);
    });

    await fetch(`${t.vendor('google').url}/_sim/revoke`, { method: 'POST' });
    await t.api('PATCH', '/api/weddings/w1', { start: at('17:00') });
    await t.eventually('the incident', async () => JSON.stringify(await t.api('GET', '/api/incidents')).includes('Google Calendar'));
    await t.open('/admin/wedding/w1');
    await page.getByText('Google Calendar').first().waitFor();
    await t.shot('wedding-google', { fullPage: true });
    await page.goto(await portalLink(t, { language: 'de' }));
    await page.getByRole('alert').waitFor();
    await t.look('portal-google-home');
    await page.getByRole('alert').getByRole('link').click();
    await page.getByRole('alert').getByText('Bitte verbinden Sie ihn erneut').waitFor();
    await page.locator('summary').first().click();
    await t.look('portal-google-lost');
    await consent('Continue');
    await calendarHas(t, `Amélie & Jonas ${at('17:00')}`);

    await page.locator('summary').first().click();
    await page.locator('button.danger').first().click();
    await page.getByRole('link', connect).waitFor();
    await calendarHas(t, '');
  },
};

export const googleInFrame = {
  'a supplier connects Google Calendar from a portal in another site\'s frame': async (t) => {
    await book(t);
    await t.page.goto(`${t.vendor('product').url}/?${new URLSearchParams({ link: await portalLink(t) })}`);
    const portal = t.page.frameLocator('iframe');
    const calendar = portal.getByRole('link', { name: 'Calendar', exact: true });
    await calendar.click();
    const tab = await openTab(portal.getByRole('link', connect));
    await tab.getByRole('button', { name: 'Continue' }).click();
    await tab.getByText(/Connected\..*close this tab/).waitFor();
    await t.shot('portal-google-tab', {}, tab);
    await tab.close();
    await calendarHas(t, `Amélie & Jonas ${at('15:00')}`);
    await calendar.click();
    await portal.getByText('Connected. Your upcoming weddings').waitFor();
  },
};
