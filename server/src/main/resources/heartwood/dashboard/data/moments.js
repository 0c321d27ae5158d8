// The two moments of the page. Each has a slider over the retained history, and a text field.

import { bytesOf } from '../bytes.js';
import { call, callAll, replyOf } from '../commands.js';
import { html, say, set } from '../svg.js';
import { duration } from '../words.js';
import { byId, dateOf, timeOf } from './elements.js';

const STEPS = 1000;

/** The name of every moment before the first write. Its revision has no time. */
const BEGINNING = 'the beginning';

/** A slider that is dragged reads the data once it has rested for this long. */
const REST_MILLIS = 60;

/**
 * @typedef {object} Moment
 * @property {string | null} word what AT takes; null for the current data, which is read without AT
 * @property {number | null} revision the last revision at that moment; null if the node cannot find the moment
 * @property {number} millis
 */

/**
 * A read command at a moment.
 *
 * @param {{word: string | null}} moment
 * @param {import('../commands.js').Words} words
 */
export const at = (moment, words) => (moment.word === null ? words : ['AT', moment.word, ...words]);

/** @param {Moment} moment */
export const nameOf = ({ word, revision, millis }) => (word === null ? 'now' : revision === null ? word : revision === 0 ? BEGINNING : timeOf(millis));

/** @typedef {{at: string | null, compare: string | null}} Words the two moments as a view has them */

const PARTS = { first: 'at', second: 'compare' };

/** Shows the moments that the view names. Invariant: first is not later than second. */
export class Moments {
  /** @type {Moment} */
  first = { word: null, revision: 0, millis: Date.now() };
  second = this.first;
  now = this.first;
  /** The oldest moment that can be read; null if history cannot be read. */
  horizon = null;
  /** @type {Error | null} why a moment or history cannot be read */
  error = null;

  #onMove;
  /** The revision that the user has typed as the first moment; otherwise null. */
  #typedFirst = null;
  /** Whether the user's last move was of the second moment alone. It then stops at the first one. */
  #isSecondMoved = false;
  /** Whether a slider has changed the view already. Back undoes the whole drag. */
  #isDragging = false;
  #loadCount = 0;
  #restTimer;
  #begin = 0;
  /** The times that are marked on the sliders, by the class of their marks. */
  #marks = new Map();
  /** @type {{first: number, last: number, title: string, href: string}[]} */
  #bars = [];

  /** @param {(words: Partial<Words>, isSameStep: boolean) => void} onMove changes the view */
  constructor(onMove) {
    this.#onMove = onMove;
    for (const which of ['first', 'second']) {
      const slider = byId(`${which}-slider`);
      set(slider, { min: 0, max: STEPS, value: STEPS });
      slider.addEventListener('input', () => this.#drag(which, Number(slider.value) / STEPS));
      ['pointerdown', 'blur'].forEach(name => slider.addEventListener(name, () => { this.#isDragging = false; }));
      byId(`${which}-form`).addEventListener('submit', event => {
        event.preventDefault();
        const typed = byId(`${which}-text`).value.trim();
        this.move({ [which]: wordOf(typed) }, typed.startsWith('@'));
      });
    }
  }

  get isComparing() {
    return this.first.word !== this.second.word;
  }

  /** Whether both moments were found. */
  get areKnown() {
    return this.first.revision !== null && this.second.revision !== null;
  }

  /** Whether the user has typed the first moment as a revision. */
  get isFirstTypedRevision() {
    return this.#typedFirst === this.first.word && this.first.word !== null;
  }

  /** @returns {Words} in a form that means the same in a minute, and to someone else */
  get words() {
    return { at: this.first.word, compare: this.second.word };
  }

  #drag(which, part) {
    const millis = Math.round(this.#begin + part * (this.now.millis - this.#begin));
    const word = part === 1 ? null : millis <= this.horizon.millis ? this.horizon.word : String(millis);
    byId(`${which}-text`).value = word === null ? 'now' : timeOf(millis);
    this.#loadCount++; // A reply for an earlier position must not move the slider back.
    clearTimeout(this.#restTimer);
    this.#restTimer = setTimeout(() => {
      this.move({ [which]: word }, false, this.#isDragging);
      this.#isDragging = true;
    }, REST_MILLIS);
  }

  /**
   * Moves one moment or both.
   *
   * @param {{first?: string | null, second?: string | null}} words
   */
  move(words, isTypedRevision = false, isSameStep = false) {
    this.#isDragging = false;
    this.#isSecondMoved = !('first' in words);
    if ('first' in words) {
      this.#typedFirst = isTypedRevision ? words.first : null;
    }
    this.#onMove(Object.fromEntries(Object.entries(words).map(([which, word]) => [PARTS[which], word])), isSameStep);
  }

  /**
   * Finds the moments of a view, and what "now" is. Returns false if a later call or a slider has overtaken this one.
   *
   * @param {Words} words
   */
  async find(words) {
    const load = ++this.#loadCount;
    const errors = [];
    const failWith = fallback => error => {
      errors.push(error);
      return fallback;
    };
    const { now, horizon } = await findEnds().catch(failWith({ now: { ...this.now, millis: Date.now() }, horizon: null }));
    const [first, second] = await Promise.all([words.at, words.compare].map(word => {
      const unknown = { word, revision: null, millis: now.millis };
      return word === null ? now : horizon === null ? unknown : word === horizon.word ? horizon : resolve(word, horizon).catch(failWith(unknown));
    }));
    if (load !== this.#loadCount) {
      return false;
    }
    Object.assign(this, { now, horizon, first, second, error: errors[0] ?? null });
    if (first.revision === 0 && second.revision === 0 && first.word !== null && second.word !== null) {
      this.second = first; // The node cannot order the times before the first write.
    } else if (this.areKnown && isLater(first, second)) {
      this.second = this.#isSecondMoved ? first : now;
    }
    if (this.#typedFirst !== words.at) {
      this.#typedFirst = null;
    }
    this.#isSecondMoved = false;
    return true;
  }

  /**
   * @param {string} kind the class of the marks
   * @param {number[]} times
   */
  mark(kind, times) {
    this.#marks.set(kind, times);
    this.#drawMarks();
  }

  /**
   * Marks intervals above the first slider. Each is a link.
   *
   * @param {{first: number, last: number, title: string, href: string}[]} bars their times are in milliseconds
   */
  markIntervals(bars) {
    this.#bars = bars;
    this.#drawBars();
  }

  /** @param {number} spanSeconds what the sliders cover; 0 for all history */
  draw(spanSeconds) {
    const { now, horizon } = this;
    say(byId('moment-error'), this.error?.message ?? '');
    this.#begin = Math.max(horizon?.millis ?? now.millis, now.millis - (spanSeconds * 1000 || Infinity));
    for (const which of ['first', 'second']) {
      const moment = this[which];
      const isOff = which === 'second' && this.first.word === null && moment.word === null;
      const step = moment.word === null ? STEPS : Math.min(STEPS - 1, this.#partOf(moment.millis) * STEPS);
      Object.assign(byId(`${which}-slider`), { value: step, disabled: isOff || horizon === null });
      Object.assign(byId(`${which}-text`), { value: nameOf(moment), defaultValue: nameOf(moment), disabled: isOff });
      set(byId(`${which}-slider`), { 'aria-valuetext': nameOf(moment) });
      say(byId(`${which}-revision`), horizon === null || moment.revision === null ? '' : `@${moment.revision}`);
    }
    say(byId('begin'), horizon === null ? '' : `${timeOf(this.#begin)}, ${duration(now.millis - this.#begin)} ago`);
    this.#drawMarks();
    this.#drawBars();
  }

  /** The shortest lie on top, so that each can be reached. */
  #drawBars() {
    const bars = this.#bars.filter(({ last }) => last >= this.#begin).toSorted((one, other) => other.last - other.first - (one.last - one.first));
    byId('writer-marks').replaceChildren(...bars.map(({ first, last, title, href }) => {
      const [from, to] = [first, last].map(millis => Math.max(0, Math.min(1, this.#partOf(millis))));
      const bar = html('a', { href, title, 'aria-label': title });
      Object.assign(bar.style, { left: `calc(7px + (100% - 14px) * ${from})`, width: `calc((100% - 14px) * ${to - from})` });
      return bar;
    }));
  }

  #drawMarks() {
    byId('marks').replaceChildren(...[...this.#marks].flatMap(([kind, times]) =>
      times.filter(millis => millis >= this.#begin).map(millis => {
        const mark = html('i', { class: kind });
        mark.style.left = `calc(7px + (100% - 14px) * ${Math.min(1, this.#partOf(millis))})`;
        return mark;
      })));
  }

  #partOf(millis) {
    return (millis - this.#begin) / Math.max(1, this.now.millis - this.#begin);
  }
}

const isLater = (one, other) => other.word !== null
  && (one.word === null || one.revision > other.revision || one.millis > other.millis);

/**
 * What the server takes for a typed moment. A time without an offset is local, and means the end of
 * its second, so that it includes the writes that are listed with that time.
 *
 * @param {string} text
 */
function wordOf(text) {
  const [, date, hour, minute, second] = /^(?:(\d{4}-\d\d-\d\d)[ T])?(\d\d?):(\d\d)(?::(\d\d))?$/.exec(text) ?? [];
  const millis = hour && Date.parse(`${date ?? dateOf(Date.now())}T${hour.padStart(2, '0')}:${minute}:${second ?? '00'}.999`);
  return millis ? String(millis) : /^(now)?$/i.test(text) ? null : text === BEGINNING ? '@0' : text;
}

/** The two ends of history. */
async function findEnds() {
  const [info, time] = await callAll([['TIMELINE', 'INFO'], ['TIME']]);
  const fields = replyOf(info);
  const field = name => fields[fields.indexOf(name) + 1];
  const clockMillis = time.reply ? time.reply[0] * 1000 + Math.floor(time.reply[1] / 1000) : Date.now();
  const now = { word: null, revision: field('last-revision'), millis: Math.max(field('last-ms'), clockMillis) };
  const horizon = { word: `@${field('horizon-revision')}`, revision: field('horizon-revision'), millis: field('horizon-ms') };
  if (horizon.revision === 0) { // The empty state before the first revision has no time.
    horizon.millis = now.revision === 0 ? now.millis : (await resolve('@1', horizon)).millis - 1;
  }
  return { now, horizon };
}

/**
 * The part of an interval that history has, for all keys.
 *
 * @param {number} from in milliseconds since 1970. A negative number means so long ago, by the cluster's clock
 * @param {number} untilMillis
 * @returns {Promise<import('./writers.js').Range & {nowMillis: number, horizonMillis: number | null}>} with the horizon's time if the interval begins before it
 */
export async function rangeOf(from, untilMillis = Infinity) {
  const { now, horizon } = await findEnds();
  const fromMillis = from < 0 ? now.millis + from : from;
  const [to, until] = await Promise.all([fromMillis, untilMillis].map(async millis =>
    (millis <= horizon.millis ? horizon.revision : millis >= now.millis ? now.revision : (await resolve(String(millis), horizon)).revision)));
  const isCut = horizon.revision > 0 && fromMillis < horizon.millis;
  const wordOfTime = (millis, revision) => (millis >= now.millis ? 'now' : isCut && millis <= horizon.millis ? `@${revision}` : String(millis));
  return { to, until, moments: [wordOfTime(fromMillis, to), wordOfTime(untilMillis, until)], database: null, pattern: '*',
    nowMillis: now.millis, horizonMillis: isCut ? horizon.millis : null };
}

/** A time stays a time, because it decides which keys have expired. Other forms become a revision. */
async function resolve(word, horizon) {
  const [revision, millis] = await call(['TIMELINE', 'RESOLVE', bytesOf(word)]);
  return /^\d+$/.test(word) ? { word, revision, millis: Number(word) } : revision === 0 ? horizon : { word: `@${revision}`, revision, millis };
}
