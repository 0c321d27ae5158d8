// A JSON document as a tree of rows, alone or beside the same key at another moment.
//
// Values stay the text that the node has printed. So numbers keep all their digits, members keep
// their order, and no name becomes a property of an object.

import { PageSize } from '../commands.js';
import { TooLarge } from '../nodes.js';
import { matchesOf } from './diff.js';
import { counted } from './elements.js';

const PAGE_ROWS = 1000;

/** An array or object with more children begins folded, unless it is the root or differs. */
const MAX_OPEN_CHILDREN = 30;

/** What a request may spend on the names of members. Each byte may need three. */
const NAMES_BYTES = 1500;

const KINDS = { '{': 'object', '[': 'array' };

/**
 * @typedef {object} Part a value in a document
 * @property {string} name its member's name in quotes, or its index, as in a path
 * @property {string} path
 * @property {string} kind object, array or scalar
 * @property {string | null} text null if it is too large for one reply
 * @property {Part} [element] the outermost element of an array that is this part, or has it
 * @property {Part[]} [children] once they have been read
 */

/** A name in a path, which has only two escapes. */
const quotedName = bytes => `"${bytes.replace(/["\\]/g, '\\$&')}"`;

/** @returns {Part} */
function partOf(parent, name, text, kind = KINDS[text[0]] ?? 'scalar') {
  const part = { name, path: parent ? `${parent.path}[${name}]` : '$', kind, text };
  return Object.assign(part, { element: parent?.element ?? (parent?.kind === 'array' ? part : undefined) });
}

/** The texts between the commas and colons of an array or object. */
function itemsOf(text) {
  const items = [];
  let [start, depth, isInString] = [1, 0, false];
  for (let i = 1; i < text.length - 1; i++) {
    const letter = text[i];
    if (isInString) {
      i += Number(letter === '\\');
      isInString = letter !== '"';
    } else if (letter === '"') {
      isInString = true;
    } else if (letter === '[' || letter === '{') {
      depth++;
    } else if (letter === ']' || letter === '}') {
      depth--;
    } else if (depth === 0 && (letter === ',' || letter === ':')) {
      items.push(text.slice(start, i));
      start = i + 1;
    }
  }
  return text.length > 2 ? [...items, text.slice(start, -1)] : [];
}

/** The matches of a path, of which the page knows the number. */
async function matchesAt(value, path, count) {
  const texts = itemsOf(await value.call('JSON.GET', path) ?? '[]');
  if (texts.length !== count) {
    throw new Error('The document changed while it was read. Open it again, or choose a moment.');
  }
  return texts;
}

/**
 * Reads one part; the root if there is no parent.
 *
 * @returns {Promise<Part>}
 */
export async function readPart(value, parent = null, name = '$') {
  const { path } = partOf(parent, name, '');
  try {
    return partOf(parent, name, (await matchesAt(value, path, 1))[0]);
  } catch (error) {
    if (!(error instanceof TooLarge)) {
      throw error;
    }
    const [type] = await value.call('JSON.TYPE', path);
    return partOf(parent, name, null, type === 'string' ? 'scalar' : type);
  }
}

/** @returns {Promise<Part[]>} */
async function childrenOf(value, part) {
  if (part === undefined || part.kind === 'scalar') {
    return [];
  }
  if (!part.children && part.text !== null) {
    const items = itemsOf(part.text);
    part.children = part.kind === 'array' ? items.map((text, i) => partOf(part, String(i), text))
      : items.flatMap((name, i) => (i % 2 ? [] : [partOf(part, quotedName(JSON.parse(name)), items[i + 1])]));
  }
  return part.children ??= await readChildren(value, part);
}

/** Reads the children of a large part, as many at a time as fit into a request and a reply. */
async function readChildren(value, part) {
  const isArray = part.kind === 'array';
  const [found] = await new PageSize(1).read(() => value.call(isArray ? 'JSON.ARRLEN' : 'JSON.OBJKEYS', part.path));
  const names = isArray ? Array.from({ length: found }, (_, i) => String(i)) : (found ?? []).map(quotedName);
  const pageSize = new PageSize(100 * PAGE_ROWS);
  const children = [];
  while (children.length < names.length) {
    const first = children.length;
    const page = await pageSize.read(async count => {
      let [end, bytes] = [first + 1, 0];
      while (end < Math.min(names.length, first + count) && (isArray || (bytes += names[end].length + 1) < NAMES_BYTES)) {
        end++;
      }
      if (end === first + 1) {
        return [await readPart(value, part, names[first])];
      }
      const selector = isArray ? `${first}:${end}` : names.slice(first, end).join();
      return (await matchesAt(value, `${part.path}[${selector}]`, end - first)).map((text, i) => partOf(part, names[first + i], text));
    });
    page.forEach(child => children.push(child));
    pageSize.count *= 2; // One large child must not slow down the rest.
  }
  return children;
}

/** Pairs members by their names, in the order of the left side. */
function pairedByName(left, right) {
  const rest = new Map(right.map(part => [part.name, part]));
  const pairs = left.map(part => [part, rest.get(part.name)]);
  left.forEach(part => rest.delete(part.name));
  return [...pairs, ...Array.from(rest.values(), part => [undefined, part])];
}

/** Pairs equal elements first, so that an insertion does not make the rest differ. */
function pairedInOrder(left, right) {
  const [leftTexts, rightTexts] = [left, right].map((parts, side) => parts.map(part => part.text ?? `large ${side}`));
  const pairs = [];
  let [i, j] = [0, 0];
  for (const [leftEnd, rightEnd] of [...matchesOf(leftTexts, rightTexts), [left.length, right.length]]) {
    while (i < leftEnd || j < rightEnd) {
      pairs.push([i < leftEnd ? left[i++] : undefined, j < rightEnd ? right[j++] : undefined]);
    }
    if (i < left.length) {
      pairs.push([left[i++], right[j++]]);
    }
  }
  return pairs;
}

function textOf({ kind, text }, children) {
  return kind === 'object' ? `{ ${counted(children.length, 'member')} }`
    : kind === 'array' ? `[ ${counted(children.length, 'element')} ]`
      : text ?? 'A string of more than 4 MB, which is neither shown nor compared.';
}

/** Such as $.items[0]["unit price"]. */
const shortPath = path => path.replace(/\[("(?:[^"\\]|\\.)*"|\d+)\]/g, (step, name) => (/^"[A-Za-z_]\w*"$/.test(name) ? `.${name.slice(1, -1)}` : step));

/**
 * The rows of one document, or of two that are compared. A row of an open array or object differs
 * only if the other side has none there. A list that leaves rows out names each by its path.
 *
 * @param {any[]} values for each side its value (value.js) with its `root`
 * @param {{isComparing: boolean, isFiltered: boolean, folds: Map<string, boolean>}} view `folds` has
 *   the user's choices
 * @returns {import('./rows.js').Rows}
 */
export function documentRows(values, { isComparing, isFiltered, folds }) {
  /** The pairs that are still to come, the next one last. */
  const pending = [{ parts: values.map(value => value.root), depth: 0 }];

  async function nextRow() {
    const { parts, depth } = pending.pop();
    const [left, right] = parts;
    const children = await Promise.all(parts.map((part, side) => childrenOf(values[side], part)));
    const mayDiffer = isComparing && (left?.text !== right?.text || (left?.text === null && left.kind !== 'scalar'));
    const id = `${left?.path} ${right?.path}`;
    const childCount = Math.max(...children.map(each => each.length));
    const isFolded = !isFiltered && (folds.get(id) ?? (depth > 0 && !mayDiffer && childCount > MAX_OPEN_CHILDREN));
    const isSameKind = left?.kind === right?.kind;
    if (!isFolded) {
      const pairs = (isSameKind && left.kind === 'array' ? pairedInOrder : pairedByName)(children[0], children[1] ?? []);
      pairs.reverse().forEach(pair => pending.push({ parts: pair, depth: depth + 1 }));
    }
    const [leftCell, rightCell] = parts.map((part, side) => part && {
      name: isFiltered ? shortPath(part.path) : part.name.replace(/^"(.+)"$/s, '$1'),
      value: textOf(part, children[side]),
      part,
      isContainer: part.kind !== 'scalar',
      depth: isFiltered ? undefined : depth,
      fold: isFiltered || children[side].length === 0 ? undefined : { id, isFolded }
    });
    return { left: leftCell, right: rightCell, differs: mayDiffer && (isFolded || !isSameKind || left.kind === 'scalar') };
  }

  return {
    get isDone() {
      return pending.length === 0;
    },
    async read() {
      const rows = [];
      while (pending.length > 0 && rows.length < PAGE_ROWS) {
        rows.push(await nextRow());
      }
      return rows;
    }
  };
}

/**
 * A document that is not compared.
 *
 * @returns {import('./rows.js').Source}
 */
export function partsOf(value, view) {
  const rows = documentRows([value], view);
  return {
    get isDone() {
      return rows.isDone;
    },
    read: async () => (await rows.read()).map(row => row.left)
  };
}
