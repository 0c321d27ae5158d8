// Reads what Java's ObjectOutputStream writes ("Java Object Serialization Specification", chapter 6). It loads no class.

import { bytesOf } from '../bytes.js';
import { describeObject } from './jdk.js';
import { Cursor, ITEM_COST, Malformed, container, expect, float, literal, requireDepth } from './values.js';

/**
 * @typedef {import('./values.js').Value} Value
 * @typedef {import('./values.js').Budget} Budget
 * @typedef {{name: string, flags: number, fields: {type: string, name: string}[], parent: Descriptor | null}} Descriptor of a class
 */

export const JAVA_MAGIC = '\xac\xed\0\x05';

/** The specification's type codes, without their prefix TC_. */
const [NULL, REFERENCE, CLASSDESC, OBJECT, STRING, ARRAY, CLASS, BLOCKDATA, ENDBLOCKDATA, RESET, BLOCKDATALONG, , LONGSTRING, PROXYCLASSDESC, ENUM] = 'pqrstuvwxyz{|}~';

/** A descriptor's flags, without their prefix SC_. */
const [WRITE_METHOD, EXTERNALIZABLE, BLOCK_DATA] = [1, 4, 8];

const FIRST_HANDLE = 0x7e0000;

/**
 * A class with a method writeObject may leave out the fields that its descriptor lists, and the stream does not say so.
 * The second attempt assumes that, wherever a type code stands in the place of the first field.
 *
 * @type {(bytes: string, budget: Budget) => Value}
 */
export function readJava(bytes, budget) {
  try {
    return new Reader(bytes, budget, false).readStream();
  } catch (error) {
    if (error instanceof Malformed) {
      return new Reader(bytes, budget, true).readStream();
    }
    throw error;
  }
}

class Reader {
  #cursor;
  #budget;
  #mayLackFields;
  /** @type {{value?: Value, descriptor?: Descriptor}[]} what references point to. A descriptor is set once it is complete */
  #handles = [];

  /**
   * @param {string} bytes
   * @param {Budget} budget
   * @param {boolean} mayLackFields
   */
  constructor(bytes, budget, mayLackFields) {
    this.#cursor = new Cursor(bytes);
    this.#budget = budget;
    this.#mayLackFields = mayLackFields;
  }

  readStream() {
    this.#cursor.skip(JAVA_MAGIC);
    const items = [];
    do {
      if (this.#cursor.next === RESET) {
        this.#cursor.skip(RESET);
        this.#handles = [];
      } else {
        items.push(this.#content(0));
      }
    } while (!this.#cursor.isAtEnd);
    return items.length === 1 ? items[0] : container('()', items);
  }

  /**
   * An object, or the primitives between two objects.
   *
   * @param {number} depth
   * @returns {Value}
   */
  #content(depth) {
    if (!isBlock(this.#cursor.next)) {
      return this.#object(depth);
    }
    let bytes = '';
    while (isBlock(this.#cursor.next)) {
      this.#budget.spend(ITEM_COST);
      bytes += this.#cursor.take(this.#cursor.unsigned(this.#cursor.take(1) === BLOCKDATA ? 1 : 4));
    }
    return { bytes, isBinary: true };
  }

  /**
   * @param {number} depth
   * @returns {Value}
   */
  #object(depth) {
    requireDepth(depth);
    this.#budget.spend(ITEM_COST);
    if (this.#cursor.next === CLASSDESC || this.#cursor.next === PROXYCLASSDESC) {
      return literal(this.#descriptor(depth).name);
    }
    const code = this.#cursor.take(1);
    switch (code) {
      case NULL: return literal(null);
      case REFERENCE: {
        const { value, descriptor } = this.#recall();
        expect(value ?? descriptor);
        this.#budget.spend((value?.literal ?? descriptor?.name ?? '').length);
        return value ?? literal(descriptor.name);
      }
      case STRING: return this.#remember({ bytes: this.#string(2) });
      case LONGSTRING: return this.#remember({ bytes: this.#string(8) });
      case CLASS: return this.#remember(literal(`${this.#class(depth).name}.class`));
      case ENUM: {
        const { name } = this.#class(depth);
        const value = this.#remember(literal(name));
        const { bytes } = this.#object(depth + 1);
        expect(bytes);
        this.#budget.spend(bytes.length);
        return Object.assign(value, literal(`${name}.${bytes}`));
      }
      case ARRAY: return this.#array(this.#class(depth).name[1], depth);
      case OBJECT: return this.#instance(this.#class(depth), depth);
      default: throw new Malformed();
    }
  }

  /** @param {number} depth */
  #class(depth) {
    const descriptor = this.#descriptor(depth);
    expect(descriptor);
    this.#budget.spend(descriptor.name.length);
    return descriptor;
  }

  /**
   * @param {number} depth
   * @returns {Descriptor | null}
   */
  #descriptor(depth) {
    requireDepth(depth);
    const code = this.#cursor.take(1);
    if (code === NULL) {
      return null;
    }
    if (code === REFERENCE) {
      const { descriptor } = this.#recall();
      expect(descriptor);
      return descriptor;
    }
    expect(code === CLASSDESC || code === PROXYCLASSDESC);
    const handle = {};
    this.#handles.push(handle);
    const own = code === CLASSDESC ? this.#classHead(depth)
      : { name: `proxy of ${this.#repeat(4, () => this.#string(2)).join(', ')}`, flags: 0, fields: [] };
    this.#annotation(depth);
    return handle.descriptor = { ...own, parent: this.#descriptor(depth + 1) };
  }

  /** @param {number} depth */
  #classHead(depth) {
    const name = this.#string(2);
    this.#cursor.take(8); // serialVersionUID
    const flags = this.#cursor.unsigned(1);
    const fields = this.#repeat(2, () => {
      const field = { type: this.#cursor.take(1), name: this.#string(2) };
      if (isObjectType(field.type)) {
        this.#object(depth + 1); // the name of its class
      }
      return field;
    });
    return { name, flags, fields };
  }

  /**
   * @param {string} type of the elements
   * @param {number} depth
   */
  #array(type, depth) {
    if (type === 'B') {
      return this.#remember({ bytes: this.#cursor.take(this.#cursor.unsigned(4)), isBinary: true });
    }
    const array = this.#remember(container('[]'));
    return Object.assign(array, container('[]', this.#repeat(4, () => this.#field(type, depth))));
  }

  /**
   * @param {Descriptor} descriptor
   * @param {number} depth
   */
  #instance(descriptor, depth) {
    const value = this.#remember(container('{}', [], descriptor.name));
    const isExternal = descriptor.flags & EXTERNALIZABLE;
    expect(!isExternal || descriptor.flags & BLOCK_DATA); // Java 1.1 did not mark the end of such data.
    const classes = [descriptor];
    while (!isExternal && classes.at(-1).parent) {
      classes.push(classes.at(-1).parent);
    }
    this.#budget.spend(classes.length * ITEM_COST);
    const parts = classes.reverse().map(each => ({
      name: each.name,
      fields: isExternal ? new Map() : this.#fields(each, depth),
      written: isExternal || each.flags & WRITE_METHOD ? this.#annotation(depth) : []
    }));
    return Object.assign(value, describeObject(parts, this.#budget));
  }

  /**
   * @param {Descriptor} descriptor
   * @param {number} depth
   */
  #fields({ flags, fields }, depth) {
    /** @type {Map<string, Value>} */
    const values = new Map();
    for (const { type, name } of fields) {
      const { next } = this.#cursor;
      const isMissing = isObjectType(type) ? isBlock(next) || next === ENDBLOCKDATA
        : this.#mayLackFields && values.size === 0 && next >= NULL && next <= ENUM;
      if (flags & WRITE_METHOD && isMissing) {
        break;
      }
      values.set(name, this.#field(type, depth));
    }
    return values;
  }

  /**
   * @param {string} type
   * @param {number} depth
   * @returns {Value}
   */
  #field(type, depth) {
    const cursor = this.#cursor;
    this.#budget.spend(ITEM_COST);
    switch (type) {
      case 'Z': return literal(cursor.unsigned(1) !== 0);
      case 'B': return literal(cursor.integer(1));
      case 'S': return literal(cursor.integer(2));
      case 'I': return literal(cursor.integer(4));
      case 'J': return literal(cursor.integer(8));
      case 'F': return float(shortest(cursor.float(4)));
      case 'D': return float(cursor.float(8));
      case 'C': return { bytes: bytesOf(String.fromCharCode(cursor.unsigned(2))) };
      case 'L': case '[': return this.#object(depth + 1);
      default: throw new Malformed();
    }
  }

  /**
   * What a class has written by itself.
   *
   * @param {number} depth
   */
  #annotation(depth) {
    const items = [];
    while (this.#cursor.next !== ENDBLOCKDATA) {
      items.push(this.#content(depth + 1));
    }
    this.#cursor.skip(ENDBLOCKDATA);
    return items;
  }

  /**
   * @template T
   * @param {number} width of the count
   * @param {() => T} read
   */
  #repeat(width, read) {
    const items = [];
    for (let left = this.#cursor.unsigned(width); left > 0; left--) {
      this.#budget.spend(ITEM_COST);
      items.push(read());
    }
    return items;
  }

  /**
   * Java's modified UTF-8 has two bytes for a zero, and three for each half of a surrogate pair.
   *
   * @param {number} width of the length
   */
  #string(width) {
    const unitOf = three => (three.charCodeAt(0) & 15) << 12 | (three.charCodeAt(1) & 63) << 6 | three.charCodeAt(2) & 63;
    return this.#cursor.take(this.#cursor.unsigned(width)).replaceAll('\xc0\x80', '\0').replace(/(\xed[\xa0-\xaf].)(\xed[\xb0-\xbf].)/gs, (_, high, low) => {
      this.#budget.spend(4 * ITEM_COST);
      return bytesOf(String.fromCharCode(unitOf(high), unitOf(low)));
    });
  }

  /** @param {Value} value */
  #remember(value) {
    this.#handles.push({ value });
    return value;
  }

  #recall() {
    const handle = this.#handles[this.#cursor.unsigned(4) - FIRST_HANDLE];
    expect(handle);
    return handle;
  }
}

/** @param {string} code */
const isBlock = code => code === BLOCKDATA || code === BLOCKDATALONG;

/** @param {string} type */
const isObjectType = type => type === 'L' || type === '[';

/**
 * The number with the fewest digits that gives the same 32-bit float.
 *
 * @param {number} number
 */
const shortest = number => number && ([6, 7, 8, 9].map(digits => Number(number.toPrecision(digits))).find(each => Math.fround(each) === number) ?? number);
