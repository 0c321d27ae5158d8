// Adds up a database's pages of TIMELINE USAGE, and chooses the prefixes to show, by the rules of PrefixTotals.java.

const MANY_PREFIXES = 50_000;
const MANY_LINES = 30;
const MAX_CHILDREN = 8;
const PARTS = 100;
export const KEY_END = '\u0100';
const FIELDS = ['keyCount', 'bytes', 'deletedCount', 'historyBytes', 'total'];

/** @returns {any} */
const empty = prefix => ({ prefix, children: [], ...Object.fromEntries(FIELDS.map(field => [field, 0])) });
const add = (sum, more) => FIELDS.forEach(field => { sum[field] += more[field]; });

/** The values of a name's prefixes, the longest first. */
const along = (name, byPrefix) => Array.from({ length: name.length + 1 }, (_, cut) => byPrefix.get(name.slice(0, name.length - cut))).filter(Boolean);

export class PrefixTotals {
  #groups = new Map([['', empty('')]]);
  totalBytes = 0;

  add([name, keyCount, bytes, deletedCount, historyBytes, isKey]) {
    const prefix = isKey ? name + KEY_END : name;
    const total = bytes + historyBytes;
    this.totalBytes += total;
    if (!this.#groups.has(prefix) && (this.#groups.size < MANY_PREFIXES || total > this.totalBytes / MANY_PREFIXES)) {
      this.#groups.set(prefix, empty(prefix));
    }
    add(along(prefix, this.#groups)[0], { keyCount, bytes, deletedCount, historyBytes, total });
  }

  /** The line of the whole database. Its children are part of it, and the largest comes first. */
  tree() {
    const sums = new Map([...this.#groups.keys()].map(prefix => [prefix, empty(prefix)]));
    this.#groups.forEach(group => along(group.prefix, sums).forEach(sum => add(sum, group)));
    const shown = new Map([['', sums.get('')]]);
    for (const sum of [...sums.values()].sort((a, b) => b.total - a.total || b.prefix.length - a.prefix.length)) {
      const [{ total, children }, ...higher] = along(sum.prefix, shown);
      const rest = children.reduce((left, child) => left - child.total, total);
      if ((shown.size < MANY_LINES || higher.length < 2) && children.length < MAX_CHILDREN && sum.total * PARTS > rest
          && ![...shown.keys()].some(other => other.startsWith(sum.prefix))) {
        children.push(sum);
        shown.set(sum.prefix, sum);
      }
    }
    return shown.get('');
  }
}
