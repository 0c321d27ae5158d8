// Finds keys by their content: a query on a search index.

import { bytesOf, quoted } from '../bytes.js';
import { call, callAll, replyOf } from '../commands.js';
import { html, say } from '../svg.js';
import { count } from '../words.js';
import { byId, byName, counted } from './elements.js';
import { at } from './moments.js';
import { Scan, describeKeys } from './scan.js';

/** The value of a name in a reply of names and values. */
const valueOf = (pairs, name) => pairs.find((_, i) => i % 2 === 1 && pairs[i - 1] === name);

export class QueryForm {
  /** The chosen index, as bytes; null stands for the first one. */
  index = null;
  /** The query that was last entered. */
  text = '';
  #load = 0;

  /** @param {() => void} onChange */
  constructor(onChange) {
    const enter = event => {
      event.preventDefault();
      this.set(byId('query-index').value || null, byId('query').value);
      onChange();
    };
    byId('query-form').addEventListener('submit', enter);
    byId('query-index').addEventListener('change', enter);
  }

  set(index, text) {
    this.index = index;
    this.text = text;
    byId('query').value = text;
  }

  /** The matches at a moment, for the tree. */
  scan(database, moment) {
    return new QueryScan(database, moment, this.#drawIndexes(database, moment), bytesOf(this.text.trim() || '*'));
  }

  /** Returns the index to search. Those of today can search the past too. */
  async #drawIndexes(database, moment) {
    const load = ++this.#load;
    const [now, then] = await callAll([['FT._LIST'], at(moment, ['FT._LIST'])], { database });
    const names = [...new Set([...replyOf(now), ...then.reply ?? [], ...this.index === null ? [] : [this.index]])].sort(byName);
    const index = this.index ?? names[0];
    if (load === this.#load) {
      byId('query-index').replaceChildren(...names.map(name => html('option', { value: name }, quoted(name))));
      byId('query-index').value = index;
    }
    const fields = index === undefined ? [] : await fieldsOf(database, index);
    if (load === this.#load) {
      byId('query-index').hidden = index === undefined;
      say(byId('query-fields'), fields.join(', '));
    }
    if (index === undefined) {
      throw new Error('This database has no search index. Create one with FT.CREATE: it can search the past too.');
    }
    return index;
  }
}

/** Such as "@price numeric". They are only a hint: the search reports an index that cannot be read. */
async function fieldsOf(database, index) {
  const [{ reply = [] }] = await callAll([['FT.INFO', index]], { database });
  return (valueOf(reply, 'attributes') ?? []).map(field => `@${quoted(valueOf(field, 'attribute'))}\u00a0${valueOf(field, 'type').toLowerCase()}`);
}

class QueryScan extends Scan {
  #total = 0;

  /** @param {Promise<string>} index */
  constructor(database, moment, index, query) {
    super(async (offset, rows) => {
      const [total, ...names] = await call(at(moment, ['FT.SEARCH', await index, query, 'NOCONTENT', 'LIMIT', offset, rows, 'DIALECT', 2]), { database });
      const next = Number(offset) + rows;
      this.#total = total;
      return [next < total ? String(next) : '0', names];
    });
    this.begin = () => index;
    this.describe = names => describeKeys(database, moment, names);
  }

  get summary() {
    const matches = counted(this.#total, 'matching key');
    return this.#total === 0 ? 'No key matches.' : this.isDone ? matches : `The first ${count(this.names.length)} of ${matches}.`;
  }
}
