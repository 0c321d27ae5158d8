// The command bar at the foot of the page. It prints replies as heartwood cli does. A command that
// is typed here is never sent twice.

import { quoted, wordsOf } from './bytes.js';
import { keepLogin, send } from './commands.js';
import { NoAnswer, nodeName, status } from './nodes.js';
import { helpText } from './shell/help.js';
import { viewOf } from './shell/views.js';
import { say, set } from './svg.js';
import { changeView, selectedDatabase, viewChanges } from './view.js';

/** Longer replies are shown above the input, at full width. */
const SHORT_REPLY = 60;

const OK = { status: 'OK' };

const RECALL = 'heartwood-commands';
const MAX_RECALLED = 100;

/** Lines that hold a password are masked while they are typed, and cannot be recalled. */
const HAS_PASSWORD = /^\s*(auth|acl\s+setuser|(hello|migrate)\s.*\bauth2?|config\s+set\s(.*\s)?\S*(pass|auth|token|secret)\S*)\s/i;

/** Commands whose effect on a connection the page cannot keep. */
const NEED_CONNECTION = new Set([
  'WATCH', 'UNWATCH', 'WAIT', 'WAITAOF', 'HELLO', 'READONLY', 'READWRITE', 'ASKING', 'QUIT',
  'SUBSCRIBE', 'PSUBSCRIBE', 'SSUBSCRIBE', 'UNSUBSCRIBE', 'PUNSUBSCRIBE', 'SUNSUBSCRIBE', 'MONITOR'
]);

/** The subcommands of CLIENT that have no such effect. */
const STATELESS_CLIENT = new Set(['HELP', 'ID', 'INFO', 'KILL', 'LIST', 'PAUSE', 'UNBLOCK', 'UNPAUSE']);

export class CommandBar {
  #line;
  #reply;
  #label;
  #onDone;
  /** Settles when the last line has been answered. Lines run in the order in which they were typed. */
  #last = Promise.resolve();
  /** The commands since MULTI, which EXEC sends together; null outside a transaction. */
  #multi = null;
  /** How many lines back the arrow keys have gone, and what was typed before that. */
  #recallDepth = 0;
  #draft = '';

  /** The database of the last SELECT or RESET that has run. Each makes a new object. */
  #selection = { database: 0 };

  /** The last command and its database, if it was held back with a warning. */
  #warned = null;

  /**
   * @param {HTMLElement} form has a label, an input and an output
   * @param {() => void} onDone is called after each reply
   */
  constructor(form, onDone = () => {}) {
    this.#line = form.querySelector('input');
    this.#reply = form.querySelector('output');
    this.#label = form.querySelector('label');
    this.#onDone = onDone;
    form.addEventListener('submit', event => {
      event.preventDefault();
      this.#submit();
    });
    this.#line.addEventListener('input', () => this.#mask());
    this.#line.addEventListener('keydown', event => this.#onKey(event));
    addEventListener('keydown', event => {
      if (event.key === '/' && !(event.target instanceof Element && event.target.matches('input, textarea, select'))) {
        event.preventDefault();
        this.#line.focus();
      }
    });
    viewChanges.addEventListener('change', () => this.drawLabel());
    // The first status names the other members, which are needed once this node has failed.
    Promise.allSettled([status()]).then(() => this.drawLabel());
  }

  /** Shows where the next command will run. */
  drawLabel() {
    const database = this.#multi?.database ?? selectedDatabase();
    say(this.#label, `${nodeName || 'Command'} db ${database}${this.#multi ? ' (TX)' : ''}`);
  }

  /** @param {KeyboardEvent} event */
  #onKey(event) {
    if (event.key === 'Escape') {
      this.#show('');
      this.#line.blur();
    } else if (event.key === 'ArrowUp' || event.key === 'ArrowDown') {
      event.preventDefault();
      const lines = recalled();
      if (this.#recallDepth === 0) {
        this.#draft = this.#line.value;
      }
      const depth = this.#recallDepth + (event.key === 'ArrowUp' ? 1 : -1);
      this.#recallDepth = Math.max(0, Math.min(lines.length, depth));
      this.#write(this.#recallDepth === 0 ? this.#draft : lines.at(-this.#recallDepth));
    }
  }

  #write(text) {
    this.#line.value = text;
    this.#mask();
  }

  #mask() {
    this.#line.classList.toggle('secret', HAS_PASSWORD.test(this.#line.value.replace(/["']/g, '')));
  }

  #submit() {
    const text = this.#line.value;
    const words = wordsOf(text);
    if (words === null) {
      this.#show('Not sent: a quote is not closed, or no space follows it.');
      return;
    }
    if (words.length === 0 || (words.length === 1 && words[0].toLowerCase() === 'clear')) {
      this.#write('');
      this.#show('');
      return;
    }
    if (!HAS_PASSWORD.test(words.join(' ')) && recalled().at(-1) !== text) {
      sessionStorage.setItem(RECALL, JSON.stringify([...recalled(), text].slice(-MAX_RECALLED)));
    }
    this.#recallDepth = 0;
    this.#write('');
    this.#show('waits for the reply');
    // While a line waits, the view may move to another database. Only the lines before it may move the line.
    const entered = selectedDatabase();
    const selection = this.#selection;
    this.#last = this.#last.then(() => this.#answer(words, selection === this.#selection ? entered : this.#selection.database)).catch(error => ({ text: error.message, isTable: false })).then(answer => {
      this.#show(answer.text, answer.isTable);
      this.drawLabel();
      this.#onDone();
    });
  }

  /**
   * @param {string[]} words
   * @param {number} database
   */
  async #answer(words, database) {
    const run = other => runOnce([other], { database });
    if (['help', '?'].includes(words[0].toLowerCase())) {
      return { text: await helpText(words.slice(1), run), isTable: words.length === 1 };
    }
    const reply = await this.#run(words, database);
    const { text, isTable } = await viewOf(words, reply, other => run(other).catch(() => null));
    return { text: text + patternHintOf(words, reply), isTable };
  }

  /**
   * @param {string[]} words
   * @param {number} database
   */
  async #run(words, database) {
    const name = words[0].toUpperCase();
    const id = JSON.stringify([database, words]);
    const warning = this.#warned === id ? null : await warningOf(name, words, database);
    this.#warned = warning && id;
    if (warning) {
      throw new Error(`Not sent: ${warning}. Enter it again to run it.`);
    }
    if (name === 'RESET') {
      const reply = await runOnce([words], { login: {} });
      this.#multi = null;
      keepLogin('', '');
      this.#select(0);
      return reply;
    }
    if (this.#multi) {
      return this.#runInMulti(name, words);
    }
    if (needsConnection(name, words)) {
      throw new Error('Not sent: this command needs a lasting connection. Use heartwood cli.');
    }
    if (name === 'MULTI' && words.length === 1) {
      this.#multi = { database, commands: [words], isAborted: false };
      return OK;
    }
    // The node checks SELECT and AUTH. The tab keeps their effect only if it accepts them.
    const reply = await runOnce([words], name === 'AUTH' ? { login: {} } : { database });
    if (name === 'SELECT') {
      this.#select(Number(words[1]));
    } else if (name === 'AUTH') {
      keepLogin(words.length > 2 ? words[1] : '', words.at(-1));
    }
    return reply;
  }

  /** @param {number} database */
  #select(database) {
    this.#selection = { database };
    changeView({ database });
  }

  #runInMulti(name, words) {
    const multi = this.#multi;
    if (name === 'EXEC' || name === 'DISCARD') {
      this.#multi = null;
      if (name === 'EXEC' && multi.isAborted) {
        throw new Error('(error) EXECABORT Transaction discarded because of previous errors.');
      }
      return name === 'DISCARD' ? OK : runOnce([...multi.commands, words], { database: multi.database });
    }
    if (needsConnection(name, words) || ['MULTI', 'SELECT', 'AUTH'].includes(name)) {
      multi.isAborted = true;
      throw new Error('Not sent: the command bar cannot run this command in a transaction. EXEC will fail.');
    }
    multi.commands.push(words);
    return { status: 'QUEUED' };
  }

  #show(text, isTable = false) {
    const isLong = text.length > SHORT_REPLY || text.includes('\n');
    say(this.#reply, text);
    set(this.#reply, { class: isTable ? 'long table' : isLong ? 'long' : '', tabindex: isTable || isLong ? 0 : null });
    this.#reply.scrollTo(0, 0);
  }
}

/** @returns {string[]} */
const recalled = () => JSON.parse(sessionStorage.getItem(RECALL) ?? '[]');

/** Says what a command would delete, if that is easily overlooked. */
async function warningOf(name, words, database) {
  if (name === 'FLUSHDB' || name === 'FLUSHALL') {
    return `this deletes every key of ${name === 'FLUSHDB' ? `database ${database}` : 'all databases'}`;
  }
  if (name === 'TIMELINE' && words[1]?.toUpperCase() === 'PURGE' && words[2]?.includes('*')) {
    return 'TIMELINE PURGE takes one key. For a pattern, run heartwood erase --match';
  }
  const moment = words.findLast((_, i) => i > 2 && words[i - 1].toUpperCase() === 'TO');
  if (name !== 'REWIND' || !moment || /^[@~]/.test(moment) || words.at(-1).toUpperCase() === 'DRYRUN') {
    return null;
  }
  const keyCount = await runOnce([['AT', moment, 'DBSIZE']], { database }).catch(() => null); // REWIND reports a wrong moment.
  return keyCount === 0 ? 'the database held no key at that time, so this deletes keys' : null;
}

/** Points to MATCH after a command that has taken a pattern for the name of a key, and found nothing. */
function patternHintOf(words, reply) {
  const [name, key = ''] = words;
  if (!Array.isArray(reply)) {
    return '';
  }
  if (name.toUpperCase() === 'HISTORY' && key.includes('*') && reply.length === 0) {
    return `\nHISTORY takes the name of one key. For a pattern, send TIMELINE DIFF -1h now MATCH ${quoted(key)}`;
  }
  const [pattern] = reply.find(result => Array.isArray(result) && result[1] === 'unchanged' && result[2] === 0 && result[0].includes('*')) ?? [];
  return name.toUpperCase() === 'REWIND' && pattern
    ? `\nREWIND takes the names of keys. For a pattern, preview REWIND MATCH ${quoted(pattern)} TO time DRYRUN` : '';
}

function needsConnection(name, words) {
  if (name === 'CLIENT') {
    return words.length > 1 && !STATELESS_CLIENT.has(words[1].toUpperCase());
  }
  if (name === 'TIMELINE') {
    return words[1]?.toUpperCase() === 'WATCH';
  }
  // A moment after the user's name would freeze the connection.
  return NEED_CONNECTION.has(name) || (name === 'AUTH' && words.length > 2 && words[1].includes('~'));
}

/**
 * Returns the reply to the last command. A browser cannot tell a refused connection from a lost
 * reply, so this looks for a live node before it sends anything.
 */
async function runOnce(commands, options) {
  await status().catch(cause => {
    throw new Error(`Not sent: ${cause instanceof NoAnswer ? 'no node answers.' : cause.message}`, { cause });
  });
  const results = await send(commands, { ...options, isTyped: true }).catch(cause => {
    throw cause instanceof NoAnswer ? new Error(`${cause.message} The command may have run.`, { cause }) : cause;
  });
  if (results.length < commands.length) {
    throw new Error(`(error) EXECABORT Transaction discarded because of: ${results.at(-1).error}`);
  }
  const { reply, error } = results.at(-1);
  if (error !== undefined) {
    throw new Error(`(error) ${error}`);
  }
  return reply;
}
