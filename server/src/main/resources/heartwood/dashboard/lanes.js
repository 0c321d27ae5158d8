// The logs, a row for each node: hollow cells are stored, solid ones committed, the line below them
// is applied. The table says in words what the ring shows.

import { html, say, set, svg, termClass } from './svg.js';
import { count, duration, entries } from './words.js';

const CELLS = 56;
const MAX_CELLS_PER_SECOND = 2;

/** The number of cells shown before the point where logs diverge. */
const CELLS_BEFORE_PARTING = 32;

/** The width of "term 12". */
const TERM_WIDTH = 52;

/** A follower that lacks no more, or no more than a second of writes, is in sync. */
const FEW_ENTRIES = 100;

export class Lanes {
  #table;
  #axis;
  #scale;
  #onEntries;
  #rows = new Map();
  #unit = 1;

  /**
   * @param table that gets a row for each node
   * @param axis shows the entry indexes
   * @param scale shows the number of entries per cell
   * @param onEntries gets the first and the last entry of a cell that is clicked
   */
  constructor(table, axis, scale, onEntries) {
    this.#table = table;
    this.#axis = axis;
    this.#scale = scale;
    this.#onEntries = onEntries;
  }

  /** Shows or hides a node's details. */
  toggle(name) {
    const row = this.#rows.get(name);
    const isOpen = row.more.hidden;
    row.more.hidden = !isOpen;
    set(row.button, { 'aria-expanded': isOpen });
    row.toldAt = 0;
  }

  draw(picture) {
    const names = picture.nodes.map(node => node.name);
    if (names.join() !== [...this.#rows.keys()].join()) {
      this.#rows = new Map(names.map(name => [name, this.#makeRow(name)]));
      this.#table.replaceChildren(...[...this.#rows.values()].flatMap(row => [row.main, row.more]));
    }
    const window = this.#window(picture);
    const width = Math.max(280, this.#axis.clientWidth || this.#table.clientWidth);
    say(this.#scale, window.text);
    this.#drawAxis(window, width);
    picture.nodes.forEach(node => this.#drawRow(node, window, width, picture));
  }

  /** Which cells are seen: the newest, or those around the place where two logs part. */
  #window(picture) {
    const parting = partingOf(picture);
    if (parting) {
      const from = parting - CELLS_BEFORE_PARTING;
      return { unit: 1, from, text: '1 cell = 1 entry, where the logs part' };
    }
    const pace = Math.max(0, ...picture.nodes.map(node => (node.view.isLive ? node.view.pace : 0)));
    while (pace / this.#unit > MAX_CELLS_PER_SECOND) {
      this.#unit *= 10;
    }
    while (this.#unit > 1 && pace / (this.#unit / 10) < MAX_CELLS_PER_SECOND / 2) {
      this.#unit /= 10;
    }
    const last = Math.max(0, ...picture.nodes.map(node => node.log?.last ?? 0));
    return {
      unit: this.#unit,
      from: Math.max(0, Math.floor(last / this.#unit) + 2 - CELLS),
      text: `1 cell = ${entries(this.#unit)}`
    };
  }

  #drawAxis({ unit, from }, width) {
    const pitch = width / CELLS;
    const every = width < 500 ? 20 : 10;
    const marks = [];
    for (let cell = Math.ceil(from / every) * every; cell < from + CELLS; cell += every) {
      if (cell >= 0 && (cell - from) * pitch < width - 84) {
        marks.push(svg('text', { x: (cell - from) * pitch, y: 11 }, count(cell * unit)));
      }
    }
    this.#axis.firstElementChild.replaceChildren(...marks);
  }

  #makeRow(name) {
    const row = {
      button: html('button', { 'aria-expanded': false }, name),
      role: html('span'),
      step: html('span'),
      behind: html('span'),
      heard: html('td', { class: 'heard' }),
      terms: svg('g'),
      cells: [...Array(CELLS)].map(() => svg('rect', { y: 16, height: 19 })),
      applied: svg('rect', { class: 'applied', y: 39, height: 2.5 }),
      detail: html('td', { colspan: 4 }),
      toldAt: 0
    };
    const lane = svg('svg', { role: 'img', 'aria-label': `Log of ${name}` },
      row.terms, ...row.cells, row.applied);
    row.cells.forEach(cell => cell.addEventListener('click',
      () => this.#onEntries(Number(cell.dataset.first), Number(cell.dataset.last))));
    row.button.addEventListener('click', () => this.toggle(name));
    row.main = html('tr', {},
      html('td', { class: 'who' }, row.button, html('br'), row.role),
      html('td', { class: 'lane' }, lane),
      html('td', { class: 'far' }, row.step, html('br'), row.behind),
      row.heard);
    row.more = html('tr', { class: 'more' }, row.detail);
    row.more.hidden = true;
    return row;
  }

  #drawRow(node, { unit, from }, width, picture) {
    const row = this.#rows.get(node.name);
    const pitch = width / CELLS;
    say(row.role, node.label);
    this.#drawWords(row, node, picture);
    const log = node.log ?? { first: 1, last: 0, committed: 0, applied: 0, terms: [] };
    const seen = [];
    row.cells.forEach((cell, i) => {
      const first = Math.max(1, (from + i) * unit);
      const end = (from + i + 1) * unit - 1;
      const last = Math.min(end, log.last);
      if (last < first) {
        set(cell, { class: 'none' });
        return;
      }
      const term = termAt(log, last);
      if (term !== seen.at(-1)?.term) {
        seen.push({ term, x: i * pitch });
      }
      const kind = last < log.first ? 'snap' : log.committed >= end ? '' : 'open';
      set(cell, {
        class: `cell ${kind} ${termClass(term)}`, x: i * pitch + 1, width: pitch - 3,
        'data-first': first, 'data-last': last
      });
    });
    this.#drawTerms(row, seen, width);
    const appliedCells = Math.min(CELLS, Math.floor((log.applied + 1) / unit) - from);
    const begin = from === 0 && unit === 1 ? pitch : 0;   // there is no entry 0
    set(row.applied, { x: begin + 1, width: Math.max(0, appliedCells * pitch - begin - 3) });
  }

  #drawTerms(row, seen, width) {
    const shown = seen.filter(({ x }, i) => i === seen.length - 1 || seen[i + 1].x - x > TERM_WIDTH);
    const text = shown.map(({ term, x }) => `${term}@${x}`).join() + width;
    if (row.termsText !== text) {
      row.termsText = text;
      row.terms.replaceChildren(...shown.map(({ term, x }) => {
        const isLast = x + TERM_WIDTH > width;   // it ends at the edge instead of leaving the lane
        return svg('text', { class: `lane-term ${isLast ? 'last' : ''}`, x: isLast ? width : x, y: 11 }, `term ${term}`);
      }));
    }
  }

  /** Numbers change once a second: faster ones cannot be read. */
  #drawWords(row, node, picture) {
    const step = stepOf(node, picture);
    const now = Date.now();
    if (step === row.step.textContent && now - row.toldAt < 1000) {
      return;
    }
    row.toldAt = now;
    say(row.step, step);
    set(row.step, { class: ['no answer', 'cut off'].includes(step) ? 'alarm' : '' });
    const behind = behindOf(node, picture);
    say(row.behind, behind < 0 ? '' : entries(behind));
    const silent = node.isRunning ? node.heardMillis : now - node.view.lostAt;
    say(row.heard, silent < 0 || !node.view.report ? '' : `${duration(silent)} ago`);
    if (!row.more.hidden) {
      say(row.detail, detail(node));
    }
  }
}

/** A node's place in the race, in a word or two. */
function stepOf(node, picture) {
  if (node.isLeader) {
    return 'leads';
  }
  if (!node.isRunning) {
    return node.role === 'stopped' ? 'no answer' : 'unknown';
  }
  if (picture.cutOff.includes(node.name)) {
    return 'cut off';
  }
  const behind = behindOf(node, picture);
  const secondOfWrites = Math.max(FEW_ENTRIES, picture.teller?.pace ?? 0);
  return behind < 0 ? (picture.leader ? 'unknown' : 'no leader') : behind > secondOfWrites ? 'catching up' : 'in sync';
}

/** How many entries a node lacks; -1: it leads, or the lag is unknown. */
function behindOf({ isLeader, isRunning, member, log }, { teller, leader }) {
  if (isLeader || !leader) {
    return -1;
  }
  // A new leader does not know the log of an unreachable node; the page does.
  const isReached = isRunning && member.health === 'online';
  return isReached || !log || teller.report.node !== leader ? member.behind : Math.max(0, teller.report.log.last - log.last);
}

function detail({ view, member, isRunning }) {
  if (!view.report) {
    return `${member.host}:${member.redirectPort} · this page never got an answer`;
  }
  const { log, load } = view.report;
  const sync = load.syncMillis.p99 < 0 ? [] : [`disk sync ${load.syncMillis.p99.toFixed(1)} ms`];
  const trip = member.roundTripMillis < 0 ? [] : [`round trip ${member.roundTripMillis.toFixed(1)} ms`];
  return [
    ...(isRunning ? [] : ['As last heard']),
    `stored ${count(log.stored)}`, `committed ${count(log.committed)}`, `applied ${count(log.applied)}`,
    `log begins at ${count(log.first)}`, ...trip, ...sync,
    `${count(load.clients)} ${load.clients === 1 ? 'client' : 'clients'}`,
    `${member.host}:${member.redirectPort}`
  ].join(' · ');
}

function termAt(log, index) {
  return log.terms.filter(start => start.first <= index).at(-1)?.term ?? log.terms[0]?.term ?? 0;
}

/** The first entry that the leader has of another term than some other node; null: logs agree. */
function partingOf({ leader, nodes }) {
  const leading = nodes.find(node => node.name === leader)?.log;
  if (!leading) {
    return null;
  }
  const partings = nodes.flatMap(({ log }) => (log ? differences(leading, log) : []));
  return partings.length ? Math.min(...partings) : null;
}

function differences(a, b) {
  return [...a.terms, ...b.terms]
    .map(start => start.first)
    .filter(index => index >= Math.max(a.first, b.first) && index <= Math.min(a.last, b.last))
    .filter(index => termAt(a, index) !== termAt(b, index));
}
