// The data browser. This file holds what the user has chosen, and has each pane show it.
//
//   moments.js   two moments ─┬─ tree.js      the keys or the changes, found by scan.js or query.js; results.js has the table
//                             ├─ value.js     a value: types.js, strings.js and documents.js read it, rows.js compares, cells.js draws, editor.js, edits.js and saving.js write
//                             ├─ versions.js  the history of the key; revision.js draws what one write changed
//                             ├─ changes.js   what changed by pattern and field, in the table of summary.js
//                             ├─ deleter.js   the count and the run of deletes.js, for the keys of a pattern
//                             └─ restore.js   the preview and the run of rewind.js, with scope.js, summary.js, authors.js, conflicts.js, diagnosis.js, groups.js and expired.js
//
// plan.js describes an undo. writers.js lists who wrote what, with links (links.js) to each undo. losses.js finds the undo of a notice.
// ../decode/decoder.js turns serialized and compressed values into text. decoded.js shows that text in the dialogs.

import { clientAddressesOf } from '../addresses.js';
import { quoted } from '../bytes.js';
import { CommandBar } from '../commandbar.js';
import { DATABASE_COUNT, callAll, selectDatabase, selectedDatabase, send } from '../commands.js';
import { FlushNotice } from '../flushes.js';
import { Login } from '../login.js';
import { TokenNeeded, status } from '../nodes.js';
import { html, say, set } from '../svg.js';
import { ChangesPane } from './changes.js';
import { DeleteDialog } from './deleter.js';
import { byId, counted } from './elements.js';
import { fieldsOfPlan, linkOf, numberIn, planOfFields } from './links.js';
import { planOfDeletion, planOfFlush } from './losses.js';
import { Moments, at, rangeOf } from './moments.js';
import { QueryForm } from './query.js';
import { RestoreDialog } from './restore.js';
import { ChangeScan, KeyScan, searchOf, searchedBytes } from './scan.js';
import { Tree } from './tree.js';
import { TYPES } from './types.js';
import { ValuePane } from './value.js';
import { Versions } from './versions.js';
import { RECENT_MILLIS, readWriters, timesText, writerList } from './writers.js';
import '../theme.js';

const STATUS_MILLIS = 2000;
const LISTS = ['keys', 'query', 'changes'];

/** The open key, as bytes; null if there is none. */
let openKey = null;
/** What the tree shows: one of LISTS. */
let shownList = 'keys';
/** Whether the versions must be read again, because there may be new ones. */
let isStale = true;
/** The plan that the address of the page names, so that a reload resumes it. */
let openPlan = null;
let clientAddresses = 'PORT';
let countsLoad = 0;
/** The rows that the slider marks: those of the last hour, and those that the list of changes has shown last. */
const markedRows = { recent: [], listed: [] };

const moments = new Moments(drawAll);
const tree = new Tree(choose);
const query = new QueryForm(() => {
  openKey = null;
  drawAll();
}, choose);
const value = new ValuePane(newKey => {
  openKey = newKey ?? openKey;
  refresh();
});
const versions = new Versions(moments, showSimilar);
const changes = new ChangesPane({ onKey: choose, onUndo: plan => restore.open(plan) }, drawPanes);
const commandBar = new CommandBar(byId('command'), refresh);
const flushNotice = new FlushNotice();
const login = new Login(true, () => {
  readAddress();
  markRecentWriters();
});
const restore = new RestoreDialog({
  onPlan(plan) {
    openPlan = plan?.key === undefined ? plan : null;
    writeAddress();
  },
  onWritten(isComplete) {
    if (isComplete) {
      markRecentWriters();
    }
    refresh();
  },
  addresses: () => clientAddresses,
  hasVersion12: () => changes.isAvailable
});
const deleter = new DeleteDialog({ onWritten: refresh, onUndo: plan => restore.open(plan), addresses: () => clientAddresses });

function refresh() {
  isStale = true;
  moments.move();
}

function drawAll() {
  commandBar.drawLabel();
  drawDatabases();
  value.offerNewKey(selectedDatabase(), moments.first.word === null);
  drawTree();
  drawKey();
}

async function drawDatabases() {
  const load = ++countsLoad;
  byId('database').value = selectedDatabase();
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

function drawTree() {
  const { first, second, isComparing } = moments;
  const search = searchOf(byId('find').value);
  LISTS.forEach(list => set(byId(`show-${list}`), { 'aria-pressed': list === shownList }));
  byId('find-form').hidden = shownList === 'query';
  byId('key-type').hidden = shownList !== 'keys';
  byId('query-form').hidden = shownList !== 'query';
  byId('restore-changes').hidden = shownList !== 'changes' || !isComparing;
  byId('change-writers').replaceChildren();
  changes.clear();
  const isSearchOfNow = shownList === 'keys' && first.word === null && search.name !== null;
  deleter.offer(isSearchOfNow ? { database: selectedDatabase(), pattern: search.pattern, type: byId('key-type').value } : null);
  if (shownList === 'keys') {
    tree.show(new KeyScan(selectedDatabase(), first, { ...search, type: byId('key-type').value }));
  } else if (shownList === 'query') {
    tree.show(query.scan(selectedDatabase(), first));
  } else if (isComparing) {
    tree.show(new ChangeScan(selectedDatabase(), first, second, search));
    listChanges({ to: first.revision, until: second.revision, moments: [first.word, second.word ?? 'now'] }, search.pattern);
  } else {
    tree.clear('These are the writers of the last hour. Move the first slider back to see what has changed since then.');
    const note = byId('change-writers').appendChild(html('p', { class: 'note' }, 'Reading…'));
    rangeOf(-RECENT_MILLIS).then(range => note.isConnected && listChanges(range, search.pattern),
      error => [note, byId('changes-status')].forEach(each => say(each, error.message)));
  }
}

function listChanges(interval, pattern) {
  const range = { ...interval, database: selectedDatabase(), pattern };
  byId('change-writers').replaceChildren(writerList(range, { onRows: rows => markWriters({ listed: rows }) }));
  changes.show(range);
}

/** Leads from a version of the open key to the summary of the keys with its prefix. The mistake may have begun before that version. */
async function showSimilar(millis) {
  const [prefix] = /^[\w.-]+:/.exec(openKey) ?? [];
  try {
    const { moments: [first] } = await rangeOf(millis - RECENT_MILLIS);
    byId('find').value = prefix ? `${prefix}*` : '';
    shownList = 'changes';
    openKey = null;
    await moments.move({ first, second: null });
    byId('changes-title').focus();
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

function drawKey() {
  const { first, second, isComparing } = moments;
  writeAddress();
  tree.choose(openKey);
  drawPanes();
  byId('restore-key').hidden = first.word === null;
  if (openKey !== null) {
    value.show(selectedDatabase(), openKey, isComparing ? [first, second] : [first]);
    versions.show(selectedDatabase(), openKey, isStale);
    isStale = false;
  }
}

function drawPanes() {
  const hasSummary = shownList === 'changes' && changes.isAvailable;
  byId('no-key').hidden = openKey !== null || shownList === 'query' || hasSummary;
  byId('results').hidden = openKey !== null || shownList !== 'query';
  byId('changes').hidden = openKey !== null || !hasSummary;
  byId('show-results').hidden = shownList !== 'query' && !hasSummary;
  say(byId('show-results'), hasSummary ? 'Back to what changed' : 'Back to the matches');
  byId('open-key').hidden = openKey === null;
  byId('versions').closest('.history').classList.toggle('summed', changes.isAvailable);
}

function choose(key) {
  openKey = key;
  isStale = true;
  drawKey();
  byId('key-name').scrollIntoView({ block: 'nearest' });
}

/** A typed name is opened even if the key is gone. A pattern is opened only if a key has that name. */
async function find() {
  const typed = byId('find').value;
  const { name, isPattern } = searchOf(typed);
  drawTree();
  if (name !== null) {
    const checks = [at(moments.first, ['EXISTS', name]), isPattern ? ['EXISTS', name] : ['HISTORY', name, 'NOVALUES', 'COUNT', 1]];
    const results = await callAll(checks, { database: selectedDatabase() }).catch(() => []); // The tree reports the error.
    if (typed === byId('find').value && results.some(({ reply }) => reply === 1 || reply?.length > 0)) {
      choose(name);
    }
  }
}

/** Undoes only what the list shows. Keys that were written since are kept. */
function restoreChanges() {
  const { first, second } = moments;
  restore.open({ to: first.revision, until: second.revision, database: selectedDatabase(), pattern: searchOf(byId('find').value).pattern,
    needsKeys: !moments.isFirstTypedRevision });
}

/** Keeps the view in the address, for a reload and for links. */
function writeAddress() {
  const fields = { db: selectedDatabase() || null, key: openKey === null ? null : quoted(openKey), at: moments.first.word, compare: moments.second.word };
  if (shownList === 'query') {
    Object.assign(fields, { index: query.index === null ? null : quoted(query.index), query: query.text });
  } else if (shownList === 'changes') {
    Object.assign(fields, { list: shownList });
  }
  const view = Object.entries(fields).flatMap(([name, field]) => (field === null ? [] : [[name, String(field)]]));
  const text = new URLSearchParams([...view, ...(openPlan ? fieldsOfPlan(openPlan) : [])]).toString();
  history.replaceState(null, '', text ? `#${text}` : location.pathname);
}

function readAddress() {
  const fields = new URLSearchParams(location.hash.slice(1));
  const number = name => numberIn(fields, name);
  if (number('db') !== null && number('db') < DATABASE_COUNT) {
    selectDatabase(number('db'));
  }
  openKey = fields.has('key') ? searchedBytes(fields.get('key')) : null;
  if (fields.has('query')) {
    shownList = 'query';
    query.set(fields.has('index') ? searchedBytes(fields.get('index')) : null, fields.get('query'));
  } else if (fields.get('list') === 'changes') {
    shownList = 'changes';
  }
  isStale = true;
  moments.move({ first: fields.get('at'), second: fields.get('compare') });
  const plan = planOfFields(fields);
  const probed = changes.probe();
  if (plan) {
    const completed = fields.has('notice') ? planOfDeletion(plan) : fields.has('undo') ? planOfFlush(plan) : plan;
    Promise.all([completed, probed]).then(([each]) => restore.open(each));
  } else {
    restore.leave();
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
byId('database').addEventListener('change', () => {
  selectDatabase(Number(byId('database').value));
  query.index = null;
  drawAll();
});
byId('find-form').addEventListener('submit', event => {
  event.preventDefault();
  find();
});
byId('find').addEventListener('input', () => {
  if (byId('find').value === '') {
    drawTree();
  }
});
for (const list of LISTS) {
  byId(`show-${list}`).addEventListener('click', () => {
    shownList = list;
    openKey = list === 'changes' && changes.isAvailable ? null : openKey;
    moments.move();
  });
}
byId('key-type').append(...Object.entries(TYPES).map(([type, { name }]) => html('option', { value: type }, name)));
byId('key-type').addEventListener('change', drawTree);
byId('show-results').addEventListener('click', () => choose(null));
byId('refresh').addEventListener('click', () => {
  refresh();
  markRecentWriters();
});
byId('restore-changes').addEventListener('click', restoreChanges);
byId('restore-key').addEventListener('click', () =>
  restore.open({ to: moments.first.revision, until: null, database: selectedDatabase(), key: openKey, needsKeys: !moments.isFirstTypedRevision }));
addEventListener('hashchange', readAddress);

watchStatus();
readAddress();
markRecentWriters();
