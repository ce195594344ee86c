// Keeps an open call sheet current. The WebSocket only reports that the wedding has changed; the server renders the page.
const sheet = document.querySelector('.sheet');
const partsOf = (root) => [...root.querySelectorAll('[data-part]')];
const markup = (part) => part.innerHTML.replace(/name="version" value="\d+"/, '');
const shown = partsOf(sheet).map(markup);
let requests = 0;
let failures = 0;

// replace swaps the content of a part, and keeps a comment that has not been saved.
function replace(part, fresh, refused) {
  const old = part.querySelector('textarea');
  const focused = old === document.activeElement;
  part.replaceChildren(...fresh.childNodes);
  const field = part.querySelector('textarea');
  if (!old || !field || !(focused || refused || old.value !== old.defaultValue)) return;
  field.value = old.value;
  for (const fold of part.querySelectorAll('details')) fold.open = true;
  if (focused) field.focus({ preventScroll: true });
  field.setSelectionRange(old.selectionStart, old.selectionEnd);
}

function show(fresh) {
  const changed = fresh.dataset.version !== sheet.dataset.version;
  const refused = sheet.querySelector('[role=alert]');
  Object.assign(sheet.dataset, { channel: '', token: '' }, fresh.dataset);
  if (refused && !changed) return; // the reason stays on the page
  const parts = partsOf(sheet);
  partsOf(fresh).forEach((part, i) => {
    if (shown[i] === markup(part)) return;
    shown[i] = markup(part);
    replace(parts[i], part, refused);
  });
  for (const field of sheet.querySelectorAll('[name=version]')) field.value = fresh.dataset.version;
  const status = sheet.querySelector('[data-updated]');
  if (changed) status.replaceChildren(status.dataset.updated);
}

async function refresh() {
  if (!sheet.isConnected) return;
  const request = ++requests;
  let page;
  try {
    const response = await fetch(location.pathname, { signal: AbortSignal.timeout?.(30000) });
    if ([200, 404, 410].includes(response.status)) page = new DOMParser().parseFromString(await response.text(), 'text/html').querySelector('main');
  } catch { /* the page says so below */ }
  if (request !== requests) return;
  sheet.querySelector('[data-offline]').hidden = Boolean(page);
  if (page?.querySelector('.sheet')) show(page.querySelector('.sheet'));
  else if (page) document.querySelector('main').replaceWith(page); // the link no longer works, or the schedule is gone
}

function connect() {
  const { channel, token } = sheet.dataset;
  if (!channel || !sheet.isConnected) return;
  const socket = new WebSocket(`${location.origin.replace('http', 'ws')}/connection/websocket`);
  socket.onopen = () => socket.send(JSON.stringify({ id: 1, connect: { token, subs: { [channel]: {} } } }));
  socket.onmessage = ({ data }) => {
    for (const { push, error, id } of data.split('\n').filter(Boolean).map((line) => JSON.parse(line))) {
      if (push?.pub) {
        failures = 0;
        if (String(push.pub.data.payload.version) !== sheet.dataset.version) refresh();
      } else if (error || push) socket.close();
      else if (!id) socket.send('{}'); // a ping
    }
  };
  socket.onclose = () => setTimeout(() => refresh().then(connect), Math.min(2 ** failures++, 60) * (500 + Math.random() * 500));
}

const refreshIfVisible = () => document.hidden || refresh();
setInterval(refreshIfVisible, 60000); // what is on now changes with the time
document.addEventListener('visibilitychange', refreshIfVisible);
addEventListener('online', refresh);
connect();
