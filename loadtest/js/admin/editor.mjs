// The run sheet's editor and the pages around it, with a day of 30 items for 10 suppliers. The flows build on each other.
import { act } from '../actions.mjs';
import { today, year } from '../dates.mjs';
import { mails, mailWith } from './callsheet.mjs';

const team = {
  stylist: 'Stella Marr', florist: 'Bloom & Wild', photographer: 'Pia Roth', videographer: 'Vito Conti', caterer: 'Carl Huber',
  baker: 'Basile Roux', officiant: 'Olga Meier', driver: 'Dora Kranz', dj: 'Dino Beat', rentals: 'Remo Tents',
};

// Each row has a time, a length, what, who and where, as in a planner's spreadsheet. Nobody is hired as a harpist.
const day = [
  ['8:00 AM', '150', 'Hair and make-up', 'Stylist', 'Hotel Linde'],
  ['9:00 AM', '90', 'Chairs and tables', 'Remo', 'Orchard'],
  ['10:00 AM', '15', 'Bouquet delivery', 'Florist', 'Hotel Linde'],
  ['10:30 AM', '60', 'Table flowers', 'Florist', 'Barn'],
  ['11:30 AM', '30', 'Cake delivery', 'Baker', 'Kitchen'],
  ['12:00 PM', '150', 'Flower arch', 'Florist', 'Orchard'],
  ['1:00 PM', '60', 'Getting-ready photos', 'Photographer, Videographer', 'Hotel Linde'],
  ['1:45 PM', '15', 'Final touch-up', 'Stylist', 'Hotel Linde'],
  ['2:00 PM', '30', 'Sound check', 'DJ', 'Barn'],
  ['2:10 PM', '20', 'Pick up the couple', 'Driver', 'Hotel Linde'],
  ['2:15 PM', '30', 'Sign the papers', 'Officiant', 'Office'],
  ['2:30 PM', '30', 'Guests arrive', '', ''],
  ['3:00 PM', '40', 'Ceremony', 'Everybody', 'Orchard'],
  ['3:45 PM', '10', 'Confetti', 'Photographer', 'Orchard'],
  ['3:50 PM', '70', 'Champagne reception', 'Caterer, Harpist', 'Terrace'],
  ['4:15 PM', '30', 'Group photos', 'Photographer', 'Terrace'],
  ['4:50 PM', '10', 'Drive to the lake', 'Driver', ''],
  ['5:00 PM', '45', 'Portraits', 'Photographer, Videographer', 'Lakeside'],
  ['5:45 PM', '10', 'Drive back', 'Driver', ''],
  ['6:00 PM', '110', 'Dinner', 'Caterer', 'Barn'],
  ['7:00 PM', '30', 'Speeches', 'DJ, Videographer', 'Barn'],
  ['8:00 PM', '30', 'Assemble the cake', 'Baker', 'Kitchen'],
  ['8:30 PM', '15', 'Cut the cake', 'Photographer, Baker', 'Barn'],
  ['8:41 PM', '', 'Sunset', '', ''],
  ['9:00 PM', '10', 'First dance', 'DJ, Photographer', 'Barn'],
  ['9:10 PM', '210', 'Party', 'DJ', 'Barn'],
  ['10:00 PM', '30', 'Coffee', 'Caterer', 'Barn'],
  ['11:30 PM', '30', 'Midnight snack', 'Caterer', 'Barn'],
  ['12:45 AM', '60', 'Take down the tables', 'Rentals', 'Barn'],
  ['1:00 AM', '30', 'Car to hotel', 'Driver', ''],
];

const button = (page, name) => page.getByRole('button', { name, exact: true });
const dialog = (page) => page.locator('dialog[open]');
const row = (page, title) => page.getByRole('group', { name: title, exact: true });
const cell = (page, title, name) => row(page, title).getByLabel(name, { exact: true });
const schedule = async (t, id) => (await t.api('GET', `/api/weddings/${id}/schedule`)).items;

async function hire(t, id, start, fields = {}) {
  await t.api('PATCH', `/api/weddings/${id}`, { couple: `Anna & Jonas ${id}`, start, timeZone: 'Europe/Berlin', place: 'Gut Sonnenhausen', ...fields });
  for (const [role, name] of Object.entries(team)) {
    await t.api('PUT', `/api/weddings/${id}/participants/${role}`, { name, role: role === 'dj' ? 'DJ' : role, email: `${role}@suppliers.test`, phone: '+49 171 5550123' });
  }
}

async function send(page) {
  await button(page, 'Review and send').click();
  await dialog(page).getByRole('button', { name: /^Save/ }).click();
}

async function retype(field, text) {
  await field.fill(text);
  await field.blur();
}

// sameDay fails unless a wedding's schedule is the sample day.
async function sameDay(t, id, date) {
  const clock = (text) => new Date(`2000-01-01 ${text}`).toTimeString().slice(0, 5);
  const want = day.map(([time, length, title, who, place]) => [clock(time), Number(length), title, who === 'Everybody' || !who ? who : who.split(',').length, place]);
  const items = await schedule(t, id);
  const got = items.map((i) => [i.start.slice(11, 16), i.duration ?? 0, i.title, (i.participants?.length ?? 0) + (i.roles?.length ?? 0) || (i.info ? '' : 'Everybody'), i.place ?? '']);
  const wrong = want.findIndex((line, i) => String(line) !== String(got[i]));
  t.must(got.length === want.length && wrong < 0, `of ${got.length} items, one is ${got[wrong]}, not ${want[wrong]}`);
  t.must(items[0].start.startsWith(date) && !items.at(-1).start.startsWith(date), `the day lasts from ${items[0].start} to ${items.at(-1).start}`);
}

export const editor = {
  'a pasted day survives a reload, and is sent in a few actions': async (t) => {
    const { page } = t;
    const { integration, secrets } = await (await fetch(`${t.vendor('email').url}/_sim/settings`)).json();
    await t.api('PUT', '/api/integrations/agency-mail', { ...integration, id: 'agency-mail', settings: { ...integration.settings, planner: 'Lindenhof Weddings' } });
    await t.api('PUT', '/api/integrations/agency-mail/secrets', secrets);
    await t.api('PATCH', '/api/settings', { url: t.url, timeZone: 'Europe/Berlin', plannerEmail: 'katrin@suppliers.test' });
    await hire(t, 'w1', `${year}-06-12T15:00:00+02:00`);
    await mailWith(t, 'driver', 'Gut Sonnenhausen');
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await t.open('/admin/wedding/w1');
    await page.evaluate((text) => navigator.clipboard.writeText(text), day.map((cells) => cells.join('\t')).join('\r\n'));

    let actions = 0;
    const counted = (action) => { actions++; return action; };
    await counted(page.getByRole('link', { name: 'Edit Schedule' }).click());
    await page.locator('[data-cell="start"]:focus').waitFor();
    await counted(page.keyboard.press('Control+V'));
    await page.getByText('Added 29 items.').waitFor();
    await counted(page.reload());
    await row(page, 'Car to hotel').getByText(new Date(`${year}-06-13`).toLocaleDateString('en', { weekday: 'short', timeZone: 'UTC' })).waitFor();
    await t.look('editor');
    t.must((await schedule(t, 'w1')).length === 0 && (await mails(t, 'driver')).length === 1, 'the draft has left the editor');
    await counted(button(page, 'Review and send').click());
    await dialog(page).getByText('Nobody is hired as Harpist').waitFor();
    t.must(await dialog(page).evaluate((el) => el.scrollHeight > el.clientHeight && el.scrollTop === 0), 'the long review does not open at its top');
    await dialog(page).locator('.review ~ .summary').waitFor();
    await counted(dialog(page).getByLabel('Your note').fill('Please use the <north> gate.'));
    await dialog(page).locator('.message[open]', { hasText: 'Please use the <north> gate.' }).waitFor();
    await t.look('editor-review');
    await counted(button(page, 'Cancel').click());
    await counted(button(page, 'Review and send').click()); // the note is still there
    await counted(button(page, 'Save and send').click());
    t.must(actions <= 15, `it took ${actions} actions`);

    await sameDay(t, 'w1', `${year}-06-12`);
    for (const role of Object.keys(team)) await mailWith(t, role, 'north> gate');
    await page.locator('#people tr', { hasText: 'Pia Roth' }).getByText('13:00').waitFor();
    await page.getByRole('img', { name: /^Dora Kranz: 14:10–14:30 Pick up/ }).waitFor();
    t.must(!await page.locator('#unsent').count(), 'the draft outlasts its sending');
    await t.look('editor-sent');
    await page.emulateMedia({ media: 'print' });
    const pdf = await page.pdf({ format: 'A4', margin: { top: '1cm', bottom: '1cm', left: '1cm', right: '1cm' }, path: process.env.WEDSYNC_SHOTS && `${t.shots}/run-sheet.pdf` });
    await page.emulateMedia({ media: 'screen' });
    const sheets = pdf.toString('latin1').match(/\/Type\s*\/Page\b/g).length;
    t.must(sheets <= 2, `it prints on ${sheets} sheets`);
  },

  'the same day is typed by keyboard alone': async (t) => {
    const { page } = t;
    const { keyboard } = page;
    await hire(t, 'w2', `${year}-06-19T15:00:00+02:00`);
    await t.open('/admin/wedding/w2/edit#schedule');
    await page.locator('[data-cell="start"]:focus').waitFor();
    await act(page, async () => { // the typing continues while the draft is saved
      for (const [time, length, title, who, place] of day) {
        for (const text of [time === day[0][0] ? time : time.replace(/ .M/, ''), length, title]) { // the order settles the others
          await keyboard.insertText(text);
          await keyboard.press('Tab');
        }
        for (const name of who.split(', ').filter(Boolean)) {
          await keyboard.insertText(name === 'Harpist' ? name : name.slice(0, 5));
          await keyboard.press('Enter');
        }
        await keyboard.press('Tab');
        await keyboard.insertText(place);
        await keyboard.press('Enter');
      }
      await keyboard.press('Control+Enter');
    });
    await dialog(page).waitFor();
    await keyboard.press('Shift+Tab'); // the focus may pass through the browser's own controls
    for (let i = 0; i < 40 && !await page.locator('#prompt-submit:focus').count(); i++) await keyboard.press('Tab');
    await keyboard.press('Enter');
    await sameDay(t, 'w2', `${year}-06-19`);
  },

  'a move offers to shift the others, except the pinned': async (t) => {
    const { page } = t;
    await t.open('/admin/wedding/w1/edit');
    await cell(page, 'Sunset', 'Pinned').click();
    await retype(cell(page, 'Ceremony', 'Time'), '4:30');
    await row(page, 'Ceremony').locator('[data-cell="start"][aria-invalid="true"]').waitFor();
    await retype(cell(page, 'Ceremony', 'Time'), '4:30pm');
    await page.getByText('Ceremony is now 1 h 30 later').waitFor();
    await row(page, 'Confetti').getByText(/before the ceremony|Ceremony/).waitFor(); // it has been crossed
    await t.look('editor-offer');
    await button(page, 'Shift 28 items too').click();
    await button(page, 'Undo shifting').click();
    t.must(await cell(page, 'Confetti', 'Time').inputValue() === '15:45', 'the shift is not undone');
    const details = page.getByRole('region', { name: 'Details' });
    t.must(await details.getByLabel('Ceremony').inputValue() === '16:30', 'the details do not follow the row');
    await details.getByLabel('Ceremony').fill('15:00');
    await details.getByText('Ceremony is now 1 h 30 earlier').waitFor();
    await button(details, 'Leave them').click();
    await retype(cell(page, 'Dinner', 'Time'), '18:20');
    await button(page, 'Shift 9 items too').click();
    await retype(cell(page, 'Party', 'Length'), 'long');
    await button(page, 'Review and send').click();
    await page.locator('[data-cell="duration"][aria-invalid="true"]:focus').waitFor();
    await retype(cell(page, 'Party', 'Length'), '3h');
    await send(page);
    const times = Object.fromEntries((await schedule(t, 'w1')).map((item) => [item.title, item.start.slice(11, 16)]));
    const got = ['Ceremony', 'Drive back', 'Dinner', 'Sunset', 'Car to hotel'].map((title) => times[title]).join();
    t.must(got === '15:00,17:45,18:20,20:41,01:20', `the times are ${got}`);
  },

  'a concurrent change is shown, not overwritten': async (t) => {
    const { page } = t;
    await t.open('/admin/wedding/w1/edit');
    await retype(cell(page, 'Coffee', 'Where'), 'Terrace');
    const coffee = (await schedule(t, 'w1')).find((item) => item.title === 'Coffee');
    await t.api('PATCH', `/api/weddings/w1/schedule/${coffee.id}`, { duration: 45 }); // the product changes the wedding
    const draft = await t.api('GET', '/api/weddings/w1/draft'); // and a colleague the draft
    draft.items.find((item) => item.title === 'Speeches').place = 'Garden';
    await t.api('PUT', '/api/weddings/w1/draft', { revision: draft.revision, facts: { guestCount: 90 }, items: draft.items });

    await retype(cell(page, 'Speeches', 'Where'), 'Hall');
    await page.getByText('Their change of “Speeches” has replaced yours').waitFor();
    await page.getByText('“Coffee” has changed in the wedding').waitFor();
    t.must(await page.getByLabel('Guests', { exact: true }).inputValue() === '90', 'the colleague’s guest count is not shown');
    await t.look('editor-conflict');
    await button(page, 'Restore mine').click();
    await button(page, 'Review and send').click();
    await page.locator('#conflicts button:focus').press('Enter'); // Use the wedding’s
    await page.locator('#conflicts').waitFor({ state: 'hidden' });
    await send(page);
    const places = (await schedule(t, 'w1')).filter((item) => ['Speeches', 'Coffee'].includes(item.title)).map((item) => `${item.place} ${item.duration}`).join();
    t.must(places === 'Hall 30,Barn 45', `the items are in ${places}`);
  },

  'a draft outlasts the menu and a failing server, and can be discarded': async (t) => {
    const { page } = t;
    await t.open('/admin/wedding/w2/edit');
    await page.route('**/draft', (route) => route.fulfill({ status: 200, body: 'the proxy’s own page' }));
    await cell(page, 'Dinner', 'What').fill('Supper');
    await page.getByText('Not saved').waitFor();
    await page.unroute('**/draft');
    await page.getByText('Draft saved').waitFor();
    await page.getByLabel('Guests', { exact: true }).fill('many');
    await retype(cell(page, 'Supper', 'Where'), 'Tent');
    await page.getByLabel('Guests', { exact: true }).blur();
    await page.getByText('Enter a whole number').waitFor();
    await act(page, async () => { // the link is clicked before the draft is saved
      await page.getByLabel('Guests', { exact: true }).fill('70');
      await page.locator('#nav').getByRole('link', { name: 'Weddings' }).click();
    });
    await page.locator('#drafts').getByRole('link', { name: 'Anna & Jonas w2' }).click();
    t.must(await cell(page, 'Supper', 'Where').inputValue() === 'Tent', 'the draft is lost');
    t.must(await page.getByLabel('Guests', { exact: true }).inputValue() === '70', 'the last keystrokes are lost');
    await button(page, 'Discard draft').click();
    await button(page, 'Discard').click();
    t.must(!(await t.api('GET', '/api/weddings/w2/draft')).unsent, 'the draft is still there');
  },

  'a phone shows a whole title, which stays one line of text': async (t) => {
    const { page } = t;
    const title = 'Dinner in the barn, with the speeches of both fathers between the courses';
    const size = page.viewportSize();
    await page.setViewportSize({ width: 390, height: 700 });
    await t.open('/admin/wedding/w2/edit');
    await cell(page, 'Dinner', 'What').fill(title.replace(', ', ',\n'));
    t.must(await cell(page, title, 'What').inputValue() === title, 'the title has a line break');
    const fits = await cell(page, title, 'What').evaluate((el) => el.scrollHeight <= el.clientHeight && el.scrollWidth <= el.clientWidth);
    t.must(fits, 'the title is cut off');
    await cell(page, title, 'What').fill('Dinner');
    await page.getByText('No changes.').waitFor();
    await page.setViewportSize(size);
  },

  'a new venue clears the address, and the old one brings it back': async (t) => {
    const { page } = t;
    const { place } = await t.api('PATCH', '/api/weddings/w2', { place: 'Alte Mühle', address: 'Mühlweg 3' });
    await t.open('/admin/wedding/w2/edit');
    const [venue, address] = ['Venue', 'Address'].map((label) => page.getByLabel(label, { exact: true }));
    await venue.fill('Kloster');
    await page.getByText('The old venue’s address was cleared.').waitFor();
    t.must(await address.inputValue() === '', 'the new venue has the old address');
    await venue.fill(place);
    await page.getByText('No changes.').waitFor();
    t.must(await address.inputValue() === 'Mühlweg 3', 'the old venue has lost its address');
  },

  'whoever is hired for a role gets its items': async (t) => {
    const { page } = t;
    await t.open('/admin/wedding/w1');
    await button(page, 'Fill the role Harpist').click();
    await dialog(page).getByLabel('Name').pressSequentially('Pia Rothschild');
    t.must(await dialog(page).getByLabel('Email', { exact: true }).inputValue() === '', 'she has the address of Pia Roth');
    await dialog(page).getByLabel('Email', { exact: true }).fill('harp@suppliers.test');
    await button(page, 'Add and send details').click();
    await mailWith(t, 'harp', 'Champagne reception');
    await page.locator('#run-sheet').getByText('Pia Rothschild').waitFor();
  },

  'adding a supplier who works elsewhere on that day warns': async (t) => {
    const { page } = t;
    for (const [date, tone] of Object.entries({ '06-19': 'warn', '10-02': 'good' })) {
      await t.api('PATCH', `/api/weddings/clash-${date}`, { couple: `Kim & Lu ${date}`, start: `${year}-${date}` });
      await t.open(`/admin/wedding/clash-${date}`);
      await button(page, 'Add a supplier').first().click();
      await dialog(page).getByLabel('Name').pressSequentially('Dino Beat');
      await button(page, 'Add and send details').click();
      const notice = await page.locator(`#notices .${tone}`).innerText();
      t.must(notice.includes('also works at the wedding of Anna & Jonas w2') === (tone === 'warn'), `the notice is "${notice}"`);
      await t.api('DELETE', `/api/weddings/clash-${date}`);
    }
  },

  'a supplier is found while her name is typed': async (t) => {
    const { page } = t;
    await t.api('PATCH', '/api/weddings/typed', { couple: 'Kim & Lu', start: `${year}-10-02` });
    await t.open('/admin/wedding/typed');
    await button(page, 'Add a supplier').first().click();
    await dialog(page).getByLabel('Name').pressSequentially('Dino');
    await page.locator('#known option[value="Dino Beat"]').waitFor({ state: 'attached' });
    await dialog(page).getByLabel('Name').fill('Pia Roth');
    await t.eventually('her details', async () => (await dialog(page).getByLabel('Email').first().inputValue()).startsWith('photographer@'));
    await t.look('supplier-found');

    for (const role of ['baker', 'singer']) {
      await t.api('POST', '/api/contacts', { name: 'Ada Twin', role });
    }
    const twins = page.locator('#known option[value="Ada Twin"]');
    for (const role of ['baker', 'singer']) {
      await dialog(page).getByLabel('Name').fill(`twin ${role}`);
      await t.eventually('one namesake', async () => await twins.count() === 1);
      await dialog(page).getByLabel('Name').fill('Ada Twin');
      await t.eventually('both namesakes', async () => await twins.count() === 2);
      await t.eventually('the chosen role', async () => await dialog(page).getByLabel('Role').inputValue() === role);
    }
    await button(dialog(page), 'Cancel').click();
    await t.api('DELETE', '/api/weddings/typed');
  },

  'a question and a decline are on the home page, whatever their dates': async (t) => {
    const { page } = t;
    const [link] = (await mailWith(t, 'harp', 'Champagne reception')).match(/\/c\/[\w-]+\.[\w-]+/);
    const phone = await (await t.context()).newPage();
    await phone.goto(t.url + link);
    await phone.getByText('Ask a question').click();
    await phone.getByLabel('Your question').fill('Is there shade on the terrace?');
    await button(phone, 'Send question').click();
    await phone.getByText('The planner has your question').waitFor();
    await t.check(phone, { name: 'editor-call-sheet', path: link, ready: '.sheet' });
    await button(phone, 'Email me all my weddings').click();
    await mailWith(t, 'harp', 'All your weddings');
    await phone.context().close();
    const notice = await mailWith(t, 'katrin', 'shade on the terrace');
    t.must(notice.includes('/admin/wedding/w1'), `the planner’s mail has no link: ${notice}`);

    await t.api('POST', '/api/weddings/w2/recipients/baker/confirm', { declined: true });
    await t.api('PATCH', '/api/weddings/w3', { couple: 'Mei & Olu', place: 'Seehaus' });
    await t.open('/admin/weddings');
    const reply = await page.locator('#attention').getByRole('link', { name: 'Reply by email to Pia Rothschild' }).getAttribute('href');
    t.must(reply.startsWith('mailto:harp@suppliers.test?') && reply.includes('shade'), `the reply goes to ${reply}`);
    await page.locator('#attention').getByText('Basile Roux').first().waitFor();
    await page.locator('#undated').getByText('Mei & Olu').waitFor();
    const red = (name) => page.locator('#attention .concerns > *', { hasText: name }).locator('.tone.bad').count();
    t.must(await red('Basile Roux') && !await red('Pia Rothschild'), 'only the decline must be red');
    await t.open('/admin/wedding/w1');
    await page.locator('#people .to-read', { hasText: 'shade on the terrace' }).waitFor();
    await t.open('/admin/wedding/w2');
    await page.locator('#people .urgent', { hasText: 'Basile Roux' }).waitFor();
  },

  'a postponed day keeps its order, and gets its times back': async (t) => {
    const { page } = t;
    await t.api('PATCH', '/api/weddings/w2', { status: 'postponed' });
    await t.open('/admin/wedding/w2/edit');
    const titles = await page.locator('[data-cell="title"]').evaluateAll((all) => all.map((input) => input.value).join());
    t.must(titles === day.map((cells) => cells[2]).join(), `the rows are ${titles}`);
    await page.getByLabel('Date', { exact: true }).fill(`${year}-09-04`);
    t.must(await cell(page, 'Dinner', 'Time').inputValue() === '18:00', 'the times have not come back');
    await send(page);
    await sameDay(t, 'w2', `${year}-09-04`);
  },

  'a call sheet leaves a frozen node': async (t) => {
    const [link] = (await mailWith(t, 'harp', 'Champagne reception')).match(/\/c\/[\w-]+\.[\w-]+/);
    const phone = await (await t.context()).newPage();
    const sockets = [];
    await phone.routeWebSocket(/websocket/, (socket) => {
      const route = { frozen: false, replies: 0 };
      sockets.push(route);
      socket.connectToServer().onMessage((message) => {
        route.replies++;
        if (!route.frozen) socket.send(message);
      });
    });
    await phone.goto(t.url + link);
    await t.eventually('a reply to a ping', () => sockets[0]?.replies > 2);
    t.must(sockets.length === 1, `it has left a working node ${sockets.length - 1} times`);
    sockets[0].frozen = true;
    await t.api('PATCH', '/api/weddings/w1', { place: 'Seehaus' });
    await t.eventually('another connection', () => sockets.length > 1);
    await phone.getByText('Seehaus').first().waitFor();
    await phone.context().close();
  },

  'on the day, her phone opens at now and next': async (t) => {
    const { page } = t;
    const start = new Date(Date.now() - 5 * 60000 + today.hours * 3600000).toISOString().slice(0, 16);
    await hire(t, 'w4', `${start}:00${today.offset}`, { timeZone: today.timeZone });
    await t.open('/admin/wedding/w4/edit');
    await button(page, 'Copy another wedding’s').click();
    await dialog(page).getByLabel('Anna & Jonas w2').check();
    await button(page, 'Copy').click();
    await page.getByText('Added 29 items.').waitFor();
    await send(page);
    await page.setViewportSize({ width: 390, height: 700 });
    await t.open('/admin/start');
    const box = await page.locator('.today .progress').getByText('Confetti').boundingBox();
    t.must(box.y < 600, `what is next begins ${box.y} pixels down`);
    t.must(box.y < (await page.getByRole('search').boundingBox()).y, 'the search precedes today’s wedding');
    await button(page, '20 min').click();
    await page.getByRole('heading', { name: 'Running 20 minutes late' }).waitFor();
    const ceremony = (await schedule(t, 'w4')).find((item) => item.id === 'ceremony');
    t.must(ceremony.late === 20 && !ceremony.place, `the ceremony is ${JSON.stringify(ceremony)}`);
    await t.look('editor-home');
    await t.open('/admin/wedding/w4');
    await t.look('editor-on-the-day');
  },
};
