// The pages work without this script. It redeems links automatically, prevents double submits, restores form input
// after a session has expired, and shows times in the visitor's time zone.
const entered = 'wedsync-entered';
const recall = () => { try { return JSON.parse(sessionStorage.getItem(entered)); } catch { return null; } };
const keep = (form) => { try { sessionStorage.setItem(entered, JSON.stringify(form)); } catch { /* some browsers block storage in frames */ } };

document.addEventListener('submit', (e) => {
  if (e.target.dataset.sent) e.preventDefault();
  e.target.dataset.sent = 'yes';
  if ('now' in e.target.dataset) return;
  const secret = (name) => e.target.elements[name]?.type === 'password';
  keep({ action: e.target.getAttribute('action'), values: [...new FormData(e.target)].filter(([name]) => !secret(name)) });
});
addEventListener('pageshow', () => { for (const form of document.forms) delete form.dataset.sent; });

const before = recall();
const again = before && [...document.forms].find((form) => form.getAttribute('action') === before.action);
const ended = document.querySelector('[data-ended]');
if (ended && before) {
  ended.hidden = false;
  keep({ ...before, lost: true });
} else if (before?.lost && again) {
  const has = (el) => before.values.some(([name, value]) => name === el.name && value === el.value);
  for (const el of again.elements) {
    if (el.type === 'checkbox' || el.type === 'radio') el.checked = has(el);
    else if (el.name && el.type !== 'password') el.value = before.values.find(([name]) => name === el.name)?.[1] ?? el.value;
  }
  keep(null);
} else if (!before?.lost) {
  keep(null);
}

document.querySelector('form[data-now]')?.requestSubmit();

const spoken = document.documentElement.lang;
const wording = navigator.languages.find((one) => one.startsWith(spoken)) || spoken; // keeps the region, such as en-GB
const write = new Intl.DateTimeFormat(wording, { dateStyle: 'medium', timeStyle: 'short' });
const writeDay = new Intl.DateTimeFormat(wording, { dateStyle: 'medium', timeZone: 'UTC' });
for (const time of document.querySelectorAll('time[datetime]')) {
  time.textContent = (time.dateTime.includes('T') ? write : writeDay).format(new Date(time.dateTime));
}

// The address field gets the keyboard for the chosen contact method.
const chooseKeyboard = () => {
  const chosen = document.querySelector('[data-keyboard]:checked');
  if (chosen) Object.assign(chosen.form.elements.address, { inputMode: chosen.dataset.keyboard, autocomplete: chosen.dataset.keyboard });
};
document.addEventListener('change', chooseKeyboard);
chooseKeyboard();

// A form without a saved time zone defaults to the device's.
for (const zone of document.querySelectorAll('input[data-zone="UTC"]')) zone.value = Intl.DateTimeFormat().resolvedOptions().timeZone || 'UTC';

for (const button of document.querySelectorAll('button[data-copy]')) {
  button.hidden = !navigator.clipboard;
  button.addEventListener('click', async () => {
    await navigator.clipboard.writeText(document.getElementById(button.dataset.copy).value);
    button.textContent = button.dataset.copied;
  });
}
