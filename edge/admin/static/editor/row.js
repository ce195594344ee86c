// One row of the grid.

/** @typedef {'start' | 'duration' | 'title' | 'who' | 'place' | 'note'} Cell */

class RowView {
  /** The start that the row was given when it was added, until the planner types one. @type {number | null} */
  suggested = null;
  /** The row from which Enter has added this one. @type {RowView | undefined} */
  above;
  /** Whether its time was typed on the 12-hour clock, and is after noon. */
  pm = false;
  #grid;
  #who;

  /** @param {Row} row @param {Grid} grid */
  constructor(row, grid) {
    this.row = row;
    this.#grid = grid;
    this.el = one(/** @type {DocumentFragment} */ (one(document, '#row-template', HTMLTemplateElement).content.cloneNode(true)), '.entry', HTMLElement);
    this.#who = new WhoCell(one(this.el, '.who input', HTMLInputElement), row, grid.store);
    this.cell('title').addEventListener('input', () => joinLines(this.cell('title')));
    for (const name of /** @type {const} */ (['title', 'place', 'note'])) this.cell(name).addEventListener('input', () => { row[name] = this.cell(name).value; });
    this.cell('title').addEventListener('change', () => grid.renamed(this));
    this.cell('title').addEventListener('change', () => this.#who.propose());
    for (const name of /** @type {const} */ (['start', 'duration'])) {
      this.cell(name).addEventListener('change', () => this.commit());
      this.cell(name).addEventListener('focus', () => this.cell(name).select());
    }
    this.#day.addEventListener('change', () => setStart(row, Number(this.#day.value) * DAY + (row.start ?? 0) - dayOf(row.start ?? 0) * DAY));
    this.#button('pin').addEventListener('click', () => {
      row.after = isPinned(row) ? CEREMONY : '';
      grid.store.touch();
    });
    this.#button('more').addEventListener('click', () => { this.#button('more').ariaExpanded = String(this.el.classList.toggle('open')); });
    for (const name of ['remove', 'drop']) this.#button(name).addEventListener('click', () => grid.remove(this));
    this.#button('attach').addEventListener('click', () => grid.attach(this));
    this.#button('keep').addEventListener('click', () => {
      row.check = '';
      this.#button('more').focus();
      grid.store.touch();
    });
  }

  /** @param {Cell} name */
  cell(name) {
    if (name === 'title') return one(this.el, 'textarea', HTMLTextAreaElement); // it wraps
    return one(this.el, `[data-cell="${name}"]`, HTMLInputElement);
  }

  get #day() {
    return one(this.el, 'select', HTMLSelectElement);
  }

  /** @param {string} name */
  #button(name) {
    return one(this.el, `[data-button="${name}"]`, HTMLButtonElement);
  }

  /** Reads the time and the length, if they have been typed. A whole line in place of the time is left to the server. */
  commit() {
    const [time, length] = [this.cell('start'), this.cell('duration')];
    if ('typing' in length.dataset) {
      const duration = readLength(length.value);
      mark(length, duration === null ? 'Enter a length such as 45 or 1h30, of at most a day.' : '');
      this.row.duration = duration ?? this.row.duration;
      delete length.dataset.typing;
    }
    if ('typing' in time.dataset) {
      const { above } = this;
      const { clocks, pm } = readClock(time.value, above && above.row.start !== null ? { start: above.row.start, pm: above.pm } : undefined);
      const unreadable = clocks.length !== 1 && time.value.trim() !== '';
      const hint = clocks.length > 1 ? `Is it ${clocks.map(clockText).join(' or ')}? Add am or pm.` : 'Enter a time such as 15:30 or 3:30pm.';
      this.pm = pm;
      delete time.dataset.typing;
      mark(time, unreadable ? hint : '');
      if (!unreadable) this.#grid.move(this, clocks.length > 0 ? startAt(clocks[0], this.row.start) : null);
      else if (isBlank(this.row) && /\d.* \p{L}{3}/u.test(time.value)) this.#grid.readLine(this);
    }
    this.#grid.store.touch();
  }

  /** Returns the first cell that keeps the draft from being sent, and marks it. */
  check() {
    const { row } = this;
    if (isBlank(row) && !this.cell('start').validity.customError) return undefined;
    if (row.check) return this.cell('start');
    if (!row.title.trim()) mark(this.cell('title'), 'Say what happens, such as Set-up.');
    if (row.start === null && !row.after && row.id !== CEREMONY) mark(this.cell('start'), 'Enter a time.');
    return fieldsIn(this.el).find((field) => field.validity.customError);
  }

  render() {
    const { row } = this;
    const { state, sheet } = this.#grid.store;
    const [ceremony, day] = [row.id === CEREMONY, dayOf(row.start ?? 0)];
    if (row.title.trim() || isBlank(row)) mark(this.cell('title'), '');
    show(this.cell('start'), row.start === null ? '' : clockText(row.start));
    show(this.cell('duration'), lengthText(row.duration));
    for (const name of /** @type {const} */ (['title', 'place', 'note'])) show(this.cell(name), row[name]);
    this.cell('start').placeholder = row.start === null && row.after ? `${row.offset < 0 ? '−' : '+'}${Math.abs(row.offset)} min` : 'Time';
    one(this.el, '.what', HTMLElement).dataset.text = this.cell('title').value;
    this.#who.render();
    this.#day.value = String(day);
    this.#day.disabled = ceremony || row.start === null;
    this.#button('pin').ariaPressed = String(isPinned(row));
    this.#button('pin').disabled = ceremony || row.start === null;
    this.#button('remove').hidden = ceremony;
    this.#button('drop').hidden = ceremony;
    this.#button('keep').hidden = isUnread(row);
    this.#button('attach').hidden = !isUnread(row) || !this.#grid.noteAbove(this);
    one(this.el, '.doubt p', HTMLElement).textContent = row.check;
    this.el.classList.toggle('marked', row.check !== '');
    this.el.ariaLabel = row.title || 'New item';
    this.el.classList.toggle('ceremony', ceremony);
    this.el.classList.toggle('changed', state.changed?.includes(row.id) ?? false);
    this.el.classList.toggle('noted', row.note !== '');
    one(this.el, '.weekday', HTMLElement).textContent = day ? dayText(day, sheet.inputs.start) : '';
    const wrong = fieldsIn(this.el).map((field) => field.validationMessage);
    one(this.el, '.wrong', HTMLElement).textContent = [...wrong, ceremony ? state.wrong?.time : ''].filter(Boolean).join(' ');
    one(this.el, '.warned', HTMLElement).textContent = (state.warnings ?? []).filter((w) => w.item === row.id).map((w) => w.message).join(' ');
  }
}
