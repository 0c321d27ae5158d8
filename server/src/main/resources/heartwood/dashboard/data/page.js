// The data browser. Its controls change the view in the address (../view.js), and this file has each pane show that view.
//
//   moments.js   two moments ─┬─ tree.js      the keys or the changes, found by scan.js or query.js; results.js has the table
//                             ├─ value.js     a value: types.js, strings.js and documents.js read it, rows.js compares, cells.js draws, editor.js, edits.js and saving.js write
//                             ├─ versions.js  the history of the key; revision.js draws what one write changed
//                             ├─ changes.js   what changed by pattern and field, in the table of summary.js
//                             ├─ deleter.js   the count and the run of deletes.js, for the keys of a pattern
//                             └─ restore.js   the preview and the run of rewind.js, with scope.js, summary.js, totals.js, authors.js, conflicts.js, verdict.js, groups.js, dropping.js and expired.js
//
// plan.js describes an undo. writers.js lists who wrote what, with links (links.js) to each undo. losses.js finds the undo of a notice.
// ../decode/decoder.js turns serialized and compressed values into text. decoded.js shows that text in the dialogs.

import { clientAddressesOf } from '../addresses.js';
import { CommandBar } from '../commandbar.js';
import { DATABASE_COUNT, LoginRefused, callAll, send } from '../commands.js';
import { FlushNotice } from '../flushes.js';
import { Login } from '../login.js';
import { TokenNeeded, status } from '../nodes.js';
import { html, say, set } from '../svg.js';
import { LISTS, changeView, linkTo, readView, viewChanges } from '../view.js';
import { ChangesPane } from './changes.js';
import { DeleteDialog } from './deleter.js';
import { byId, counted } from './elements.js';
import { linkOf } from './links.js';
import { planOfDeletion, planOfFlush } from './losses.js';
import { Moments, at, rangeOf } from './moments.js';
import { QueryForm } from './query.js';
import { RestoreDialog } from './restore.js';
import { ChangeScan, KeyScan, searchForPrefix, searchOf } from './scan.js';
import { Tree } from './tree.js';
import { TYPES } from './types.js';
import { ValuePane } from './value.js';
import { Versions } from './versions.js';
import { RECENT_MILLIS, readWriters, timesText, writerList } from './writers.js';
import '../pastes.js';
import '../theme.js';

const STATUS_MILLIS = 2000;

/** @typedef {import('../view.js').View} View */

/** The view that the panes show, and that their buttons act on. It follows the address once the moments are found. */
let drawn = readView();
/** Whether the panes wait for the moments. They are then all drawn again. */
let isWaiting = true;
/** Whether the versions must be read again, because there may be new ones. */
let isStale = true;
/** Whether the dialog has yet to show the plan of the address. */
let isPlanDue = true;
/** Whether the summary gets the focus once it is drawn, because the button that had it is gone by then. */
let isSummaryAwaited = false;
let clientAddresses = 'PORT';
let countsLoad = 0;
/** The rows that the slider marks: those of the last hour, and those of the list of changes. */
const markedRows = { recent: [], listed: [] };

const moments = new Moments(enter);
const tree = new Tree(choose);
const query = new QueryForm(changes => enter({ ...changes, key: null }), choose);
const value = new ValuePane(newKey => {
  changeView(keyOf(newKey ?? readView().key));
  refresh();
});
const versions = new Versions(moments, showSimilar);
const changes = new ChangesPane({ onKey: choose, onUndo: plan => restore.open(plan) }, () => isWaiting || drawPanes(drawn));
const commandBar = new CommandBar(byId('command'), refresh);
const flushNotice = new FlushNotice();
const login = new Login(true, () => {
  isPlanDue = true;
  refresh();
  markRecentWriters();
});
const restore = new RestoreDialog({
  onPlan(plan) {
    const shared = plan?.key === undefined ? plan : null;
    // Opening the dialog is a step, and so is closing it.
    changeView({ plan: shared, notice: null }, shared ? readView().plan !== null : byId('restore').open);
  },
  onWritten(isComplete) {
    if (isComplete) {
      markRecentWriters();
    }
    refresh();
  },
  addresses: () => clientAddresses
});
const deleter = new DeleteDialog({ onWritten: refresh, onUndo: plan => restore.open(plan), addresses: () => clientAddresses });

function refresh() {
  isStale = isWaiting = true;
  show();
}

/**
 * Changes the view. If the user asks for the same one again, its data is read again.
 *
 * @param {Partial<View>} parts
 */
function enter(parts, isSameStep = false) {
  if (!changeView(parts, isSameStep)) {
    refresh();
  }
}

/** A change of the list also enters the search that has been typed. */
const changeList = parts => enter({ find: byId('find').value, ...parts });

async function show() {
  isWaiting ||= ['at', 'compare', 'list'].some(part => drawn[part] !== readView()[part]);
  if (!isWaiting) {
    draw(readView());
  } else if (await moments.find(readView())) {
    draw({ ...readView(), ...moments.words });
    changeView(moments.words, true);
    openDuePlan();
  }
}

/**
 * Draws the parts of a view that have changed.
 *
 * @param {View} view
 */
function draw(view) {
  const old = isWaiting ? null : drawn;
  const differs = (...parts) => old === null || parts.some(part => old[part] !== view[part]);
  drawn = view;
  isWaiting = false;
  drawControls(view);
  commandBar.drawLabel();
  if (differs('span')) {
    moments.draw(view.span);
  }
  if (differs('database')) {
    drawDatabases();
    value.offerNewKey(view.database, view.at === null && moments.areKnown);
  }
  if (differs('database', 'find', 'type', 'index', 'query')) {
    drawList(view);
  }
  if (differs('database', 'key')) {
    drawKey(view);
  } else if (differs('format', 'search', 'hasOnlyDifferences')) {
    value.redraw();
  }
  markUnentered();
}

/** @param {View} view */
function drawControls(view) {
  const { list } = view;
  byId('database').value = view.database;
  byId('span').value = view.span;
  byId('key-type').value = view.type;
  byId('only-differences').checked = view.hasOnlyDifferences;
  byId('show-senders').checked = view.hasSenders;
  LISTS.forEach(each => set(byId(`show-${each}`), { 'aria-pressed': each === list }));
  byId('find-form').hidden = list === 'query';
  byId('key-type').hidden = list !== 'keys';
  byId('query-form').hidden = list !== 'query';
  // The default is the text that was entered. What the user is typing stays until that changes.
  for (const [id, text] of Object.entries({ find: view.find, query: view.query, 'value-search': view.search })) {
    if (byId(id).defaultValue !== text) {
      Object.assign(byId(id), { value: text, defaultValue: text });
    }
  }
  for (const screen of ['overview', 'activity', 'disk', 'raft']) {
    set(byId(`to-${screen}`), { href: `./${linkTo({ screen, database: view.database })}` });
  }
}

/** Hides the buttons that would act on another search or time than the fields have. */
function markUnentered() {
  const isUnentered = ['find', 'first-text', 'second-text'].map(byId).some(input => !input.form.hidden && input.value !== input.defaultValue);
  byId('main').classList.toggle('unentered', isUnentered);
  say(byId('enter-hint'), isUnentered ? 'Press Enter to apply what you have typed.' : '');
}

async function drawDatabases() {
  const load = ++countsLoad;
  const options = [...byId('database').options];
  // The counts only decorate the list: the tree reports a database that cannot be read.
  // They are sent once, because a retry could lose the SELECT before a count.
  const results = await send(options.flatMap((_, database) => [['SELECT', database], at(moments.first, ['DBSIZE'])])).catch(() => []);
  if (load === countsLoad) {
    options.forEach((option, database) => {
      const keyCount = results[2 * database + 1]?.reply;
      say(option, `db ${database}${keyCount ? ` · ${counted(keyCount, 'key')}` : ''}`);
    });
  }
}

/** @param {View} view */
function drawList(view) {
  const { database, list, type } = view;
  const { first, second, isComparing, areKnown } = moments;
  const search = searchOf(view.find);
  byId('restore-changes').hidden = list !== 'changes' || !isComparing || !areKnown;
  byId('show-now').hidden = areKnown;
  byId('change-writers').replaceChildren();
  markWriters({ listed: [] });
  changes.clear();
  query.clear();
  const isSearchOfNow = list === 'keys' && areKnown && first.word === null && search.name !== null;
  deleter.offer(isSearchOfNow ? { database, pattern: search.pattern, type } : null);
  if (!areKnown) {
    tree.clear('The data of this time cannot be read.');
  } else if (list === 'keys') {
    tree.show(new KeyScan(database, first, { ...search, type }));
  } else if (list === 'query') {
    tree.show(query.scan(view, first));
  } else if (isComparing) {
    tree.show(new ChangeScan(database, first, second, search));
    listChanges({ to: first.revision, until: second.revision, moments: [first.word, second.word ?? 'now'], database, pattern: search.pattern });
  } else {
    tree.clear('These are the writers of the last hour. Move the first slider back to see what has changed since then.');
    const note = byId('change-writers').appendChild(html('p', { class: 'note' }, 'Reading…'));
    rangeOf(-RECENT_MILLIS).then(range => note.isConnected && listChanges({ ...range, database, pattern: search.pattern }),
      error => [note, byId('changes-status')].forEach(each => say(each, error.message)));
  }
}

/** @param {import('./writers.js').Range} range */
function listChanges(range) {
  byId('change-writers').replaceChildren(writerList(range, { onRows: rows => markWriters({ listed: rows }) }));
  changes.show(range);
}

/** Leads from a version of the open key to the summary of the keys with its prefix. The mistake may have begun before that version. */
async function showSimilar(millis) {
  const [prefix] = /^[^:]+:/.exec(drawn.key) ?? [];
  try {
    const { moments: [first] } = await rangeOf(millis - RECENT_MILLIS);
    isSummaryAwaited = true;
    enter({ list: 'changes', find: prefix ? searchForPrefix(prefix) : '', key: null, at: first, compare: null });
  } catch (error) {
    say(byId('versions-note'), error.message);
  }
}

/** The marks are only a help. The list of changes says why it has no writers. */
const markRecentWriters = () => rangeOf(-RECENT_MILLIS).then(range => readWriters(range, false)).then(({ rows }) => markWriters({ recent: rows }), () => {});

/** A mark leads to the changes of its row. */
function markWriters(rows) {
  const { recent, listed } = Object.assign(markedRows, rows);
  const bars = [...listed, ...recent].filter(({ undo, millis }) => undo && millis)
    .map(row => ({ ...row.millis, title: `${timesText(row)}: ${row.keys}, ${row.what}, by ${row.who}`, href: linkOf(row.undo, false) }));
  moments.markIntervals([...new Map(bars.map(bar => [bar.href, bar])).values()]);
}

/** @param {View} view */
function drawKey(view) {
  const { database, key } = view;
  const { first, second, isComparing, areKnown } = moments;
  tree.choose(key);
  drawPanes(view);
  byId('restore-key').hidden = first.word === null;
  if (key !== null && areKnown) {
    value.show(database, key, isComparing ? [first, second] : [first]);
    versions.show(database, key, isStale);
    isStale = false;
  } else {
    moments.mark('version', []);
    isStale = true;
  }
  if (isSummaryAwaited) {
    isSummaryAwaited = false;
    byId('changes-title').focus();
  }
}

/** @param {View} view */
function drawPanes({ list, key }) {
  const hasSummary = list === 'changes' && changes.isAvailable;
  const shown = key !== null ? 'open-key' : list === 'query' ? 'results' : hasSummary ? 'changes' : 'no-key';
  ['open-key', 'results', 'changes', 'no-key'].forEach(id => { byId(id).hidden = id !== shown || !moments.areKnown; });
  byId('show-results').hidden = list !== 'query' && !hasSummary;
  say(byId('show-results'), hasSummary ? 'Back to what changed' : 'Back to the matches');
  byId('versions').closest('.history').classList.toggle('summed', changes.isAvailable);
}

/** A format and a search are for one key. */
const keyOf = key => (key === readView().key ? { key } : { key, format: null, search: '' });

function choose(key, isSameStep = false) {
  isStale = true;
  if (!changeView(keyOf(key), isSameStep) && !isWaiting) {
    drawKey(drawn);
  }
  byId('key-name').scrollIntoView({ block: 'nearest' });
}

/** A typed name is opened even if the key is gone. A pattern is opened only if a key has that name. */
async function find() {
  const isNew = byId('find').value !== readView().find;
  changeList({});
  const { database, find: typed, key, at: word } = readView();
  const { name, isPattern } = searchOf(typed);
  if (name !== null) {
    const checks = [at({ word }, ['EXISTS', name]), isPattern ? ['EXISTS', name] : ['HISTORY', name, 'NOVALUES', 'COUNT', 1]];
    const results = await callAll(checks, { database }).catch(() => []); // The tree reports the error.
    const view = readView();
    if (view.find === typed && view.database === database && view.key === key && results.some(({ reply }) => reply === 1 || reply?.length > 0)) {
      choose(name, isNew);
    }
  }
}

/** Undoes only what the list shows. Keys that were written since are kept. */
function restoreChanges() {
  const { database, find: typed } = drawn;
  restore.open({ to: moments.first.revision, until: moments.second.revision, database, pattern: searchOf(typed).pattern, needsKeys: !moments.isFirstTypedRevision });
}

function restoreKey() {
  const { database, key } = drawn;
  restore.open({ to: moments.first.revision, until: null, database, key, needsKeys: !moments.isFirstTypedRevision });
}

/** Previews the plan of the address. Without a login it waits, because the preview would cover the login form. */
async function openDuePlan() {
  if (!isPlanDue || moments.error instanceof TokenNeeded || moments.error instanceof LoginRefused) {
    return;
  }
  isPlanDue = false;
  const view = readView();
  const { plan, notice } = view;
  const [completed] = await Promise.all([plan && notice ? { flush: planOfFlush, deletion: planOfDeletion }[notice](plan) : plan, changes.probe()]);
  if (plan && view === readView()) {
    restore.open(completed);
  }
}

/** Another view must not begin under a dialog or a text of the old one. */
function leaveView() {
  isStale = isWaiting = isPlanDue = true;
  ['find', 'query', 'value-search'].map(byId).forEach(input => { input.value = input.defaultValue; });
  if (readView().plan === null) {
    restore.leave();
  }
  for (const dialog of ['edit', 'deletion', 'revision'].map(byId)) {
    if (dialog.open && dialog.dispatchEvent(new Event('cancel', { cancelable: true }))) {
      dialog.close();
    }
  }
}

/** Learns the members and the events, and notices a lost node before the next command does. */
async function watchStatus() {
  try {
    const report = await status();
    say(byId('home'), `${report.cluster ? `cluster ${report.cluster}, ` : ''}read from ${report.node}`);
    set(byId('home'), { class: 'note' });
    clientAddresses = clientAddressesOf(report.members);
    moments.mark('event', report.events.filter(({ change }) => change).map(({ atMillis }) => atMillis));
    flushNotice.draw([report], '');
    commandBar.drawLabel();
  } catch (error) {
    if (error instanceof TokenNeeded) {
      login.onTokenRefused();
    }
    say(byId('home'), error instanceof TokenNeeded ? '' : 'This page reaches no node, and keeps trying. Other nodes may be working.');
    set(byId('home'), { class: 'note alarm' });
  }
  setTimeout(watchStatus, STATUS_MILLIS);
}

byId('database').append(...Array.from({ length: DATABASE_COUNT }, (_, database) => html('option', { value: database }, `db ${database}`)));
byId('database').addEventListener('change', () => changeList({ database: Number(byId('database').value), index: null }));
byId('span').addEventListener('change', () => changeView({ span: Number(byId('span').value) }));
byId('find-form').addEventListener('submit', event => {
  event.preventDefault();
  find();
});
byId('find').addEventListener('input', () => byId('find').value === '' && changeView({ find: '' }));
['find', 'first-text', 'second-text'].forEach(id => byId(id).addEventListener('input', markUnentered));
for (const list of LISTS) {
  byId(`show-${list}`).addEventListener('click', () => changeList(list === 'changes' && changes.isAvailable ? { list, key: null } : { list }));
}
byId('key-type').append(...Object.entries(TYPES).map(([type, { name }]) => html('option', { value: type }, name)));
byId('key-type').addEventListener('change', () => changeList({ type: byId('key-type').value }));
[...byId('formats').children].forEach(each => each.addEventListener('click', () => changeView({ format: each.value })));
byId('value-search').addEventListener('change', () => changeView({ search: byId('value-search').value }));
byId('only-differences').addEventListener('change', () => changeView({ hasOnlyDifferences: byId('only-differences').checked }));
byId('show-senders').addEventListener('change', () => changeView({ hasSenders: byId('show-senders').checked }));
byId('show-now').addEventListener('click', () => moments.move({ first: null, second: null }));
byId('show-results').addEventListener('click', () => choose(null));
byId('refresh').addEventListener('click', () => {
  refresh();
  markRecentWriters();
});
byId('restore-changes').addEventListener('click', restoreChanges);
byId('restore-key').addEventListener('click', restoreKey);
viewChanges.addEventListener('navigate', leaveView);
viewChanges.addEventListener('change', show);

watchStatus();
drawControls(drawn);
show();
markRecentWriters();
