// A key at a moment beside what it is now, and its versions.

import { quoted, readable } from './bytes.js';
import { database, lineOf, run } from './commands.js';
import { html, say, set } from './svg.js';
import { partsOf, valueOf } from './values.js';
import { clock } from './words.js';

const STEPS = 1000;
const MAX_VERSIONS = 50;
const DAY_MILLIS = 24 * 3600 * 1000;

/** The parts of the page, by their names: slider, ticks, hint, begin, moment, then, summary, heading, fields, diff, restore, name, versions. */
export class Past {
  #parts;
  #onRestore;
  #key = null;
  /** Newest first: revision, time in milliseconds, and the command in words. */
  #versions = [];
  #begin = 0;
  #end = 0;
  /** The moment that is shown, in milliseconds; null: now. */
  #at = null;
  /** The revision of the version that was clicked, because several may share a time; null: none. */
  #revision = null;
  /** The database of the key. */
  #database = database();
  #isReading = false;
  #readsAgain = false;

  /**
   * @param onRestore gets the command that would restore the value that is shown
   */
  constructor(parts, onRestore) {
    this.#parts = parts;
    this.#onRestore = onRestore;
    set(parts.slider, { min: 0, max: STEPS, value: STEPS });
    parts.slider.addEventListener('input', () => {
      const part = Number(parts.slider.value) / STEPS;
      this.#show(part === 1 ? null : Math.round(this.#begin + part * (this.#end - this.#begin)));
    });
    parts.restore.addEventListener('click', () => {
      const shown = this.#shownVersion();
      const moment = shown ? `@${shown.revision}` : this.#at;
      const key = quoted(this.#key);
      // REWIND DB TO means a whole database, so a key of that name is given twice.
      this.#onRestore(`REWIND ${key.toUpperCase() === 'DB' ? `${key} ${key}` : key} TO ${moment}`);
    });
  }

  /** The open key may have changed. */
  refresh() {
    if (this.#key !== null) {
      this.open(this.#key);
    }
  }

  /** Whether the current value is shown, which may change. */
  get isNow() {
    return this.#at === null;
  }

  /** Shows the open key as it was at a time, if that lies on the slider. */
  goTo(millis) {
    if (this.#key !== null && millis > this.#begin && millis < this.#end) {
      this.#show(millis);
    }
  }

  async open(key) {
    const opened = database();
    if (key !== this.#key || opened !== this.#database) {
      this.#versions = [];
      this.#revision = null;
      this.#parts.versions.replaceChildren();
      this.#parts.fields.replaceChildren();
      this.#parts.restore.disabled = true;
    }
    this.#key = key;
    this.#database = opened;
    this.#parts.slider.disabled = false;
    try {
      const history = await run(['HISTORY', key, 'COUNT', String(MAX_VERSIONS)]);
      if (key !== this.#key || opened !== this.#database) {
        return;
      }
      this.#versions = history.map(([revision, millis, command, type, value]) =>
        ({ revision, millis: Number(millis), text: versionText(command, type, value) }));
    } catch (error) {
      say(this.#parts.diff, error.message);
      return;
    }
    this.#end = Date.now();
    const oldest = this.#versions.at(-1)?.millis ?? this.#end - DAY_MILLIS;
    this.#begin = oldest - (this.#end - oldest) / 20;   // a little of the time before the key
    this.#drawVersions();
    this.#show(this.#at !== null && this.#at >= this.#begin ? this.#at : null, this.#revision);
  }

  #drawVersions() {
    const { ticks, versions, name, begin, hint } = this.#parts;
    say(hint, `Drag to any moment. Marks show where ${quoted(this.#key)} changed.`);
    say(name, `History of ${quoted(this.#key)}`);
    say(begin, time(this.#begin));
    ticks.replaceChildren(...this.#versions.map(({ millis }) => {
      const tick = html('i');
      tick.style.left = `calc(7px + (100% - 14px) * ${this.#partOf(millis)})`;
      return tick;
    }));
    versions.replaceChildren(...this.#versions.map(version => {
      const button = html('button', { 'data-revision': version.revision },
        html('time', { class: 'quiet' }, clock(version.millis)), html('code', {}, version.text));
      button.addEventListener('click', () => this.#show(version.millis, version.revision));
      return html('li', {}, button);
    }));
  }

  #partOf(millis) {
    return (millis - this.#begin) / (this.#end - this.#begin);
  }

  #show(at, revision = null) {
    this.#at = at;
    this.#revision = at === null ? null : revision;
    const { slider, moment, then, versions, fields } = this.#parts;
    slider.value = at === null ? STEPS : this.#partOf(at) * STEPS;
    const words = at === null ? 'now' : time(at);
    say(moment, words);
    say(then, words);
    set(slider, { 'aria-valuetext': words });
    set(fields.parentElement, { class: at === null ? 'values present' : 'values' });
    const shown = this.#shownVersion();
    for (const button of versions.querySelectorAll('button')) {
      set(button, { 'aria-current': button.dataset.revision === String(shown?.revision) });
    }
    this.#read();
  }

  /** Undefined: there was none yet. */
  #shownVersion() {
    return this.#versions.find(({ revision, millis }) =>
      (this.#revision === null ? millis <= (this.#at ?? Infinity) : revision === this.#revision));
  }

  /** One reading at a time; the last moment that was asked for is read in the end. */
  async #read() {
    if (this.#isReading) {
      this.#readsAgain = true;
      return;
    }
    this.#isReading = true;
    try {
      const key = this.#key;
      const moment = this.#revision === null ? this.#at?.toString() : `@${this.#revision}`;
      const present = await valueOf(key, null);
      const old = moment ? await valueOf(key, moment) : present;
      if (key === this.#key) {
        this.#drawValues(old, present);
      }
    } catch (error) {
      this.#parts.fields.replaceChildren();
      say(this.#parts.summary, '');
      say(this.#parts.diff, error.message);
    }
    this.#isReading = false;
    if (this.#readsAgain) {
      this.#readsAgain = false;
      this.#read();
    }
  }

  #drawValues(old, present) {
    const { summary, heading, fields, diff, restore } = this.#parts;
    const names = [...new Set([...old.rows.keys(), ...present.rows.keys()])];
    // A row that is missing from a part of a value may be in the rest of it.
    const isKnown = (value, name) => value.isWhole || value.rows.has(name);
    const cell = (value, name) => html('td', {},
      value.rows.has(name) ? readable(value.rows.get(name)) : value.isWhole ? '–' : 'not shown');
    const changed = names.filter(name =>
      isKnown(old, name) && isKnown(present, name) && old.rows.get(name) !== present.rows.get(name));
    fields.replaceChildren(...names.map(name =>
      html('tr', { class: changed.includes(name) ? 'changed' : '' },
        html('th', { scope: 'row' }, readable(name)), cell(old, name), cell(present, name))));
    say(summary, old.summary);
    say(heading, (old.exists ? old : present).heading);
    const isSame = changed.length === 0 && old.type === present.type && old.isWhole && present.isWhole;
    say(diff, this.isNow ? (old.exists ? '' : 'The key does not exist.')
      : !old.exists ? 'The key did not exist then.'
        : changed.length ? `${changed.length} of ${names.length} differ from now.`
          : isSame ? 'Same as now.' : 'No difference in the rows that are shown.');
    restore.disabled = this.isNow || isSame;
  }
}

/** For a collection, the history has its number of elements. */
function versionText(command, type, value) {
  const name = command.toUpperCase().replace('|', ' ');
  if (value === null || type === 'string') {
    return value === null ? name : `${name} ${lineOf(value)}`;
  }
  return `${name}: ${partsOf(type, Number(value))}`;
}

const time = millis => (Date.now() - millis > DAY_MILLIS ? `${new Date(millis).toLocaleDateString()} ` : '') + clock(millis);
