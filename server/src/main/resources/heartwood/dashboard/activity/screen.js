// The Activity screen, which answers "what is slow or failing?". It measures when it is first opened,
// and then only on request, so a forgotten tab costs the cluster nothing.

import { originOf } from '../addresses.js';
import { loginChanges, keptLogin } from '../commands.js';
import { byId } from '../data/elements.js';
import { html, say } from '../svg.js';
import { clock, list } from '../words.js';
import { WINDOW_SECONDS, measure } from './measure.js';
import { TABLES } from './tables.js';

const MAX_ROWS = 6;

/** How long the first measurement waits for the streams of all nodes. */
const CONNECT_MILLIS = 3000;

export class Activity {
  #cluster;
  #nodes = [];
  #buttons = [byId('measure'), byId('measure-deep')];
  /** The measurement that is running or shown; null if there is none for the present login. */
  #current = null;

  constructor(cluster) {
    this.#cluster = cluster;
    byId('measure').addEventListener('click', () => this.#measure(false));
    byId('measure-deep').addEventListener('click', () => this.#measure(true));
    loginChanges.addEventListener('change', () => {
      if (this.#current?.login !== JSON.stringify(keptLogin())) {
        this.#current = null;
        byId('rankings').replaceChildren();
      }
    });
  }

  draw({ nodes }) {
    this.#nodes = nodes;
    const live = nodes.map(({ view }) => view).filter(view => view.isLive);
    if (!this.#current && live.some(view => live.length === nodes.length || Date.now() - view.liveSince > CONNECT_MILLIS)) {
      this.#measure(false);
    }
  }

  async #measure(isDeep) {
    const own = this.#current = { login: JSON.stringify(keptLogin()) };
    this.#buttons.forEach(button => { button.disabled = true; });
    say(byId('coverage'), 'Measuring…');
    const results = await Promise.all(this.#nodes.map(node =>
      this.#measureNode(node, isDeep).then(parts => ({ name: node.name, isLeader: node.isLeader, parts, gap: '' }), error => ({ name: node.name, parts: null, gap: error.message }))));
    if (own !== this.#current) {
      return;
    }
    const covered = results.filter(({ parts }) => parts);
    const summary = `Covers ${list(covered.map(({ name }) => name))}, for ${WINDOW_SECONDS} seconds until ${clock(Date.now())}.`;
    byId('coverage').replaceChildren(covered.length > 0 ? summary : '',
      ...gapsOf(results).map(([gap, names]) => html('span', { class: 'alarm' }, ` Unknown for ${list(names)}. ${gap}`)));
    byId('rankings').replaceChildren(...(covered.length > 0 ? TABLES : []).map(table => sectionOf(table, covered)));
    this.#buttons.forEach(button => { button.disabled = false; });
  }

  async #measureNode({ name, member, view, isLeader }, isDeep) {
    const isHome = name === this.#cluster.home;
    if (!view.isLive || !(isHome || view.isDirect)) {
      throw new Error(view.isLive ? 'This page cannot send commands there: open that node’s own page.' : 'This page gets no answer from there.');
    }
    return measure({ name, address: isHome ? '' : `${originOf(member)}/`, clientCount: view.report.load.clients, isLeader }, isDeep);
  }
}

/** Each reason for missing rows, with the names of its nodes. */
function gapsOf(results) {
  const gaps = new Set(results.map(({ gap }) => gap).filter(Boolean));
  return [...gaps].map(gap => [gap, results.filter(result => result.gap === gap).map(({ name }) => name)]);
}

function sectionOf(table, covered) {
  const parts = covered.map(({ name, parts: all }) =>
    ({ name, rows: table.parts.flatMap(part => all[part].rows), gap: table.parts.map(part => all[part].gap).find(Boolean) }));
  const found = parts.flatMap(part => part.rows);
  const hasLeader = covered.some(({ isLeader }, i) => isLeader && !parts[i].gap);
  const rows = topOf(table.merge?.(found, hasLeader) ?? found, Object.keys(table.weights));
  const notes = gapsOf(parts).map(([gap, names]) => `Unknown${names.length < parts.length ? ` for ${list(names)}` : ''}. ${gap}`);
  if (rows.length === 0 && notes.length === 0) {
    notes.push(table.empty);
  }
  return html('section', { id: `top-${table.id}` },
    html('div', { class: 'head' }, html('h3', {}, table.title), html('span', { class: 'note' }, table.note)),
    rows.length > 0 ? tableOf(table, rows) : '',
    ...notes.map(note => html('p', { class: 'note' }, note)));
}

/** Takes the heaviest rows of each weight in turn, so that a rare but costly command stands beside the frequent ones. */
function topOf(rows, weights) {
  const heaviestFirst = (...fields) => (one, other) => fields.map(field => other[field] - one[field]).find(Boolean) ?? 0;
  const rankings = weights.map(field => rows.filter(row => row[field] > 0 || row.total > 0).sort(heaviestFirst(field)));
  const inTurn = Array.from({ length: MAX_ROWS }, (_, place) => rankings.map(ranking => ranking[place])).flat().filter(Boolean);
  return [...new Set(inTurn)].slice(0, MAX_ROWS).sort(heaviestFirst(...weights));
}

function tableOf({ title, what, subject, columns, weights, isAlarm }, rows) {
  const barOf = (row, column) => {
    const field = Object.keys(weights).find(each => weights[each] === column);
    if (!row[field]) {
      return '';
    }
    const bar = html('i', { 'aria-hidden': true });
    bar.style.width = `${100 * row[field] / Math.max(...rows.map(each => each[field]))}%`;
    return bar;
  };
  const lineOf = row => {
    const [name, note] = subject(row);
    const cells = Object.entries(columns).map(([column, of]) => html('td', {}, of(row), barOf(row, column)));
    return html('tr', {}, html('th', { scope: 'row' }, html('code', { title: name, class: isAlarm?.(row) ? 'alarm' : null }, name), ' ', html('small', {}, note)), ...cells);
  };
  return html('table', { 'aria-label': title },
    html('thead', {}, html('tr', {}, ...[what, ...Object.keys(columns)].map(name => html('th', { scope: 'col' }, name)))),
    html('tbody', {}, ...rows.map(lineOf)));
}
