// What a page shows, as the fragment of its address. Nothing else remembers a database, a pattern or a time: a control
// calls changeView, and the page draws what readView returns. So a reload, a login, Back and a pasted link need no code.

import { quoted } from './bytes.js';
import { OPTIONS, optionsOf, usualPolicy } from './data/plan.js';
import { searchedBytes } from './data/scan.js';

/**
 * @typedef {import('./data/plan.js').Plan} Plan
 *
 * @typedef {object} View
 * @property {string} screen of the dashboard: overview, or one of SCREENS
 * @property {number} database also that of the command bar
 * @property {number} span the seconds until now that the charts or the sliders cover; 0 for the page's default
 * @property {{from: number, until: number} | null} interval the first and the last second of the charts, since 1970
 * @property {string} list of the data browser: one of LISTS
 * @property {string} find the search, as it was typed
 * @property {string} type the only type that the list of keys has; empty for all
 * @property {string | null} index as bytes; null for the first one
 * @property {string} query as it was typed
 * @property {string | null} key the open key, as bytes
 * @property {string | null} format of its value: one of FORMATS; null leaves it to the value
 * @property {string} search in its value
 * @property {boolean} hasOnlyDifferences
 * @property {boolean} hasSenders whether its versions name their address and connection
 * @property {string | null} at the first moment, as AT takes it; null for now
 * @property {string | null} compare the second moment
 * @property {Plan | null} plan the undo whose preview is open
 * @property {'flush' | 'deletion' | null} notice the kind of notice that the plan is from. losses.js completes such a plan
 */

const SCREENS = ['activity', 'disk', 'raft'];
const FORMATS = ['json', 'text', 'hex'];
export const LISTS = ['keys', 'query', 'changes'];

/** Fires `change` for each new view. Before that it fires `navigate` if the view comes from a link, Back or Forward. */
export const viewChanges = new EventTarget();

/** The charts ask for the view at each of their points, so an address is parsed once. */
let parsed = { hash: null, view: null };

/** @returns {Readonly<View>} */
export function readView() {
  if (parsed.hash !== location.hash) {
    parsed = { hash: location.hash, view: viewOf(new URLSearchParams(location.hash.slice(1))) };
  }
  return parsed.view;
}

export const selectedDatabase = () => readView().database;

/**
 * Changes some parts of the view, and returns whether it differs now.
 *
 * @param {Partial<View>} changes
 * @param {boolean} isSameStep whether this only completes the user's last step, so that Back skips the view before it
 */
export function changeView(changes, isSameStep = false) {
  const view = readView();
  const link = linkTo({ ...view, ...changes });
  if (link === linkTo(view)) {
    return false;
  }
  history[isSameStep ? 'replaceState' : 'pushState'](null, '', link === '#' ? location.pathname + location.search : link);
  viewChanges.dispatchEvent(new Event('change'));
  return true;
}

/**
 * The fragment of a view. It omits the parts that have their default.
 *
 * @param {Partial<View>} parts
 */
export function linkTo(parts) {
  const { screen, database, span, interval, list, find, type, index, query, key, format, search, hasOnlyDifferences, hasSenders, at, compare, plan, notice } =
    { ...viewOf(new URLSearchParams()), ...parts };
  const word = bytes => (bytes === null ? null : quoted(bytes));
  const single = { db: database, span, interval: interval && `${interval.from}..${interval.until}`, list: list === 'keys' && !query ? null : list,
    find, type, index: word(index), query, key: word(key), ...(key === null ? {} : { format, search }),
    differences: hasOnlyDifferences && 'only', senders: hasSenders && 'yes', at, compare };
  const fields = new URLSearchParams([...Object.entries(single).filter(([, value]) => value).map(([name, value]) => [name, String(value)]),
    ...(plan ? fieldsOfPlan(plan, notice) : [])]);
  return `#${[screen === 'overview' ? '' : screen, String(fields)].filter(Boolean).join('&')}`;
}

/**
 * It also reads the links of release 0.11, which have `cluster`, `address-of`, and a query without a list.
 *
 * @param {URLSearchParams} fields
 * @returns {View}
 */
function viewOf(fields) {
  const bytes = name => (fields.has(name) ? searchedBytes(fields.get(name)) : null);
  const line = name => (fields.get(name) ?? '').replace(/[\r\n]/g, ' ');
  const seconds = /^(-?\d{1,11})\.\.(-?\d{1,11})$/.exec(line('interval'))?.slice(1).map(Number);
  return {
    screen: SCREENS.find(name => fields.has(name)) ?? (fields.has('cluster') ? 'raft' : 'overview'),
    // The node refuses -1. A damaged link must not show database 0 in place of its own.
    database: fields.has('db') ? numberIn(fields, 'db') ?? -1 : 0,
    span: numberIn(fields, 'span') ?? 0,
    interval: seconds ? { from: Math.min(...seconds), until: Math.max(...seconds) } : null,
    list: LISTS.find(name => name === fields.get('list')) ?? (fields.has('query') ? 'query' : 'keys'),
    find: line('find'),
    type: line('type'),
    index: bytes('index'),
    query: line('query'),
    key: bytes('key'),
    format: FORMATS.find(name => name === fields.get('format')) ?? null,
    search: line('search'),
    hasOnlyDifferences: fields.has('differences'),
    hasSenders: fields.has('senders'),
    at: line('at') || null,
    compare: line('compare') || null,
    plan: planOf(fields),
    notice: fields.has('undo') ? 'flush' : fields.has('notice') || fields.has('address-of') ? 'deletion' : null
  };
}

/** @param {URLSearchParams} fields */
const numberIn = (fields, name) => (/^\d+$/.test(fields.get(name) ?? '') ? Number(fields.get(name)) : null);

/**
 * @param {Plan} plan
 * @param {View['notice']} notice
 * @returns {string[][]} names and values
 */
function fieldsOfPlan(plan, notice) {
  const { to, until, database, pattern, excluded = [] } = plan;
  return notice === 'flush' ? [['undo', String(until)]] : [
    ['to', String(to)], ['until', String(until)], ['in', String(database ?? 'all')], ['match', quoted(pattern)], ...excluded.map(each => ['exclude', quoted(each)]),
    ...optionsOf(plan).map(({ option: { name, form }, value }) => [name, form === 'flag' ? (name === 'only' ? 'rewound' : 'yes') : quoted(value)]),
    ...(notice ? [['notice', notice]] : [])];
}

/**
 * @param {URLSearchParams} fields
 * @returns {Plan | null}
 */
function planOf(fields) {
  const [undo, to, until, database] = ['undo', 'to', 'until', 'in'].map(name => numberIn(fields, name));
  if (undo > 0) {
    return { to: undo - 1, until: undo, database: null, pattern: '*' };
  }
  if (to === null || until === null) {
    return null;
  }
  const values = name => fields.getAll(name).map(searchedBytes);
  /** @type {Partial<Plan>} */
  const options = Object.fromEntries(OPTIONS.map(({ property, name, form, choices }) =>
    [property, form === 'flag' ? fields.has(name) : form === 'list' ? values(name) : values(name).find(each => choices?.includes(each) ?? true)]));
  return { to, until, database, pattern: values('match')[0] ?? '*', excluded: values('exclude'), ...options, onConflict: options.onConflict ?? usualPolicy(options) };
}

// Browsers fire this for Back and Forward, and also for a link that changes only the fragment.
addEventListener('popstate', () => ['navigate', 'change'].forEach(name => viewChanges.dispatchEvent(new Event(name))));
