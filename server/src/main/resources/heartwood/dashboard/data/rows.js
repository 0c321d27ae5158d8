// Puts the elements of two values side by side, page by page, so that values of any size can be compared.

import { matchesOf } from './diff.js';

/**
 * @typedef {object} Cell an element of a value
 * @property {string} name its field, member, id or number, as bytes
 * @property {string} value bytes
 * @property {bigint} [position] its place in the order of its source, if that is known
 * @property {string} [text] how to show it, if not by its value
 * @property {string} [note] below its name: when a stream's entry was added, or a field's TTL
 * @property {boolean} [isTooLarge] whether no reply can hold it. Its value is then empty
 * @property {{name: string, value: string}[]} [fields] of a stream's entry
 * @property {number[][]} [marks] the ranges of that text that differ
 * @property {boolean} [isContainer] whether its value only describes an array or object
 * @property {import('./documents.js').Part} [part] of a document
 * @property {number} [depth] its level in a tree
 * @property {{id: string, isFolded: boolean}} [fold] if it has children in a tree
 *
 * @typedef {object} Source reads the elements of one value
 * @property {() => Promise<Cell[]>} read
 * @property {boolean} isDone
 * @property {number | bigint} [position] all elements before it have been read
 *
 * @typedef {{left?: Cell, right?: Cell, differs: boolean, isFound?: boolean}} Row
 * @typedef {{read: () => Promise<Row[]>, isDone: boolean}} Rows a page may be empty although more follow
 */

/** How many pages are searched for the end of an insertion, before they count as replaced. */
const MAX_PAGES_AHEAD = 50;

/** @type {Source} */
export const NOTHING = { isDone: true, position: Infinity, read: async () => [] };

const readBoth = (left, right) => Promise.all([left, right].map(source => (source.isDone ? [] : source.read())));

/** @returns {Row[]} */
const zip = (left, right, differs) =>
  Array.from({ length: Math.max(left.length, right.length) }, (_, i) => ({ left: left[i], right: right[i], differs }));

/**
 * Two values that are not compared, because one is missing or their types differ.
 *
 * @param {Source} left
 * @param {Source} right
 * @returns {Rows}
 */
export const unrelated = (left, right) => ({
  get isDone() {
    return left.isDone && right.isDone;
  },
  async read() {
    const [leftCells, rightCells] = await readBoth(left, right);
    return zip(leftCells, rightCells, false);
  }
});

/**
 * Compares elements by name, as a merge join. Both sources must read in the same order. An element
 * is missing on the other side once that side has passed its position.
 *
 * @param {Source} left
 * @param {Source} right
 * @param {(one: Cell, other: Cell) => number} order sorts each page
 * @returns {Rows}
 */
export function joinedByName(left, right, order) {
  const sources = [left, right];
  const waiting = [new Map(), new Map()];
  return {
    get isDone() {
      return left.isDone && right.isDone;
    },
    async read() {
      const behind = sources.map((source, side) => (source.position <= sources[1 - side].position ? source : NOTHING));
      (await readBoth(behind[0], behind[1])).forEach((cells, side) =>
        cells.forEach(cell => waiting[side].set(cell.name, { cell, position: cell.position ?? sources[side].position })));
      const rows = [];
      waiting.forEach((cells, side) => cells.forEach(({ position }, name) => {
        if (waiting[1 - side].has(name) || sources[1 - side].position >= position) {
          const [leftCell, rightCell] = waiting.map(each => each.get(name)?.cell);
          waiting.forEach(each => each.delete(name));
          rows.push({ left: leftCell, right: rightCell, differs: leftCell?.value !== rightCell?.value });
        }
      }));
      return rows.sort((one, other) => order(one.left ?? one.right, other.left ?? other.right));
    }
  };
}

/**
 * Compares elements by content and order, so that an insertion does not make the rest differ.
 * Elements after the last match wait for the next page.
 *
 * @param {Source} left
 * @param {Source} right
 * @returns {Rows}
 */
export function aligned(left, right) {
  let waiting = [[], []];
  let pagesAhead = 0;
  return {
    get isDone() {
      return left.isDone && right.isDone;
    },
    async read() {
      const [leftCells, rightCells] = (await readBoth(left, right)).map((cells, side) => waiting[side].concat(cells));
      const rows = [];
      let [i, j] = [0, 0];
      const addDiffering = (leftEnd, rightEnd) => {
        zip(leftCells.slice(i, leftEnd), rightCells.slice(j, rightEnd), true).forEach(row => rows.push(row));
        [i, j] = [leftEnd, rightEnd];
      };
      for (const match of matchesOf(leftCells.map(cell => cell.value), rightCells.map(cell => cell.value))) {
        addDiffering(match[0], match[1]);
        rows.push({ left: leftCells[i++], right: rightCells[j++], differs: false });
      }
      pagesAhead = rows.length > 0 ? 0 : pagesAhead + 1;
      const isUsedUp = (left.isDone && i === leftCells.length) || (right.isDone && j === rightCells.length);
      if (this.isDone || isUsedUp || pagesAhead > MAX_PAGES_AHEAD) {
        addDiffering(leftCells.length, rightCells.length);
        pagesAhead = 0;
      }
      waiting = [leftCells.slice(i), rightCells.slice(j)];
      return rows;
    }
  };
}
