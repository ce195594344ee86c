// An event's path from a vendor to a channel, and from a channel to vendors, as the admin page shows it.
import { year } from '../dates.mjs';

export const flows = {
  'a CRM webhook appears on the couple\'s channel only if its signature is valid': async (t) => {
    const crm = t.vendor('studiocloud');
    const booking = (location) => ({ type: 'booking.updated', data: { client_id: 'cpl_journey', booking_id: 'bkg_1', shoot_date: `${year}-06-12T14:30:00+02:00`, location, status: 'rescheduled' } });
    await t.open('/admin/channel/couple:updates:cpl_journey');
    await t.eventually('the tail to be live', async () => (await t.page.locator('#tail-state').innerText()) === 'Live');
    await crm.spoil({ wrongSignature: true });
    const [forged] = await crm.send(booking('Nowhere'));
    await crm.spoil({});
    t.must(forged.status === 401, `a wrong signature is answered ${forged.status}`);
    const [sent] = await crm.send(booking('Old Mill'));
    t.must(sent.status === 202, `the CRM is answered ${sent.status}`);
    const events = t.page.locator('#tail-events li');
    await events.first().locator('summary').click();
    const text = await events.first().innerText();
    t.must(text.includes('webhook:sim-studiocloud') && text.includes('Old Mill') && await events.count() === 1, text);
  },

  'a timeline that changes reaches every vendor, WhatsApp and the photographer\'s CRM among them': async (t) => {
    const before = (await t.vendor('whatsapp').received()).length;
    await t.api('POST', '/api/channels/supplier:dashboard:journey/publish', {
      type: 'timeline.updated', payload: { coupleId: 'cpl_journey', ceremonyTime: `${year}-06-12T16:00:00+02:00`, venue: 'The Journey Barn', venueEventId: '700' },
    });
    const rows = t.page.locator('table.deliveries tbody tr');
    await t.eventually('a delivery to each vendor', async () => {
      await t.open('/admin/deliveries?channel=supplier:dashboard:journey&outcome=delivered');
      return (await rows.count()) === t.vendors.length;
    });
    const told = await t.page.locator('table.deliveries').innerText();
    for (const name of t.vendors) {
      const connected = await t.api('GET', `/api/integrations/sim-${name}`);
      t.must(told.includes(connected.name), `${connected.name} is not among ${told}`);
    }
    t.must((await t.vendor('whatsapp').received()).length > before, 'WhatsApp got nothing');
    t.must((await t.vendor('studiocloud').received()).some((r) => r.body.includes('The Journey Barn')), 'the CRM does not have the venue');
  },
};
