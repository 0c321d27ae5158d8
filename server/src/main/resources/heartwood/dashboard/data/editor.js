// Edits the open key, and adds keys. saving.js decides whether a change may run.

import { bytesOf, isText, quoted, textOf, wordsOf } from '../bytes.js';
import { call } from '../commands.js';
import { html, say } from '../svg.js';
import { ELEMENTS, creatableTypes, targetOf } from './edits.js';
import { button, byId, timeOf } from './elements.js';
import { keyCommand } from './plan.js';
import { KeyChanged, OutcomeUnknown, Saving } from './saving.js';
import { TYPES } from './types.js';

/** After this time, the dialog says that it waits. */
const QUIET_MILLIS = 1000;

const MAX_BYTES = 1024 * 1024;
const TOO_LARGE = 'The editor takes at most 1 MB. Use heartwood cli.';

/** How many of a key's newest versions are searched for its deletion. */
const SEARCHED_VERSIONS = 1000;

/**
 * @typedef {import('../commands.js').Words} Words
 * @typedef {import('./edits.js').Target} Target
 * @typedef {object} Edit
 * @property {string} title
 * @property {string} [bytes] the text at the beginning
 * @property {(bytes: string) => Words[]} [set] no commands if there is nothing to change
 * @property {Words[]} [remove]
 * @property {string} [hint]
 * @property {import('./saving.js').Subject} [subject]
 * @property {string} [addsTo] the type that gets an element
 * @property {Target | null} target null for a new key
 * @property {Saving | null} saving likewise
 */

export class Editor {
  #onWritten;

  /** @type {Target | null} */
  #target = null;
  #value = null;
  #database = 0;
  #newKeyLoad = null;

  /** @type {Edit} what the dialog shows */
  #edit = null;

  /** The button that was refused, and whose next click writes anyway; or null. */
  #insisting = null;

  /** The warning that the user has seen. A new key gets its warning only once it has a name. */
  #warning = '';

  /** The last write: its target, and its revision, which is 0 if it deleted the key. */
  #written = null;

  /** @param {(key?: string) => void} onWritten gets the name of a new key */
  constructor(onWritten) {
    this.#onWritten = onWritten;
    const onClick = (id, action) => byId(id).addEventListener('click', action);
    onClick('edit-value', () => this.#openString());
    onClick('edit-expiry', () => this.#openExpiry());
    onClick('delete-key', () => this.#open(key => ({ title: 'Delete all', remove: [['DEL', key]] })));
    onClick('add-element', () => this.#open(() => ({ title: 'New element', addsTo: this.#value.type })));
    onClick('add-key', () => this.#open(() => ({ title: 'New key', addsTo: byId('edit-type').value }), null));
    byId('edit-type').addEventListener('change', () => showFields(this.#edit.addsTo = byId('edit-type').value));
    onClick('edit-save', () => this.#run('edit-save', () => this.#save()));
    onClick('edit-remove', () => this.#run('edit-remove', () => this.#change('Deleted from', this.#edit.remove, 'edit-remove')));
    onClick('edit-cancel', () => byId('edit').close());
    onClick('edit-undo', () => this.#undo());
    byId('edit-fields').addEventListener('keydown', event => event.key === 'Enter' && !event.isComposing && this.#onEnter(event));
    onClick('edit-escapes', () => {
      const hasEscapes = byId('edit-escapes').checked;
      try {
        showBytes(typedBytes(!hasEscapes), hasEscapes);
      } catch (error) {
        byId('edit-escapes').checked = true;
        say(byId('edit-error'), error.message);
      }
    });
  }

  /** Offers the edits of a value (value.js). Without a target, it offers none. */
  offer(target, value) {
    this.#target = target?.revision ? target : null;
    this.#value = value;
    const may = (...names) => names.every(name => this.#target?.rights.has(name));
    byId('edit-value').hidden = !may('SET') || value.type !== 'string';
    byId('edit-value').disabled = value?.size > MAX_BYTES;
    say(byId('edit-limit'), !byId('edit-value').hidden && byId('edit-value').disabled ? TOO_LARGE : '');
    byId('edit-expiry').hidden = !may('EXPIRE');
    byId('delete-key').hidden = !may('DEL');
    byId('add-element').hidden = !this.#target || value.type === 'string' || !may(ELEMENTS[value.type]?.add('', '', '')[0][0]);
  }

  /** Offers a new key of each type that the user may write. A past moment has none. */
  async offerNewKey(database, isNow) {
    this.#database = database;
    const load = this.#newKeyLoad = {};
    const types = isNow ? await creatableTypes(database).catch(() => []) : [];
    if (load === this.#newKeyLoad && !byId('edit').open) {
      byId('edit-type').replaceChildren(...types.map(type => html('option', { value: type }, TYPES[type].name)));
      byId('add-key').hidden = types.length === 0;
    }
  }

  /** The button that edits an element (rows.js), if the user may change it. */
  buttonOf(cell) {
    const type = this.#value?.type;
    const commands = this.#target && type !== 'string' && ELEMENTS[type];
    if (!commands || (type === 'stream' && !cell.fields) || (type === 'zset' && cell.isTooLarge)) {
      return '';
    }
    const target = this.#target;
    const { key, rights } = target;
    const allowed = all => (all?.every(([name]) => rights.has(name)) ? all : undefined);
    const bytes = type === 'set' ? cell.name : cell.part ? cell.part.text : cell.isTooLarge ? null : cell.value;
    const maySet = typeof bytes === 'string' && allowed(commands.set?.(key, cell, bytes === '0' ? '1' : '0'));
    const edit = {
      title: quoted(cell.name), bytes, subject: commands.subject(key, cell), remove: allowed(commands.remove(key, cell)),
      set: maySet && bytes.length <= MAX_BYTES ? typed => commands.set(key, cell, typed) : undefined,
      hint: maySet && bytes.length > MAX_BYTES ? TOO_LARGE : ''
    };
    return maySet || edit.remove ? button({ class: 'edit', 'aria-label': `Edit ${edit.title}` }, () => this.#open(() => edit, target, type)) : '';
  }

  async #openString() {
    const [target, value] = [this.#target, this.#value];
    try {
      const bytes = value.head.length < value.size ? await value.call('GET') ?? '' : value.head;
      this.#open(key => ({ title: 'Value', bytes, set: typed => [['SET', key, typed, 'KEEPTTL']], subject: { words: ['GET', key], seen: bytes } }), target, value.type);
    } catch (error) {
      report(error.message, false);
    }
  }

  /** The TTL is read again, because the key may have been shown long ago. */
  async #openExpiry() {
    const [target, value] = [this.#target, this.#value];
    try {
      const millis = await value.call('PTTL');
      const bytes = millis < 0 ? '' : String(Math.ceil(millis / 1000));
      this.#open(key => ({
        title: 'TTL', hint: 'Seconds from now, or a time such as 2h. Leave it empty for no TTL.', bytes,
        set: text => (text.trim() === bytes ? [] : expiryCommands(key, text.trim())), // The same number would extend the TTL.
        subject: { words: ['PEXPIRETIME', key], seen: String(value.expiry), contentOf: String,
          textOf: expiry => (Number(expiry) < 0 ? 'no TTL' : `an expiry at ${timeOf(Number(expiry))}`) }
      }), target, value.type);
    } catch (error) {
      report(error.message, false);
    }
  }

  /** Enter leads from a name to the value, and saves a value of one line. Only the button adds an empty value. */
  #onEnter(event) {
    const text = byId('edit-text');
    if (event.target !== text) {
      event.preventDefault();
      (event.target.closest('#edit-new') && !byId('edit-name').hidden ? byId('edit-name') : text).focus();
    } else if (!event.shiftKey && (!text.value.includes('\n') || event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      if (!byId('edit-save').hidden && (text.value !== '' || !this.#edit.addsTo)) {
        byId('edit-save').click();
      }
    }
  }

  /** @param {(key: string) => Omit<Edit, 'target' | 'saving'>} editOf */
  #open(editOf, target = this.#target, type = this.#value?.type) {
    const chosen = editOf(target?.key);
    const edit = this.#edit = { ...chosen, target, saving: target && new Saving(target, type, chosen.subject) };
    const hasText = Boolean(edit.set || edit.addsTo);
    this.#insist(null);
    say(byId('edit-title'), target ? `${edit.title} of ${quoted(target.key)}` : edit.title);
    say(byId('edit-hint'), [edit.hint, hasText && 'Enter saves one line; Shift+Enter begins another.',
      !edit.addsTo && `Nothing is written if the key has changed since revision @${target.revision}.`].filter(Boolean).join(' '));
    say(byId('edit-warning'), this.#warning = target?.noUndo ?? '');
    say(byId('edit-error'), '');
    say(byId('edit-cancel'), 'Cancel');
    showBytes(edit.set ? edit.bytes : '', false);
    showFields(edit.addsTo);
    byId('edit-key').value = byId('edit-name').value = '';
    byId('edit-new').hidden = target !== null;
    byId('edit-fields').hidden = byId('edit-save').hidden = !hasText;
    byId('edit-remove').hidden = !edit.remove;
    byId('edit').showModal();
  }

  #insist(id) {
    this.#insisting = id;
    say(byId('edit-save'), id === 'edit-save' ? 'Save anyway' : 'Save');
    say(byId('edit-remove'), id === 'edit-remove' ? 'Delete anyway' : 'Delete');
  }

  /** @param {() => Promise<string | void>} action resolves to the name of a new key */
  async #run(id, action) {
    const edit = this.#edit;
    const isShown = () => edit === this.#edit && byId('edit').open;
    let newKey;
    byId('edit-save').disabled = byId('edit-remove').disabled = true;
    say(byId('edit-error'), '');
    say(byId('edit-cancel'), 'Close'); // A request cannot be called back.
    const timer = setTimeout(() => isShown() && sayWaiting(), QUIET_MILLIS);
    try {
      newKey = await action() || undefined;
      if (isShown()) {
        byId('edit').close();
      }
    } catch (error) {
      if (isShown()) {
        this.#refuse(id, error);
      }
      if (!isShown() || error instanceof OutcomeUnknown) {
        report(`${edit.target ? `${quoted(edit.target.key)}: ` : ''}${error.message}`, false);
      }
    }
    clearTimeout(timer);
    byId('edit-save').disabled = byId('edit-remove').disabled = false;
    this.#onWritten(newKey);
  }

  #refuse(id, error) {
    this.#insist(error instanceof KeyChanged && error.mayInsist ? id : null);
    say(byId('edit-error'), error.message);
    say(byId('edit-cancel'), error instanceof OutcomeUnknown ? 'Close' : 'Cancel');
    if (error instanceof OutcomeUnknown) {
      byId('edit-save').hidden = byId('edit-remove').hidden = true;
      byId('edit-cancel').focus();
    }
  }

  async #save() {
    const bytes = typedBytes(byId('edit-escapes').checked);
    if (bytes.length > MAX_BYTES) {
      throw new Error(`Not written. ${TOO_LARGE}`);
    }
    return this.#edit.addsTo ? this.#add(bytes) : this.#change('Changed', this.#edit.set(bytes), 'edit-save');
  }

  async #change(verb, commands, id) {
    const { target, saving } = this.#edit;
    if (commands.length > 0) {
      this.#onDone(verb, target, await saving.write(commands, this.#insisting === id, sayWaiting));
    }
  }

  /** An addition overwrites nothing, so it needs only a key that still has its type. */
  async #add(bytes) {
    const { addsTo, saving } = this.#edit;
    const name = typedName('edit-name');
    const target = this.#edit.target ?? await this.#newTarget(typedName('edit-key'));
    const result = await (saving ?? new Saving(target, 'none')).write(ELEMENTS[addsTo].add(target.key, name, bytes), true, sayWaiting);
    if (!result.reply) {
      throw new Error(`Not written: it exists already${addsTo.includes('JSON') ? ', or its parent does not' : ''}.`);
    }
    this.#onDone(saving ? 'Added to' : 'Added', target, result);
    return saving ? undefined : target.key;
  }

  async #newTarget(key) {
    const target = key === '' ? null : await targetOf(this.#database, key);
    if (!target || target.revision !== 0) {
      throw new Error(`Not written: ${key === '' ? 'the key needs a name' : target ? 'the key exists already' : 'you may not write this key'}.`);
    }
    if (target.noUndo !== this.#warning && target.noUndo !== '') {
      say(byId('edit-warning'), this.#warning = target.noUndo);
      throw new Error('Not written yet. Save again to go on.');
    }
    return target;
  }

  #onDone(verb, target, { before, after }) {
    this.#written = { target: { ...target, revision: before }, revision: after };
    report(`${after === 0 ? 'Deleted' : verb} ${quoted(target.key)}.`, after !== before && target.noUndo === '');
  }

  async #undo() {
    const { target, revision } = this.#written;
    const { database, key } = target;
    try {
      const until = revision || await deletionOf(target);
      const [[, outcome]] = await call(keyCommand({ database, key, to: until - 1, until }), { database });
      const reason = { skipped: 'was written again since', expired: 'would have expired by now' }[outcome];
      report(reason ? `Not undone: ${quoted(key)} ${reason}.` : `${quoted(key)} has its old value again.`, false);
    } catch (error) {
      report(`Not undone: ${error.message}`, true);
    }
    this.#onWritten();
  }
}

function sayWaiting() {
  say(byId('edit-error'), 'The cluster has not confirmed this yet. The page keeps asking, also if you close this, and writes it at most once.');
}

/** The first revision of a key after the one that was shown. */
async function deletionOf({ database, key, revision }) {
  const later = (await call(['HISTORY', key, 'NOVALUES', 'COUNT', SEARCHED_VERSIONS], { database })).filter(([written]) => written > revision);
  if (later.length === 0) {
    throw new Error('the key has no history.');
  }
  return later.at(-1)[0];
}

function expiryCommands(key, text) {
  if (text === '') {
    return [['PERSIST', key]];
  }
  const parts = /^(\d+|(\d+ ?(s|m|min|h|d) ?)+)$/.test(text) ? [...text.matchAll(/(\d+) ?([mhd]?)/g)] : [];
  const seconds = parts.reduce((sum, [, number, unit]) => sum + Number(number) * ({ m: 60, h: 3600, d: 86_400 }[unit] ?? 1), 0);
  if (seconds === 0) {
    throw new Error('Not written: a TTL is a whole number above 0, such as 90, 15m, 2h30m or 7d.');
  }
  return [['EXPIRE', key, seconds]];
}

/** A text area would change carriage returns, and bytes that are no text. */
function showBytes(bytes, wantsEscapes) {
  const hasEscapes = wantsEscapes || !isText(bytes) || bytes.includes('\r');
  byId('edit-escapes').checked = hasEscapes;
  byId('edit-text').value = hasEscapes ? quoted(bytes).replace(/^[^"].*/s, '"$&"') : textOf(bytes);
}

/** Labels the inputs for a new element of a type. An edit has no type, and only the text area. */
function showFields(type) {
  const [name, value] = ELEMENTS[type]?.fields ?? [];
  byId('edit-name').hidden = !name;
  byId('edit-name').placeholder = byId('edit-name').ariaLabel = name ?? '';
  byId('edit-text').placeholder = value ?? '';
}

/** A name in double quotes has escapes. */
function typedName(id) {
  const text = byId(id).value;
  const words = text.startsWith('"') ? wordsOf(text) : [bytesOf(text)];
  if (words?.length !== 1) {
    throw new Error('Not written: a name that begins with a double quote must end with one.');
  }
  return words[0];
}

function typedBytes(hasEscapes) {
  const text = byId('edit-text').value;
  const words = !hasEscapes ? [bytesOf(text)] : text.startsWith('"') ? wordsOf(text.trimEnd()) : null;
  if (words?.length !== 1) {
    throw new Error('With escapes, put the whole value in double quotes.');
  }
  return words[0];
}

function report(text, canUndo) {
  byId('edited').hidden = false;
  byId('edit-undo').hidden = !canUndo;
  say(byId('edited-text'), text);
}
