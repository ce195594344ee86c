// The page around the grid: the details, the notices, the ways to add items, and sending.

const form = one(document, '#edit', HTMLFormElement);
const store = new Store(form.dataset.url ?? '', JSON.parse(form.dataset.state ?? ''));
const grid = new Grid(one(form, '#rows', HTMLElement), store, say);
const details = [...one(form, '#details', HTMLElement).querySelectorAll('input')];
/** This detail is not among the sheet's inputs: it shows the time of the ceremony's row. */
const ceremonyTime = one(form, '#details [name="time"]', HTMLInputElement);
/** @type {Record<string, string>} */
const rendered = {};

/** Shows the result of an action. A confirmation goes after a few seconds. @param {string} text */
function say(text, tone = 'good') {
  const notice = element('div', { className: `notice ${tone}` }, element('p', {}, text), button('Dismiss', () => notice.remove(), 'quiet'));
  one(form, '#said', HTMLElement).replaceChildren(notice);
  if (tone === 'good') setTimeout(() => notice.remove(), 8000);
}

/** Calls draw if a value differs from the one that it was last called for. @param {string} name @param {unknown} value @param {() => void} draw */
function whenChanged(name, value, draw) {
  if (rendered[name] !== (rendered[name] = JSON.stringify(value) ?? '')) draw();
}

/** @param {string} name */
function labelOf(name) {
  return details.find((field) => field.name === name)?.labels?.[0].textContent ?? name;
}

function ceremonyClock() {
  const { start } = ceremonyOf(store.sheet);
  return start === null ? '' : clockText(start);
}

function readCeremonyTime() {
  if (ceremonyTime.validity.badInput || ceremonyTime.value === ceremonyClock()) return;
  grid.moveCeremony(rowOf({ id: CEREMONY, title: '', time: ceremonyTime.value }).start, ceremonyTime);
}

function statusText() {
  if (store.trouble) return `Not saved. ${store.trouble}`;
  if (store.dirty) return 'Saving…';
  if (form.querySelector(':is([data-cell="start"], [data-cell="duration"])[data-typing]')) return 'It is saved when you leave the cell.';
  if ('typing' in ceremonyTime.dataset && ceremonyTime.value !== ceremonyClock()) return 'It is saved when you leave the field.';
  if (store.state.wrong) return 'The details need another look. The schedule is saved.';
  const marked = store.sheet.rows.filter((row) => row.check).length;
  if (marked > 0) return `Draft saved. Check ${marked === 1 ? 'the marked row' : `the ${marked} marked rows`} before you send it.`;
  return store.state.unsent ? 'Draft saved. Nobody sees it until you send it.' : 'No changes. Nobody is told until you send some.';
}

function render() {
  const { state } = store;
  for (const field of details) {
    show(field, field === ceremonyTime ? ceremonyClock() : store.sheet.inputs[field.name]);
    const reason = 'typing' in field.dataset ? '' : state.wrong?.[field.name] ?? '';
    field.ariaInvalid = reason ? 'true' : null;
    field.parentElement?.classList.add('touched');
    (field.parentElement?.querySelector('.wrong') ?? field.parentElement?.appendChild(element('p', { className: 'wrong' })))?.replaceChildren(reason);
  }
  grid.render();
  whenChanged('timeline', state.timeline, () => { one(form, '#timeline', HTMLElement).innerHTML = state.timeline; }); // the server has escaped it
  whenChanged('conflicts', state.conflicts, () => one(form, '#conflicts', HTMLElement).replaceChildren(...(state.conflicts ?? []).map(conflictNotice)));
  whenChanged('status', statusText(), () => { one(form, '#saved', HTMLElement).textContent = statusText(); });
  one(form, '#saved', HTMLElement).classList.toggle('wrong', Boolean(store.trouble));
  const unread = store.sheet.rows.filter(isUnread).length;
  Object.assign(one(form, '#drop-untimed', HTMLButtonElement), { hidden: unread < 2, textContent: `Remove ${unread} lines without a time` });
  Object.assign(one(form, '#undo', HTMLButtonElement), { hidden: !grid.undoable, textContent: `Undo ${grid.undoable}` });
}

/** Asks the planner about a value that has changed in the wedding since she changed it. @param {Conflict} conflict */
function conflictNotice({ fact, text, inputs, item }) {
  const keep = () => {
    store.reviewed.push(fact);
    store.touch(0);
  };
  const take = () => {
    const { time, ...others } = inputs ?? {};
    Object.assign(store.sheet.inputs, others);
    if (time !== undefined) ceremonyOf(store.sheet).start = rowOf({ id: CEREMONY, title: '', time }).start;
    if (!inputs) replaceRow(store.sheet, fact.replace('item:', ''), item && rowOf(item));
    keep();
  };
  return element('div', { className: 'notice warn' }, element('p', {}, text), button('Use the wedding’s', take), button('Keep the draft’s', keep));
}

store.addEventListener('change', render);
store.addEventListener('signed-out', () => one(document, '#session', HTMLDialogElement).open || one(document, '#session', HTMLDialogElement).showModal());
store.addEventListener('emptied', () => {
  const names = (store.state.emptied ?? []).map((name) => labelOf(name).toLowerCase());
  say(`The old venue’s ${names.join(' and ')} ${names.length > 1 ? 'were' : 'was'} cleared.`, 'warn');
});
store.addEventListener('foreign', (e) => {
  const { changed, clashes } = /** @type {CustomEvent<ReturnType<typeof merge>>} */ (e).detail;
  const names = changed.map(labelOf);
  for (const field of fieldsIn(form)) if (clashes.length > 0) delete field.dataset.typing; // it must show their value
  say(`Someone else has changed ${names.slice(0, 5).join(', ')}${names.length > 5 ? ` and ${names.length - 5} more` : ''}.`, 'warn');
  for (const clash of clashes) {
    const notice = element('div', { className: 'notice warn' }, element('p', {}, clash.text), button('Restore mine', () => {
      clash.restore(store.sheet);
      notice.remove();
      store.touch(0);
    }), button('Keep theirs', () => notice.remove()));
    one(form, '#clashes', HTMLElement).append(notice);
  }
});

// ---- typing ----
form.addEventListener('input', ({ target }) => { if (isField(target)) target.dataset.typing = ''; }, true);
form.addEventListener('input', ({ target }) => {
  if (target instanceof HTMLInputElement && details.includes(target) && target !== ceremonyTime) store.sheet.inputs[target.name] = target.value;
  store.touch();
});
form.addEventListener('change', () => store.touch());
// A time field changes with each keystroke. Adding or removing the time affects the other rows, so that waits until it is left.
ceremonyTime.addEventListener('change', () => { if (ceremonyTime.value && ceremonyClock()) readCeremonyTime(); });
ceremonyTime.addEventListener('blur', () => { if ('typing' in ceremonyTime.dataset) readCeremonyTime(); });
form.addEventListener('focusout', ({ target }) => {
  if (isField(target)) delete target.dataset.typing;
  setTimeout(render, 150); // the rows must not move before a click has ended
});

// ---- adding items ----
one(form, '#add', HTMLButtonElement).addEventListener('click', () => grid.add());
one(form, '#drop-untimed', HTMLButtonElement).addEventListener('click', () => grid.removeUnread());
one(form, '#undo', HTMLButtonElement).addEventListener('click', () => {
  grid.undo();
  one(form, '#said', HTMLElement).replaceChildren();
});

/** @param {File} file @returns {Promise<string>} */
function base64(file) {
  return new Promise((resolve, reject) => {
    const reader = Object.assign(new FileReader(), { onload: () => resolve(String(reader.result).split(',')[1]), onerror: () => reject(new Error('The file cannot be read.')) });
    reader.readAsDataURL(file);
  });
}

/** Returns the request for a dialog that adds items. @param {HTMLFormElement} dialogForm */
async function sourceOf(dialogForm) {
  const { other, text, file } = Object.fromEntries(new FormData(dialogForm));
  if (other) return { copyFrom: other };
  if (!(file instanceof File) || !file.name) {
    if (!String(text).trim()) throw new Error('Paste some lines, or choose a file.');
    return { text };
  }
  const limit = Number(dialogForm.dataset.limit);
  if (file.size > limit) throw new Error(`The file is larger than ${limit >> 20} MB. Copy its rows and paste them instead.`);
  return { file: await base64(file) };
}

document.addEventListener('submit', async (e) => {
  const { target } = e;
  if (!(target instanceof HTMLFormElement) || !('fills' in target.dataset)) return;
  e.preventDefault();
  try {
    await grid.fill(await sourceOf(target));
    target.reset();
    target.closest('dialog')?.close();
    one(target, '.wrong', HTMLElement).textContent = '';
  } catch (error) {
    one(target, '.wrong', HTMLElement).textContent = /** @type {Error} */ (error).message;
  }
});

// ---- sending and leaving ----
const noteKey = `note ${form.dataset.url}`; // the note outlasts a cancelled review
if (!store.state.unsent) sessionStorage.removeItem(noteKey);
document.addEventListener('input', ({ target }) => { if (target instanceof HTMLTextAreaElement && target.name === 'note') sessionStorage.setItem(noteKey, target.value); });
document.addEventListener('htmx:before:response', (e) => {
  if (/** @type {CustomEvent} */ (e).detail.ctx.hx.redirect) sessionStorage.removeItem(noteKey); // it is sent or discarded
});

async function review() {
  const send = one(form, '#review', HTMLButtonElement);
  send.focus(); // the cell that she was in is read
  if (!await store.flush()) return;
  const wrong = details.find((field) => store.state.wrong?.[field.name]) ?? grid.check()
    ?? (store.state.wrong ? ceremonyTime : form.querySelector('#conflicts button'));
  if (wrong instanceof HTMLElement) wrong.focus();
  else await htmx.ajax('POST', form.dataset.preview ?? '', { source: send, target: '#prompt', values: { draft: String(store.state.revision), note: sessionStorage.getItem(noteKey) ?? '' } });
}

one(form, '#review', HTMLButtonElement).addEventListener('click', review);
form.addEventListener('submit', (e) => e.preventDefault());
form.addEventListener('keydown', (e) => { if (e.key === 'Enter' && (e.ctrlKey || e.metaKey)) review(); });
document.addEventListener('click', async (e) => {
  const link = e.target instanceof Element && e.target.closest('a[href]');
  if (!(link instanceof HTMLAnchorElement) || !store.dirty || e.ctrlKey || e.metaKey) return;
  e.preventDefault();
  await store.flush();
  location.href = link.href;
});
addEventListener('beforeunload', (e) => {
  grid.commit();
  if (store.dirty) e.preventDefault();
});
document.addEventListener('visibilitychange', () => {
  grid.commit();
  if (document.hidden) store.flush();
  else store.refresh();
});
addEventListener('focus', () => store.refresh());

render();
if (store.sheet.rows.length === 1) grid.add(undefined, false);
addEventListener('load', () => { // until then, the browser may still move the focus to the fragment
  const invited = location.hash === '#schedule' && store.sheet.rows.some(isBlank) && document.activeElement === document.body;
  if (invited) one(form, '#rows > :last-child input', HTMLInputElement).focus({ preventScroll: true });
});
