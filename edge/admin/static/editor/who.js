// The cell that says whom an item concerns: chips, and a combobox that completes names and roles.

/** @typedef {{label: string, hint: string, apply(who: Who): void}} Choice */

const EVERYBODY = 'Everybody';
const CHOICES_SHOWN = 8;

class WhoCell {
  /** @type {Choice[]} */
  #choices = [];
  #active = 0;
  #shown = '';
  #list = element('ul', { role: 'listbox', className: 'choices', hidden: true, ariaLabel: 'Suppliers and roles' });
  #chips = element('span', { className: 'chosen' });
  #input;
  #row;
  #store;
  /** The title for which roles were last proposed. */
  #title;

  /** @param {HTMLInputElement} input @param {Row} row @param {Store} store */
  constructor(input, row, store) {
    this.#input = input;
    this.#row = row;
    this.#store = store;
    this.#title = row.title;
    this.#list.id = `choices-${row.id}`;
    this.#chips.id = `chosen-${row.id}`;
    input.before(this.#chips);
    input.after(this.#list);
    input.setAttribute('aria-controls', this.#list.id);
    input.setAttribute('aria-describedby', this.#chips.id);
    input.addEventListener('input', () => this.#open());
    input.addEventListener('keydown', (e) => this.#press(e));
    input.addEventListener('blur', () => this.#choose(input.value.trim() ? this.#choices[this.#active] : undefined));
    input.parentElement?.addEventListener('mousedown', (e) => { if (e.target !== input) e.preventDefault(); }); // the input keeps the focus
    input.parentElement?.addEventListener('click', (e) => {
      if (e.target !== input && e.target !== input.parentElement) return;
      input.focus();
      this.#open();
    });
  }

  render() {
    const { who } = this.#row;
    const suppliers = this.#store.state.suppliers ?? [];
    if (this.#shown === (this.#shown = JSON.stringify([who, suppliers]))) return;
    const chip = (/** @type {string} */ label, /** @type {(who: Who) => void} */ apply, title = '') => {
      const remove = button('×', () => this.#choose({ label, hint: '', apply }));
      Object.assign(remove, { tabIndex: -1, ariaLabel: `Remove ${label}` });
      return element('span', { className: title ? 'person unfilled' : 'person', title }, element('span', {}, label), remove);
    };
    const without = (/** @type {'participants' | 'roles'} */ list, /** @type {string} */ value) => (/** @type {Who} */ changed) => {
      changed[list] = changed[list].filter((other) => other !== value);
      changed.info = namesNobody(changed);
    };
    this.#chips.replaceChildren(
      ...(namesNobody(who) && !who.info ? [chip(EVERYBODY, (changed) => { changed.info = true; })] : []),
      ...who.participants.map((id) => chip(suppliers.find((s) => s.id === id)?.name ?? 'A former supplier', without('participants', id))),
      ...who.roles.map((role) => chip(role, without('roles', role), suppliers.some((s) => slug(s.role) === slug(role)) ? '' : 'No supplier has this role yet')),
    );
    this.#input.placeholder = who.info ? 'For information' : '';
  }

  /** Gives a row that names nobody the hired roles that have just been typed into its title, and marks it; see Item.TitleNames. */
  propose() {
    const { who, title } = this.#row;
    const names = (/** @type {string} */ text, /** @type {string} */ role) => new RegExp(`-${slug(role)}s?-`).test(`-${slug(text)}-`);
    const hired = new Set(this.#store.state.suppliers?.map((s) => s.role).filter(slug));
    const roles = [...hired].filter((role) => names(title, role) && !names(this.#title, role));
    this.#title = title;
    if (!who.info || roles.length === 0) return;
    Object.assign(who, { roles, info: false });
    this.#row.check = `${otherDoubts(this.#row)} ${GUESSED}`.trim();
  }

  /** Returns the choices that match what is typed, with the best first. */
  #matches() {
    const { who } = this.#row;
    const [text, typed] = [this.#input.value.trim(), slug(this.#input.value)];
    const suppliers = this.#store.state.suppliers ?? [];
    const adding = (/** @type {'participants' | 'roles'} */ list, /** @type {string} */ value) => (/** @type {Who} */ changed) => {
      if (!changed[list].includes(value)) changed[list].push(value);
      changed.info = false;
    };
    const roles = new Map([...this.#store.sheet.rows.flatMap((row) => row.who.roles), ...suppliers.map((s) => s.role)].map((role) => [slug(role), role]));
    roles.delete('');
    /** @type {Choice[]} */
    const all = [
      { label: EVERYBODY, hint: '', apply: (changed) => Object.assign(changed, { participants: [], roles: [], info: false }) },
      ...suppliers.filter((s) => !who.participants.includes(s.id)).map((s) => ({ label: s.name, hint: s.role, apply: adding('participants', s.id) })),
      ...[...roles].map(([key, role]) => {
        const hired = suppliers.filter((s) => slug(s.role) === key).map((s) => s.name);
        return { label: role, hint: hired.join(', ') || 'not hired yet', apply: adding('roles', role) };
      }),
    ];
    const rank = (/** @type {Choice} */ { label }) => [slug(label) === typed, slug(label).startsWith(typed), slug(label).includes(`-${typed}`), true].indexOf(true);
    const found = all.filter((choice) => rank(choice) < 3).sort((a, b) => rank(a) - rank(b)).slice(0, typed ? CHOICES_SHOWN : undefined);
    if (typed && !found.some((choice) => rank(choice) === 0)) found.push({ label: text, hint: 'new role', apply: adding('roles', text) });
    return found;
  }

  #open(active = 0) {
    this.#choices = this.#matches();
    this.#active = (active + this.#choices.length) % this.#choices.length;
    this.#list.replaceChildren(...this.#choices.map((choice, i) => element(
      'li',
      { role: 'option', id: `${this.#list.id}-${i}`, ariaSelected: String(i === this.#active), onclick: () => this.#choose(choice) },
      choice.label, ' ', element('span', { className: 'dim' }, choice.hint),
    )));
    this.#list.hidden = false;
    this.#input.ariaExpanded = 'true';
    this.#input.setAttribute('aria-activedescendant', `${this.#list.id}-${this.#active}`);
    this.#list.children[this.#active]?.scrollIntoView({ block: 'nearest' });
  }

  /** Closes the list, and applies a choice if there is one. @param {Choice | undefined} choice */
  #choose(choice) {
    this.#list.hidden = true;
    this.#input.ariaExpanded = 'false';
    this.#input.removeAttribute('aria-activedescendant');
    this.#input.value = '';
    if (!choice) return;
    choice.apply(this.#row.who);
    this.#row.check = otherDoubts(this.#row);
    this.#store.touch();
  }

  /** @param {KeyboardEvent} e */
  #press(e) {
    const open = !this.#list.hidden;
    if (e.isComposing) return;
    if (open && (e.key === 'Enter' || e.key === ',')) this.#choose(this.#choices[this.#active]);
    else if (open && e.key === 'Escape') this.#choose(undefined);
    else if (open && e.key === 'ArrowUp') this.#open(this.#active - 1);
    else if (e.key === 'ArrowDown' && (open || e.altKey)) this.#open(open ? this.#active + 1 : 0);
    else if (e.key === 'Backspace' && !this.#input.value) this.#chips.querySelector(':scope > :last-child')?.querySelector('button')?.click();
    else return;
    e.preventDefault();
    e.stopPropagation();
  }
}
