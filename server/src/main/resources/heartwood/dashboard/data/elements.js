// Small parts that all panes of the data browser use.

import { html, say } from '../svg.js';
import { clock, count } from '../words.js';

const NAMED = 3;

/** @returns {any} the element with an id, whatever its kind */
export const byId = id => document.getElementById(id);

export function button(attributes, onClick, ...children) {
  const element = html('button', { type: 'button', ...attributes }, ...children);
  element.addEventListener('click', onClick);
  return element;
}

/** @returns {any} an object for the names and values of a reply */
export const fieldsOf = flat => Object.fromEntries(flat.flatMap((name, i) => (i % 2 ? [] : [[name, flat[i + 1]]])));

/** Such as "1 key" or "2,000 keys". */
export const counted = (number, one, many = `${one}s`) => `${count(number)} ${number === 1 ? one : many}`;

/** Names the first texts, and counts the others. */
export const some = (texts, separator) => texts.slice(0, NAMED).join(separator) + (texts.length > NAMED ? ` and ${count(texts.length - NAMED)} more` : '');

/** A rounded size, such as "1.5 KB". */
export function bytesText(bytes) {
  const power = Math.min(3, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${Number((bytes / 1024 ** power).toPrecision(2)).toLocaleString('en')} ${['bytes', 'KB', 'MB', 'GB'][power]}`;
}

/** The local date, as 2026-01-31. */
export function dateOf(millis) {
  const time = new Date(millis);
  return [time.getFullYear(), time.getMonth() + 1, time.getDate()].map(part => String(part).padStart(2, '0')).join('-');
}

/** The local time of day, after the date unless that is today. */
export const timeOf = millis => (dateOf(millis) === dateOf(Date.now()) ? '' : `${dateOf(millis)} `) + clock(millis);

/** "cart:9" sorts before "cart:10". */
export const byName = new Intl.Collator('en', { numeric: true }).compare;

/**
 * An element that reads its first page at once, and the others on request. It shows an error in place.
 *
 * @param {(cursor: string) => Promise<[cursor: string, items: Element[]]>} readPage the first and the last cursor are '0'
 */
export function pagedList(readPage) {
  const note = html('p', { class: 'note', role: 'status' });
  const more = button({ class: 'more' }, read, 'Show more');
  const list = html('div', { class: 'paged' }, note, more);
  let cursor = '0';
  async function read() {
    more.hidden = true;
    say(note, 'Reading…');
    try {
      let items;
      do {
        [cursor, items] = await readPage(cursor);
      } while (items.length === 0 && cursor !== '0' && list.isConnected);
      note.before(...items);
      say(note, list.firstChild === note ? 'Nothing.' : '');
    } catch (error) {
      say(note, error.message);
    }
    more.hidden = cursor === '0';
  }
  read();
  return list;
}
