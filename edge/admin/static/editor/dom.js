/**
 * Returns the first element of a type that matches a selector. The page must have it.
 * @template {Element} T
 * @param {ParentNode} root
 * @param {string} selector
 * @param {new () => T} type
 */
function one(root, selector, type) {
  const found = root.querySelector(selector);
  if (!(found instanceof type)) throw new Error(`the editor lacks ${selector}`);
  return found;
}

/**
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag
 * @param {Partial<HTMLElementTagNameMap[K]>} properties
 * @param {(Node | string)[]} children
 */
function element(tag, properties, ...children) {
  const el = Object.assign(document.createElement(tag), properties);
  el.append(...children);
  return el;
}

/** @param {string} label @param {() => void} onclick */
const button = (label, onclick, className = '') => element('button', { type: 'button', className, onclick }, label);

/** @typedef {HTMLInputElement | HTMLTextAreaElement} Field */

/** @param {unknown} el */
const isField = (el) => el instanceof HTMLInputElement || el instanceof HTMLTextAreaElement;

/** @param {ParentNode} root */
const fieldsIn = (root) => [...root.querySelectorAll('input, textarea')].filter(isField);

/** Replaces the line breaks in a field by spaces, and leaves the cursor where it is. @param {Field} field */
function joinLines(field) {
  for (const { index } of field.value.matchAll(/\n/g)) field.setRangeText(' ', index, index + 1);
}

/** Shows a value in a field, unless the planner is typing there or has yet to correct it. @param {Field} field @param {string} value */
function show(field, value) {
  if (field.value !== value && !('typing' in field.dataset) && !field.validity.customError) field.value = value;
}

/** Marks a field as wrong, or as right if there is no reason. @param {Field} field @param {string} reason */
function mark(field, reason) {
  field.setCustomValidity(reason);
  field.ariaInvalid = reason ? 'true' : null;
}

/** @param {number} n */
const itemsText = (n) => (n === 1 ? '1 item' : `${n} items`);
