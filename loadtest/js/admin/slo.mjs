// The SLO page and the deliveries behind its figures.
import { year } from '../dates.mjs';

export const pages = [
  { name: 'slo', path: '/admin/slo', ready: '#chart-success-720h0m0s canvas' },
  { name: 'slo-vendors', path: '/admin/slo?by=vendor&key=webhook&since=1h0m0s', ready: '#chart-success-1h0m0s canvas' },
  { name: 'deliveries', path: '/admin/deliveries?vendor=webhook', ready: 'table.deliveries' },
  { name: 'deliveries-waiting', path: '/admin/deliveries?outcome=waiting', ready: '#deliveries' },
];

export const flows = {
  'a burning budget links to the deliveries that caused it': async (t) => {
    const any = t.vendor('webhook');
    await any.fail({ status: 422 });
    for (let i = 0; i < 3; i++) {
      await t.api('POST', `/api/channels/supplier:dashboard:burn/publish`, {
        type: 'timeline.updated', weddingId: 'burnt-wedding', payload: { coupleId: 'burnt-wedding', ceremonyTime: `${year}-06-12T1${i}:00:00+02:00` },
      });
    }
    await t.eventually('the failures to be recorded', async () => (await t.api('GET', '/api/deliveries?reason=http_422&weddingId=burnt-wedding')).items.length === 3);
    await any.recover();
    await t.open('/admin/slo?by=wedding&key=burnt-wedding');
    await t.page.getByText('Investigate now').first().waitFor();
    await t.open('/admin/slo');
    await t.page.getByRole('link', { name: 'Show causes' }).first().click();
    const causes = t.page.locator('#causes');
    await causes.getByRole('link', { name: 'webhook' }).waitFor();
    await t.eventually('the wedding among the causes', async () => (await causes.innerText()).includes('burnt-wedding'));
    await causes.getByRole('link', { name: 'HTTP 422' }).click();
    await t.page.waitForSelector('table.deliveries');
    await t.eventually('all to be listed', async () => await t.page.locator('table.deliveries tbody tr').count() >= 3);
    await t.page.locator('table.deliveries a').first().click();
    await t.page.waitForSelector('#attempts-title');
    t.must((await t.page.locator('#content').innerText()).includes('422'), 'the delivery does not say what the vendor answered');
  },

  'the chart uses short steps when there is little data': async (t) => {
    await t.open('/admin/slo');
    const { times, lines } = JSON.parse(await t.page.locator('#chart-success-720h0m0s').getAttribute('data-chart'));
    const short = times.some((at, i) => i > 0 && at - times[i - 1] <= 60);
    t.must(times.length > 2 && short && lines[0].values.some((v) => v != null), `the chart has ${times}`);
  },

  'groups are searched, and one is opened': async (t) => {
    await t.open('/admin/slo?by=integration');
    await t.page.fill('#q', 'slack');
    await t.page.keyboard.press('Enter');
    const rows = t.page.locator('#objectives table').first().locator('tbody tr'); // the messages that were not sent follow
    t.must((await rows.count()) === 1, 'the search does not leave one row');
    await t.page.getByRole('link', { name: 'Slack' }).click();
    await t.page.locator('#burn-title').getByText('Slack').waitFor();
    await t.page.waitForSelector('#chart-latency-720h0m0s canvas');
  },

  'the SLO page works without JavaScript': async (t) => {
    const c = await t.context({ javaScriptEnabled: false });
    const page = await c.newPage();
    await t.signIn(page);
    await page.goto(`${t.url}/admin/slo`);
    const text = await page.locator('#objectives').innerText();
    t.must(text.includes('All deliveries') && text.includes('objective 99.5 %'), text);
    await c.close();
  },
};
