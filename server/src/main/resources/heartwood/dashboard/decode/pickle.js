// Reads Python's pickle, protocols 2 to 5. Opcodes have the names that pickletools gives them.
//
// A pickle is a program for a stack machine. Where it would call a function, this reader only notes the name and the arguments.

import { textOf } from '../bytes.js';
import { Cursor, ITEM_COST, Malformed, container, expect, float, literal, pairsOf } from './values.js';

/** @typedef {import('./values.js').Value} Value */

const SETS = ['set', 'frozenset'];

/** How much of a member decides its place in a set. */
const SORTED = { levels: 3, entries: 8, bytes: 256 };

/** The length of each class' packed form. */
const TIME_BYTES = new Map([['datetime.date', 4], ['datetime.time', 6], ['datetime.datetime', 10]]);

/** @type {(bytes: string, budget: import('./values.js').Budget) => Value} */
export const readPickle = (bytes, budget) => new Machine(bytes, budget).run();

class Machine {
  #cursor;
  #budget;
  /** @type {Value[]} the items above the last mark */
  #stack = [];
  /** @type {Value[][]} the items below each mark */
  #marked = [];
  /** @type {Map<number, Value>} */
  #memo = new Map();
  /** @type {[state: Value, object: Value][]} applied at the end, because a state in a cycle is filled late */
  #states = [];
  /** @type {Value[]} */
  #sets = [];

  /**
   * @param {string} bytes
   * @param {import('./values.js').Budget} budget
   */
  constructor(bytes, budget) {
    this.#cursor = new Cursor(bytes, true);
    this.#budget = budget;
  }

  run() {
    for (let code = this.#cursor.take(1); code !== '.'; code = this.#cursor.take(1)) {
      this.#budget.spend(ITEM_COST);
      const value = this.#create(code);
      if (value) {
        this.#stack.push(value);
      } else {
        this.#change(code);
      }
    }
    expect(this.#cursor.isAtEnd && this.#stack.length === 1 && this.#marked.length === 0);
    this.#states.forEach(([state, object]) => this.#add(state.brackets === '{}' && !state.name ? state.entries : [[literal('state'), state]], object));
    this.#sets.forEach(set => this.#sort(set));
    return this.#stack[0];
  }

  /**
   * Each Python process has its own order for a set, which would show as a change.
   *
   * @param {Value} set
   */
  #sort(set) {
    /** @type {(value: Value, levels: number) => string} */
    const wordOf = ({ literal, bytes, entries }, levels) => {
      const word = (literal ?? bytes ?? entries.slice(0, levels ? SORTED.entries : 0).map(([, item]) => wordOf(item, levels - 1)).join()).slice(0, SORTED.bytes);
      this.#budget.spend(ITEM_COST + word.length);
      return word;
    };
    set.entries = set.entries.map(entry => ({ entry, word: wordOf(entry[1], SORTED.levels) }))
      .sort((one, other) => Number(one.word > other.word) - Number(one.word < other.word)).map(({ entry }) => entry);
  }

  /**
   * @param {string} code
   * @returns {Value | null} what the opcode pushes; null for the opcodes that push nothing
   */
  #create(code) {
    const cursor = this.#cursor;
    const string = (width, isBinary = false) => ({ bytes: cursor.take(cursor.unsigned(width)), isBinary });
    switch (code) {
      case 'N': return literal('None');
      case '\x88': return literal('True');
      case '\x89': return literal('False');
      case 'K': return literal(cursor.unsigned(1)); // BININT1
      case 'M': return literal(cursor.unsigned(2)); // BININT2
      case 'J': return literal(cursor.integer(4)); // BININT
      case 'I': return literal(cursor.until('\n')); // INT
      case '\x8a': return literal(cursor.integer(cursor.unsigned(1))); // LONG1
      case '\x8b': return literal(cursor.integer(cursor.unsigned(4))); // LONG4
      case 'G': return float(cursor.float(8)); // BINFLOAT
      case '\x8c': case 'U': return string(1); // SHORT_BINUNICODE, SHORT_BINSTRING
      case 'X': case 'T': return string(4); // BINUNICODE, BINSTRING
      case 'C': return string(1, true); // SHORT_BINBYTES
      case 'B': return string(4, true); // BINBYTES
      case '\x96': return string(8, true); // BYTEARRAY8
      case ']': return container('[]');
      case '}': return container('{}');
      case ')': return container('()');
      case '\x85': case '\x86': case '\x87': return container('()', this.#pop(code.charCodeAt(0) - 0x84)); // TUPLE1 to TUPLE3
      case 't': return container('()', this.#popMark()); // TUPLE
      case '\x8f': return this.#set('set', []); // EMPTY_SET
      case '\x91': return this.#set('frozenset', this.#popMark()); // FROZENSET
      case 'h': return this.#recall(cursor.unsigned(1)); // BINGET
      case 'j': return this.#recall(cursor.unsigned(4)); // LONG_BINGET
      case 'c': return this.#global([cursor.until('\n'), cursor.until('\n')]); // GLOBAL
      case '\x93': return this.#global(this.#pop(2).map(part => part.bytes)); // STACK_GLOBAL
      case 'R': case '\x81': return this.#describeCall(this.#pop(2)); // REDUCE, NEWOBJ
      case '\x92': return this.#describeCall(this.#pop(3)); // NEWOBJ_EX
      case 'Q': return container('()', this.#pop(1), 'persistent_id'); // BINPERSID
      default: return null;
    }
  }

  /** @param {string} code */
  #change(code) {
    switch (code) {
      case '\x80': this.#cursor.take(1); break; // PROTO
      case '\x95': this.#cursor.take(8); break; // FRAME
      case '(': this.#marked.push(this.#stack); this.#stack = []; break; // MARK
      case '0': this.#pop(1); break; // POP
      case '1': this.#popMark(); break; // POP_MARK
      case 'q': this.#memo.set(this.#cursor.unsigned(1), this.#top()); break; // BINPUT
      case 'r': this.#memo.set(this.#cursor.unsigned(4), this.#top()); break; // LONG_BINPUT
      case '\x94': this.#memo.set(this.#memo.size, this.#top()); break; // MEMOIZE
      case 'a': this.#add([[null, this.#pop(1)[0]]]); break; // APPEND
      case 'e': case '\x90': this.#add(this.#popMark().map(item => [null, item])); break; // APPENDS, ADDITEMS
      case 's': this.#add(pairsOf(this.#pop(2))); break; // SETITEM
      case 'u': this.#add(pairsOf(this.#popMark())); break; // SETITEMS
      case 'b': this.#states.push([this.#pop(1)[0], this.#top()]); break; // BUILD
      default: throw new Malformed();
    }
  }

  #top() {
    expect(this.#stack.length > 0);
    return this.#stack.at(-1);
  }

  /** @param {number} count */
  #pop(count) {
    expect(this.#stack.length >= count);
    return this.#stack.splice(-count);
  }

  #popMark() {
    expect(this.#marked.length > 0);
    const items = this.#stack;
    this.#stack = this.#marked.pop();
    return items;
  }

  /** @param {number} id */
  #recall(id) {
    expect(this.#memo.has(id));
    return this.#memo.get(id);
  }

  /** @param {import('./values.js').Entry[] | undefined} entries */
  #add(entries, target = this.#top()) {
    expect(entries && target.entries);
    this.#budget.spend(entries.length * ITEM_COST);
    entries.forEach(entry => target.entries.push(entry));
    return target;
  }

  /**
   * @param {string} name
   * @param {Value[]} items
   */
  #set(name, items) {
    this.#sets.push(container('{}', items, name));
    return this.#sets.at(-1);
  }

  /** @param {(string | undefined)[]} parts */
  #global([module, name]) {
    expect(module && name);
    this.#budget.spend(module.length + name.length);
    return literal(['builtins', '__builtin__'].includes(module) ? name : `${module}.${name}`);
  }

  /**
   * Older protocols write bytes and sets as calls. They are shown as in the newer ones.
   *
   * @param {Value[]} parts
   * @returns {Value}
   */
  #describeCall([callee, args, keywords]) {
    const name = callee.literal;
    const call = this.#add(args.entries, container('()', name ? [] : [callee], name ?? 'call'));
    const [first, second] = call.entries.map(([, item]) => item);
    if (name === '_codecs.encode' && first?.bytes && second?.bytes === 'latin1') {
      this.#budget.spend(first.bytes.length);
      const bytes = textOf(first.bytes);
      expect(bytes !== null && !/[\u0100-\uffff]/.test(bytes));
      return { bytes, isBinary: true };
    }
    if (['bytes', 'bytearray'].includes(name) && (!first || first.isBinary)) {
      return first ?? { bytes: '', isBinary: true };
    }
    if (SETS.includes(name) && first?.brackets === '[]') {
      return this.#add(first.entries, this.#set(name, []));
    }
    if (TIME_BYTES.has(name) && TIME_BYTES.get(name) === first?.bytes?.length) {
      call.entries[0] = [null, timeOf(first.bytes)];
    }
    return keywords ? this.#add(keywords.entries, call) : call;
  }
}

/**
 * The high bit of the month, or else of the hour, marks the repeated hour at the end of summer time.
 *
 * @param {string} bytes a date, a time, or both
 */
function timeOf(bytes) {
  const cursor = new Cursor(bytes);
  const wide = width => String(cursor.unsigned(width)).padStart(2 * width, '0');
  const part = () => String(cursor.unsigned(1) & 0x7f).padStart(2, '0');
  const date = bytes.length !== 6 && `${wide(2)}-${part()}-${part()}`;
  const time = bytes.length !== 4 && `${part()}:${part()}:${part()}.${wide(3)}`.replace('.000000', '');
  return literal([date, time, bytes[date ? 2 : 0] >= '\x80' && 'fold=1'].filter(Boolean).join(' '));
}
