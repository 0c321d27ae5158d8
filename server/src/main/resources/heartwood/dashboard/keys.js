// The keys, grouped by the prefix before their first colon.

import { bytesOf, quoted, wordsOf } from './bytes.js';
import { run } from './commands.js';
import { html, set } from './svg.js';
import { count } from './words.js';

const MAX_KEYS = 500;
const WILDCARD = /[*?[]/;

export class Keys {
  #list;
  #search;
  #onKey;
  #chosen = null;
  #loadCount = 0;
  /** The prefixes whose keys are seen. */
  #unfolded = new Set();

  /**
   * @param onKey gets the key that is chosen
   */
  constructor(list, search, onKey) {
    this.#list = list;
    this.#search = search;
    this.#onKey = onKey;
    search.addEventListener('change', () => this.#find());
  }

  /** A name without a wildcard is shown even if the key is gone. */
  #find() {
    const { name } = searchOf(this.#search.value);
    if (name !== null) {
      this.#choose(name);
    }
    this.load();
  }

  /** Asks for the keys again. */
  async load() {
    const loading = ++this.#loadCount;
    try {
      const keys = await scan(searchOf(this.#search.value).pattern);
      if (loading !== this.#loadCount) {
        return;   // A later load may be for another database.
      }
      this.#draw(keys);
      if (this.#chosen === null && keys.length > 0) {
        this.#showFirst();
      }
    } catch (error) {
      this.#list.replaceChildren(html('li', { class: 'note' }, error.message));
    }
  }

  #draw(keys) {
    const groups = new Map();
    for (const key of keys.sort(byName)) {
      const prefix = key.includes(':') ? key.slice(0, key.indexOf(':') + 1) : '';
      groups.set(prefix, [...(groups.get(prefix) ?? []), key]);
    }
    const items = [...groups].flatMap(([prefix, members]) =>
      (prefix && groups.size > 1 ? [this.#makeGroup(prefix, members)] : members.map(key => this.#makeKey(key))));
    this.#list.replaceChildren(...items, ...(items.length ? [] : [html('li', { class: 'note' }, 'No key has such a name.')]));
  }

  /** So that the slider has something to show from the beginning. */
  #showFirst() {
    if (!this.#list.querySelector('[data-key]')) {
      this.#list.querySelector('button').click();
    }
    this.#choose(this.#list.querySelector('[data-key]').dataset.key);
  }

  #makeGroup(prefix, members) {
    const inside = html('ul', { class: 'mono' });
    const button = html('button', {},
      html('span', {}, quoted(prefix)), html('span', {}, members.length < MAX_KEYS ? count(members.length) : 'many'));
    const draw = () => {
      const isUnfolded = this.#unfolded.has(prefix);
      set(button, { 'aria-expanded': isUnfolded });
      inside.replaceChildren(...(isUnfolded ? members.map(key => this.#makeKey(key)) : []));
    };
    button.addEventListener('click', () => {
      if (!this.#unfolded.delete(prefix)) {
        this.#unfolded.add(prefix);
      }
      draw();
    });
    draw();
    return html('li', {}, button, inside);
  }

  #makeKey(key) {
    const button = html('button', { 'data-key': key, 'aria-current': key === this.#chosen }, html('span', {}, quoted(key)));
    button.addEventListener('click', () => this.#choose(key));
    return html('li', {}, button);
  }

  #choose(key) {
    this.#chosen = key;
    for (const button of this.#list.querySelectorAll('[data-key]')) {
      set(button, { 'aria-current': button.dataset.key === key });
    }
    this.#onKey(key);
  }
}

/**
 * What the search field asks for: a pattern, and the name of a key unless it has a wildcard. Text in
 * quotes is always a name.
 *
 * @param {string} typed
 */
function searchOf(typed) {
  const text = typed.trim();
  const words = text.startsWith('"') ? wordsOf(text) : null;
  const isQuoted = words?.length === 1;
  if (!isQuoted && (text === '' || WILDCARD.test(text))) {
    return { name: null, pattern: bytesOf(text) || '*' };
  }
  const name = isQuoted ? words[0] : bytesOf(text);
  return { name, pattern: `${name.replace(/[*?[\\]/g, '\\$&')}*` };
}

/** "cart:9" sorts before "cart:10". */
const byName = new Intl.Collator('en', { numeric: true }).compare;

async function scan(pattern) {
  const keys = [];
  let cursor = '0';
  do {
    const [next, found] = await run(['SCAN', cursor, 'MATCH', pattern, 'COUNT', '1000']);
    cursor = next;
    keys.push(...found);
  } while (cursor !== '0' && keys.length < MAX_KEYS);
  return keys.slice(0, MAX_KEYS);
}
