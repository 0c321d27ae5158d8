// Small parts that all panes of the data browser use.

import { html } from '../svg.js';
import { clock, count } from '../words.js';

/** @returns {any} the element with an id, whatever its kind */
export const byId = id => document.getElementById(id);

export function button(attributes, onClick, ...children) {
  const element = html('button', { type: 'button', ...attributes }, ...children);
  element.addEventListener('click', onClick);
  return element;
}

/** Such as "1 key" or "2,000 keys". */
export const counted = (number, one, many = `${one}s`) => `${count(number)} ${number === 1 ? one : many}`;

/** The local date, as 2026-01-31. */
export function dateOf(millis) {
  const time = new Date(millis);
  return [time.getFullYear(), time.getMonth() + 1, time.getDate()].map(part => String(part).padStart(2, '0')).join('-');
}

/** The local time of day, after the date unless that is today. */
export const timeOf = millis => (dateOf(millis) === dateOf(Date.now()) ? '' : `${dateOf(millis)} `) + clock(millis);

/** "cart:9" sorts before "cart:10". */
export const byName = new Intl.Collator('en', { numeric: true }).compare;
