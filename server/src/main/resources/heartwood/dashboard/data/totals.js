// By how much an undo would change the sum of each numeric field. The server computes that for each page of a preview (WITHPLAN).

import { html } from '../svg.js';
import { count } from '../words.js';
import { counted } from './elements.js';
import { shown } from './revision.js';

/** Further fields and paths share a row without a name, as in a page. */
const MAX_NAMES = 100;
const SHOWN_ROWS = 20;

/** The labels of the rows that have no name. */
const KINDS = { field: 'other fields', path: 'other paths', value: 'strings', member: 'scores', element: 'length of lists' };

/** @typedef {[kind: string, name: string, count: number, sum: string | null]} PageTotal */

/** Adds up the totals of the pages. */
export class NetTotals {
  /** @type {Map<string, {kind: string, name: string, valueCount: number, sum: string}>} */
  rows = new Map();
  /** The keys that appear, disappear or get another type. The server sums no part of them. */
  wholeKeyCount = 0;

  /** @param {PageTotal} total */
  add([kind, ownName, valueCount, sum]) {
    if (kind === 'key') {
      this.wholeKeyCount += valueCount;
    } else if (sum !== null) {
      const name = this.rows.size < MAX_NAMES || this.rows.has(`${kind} ${ownName}`) ? ownName : '';
      const old = this.rows.get(`${kind} ${name}`) ?? { valueCount: 0, sum: '0' };
      this.rows.set(`${kind} ${name}`, { kind, name, valueCount: old.valueCount + valueCount, sum: addDecimals(old.sum, sum) });
    }
  }
}

/**
 * Adds two numbers such as -12.5 exactly. A double would round the cents of a large sum.
 *
 * @param {string} one
 * @param {string} other
 */
function addDecimals(one, other) {
  const halves = [one, other].map(text => text.split('.'));
  const scale = Math.max(...halves.map(([, fraction = '']) => fraction.length));
  const sum = halves.reduce((total, [whole, fraction = '']) => total + BigInt(whole + fraction.padEnd(scale, '0')), 0n);
  const digits = String(sum < 0n ? -sum : sum).padStart(scale + 1, '0');
  const point = digits.length - scale;
  const fraction = digits.slice(point).replace(/0+$/, '');
  return `${sum < 0n ? '-' : ''}${digits.slice(0, point)}${fraction && `.${fraction}`}`;
}

/**
 * A table, the parts with the most values first, and its note. Empty if no number changes.
 *
 * @param {NetTotals} totals
 */
export function makeTotals({ rows, wholeKeyCount }) {
  const largest = [...rows.values()].sort((one, other) => other.valueCount - one.valueCount).slice(0, SHOWN_ROWS);
  return largest.length === 0 ? [] : [
    html('table', {}, html('thead', {}, html('tr', {}, ...['Numbers in', 'Values', 'Net total'].map(head => html('th', { scope: 'col' }, head)))),
      html('tbody', {}, ...largest.map(({ kind, name, valueCount, sum }) => html('tr', {},
        html('td', {}, ...(name === '' ? [KINDS[kind] ?? kind] : [`${kind} `, html('code', {}, shown(name))])),
        html('td', {}, count(valueCount)), html('td', {}, sumText(sum)))))),
    html('p', { class: 'note' }, 'A net total is the sum after the undo, minus the sum now.',
      wholeKeyCount > 0 ? ` It leaves out ${counted(wholeKeyCount, 'key')} to create or delete.` : '',
      rows.size > SHOWN_ROWS ? ` ${counted(rows.size - SHOWN_ROWS, 'smaller row is', 'smaller rows are')} not shown.` : '')];
}

/** @param {string} sum */
function sumText(sum) {
  const [whole, fraction] = sum.replace('-', '').split('.');
  return `${sum.startsWith('-') ? '−' : sum === '0' ? '' : '+'}${BigInt(whole).toLocaleString('en')}${fraction ? `.${fraction}` : ''}`;
}
