// The summary of TIMELINE SUMMARY as a table: what has changed by key pattern and field, or what an undo would change.

import { quoted } from '../bytes.js';
import { call, callAll } from '../commands.js';
import { html } from '../svg.js';
import { clock, count } from '../words.js';
import { button, counted, dateOf, fieldsOf, some } from './elements.js';
import { optionWords, patternWords, planOfRow } from './plan.js';
import { shown } from './revision.js';

const SHOWN_ROWS = 200;
const MAX_LETTERS = 80;

/** A request has at most 1,000 words. */
const PAGE_KEYS = 200;

/** A page cannot end within a key, and one key may be very large. */
const TIMEOUT_SECONDS = 600;

const CHANGES = { recreated: 'deleted, and grew again' };
const PARTS = { key: 'whole key', expiry: 'expiry', 'field-expiry': 'expiry of ', group: 'group ', entry: 'entry ' };

/** @typedef {import('./plan.js').Plan} Plan */

/** Whether the user may read summaries. */
export const hasSummaries = () => callAll([['TIMELINE', 'SUMMARY', 'now', 'now']]).then(([{ error }]) => error === undefined, () => false);

/**
 * Reads all pages, and returns the fields of the last one.
 *
 * @param {import('../commands.js').Words} words those after SUMMARY
 * @param {number} database
 * @param {(keyCount: number) => boolean} onProgress ends the reading early when it is false. The summary then has no rows
 * @param {string[]} [keys] the only ones to read
 */
export async function readSummary(words, database, onProgress, keys = []) {
  const left = [...keys];
  let page = { cursor: '0', visited: 0, rows: [] };
  do {
    const keyWords = [...left.splice(0, PAGE_KEYS).flatMap(key => ['KEY', key]), ...(left.length > 0 ? ['MOREKEYS'] : [])];
    page = fieldsOf(await call(['TIMELINE', 'SUMMARY', ...words, ...keyWords, 'CURSOR', page.cursor], { database, mayBeLarge: true, timeoutSeconds: TIMEOUT_SECONDS }));
  } while (page.cursor !== '0' && onProgress(page.visited));
  return { ...page, rows: page.rows.map(fieldsOf) };
}

/**
 * The table of what a plan would change now, with its notes. Empty if the user may not read summaries.
 *
 * @param {Plan} plan
 * @param {(keyCount: number) => boolean} onProgress
 * @param {string[]} [keys] in place of the plan's pattern
 */
export async function makePreview(plan, onProgress, keys = plan.key === undefined ? undefined : [plan.key]) {
  if (!await hasSummaries()) {
    return [];
  }
  const words = [`@${plan.to}`, plan.until === null ? 'now' : `@${plan.until}`, 'PREVIEW', ...(plan.database === null ? ['ALLDBS'] : []),
    ...(keys ? [] : patternWords(plan)), ...optionWords(plan.until === null ? { ...plan, onConflict: 'restore' } : plan)];
  try {
    return makeTable(await readSummary(words, plan.database ?? 0, onProgress, keys), null);
  } catch (error) {
    return [html('p', { class: 'alarm' }, `The fields that this would change are unknown. ${error.message}`)];
  }
}

/**
 * @typedef {object} Actions
 * @property {(key: string) => void} onKey opens an example
 * @property {(plan: Plan) => void} onUndo previews the undo of a row
 */

/**
 * A table and its notes. Without rows, there is no table.
 *
 * @param {any} summary
 * @param {Actions | null} actions null for the preview of an undo, whose rows have no writers
 */
export function makeTable({ rows, incomplete }, actions) {
  const heads = ['Pattern', 'Field', 'Keys', 'Change', ...(actions ? ['Example', 'Written from', 'Undo'] : ['Now → after the undo'])];
  const namesDatabases = !actions && rows.some(({ db }) => db !== 0);
  return [
    rows.length > 0 && html('table', { class: 'summary' }, html('thead', {}, html('tr', {}, ...heads.map(head => html('th', { scope: 'col' }, head)))),
      html('tbody', {}, ...rows.slice(0, SHOWN_ROWS).map(row => makeRow(row, actions, namesDatabases)))),
    rows.length > SHOWN_ROWS && html('p', { class: 'note alarm' }, `${counted(rows.length - SHOWN_ROWS, 'more row is', 'more rows are')} not shown. Choose a narrower pattern.`),
    incomplete > 0 && html('p', { class: 'note alarm' },
      `Some changes of ${counted(incomplete, 'key')} are not shown, because there are too many. Narrow the keys or the interval.`)
  ].filter(Boolean);
}

/** @param {Actions | null} actions */
function makeRow(row, actions, namesDatabase) {
  const rule = row.rule && fieldsOf(row.rule);
  const key = html('code', {}, clipped(quoted(row.key)));
  const addresses = row.writers.map(([address]) => address);
  return html('tr', {},
    html('th', { scope: 'row' }, html('code', {}, clipped(shown(row.pattern))), namesDatabase ? html('small', {}, `db ${row.db}`) : ''),
    html('td', { class: 'part' }, PARTS[row.part] ?? '', row.field === null ? '' : html('code', {}, clipped(shown(row.field)))),
    html('td', { class: 'keys', 'data-unit': row.keys === 1 ? 'key' : 'keys' }, (row.estimated ? '≈ ' : '') + count(row.keys)),
    html('td', { class: 'change' }, rule ? html('b', {}, ruleText(rule)) : CHANGES[row.change] ?? row.change,
      row.values > row.keys ? html('small', {}, counted(row.values, 'value')) : '',
      rule?.unexplained > 0 ? html('small', {}, `except ${rule.estimated ? '≈ ' : ''}${count(rule.unexplained)}`) : ''),
    html('td', { class: 'example' }, actions && !isCut(row.key) ? button({ class: 'link' }, () => actions.onKey(row.key), key) : key, ' ',
      html('span', {}, html('del', {}, valueText(row, row.old)), ' → ', html('ins', {}, valueText(row, row.new)))),
    ...(actions ? [html('td', { class: 'from' }, some(addresses, ' '),
      row.suspects.length > 0 ? html('small', {}, `${ruleText(rule)} came only from ${some(row.suspects, ' ')}`) : ''),
    html('td', { class: 'undo' }, ...makeUndos(row, actions))] : []));
}

/** The server cuts an example to this many bytes. */
const isCut = bytes => bytes.length >= 256;

/** @param {Actions} actions */
function makeUndos(row, actions) {
  if (!row.undo) {
    return [html('small', {}, row.change === 'expired' ? '' : 'No undo takes only this row.')];
  }
  const undo = fieldsOf(row.undo);
  const plan = planOfRow(undo, row.db);
  const subject = `${shown(row.pattern)} ${row.field === null ? row.change : shown(row.field)}`;
  const offer = (text, offered) => button({ class: 'needs-undo', 'aria-label': `${text} ${clipped(subject)}` }, () => actions.onUndo(offered), text);
  const ofSuspects = row.suspects.length > 0 ? { ...plan, addresses: row.suspects, onConflict: plan.onConflict ?? 'merge' } : plan;
  return [row.interval ? offer(`Undo only the time of ${ruleText(fieldsOf(row.rule))}…`, { ...ofSuspects, to: row.interval[0], until: row.interval[1] }) : '',
    offer('Undo…', plan),
    row.suspects.length > 0 ? offer('Undo only those…', ofSuspects) : '',
    undo.wider ? html('small', {}, 'This restores whole keys, so it also takes back the pattern’s other rows.') : ''];
}

function ruleText({ kind, amount }) {
  if (kind === 'difference') {
    return amount.startsWith('-') ? `− ${amount.slice(1)}` : `+ ${amount}`;
  }
  return (kind === 'about' ? 'about ' : '') + (/^0\.0*1$/.test(amount) ? `÷ 1${'0'.repeat(amount.length - 2)}` : `× ${amount}`);
}

function valueText({ part }, bytes) {
  if (part.endsWith('expiry')) {
    return bytes === null ? 'none' : `${dateOf(Number(bytes))} ${clock(Number(bytes))}`;
  }
  return bytes === null ? 'absent' : bytes === '' && part === 'member' ? 'present' : clipped(shown(bytes));
}

const clipped = text => (text.length > MAX_LETTERS ? `${text.slice(0, MAX_LETTERS)}…` : text);
