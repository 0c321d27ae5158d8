// The operator's screen: what to do, the nodes, the backups and certificates, and the cache. The nodes compute
// the warnings. A figure that no running node reports is shown as unknown.

import { addressOf, originOf } from './addresses.js';
import { CacheKeys } from './cache.js';
import { byId, counted, dateOf, timeOf } from './data/elements.js';
import { withLocalTimes } from './events.js';
import { advise, html, say, set, termClass } from './svg.js';
import { count, duration, entries, list, percent, size } from './words.js';

/** @typedef {{text: string, note?: string, isAlarm?: boolean}} Figure */

const UNKNOWN = { text: 'unknown' };
const SEVERITIES = { critical: 'Now', warning: 'Soon', notice: 'Note' };
const YEAR_MILLIS = 365 * 86_400_000;

const bytes = number => size(number).join(' ');

const warns = (warnings, ...names) => warnings.some(({ name }) => names.includes(name));

/**
 * The columns after a node's name. Each function gets the node, its report or null, and the picture.
 *
 * @type {Record<string, (node: any, report: any, picture: any) => Figure>}
 */
const COLUMNS = {
  Version: (_, report) => (report ? { text: report.version } : UNKNOWN),
  Lag: lagOf,
  Clients: (_, report) => (report ? { text: count(report.load.clients) } : UNKNOWN),
  'Free disk': (_, report) => (report ? {
    text: bytes(report.data.freeDiskBytes),
    note: `data ${bytes(report.load.diskBytes)}`,
    isAlarm: report.data.isDiskLow || warns(report.warnings ?? [], 'DiskSpaceLow')
  } : UNKNOWN),
  'Disk full in': (_, report) => forecastOf(report)
};

function lagOf({ name, member, isLeader, isRunning }, report, { teller, leader, warnings }) {
  if (isLeader) {
    return { text: 'leads' };
  }
  // Only the leader knows what a member lacks, and only while that member answers.
  if (!isRunning || teller.report.node !== leader || member.behind < 0 || member.health === 'failed') {
    return UNKNOWN;
  }
  return {
    text: entries(member.behind),
    note: report?.load.applyQueue > 0 ? `${count(report.load.applyQueue)} to apply` : '',
    isAlarm: warns(warnings.filter(({ node }) => node === name), 'FollowerBehind', 'ApplyQueue')
  };
}

function forecastOf(report) {
  const forecast = report?.upkeep.diskForecast;
  if (report?.data.isDiskLow) {
    return { text: 'full now', isAlarm: true };
  }
  if (!forecast) {
    return { ...UNKNOWN, note: report ? 'still measuring' : '' };
  }
  return {
    text: forecast.fullInMillis < 0 ? 'not filling' : forecast.fullInMillis > YEAR_MILLIS ? 'over a year' : duration(forecast.fullInMillis),
    note: `trend of ${duration(forecast.measuredMillis)}`,
    isAlarm: warns(report.warnings ?? [], 'DiskFillingUp')
  };
}

/**
 * Each function gets the current reports, of which there is at least one, and the picture.
 *
 * @type {Record<string, (reports: any[], picture: any) => Figure>}
 */
const SAFEGUARDS = {
  'Last backup': (reports, { warnings }) =>
    ({ ...ageOf(reports, 'backupMillis', 'ago', 'never'), isAlarm: warns(warnings, 'BackupOld') }),
  Archive: (reports, { warnings }) =>
    ({ ...ageOf(reports, 'archiveMillis', 'old', 'none'), isAlarm: warns(warnings, 'ArchiveBehind') }),
  'First certificate to expire': expiryOf
};

function ageOf(reports, field, suffix, never) {
  const [{ atMillis, upkeep }] = reports.toSorted((one, other) => other.upkeep[field] - one.upkeep[field]);
  return upkeep[field] === 0 ? { text: never }
    : { text: `${duration(Math.max(1000, atMillis - upkeep[field]))} ${suffix}`, note: timeOf(upkeep[field]) };
}

function expiryOf(reports, { nodes, warnings }) {
  const others = nodes.map(({ name }) => name).filter(name => !reports.some(({ node }) => node === name));
  const unknown = others.length > 0 ? `unknown\u00a0for\u00a0${list(others)}` : '';
  const [first] = reports.filter(({ upkeep }) => upkeep.certificateExpiresMillis > 0)
    .sort((one, other) => one.upkeep.certificateExpiresMillis - other.upkeep.certificateExpiresMillis);
  if (!first) {
    return { text: 'no TLS', note: unknown };
  }
  const expires = first.upkeep.certificateExpiresMillis;
  return {
    text: expires > first.atMillis ? `in ${duration(expires - first.atMillis)}` : 'expired',
    note: [`${first.node}, ${dateOf(expires)}`, unknown].filter(Boolean).join('; '),
    isAlarm: warns(warnings, 'CertificateExpiring')
  };
}

/**
 * Each function gets the caches in the current reports, of which there is at least one, and the picture.
 *
 * @type {Record<string, (caches: any[], picture: any) => Figure>}
 */
const CACHE = {
  Size: (caches, { warnings }) => {
    const cache = caches.find(({ isCounted }) => isCounted) ?? caches[0];
    return {
      text: `${bytes(cache.bytes)} ${cache.maxBytes > 0 ? `of ${bytes(cache.maxBytes)}` : 'without a limit'}`,
      note: cache.isCounted ? counted(cache.keys, 'key') : 'still counting',
      isAlarm: warns(warnings, 'CacheOverLimit')
    };
  },
  // Each node counts only the reads that it has answered, but all evictions.
  'Hit rate since start': caches => {
    const [hits, misses] = ['hits', 'misses'].map(name => caches.reduce((sum, cache) => sum + cache[name], 0));
    return { text: hits + misses === 0 ? '–' : `${percent(hits, hits + misses)} %`, note: counted(hits + misses, 'read') };
  },
  'Evicted since start': caches => ({ text: counted(Math.max(...caches.map(({ evictedKeys }) => evictedKeys)), 'key') })
};

/** A value with a note below it. Its elements stay, and so does a selection in them. */
class Cell {
  #text = html('span');
  #note = html('small');

  constructor(element) {
    this.element = element;
    element.append(this.#text, ' ', this.#note);
  }

  /** @param {Figure} figure */
  draw({ text, note = '', isAlarm = false }) {
    say(this.#text, text);
    say(this.#note, note);
    set(this.#text, { class: isAlarm ? 'alarm' : text === UNKNOWN.text ? 'unknown' : '' });
  }
}

/** A node's line in the table. It names its roles, because a narrow window does not lay it out as a table. */
class Row {
  #mark = html('i', { 'aria-hidden': true });
  #name = new Cell(html('th', { role: 'rowheader', scope: 'row' }, this.#mark));
  /** The node in short, for the top of the page. */
  brief = html('li', {}, html('i', { 'aria-hidden': true }), html('b'), ' ', html('span'));
  #address = html('span');
  #page = html('a');
  #cells = Object.entries(COLUMNS).map(([name, of]) => ({ of, cell: new Cell(html('td', { role: 'cell', 'data-name': name })) }));

  constructor(name) {
    this.element = html('tr', { role: 'row', 'data-node': name }, this.#name.element,
      html('td', { role: 'cell', class: 'address' }, this.#address, ' ', html('small', {}, this.#page)),
      ...this.#cells.map(({ cell }) => cell.element));
  }

  draw(node, picture) {
    const { name, role, member, view } = node;
    const host = member.host || location.hostname.replace(/[[\]]/g, '');
    const isAlarm = role === 'stopped' || picture.cutOff.includes(name);
    const [mark, briefName, briefRole] = this.brief.children;
    [this.#mark, mark].forEach(each => set(each, { class: `${role} ${termClass(node.term)}` }));
    this.#name.draw({ text: name, note: roleOf(node, picture), isAlarm });
    set(this.brief, { class: isAlarm ? 'alarm' : null });
    say(briefName, name);
    say(briefRole, roleOf(node, picture));
    say(this.#address, addressOf(host, member.proxyPort || member.redirectPort));
    say(this.#page, member.adminPort ? `admin port ${member.adminPort}` : '');
    set(this.#page, { href: member.adminPort ? `${originOf({ ...member, host })}/` : null });
    this.#cells.forEach(({ of, cell }) => cell.draw(of(node, view.isLive ? view.report : null, picture)));
  }
}

function roleOf({ name, role, member }, { cutOff, nodes }) {
  if (nodes.length === 1 && role === 'leader') {
    return 'single node';
  }
  if (cutOff.includes(name)) {
    return 'cut off';
  }
  return role === 'follower' && member.vote !== 'voter' ? member.vote : role;
}

/** Fills a description list with a cell for each figure. */
function addFigures(id, figures) {
  return Object.entries(figures).map(([name, of]) => {
    const cell = new Cell(html('dd'));
    byId(id).append(html('div', {}, html('dt', {}, name), cell.element));
    return { of, cell };
  });
}

export class Overview {
  #rows = new Map();
  #safeguards = addFigures('safeguards', SAFEGUARDS);
  #cache = addFigures('cache-figures', CACHE);
  #cacheKeys = new CacheKeys();

  constructor() {
    byId('member-columns').append(...['Node', 'Address', ...Object.keys(COLUMNS)]
      .map(name => html('th', { role: 'columnheader', scope: 'col', 'data-name': name }, name)));
  }

  draw(picture, events) {
    const names = picture.nodes.map(({ name }) => name);
    if (names.join() !== [...this.#rows.keys()].join()) {
      this.#rows = new Map(names.map(name => [name, new Row(name)]));
      byId('members').replaceChildren(...[...this.#rows.values()].map(row => row.element));
      byId('roles').replaceChildren(...(names.length > 1 ? [...this.#rows.values()] : []).map(row => row.brief));
    }
    byId('members').parentElement.classList.toggle('single', names.length === 1);
    picture.nodes.forEach(node => this.#rows.get(node.name).draw(node, picture));
    const live = picture.nodes.filter(({ view }) => view.isLive).map(({ view }) => view.report);
    const clientCount = live.reduce((sum, { load }) => sum + load.clients, 0);
    say(byId('clients'), live.length === 0 ? '' : counted(clientCount, 'client') + (live.length < names.length ? ' on the nodes that answer' : ''));
    this.#safeguards.forEach(({ of, cell }) => cell.draw(live.length > 0 ? of(live, picture) : UNKNOWN));
    const caches = live.map(({ cache }) => cache).filter(Boolean);
    byId('cache').hidden = caches.length === 0;
    if (caches.length > 0) {
      this.#cache.forEach(({ of, cell }) => cell.draw(of(caches, picture)));
      this.#cacheKeys.draw(events);
    }
    // A notice can wait, so it leaves the first screen to the load.
    const urgent = picture.warnings.filter(({ severity }) => severity !== 'notice');
    byId('tools-note').hidden = !urgent.some(({ remedy }) => remedy.includes('heartwood '));
    drawWarnings(byId('warnings'), urgent);
    drawWarnings(byId('notices'), picture.warnings.filter(warning => !urgent.includes(warning)));
  }
}

function drawWarnings(lines, warnings) {
  lines.parentElement.hidden = warnings.length === 0;
  while (lines.children.length > warnings.length) {
    lines.lastElementChild.remove();
  }
  warnings.forEach(({ name, severity, text, remedy }, position) => {
    const line = lines.children[position] ?? lines.appendChild(html('li', {}, html('b'), ' ', html('strong'), ' ', html('span')));
    set(line, { class: severity, 'data-name': name });
    [SEVERITIES[severity] ?? severity, withLocalTimes(text)].forEach((part, place) => say(line.children[place], part));
    advise(line.lastElementChild, remedy);
  });
}
