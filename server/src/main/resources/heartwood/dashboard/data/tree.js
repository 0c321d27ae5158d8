// The keys of a scan (scan.js) as a tree: each colon in a name begins another level.

import { quoted } from '../bytes.js';
import { html, say, set } from '../svg.js';
import { ttlText } from '../words.js';
import { button, byId, byName } from './elements.js';

/** Folders, and keys, that a level shows at a time. */
const PAGE = 50;

/** With no more keys than this, all folders begin open. */
const FEW = 20;

/** Grouping a million names takes time, so a running scan is drawn only this often. */
const REDRAW_MILLIS = 1000;

export class Tree {
  #onKey;
  #scan = null;
  #chosen = null;
  /** Whether the user has opened or closed a folder, by its prefix. */
  #isOpen = new Map();
  /** How many entries a level shows, by its prefix. */
  #limits = new Map();
  /** Promises of the type, size and TTL of the keys that were drawn. */
  #details = new Map();
  #isScanning = false;
  #readsAll = false;

  /** @param {(key: string) => void} onKey */
  constructor(onKey) {
    this.#onKey = onKey;
    byId('scan-all').addEventListener('click', () => {
      this.#readsAll = !this.#readsAll;
      if (!this.#isScanning) {
        this.#read(this.#scan);
      }
      this.#drawSummary();
    });
  }

  /** Shows the keys of a scan that has not begun. The old keys stay until the first page is there. */
  async show(scan) {
    this.#scan = scan;
    this.#details = new Map();
    this.#limits.clear();
    this.#readsAll = false;
    await this.#read(scan, async () => {
      await scan.begin?.();
      if (scan === this.#scan && scan.exactName !== null) {
        this.#draw();
      }
    });
  }

  /** Shows a sentence in place of keys. */
  clear(text) {
    this.#scan = null;
    this.#setScanning(false);
    byId('keys').replaceChildren();
    byId('scan-all').hidden = true;
    say(byId('key-summary'), text);
  }

  choose(key) {
    this.#chosen = key;
    for (const each of byId('keys').querySelectorAll('[data-key]')) {
      set(each, { 'aria-current': each.dataset.key === key });
    }
  }

  async #read(scan, prepare = async () => {}) {
    this.#setScanning(true);
    let drawnAt = Date.now();
    try {
      await prepare();
      while (scan === this.#scan && scan.canGoOn && (this.#readsAll || !scan.hasFirstPart)) {
        await scan.step();
        if (scan === this.#scan && Date.now() - drawnAt > REDRAW_MILLIS) {
          this.#draw();
          drawnAt = Date.now();
        }
      }
      if (scan === this.#scan) {
        this.#setScanning(false);
        this.#draw();
      }
    } catch (error) {
      if (scan === this.#scan) {
        this.clear(error.message);
      }
    }
  }

  #setScanning(isScanning) {
    this.#isScanning = isScanning;
    set(byId('keys'), { 'aria-busy': isScanning });
  }

  #drawSummary() {
    say(byId('key-summary'), this.#scan.summary);
    say(byId('scan-all'), this.#readsAll ? 'Stop' : 'Scan all');
    byId('scan-all').hidden = !this.#scan.canGoOn;
  }

  #draw() {
    if (this.#scan === null) {
      return;
    }
    const list = byId('keys');
    const focused = list.contains(document.activeElement) ? document.activeElement.getAttribute('data-row') : null;
    const { exactName, names } = this.#scan;
    const others = exactName === null ? names : names.filter(name => name !== exactName);
    list.replaceChildren(...(exactName === null ? [] : [this.#makeKey(exactName, '')]), ...this.#makeLevel('', others));
    [...list.querySelectorAll('button')].find(each => each.dataset.row === focused)?.focus();
    this.#drawSummary();
    this.#describe([...list.querySelectorAll('[data-key]')]);
  }

  #makeLevel(prefix, names) {
    const { folders, keys } = group(prefix, names);
    const limit = this.#limits.get(prefix) ?? PAGE;
    const isAlone = folders.size === 1 && keys.length === 0;
    const items = [
      ...firstByName([...folders.keys()], limit).map(folder => this.#makeFolder(folder, prefix, folders.get(folder), isAlone)),
      ...firstByName(keys, limit).map(key => this.#makeKey(key, prefix))
    ];
    if (folders.size > limit || keys.length > limit) {
      items.push(html('li', {}, button({ class: 'more', 'data-row': `more ${prefix}` }, () => {
        this.#limits.set(prefix, limit * 2);
        this.#draw();
      }, 'Show more')));
    }
    return items;
  }

  #makeFolder(prefix, parent, names, isAlone) {
    const isOpen = this.#isOpen.get(prefix) ?? (isAlone || this.#scan.names.length <= FEW);
    const toggle = button({ 'aria-expanded': isOpen, 'data-row': `folder ${prefix}` }, () => {
      this.#isOpen.set(prefix, !isOpen);
      this.#draw();
    }, html('code', {}, quoted(prefix.slice(parent.length))), html('small', {}, this.#scan.countText(names.length)));
    return html('li', {}, toggle, html('ul', {}, ...(isOpen ? this.#makeLevel(prefix, names) : [])));
  }

  #makeKey(key, parent) {
    const attributes = { 'data-key': key, 'data-row': `key ${key}`, 'aria-current': key === this.#chosen, title: quoted(key) };
    return html('li', {}, button(attributes, () => this.#onKey(key), html('code', {}, quoted(key.slice(parent.length))), html('small')));
  }

  /** Adds type, size and TTL. They only decorate a name: the value's pane reports a key that cannot be read. */
  #describe(buttons) {
    const unknown = buttons.map(each => each.dataset.key).filter(key => !this.#details.has(key));
    const described = this.#scan.describe(unknown).catch(() => []);
    unknown.forEach((key, i) => this.#details.set(key, described.then(all => all[i])));
    for (const each of buttons) {
      this.#details.get(each.dataset.key).then(({ label = '', size = '', ttlMillis = -1 } = {}) => {
        say(each.lastChild, [label, size, ttlMillis >= 0 && ttlText(ttlMillis)].filter(Boolean).join(' · '));
        set(each.lastChild, { class: label });
      });
    }
  }
}

/** Divides names by their next part after a prefix. A folder of one key is shown as that key. */
function group(prefix, names) {
  const folders = new Map();
  const keys = [];
  for (const name of names) {
    const folder = name.slice(0, name.indexOf(':', prefix.length) + 1);
    if (folder === '') {
      keys.push(name);
    } else if (folders.has(folder)) {
      folders.get(folder).push(name);
    } else {
      folders.set(folder, [name]);
    }
  }
  for (const [folder, members] of folders) {
    if (members.length === 1) {
      keys.push(members[0]);
      folders.delete(folder);
    }
  }
  return { folders, keys };
}

/** The first names in order, with about one comparison for each of the others. */
function firstByName(names, limit) {
  let first = [];
  let last = null;
  for (const name of names) {
    if ((last === null || byName(name, last) < 0) && first.push(name) === 2 * limit) {
      first = first.sort(byName).slice(0, limit);
      last = first.at(-1);
    }
  }
  return first.sort(byName).slice(0, limit);
}
