// The Disk screen, which answers "what fills the disk?". It measures when it is first opened, and
// then only on request. Leaving the screen ends a measurement.

import { clientAddressesOf } from '../addresses.js';
import { hexOf } from '../bytes.js';
import { DATABASE_COUNT, call, keptLogin } from '../commands.js';
import { byId, counted } from '../data/elements.js';
import { html, say } from '../svg.js';
import { readView } from '../view.js';
import { bytes, clock, count } from '../words.js';
import { KEY_END, PrefixTotals } from './prefixes.js';

const FILES = { 'State file': 'state_bytes', 'Free pages in it': 'state_free_bytes', Log: 'log_file_bytes', 'Free disk space': 'disk_free_bytes' };

export const showsDisk = () => readView().screen === 'disk';

export class Disk {
  #cluster;
  /** The measurement that is running or shown. */
  #current = null;

  constructor(cluster) {
    this.#cluster = cluster;
    byId('measure-disk').addEventListener('click', () => this.#measure());
  }

  draw({ nodes }) {
    say(byId('erase-ports'), clientAddressesOf(nodes.map(({ member }) => member)));
    if (this.#current?.login !== JSON.stringify(keptLogin())) {
      this.#measure();
    }
  }

  async #measure() {
    const own = this.#current = { login: JSON.stringify(keptLogin()) };
    const ask = async (words, options) => {
      const reply = await call(words, options);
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
      const info = views.get(home)?.isLive ? await ask(['INFO', 'history'], { address: '' }) : '';
      const field = name => info.match(new RegExp(`^${name}:(.*)`, 'm'))?.[1];
      byId('files').replaceChildren(...Object.entries(FILES).filter(([, name]) => field(name)).map(([title, name]) =>
        html('div', {}, html('dt', {}, title), html('dd', {}, bytes(Number(field(name)))))));
      for (let database = 0; database < DATABASE_COUNT; database++) {
        const totals = new PrefixTotals();
        let cursor = '0';
        do {
          tell(`Measuring database ${database}: ${bytes(totals.totalBytes)} so far…`);
          const [next, groups] = await ask(['TIMELINE', 'USAGE', '*', 'CURSOR', cursor], { database });
          groups.forEach(group => totals.add(group));
          cursor = next;
        } while (cursor !== '0');
        trees.push(totals.tree());
        const most = Math.max(...trees.map(tree => tree.total));
        byId('prefixes').replaceChildren(...trees.flatMap((tree, number) => (tree.total > 0 ? rowsOf(tree, `Database ${number}`, 0, most) : [])));
      }
      tell(`${info ? `The files of ${home}, and the` : 'The'} keys that you may read, at ${clock(Date.now())}.`);
    } catch (error) {
      tell(`${trees.length > 0 ? `Unknown from database ${trees.length} on.` : 'The keys are unknown.'} ${error.message}`);
    }
  }
}

/** As heartwood erase takes it with --escaped. */
const patternOf = prefix => prefix.replace(KEY_END, '').replace(/[^!-~]|[*?[\]\\']/g, byte => `\\x${hexOf(byte)}`) + (prefix.endsWith(KEY_END) ? '' : '*');

function rowsOf(line, name, depth, mostBytes) {
  const bar = html('i', { 'aria-hidden': true });
  bar.style.width = `${100 * line.total / mostBytes}%`;
  const keys = counted(line.keyCount, 'key') + (line.deletedCount > 0 ? `, ${count(line.deletedCount)} deleted` : '');
  const head = html('th', { scope: 'row' }, html(depth > 0 ? 'code' : 'b', {}, name), ' ', html('small', {}, keys));
  head.style.paddingLeft = `${0.75 * depth}em`;
  return [html('tr', {}, head, html('td', {}, bytes(line.bytes)), html('td', {}, bytes(line.historyBytes)), html('td', {}, bytes(line.total), bar)),
    ...line.children.flatMap(child => rowsOf(child, patternOf(child.prefix), depth + 1, mostBytes))];
}
