// The Disk screen, which answers "what fills the disk?". It measures when it is first opened, and
// then only on request. Leaving the screen ends a measurement. One that has not finished is repeated
// when the screen is opened again, or when other nodes answer.

import { clientAddressesOf } from '../addresses.js';
import { DATABASE_COUNT, call, keptLogin, send } from '../commands.js';
import { byId, counted } from '../data/elements.js';
import { html, say } from '../svg.js';
import { readView } from '../view.js';
import { bytes, clock, count } from '../words.js';
import { PrefixTotals, UUIDS, patternOf, restOf } from './prefixes.js';

const FILES = {
  'State file': 'state_bytes', 'Free pages in it': 'state_free_bytes', 'Not in it yet': 'used_memory_overlay', Log: 'log_file_bytes', 'Free disk space': 'disk_free_bytes'
};

export const showsDisk = () => readView().screen === 'disk';

export class Disk {
  #cluster;
  /** The measurement that is running or shown. */
  #current = null;
  /** The names of the nodes that answer. */
  #live = '';

  constructor(cluster) {
    this.#cluster = cluster;
    byId('measure-disk').addEventListener('click', () => this.#measure());
  }

  draw({ nodes }) {
    say(byId('erase-ports'), clientAddressesOf(nodes.map(({ member }) => member)));
    const live = nodes.filter(({ view }) => view.isLive).map(({ name }) => name).join();
    const mayWorkNow = this.#current?.hasFailed && live !== this.#live;
    this.#live = live;
    if (mayWorkNow || this.#current?.wasLeft || this.#current?.login !== JSON.stringify(keptLogin())) {
      this.#measure();
    }
  }

  async #measure() {
    const own = this.#current = { login: JSON.stringify(keptLogin()), hasFailed: false, wasLeft: false };
    const awaitReply = async request => {
      const reply = await request;
      if (own !== this.#current || !showsDisk()) {
        throw new Error('The measurement was stopped.');
      }
      return reply;
    };
    const tell = text => own === this.#current && say(byId('disk-status'), text);
    byId('files').replaceChildren();
    byId('prefixes').replaceChildren();
    const trees = [];
    try {
      const { home, views } = this.#cluster;
      const info = views.get(home)?.isLive ? await awaitReply(readFiles()) : '';
      const field = name => info.match(new RegExp(`^${name}:(.*)`, 'm'))?.[1];
      byId('files').replaceChildren(...Object.entries(FILES).filter(([, name]) => field(name)).map(([title, name]) =>
        html('div', {}, html('dt', {}, title), html('dd', {}, bytes(Number(field(name)))))));
      for (let database = 0; database < DATABASE_COUNT; database++) {
        const totals = new PrefixTotals();
        let cursor = '0';
        do {
          tell(`Measuring database ${database}: ${bytes(totals.totalBytes)} so far…`);
          const [next, groups] = await awaitReply(call(['TIMELINE', 'USAGE', '*', 'CURSOR', cursor], { database }));
          groups.forEach(group => totals.add(group));
          cursor = next;
        } while (cursor !== '0');
        trees.push(totals.tree());
        const most = Math.max(...trees.map(tree => tree.total));
        byId('prefixes').replaceChildren(...trees.flatMap((tree, number) => (tree.total > 0 ? rowsOf(tree, html('b', {}, `Database ${number}`), 0, most) : [])));
      }
      tell(`${info ? `The files of ${home}, and the` : 'The'} keys that you may read, at ${clock(Date.now())}.`);
    } catch (error) {
      Object.assign(own, { hasFailed: true, wasLeft: !showsDisk() });
      tell(`${trees.length > 0 ? `Unknown from database ${trees.length} on.` : 'The keys are unknown.'} ${error.message}`);
    }
  }
}

/** Asks the page's own node only once. If it has just died, the other nodes can still measure the keys. */
const readFiles = () => send([['INFO', 'history', 'memory']], { address: '' }).then(([{ reply = '' }]) => reply, () => '');

function rowsOf(line, name, depth, mostBytes) {
  const bar = html('i', { 'aria-hidden': true });
  bar.style.width = `${100 * line.total / mostBytes}%`;
  const keys = counted(line.keyCount, 'key') + (line.prefix === UUIDS ? ' named by a UUID' : '') + (line.deletedCount > 0 ? `, ${count(line.deletedCount)} deleted` : '');
  const head = html('th', { scope: 'row' }, name, ' ', html('small', {}, keys));
  head.style.paddingLeft = `${0.75 * depth}em`;
  const rest = restOf(line);
  return [html('tr', {}, head, html('td', {}, bytes(line.bytes)), html('td', {}, bytes(line.historyBytes)), html('td', {}, bytes(line.total), bar)),
    ...line.children.flatMap(child => rowsOf(child, html('code', {}, patternOf(child)), depth + 1, mostBytes)),
    ...(line.children.length > 0 && rest.total > 0 ? rowsOf(rest, html('div', {}, 'The rest'), depth + 1, mostBytes) : [])];
}
