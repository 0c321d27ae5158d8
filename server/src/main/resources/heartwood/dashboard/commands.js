// Runs commands through the admin port. Each request has a connection of its own, so the browser
// tab keeps the login. Words and the strings in replies are bytes (bytes.js).

import { hexOf } from './bytes.js';
import { NoAnswer, ReplyLost, TooLarge, belowFloor, leave, request } from './nodes.js';
import { Rights, checkOf } from './rights.js';

const USER = 'heartwood-user';
const PASSWORD = 'heartwood-password';

export const DATABASE_COUNT = 16;

/** A request has at most 8 KB. The rest is for the login and the other fields. */
const BATCH_BYTES = 7000;
const ARGUMENT_BYTES = BATCH_BYTES - 500;
const TIMEOUT_SECONDS = 20;

/** How long the cluster may be unavailable before a command that can be repeated fails. */
const PATIENCE_MILLIS = 120_000;
const RETRY_MILLIS = 200;

/** After errors with these codes, the same command may succeed. But a full quota does not pass by itself. */
const PASSING = /^(BUSY|CLUSTERDOWN|LOADING|MASTERDOWN|OOM(?!.*'max-data-bytes')|TRYAGAIN|UNCERTAIN) /;

/**
 * @typedef {(string | number)[]} Words
 * @typedef {{reply?: any, error?: string}} Result
 * @typedef {{address?: string, database?: number, timeoutSeconds?: number, mayBeLarge?: boolean, isTyped?: boolean, login?: {user?: string, password?: string},
 *   onLoss?: () => void}} Options
 */

/** The node refuses the user or the password, or needs one. */
export class LoginRefused extends Error {}

/** Fires `change` when the tab keeps another login, and when a node refuses the kept one. */
export const loginChanges = new EventTarget();

/** Empty strings stand for the default user without a password. */
export const keptLogin = () => ({ user: sessionStorage.getItem(USER) ?? '', password: sessionStorage.getItem(PASSWORD) ?? '' });

/** The items of the tab's storage that hold the login. */
export const LOGIN_ITEMS = [USER, PASSWORD];

/** Whether a node has run commands for this page. */
export let hasReplies = false;

let rights = new Rights();
let isStopped = false;

/** From now on no command is sent, and no reply returned. Work that was begun under one login must not go on under another. */
export function stopCommands() {
  isStopped = true;
}

const unlessStopped = () => (isStopped ? new Promise(() => {}) : null);

export function keepLogin(user, password) {
  rights = new Rights();
  sessionStorage.setItem(USER, user);
  sessionStorage.setItem(PASSWORD, password);
  loginChanges.dispatchEvent(new Event('change'));
}

/**
 * Sends commands once, on one connection. The node stops after the first error.
 * With `isTyped`, only bulk strings are strings: OK is `{status: 'OK'}`, and `{error}` and `{integer}` stand for
 * an error in an array and for an integer that a number cannot hold. A person has typed such commands, so they
 * are always sent. Any other command gets its error from the page if the user may not run it.
 *
 * @param {Words[]} commands
 * @param {Options} options
 * @returns {Promise<Result[]>}
 */
export async function send(commands, options = {}) {
  if (options.isTyped || (!options.database && commands.every(([name, word]) => name === 'ACL' && word === 'CHECK'))) {
    return post(commands, options);
  }
  const select = options.database ? [['SELECT', options.database]] : [];
  const asked = rights;
  const denial = await asked.firstDenial([...select, ...commands], checks => askAll(checks, options.address));
  if (asked !== rights) {
    return send(commands, options); // A user has logged in meanwhile.
  }
  if (!denial) {
    return post(commands, options);
  }
  if (denial.position < select.length) {
    throw new Error(denial.error);
  }
  const allowed = commands.some(([name]) => name === 'MULTI') ? [] : commands.slice(0, denial.position - select.length);
  const results = allowed.length > 0 ? await post(allowed, options) : [];
  return results.length < allowed.length || results.at(-1)?.error ? results : [...results, { error: denial.error }];
}

/** The replies to checks. One that needs a large request is left to the node. */
async function askAll(checks, address) {
  const replies = [];
  while (replies.length < checks.length) {
    const batch = firstBatch(checks.slice(replies.length));
    const results = formOf(batch[0]).length > BATCH_BYTES ? [{ reply: 'OK' }] : await post(batch, { address });
    replies.push(...results.map(({ reply }) => reply));
  }
  return replies;
}

/** @type {(commands: Words[], options: Options) => Promise<Result[]>} */
async function post(commands, options) {
  await unlessStopped();
  const { database = 0, timeoutSeconds = TIMEOUT_SECONDS } = options;
  const login = options.login ?? keptLogin();
  const fields = Object.entries({ ...login, database, timeout: timeoutSeconds, reply: options.isTyped ? 'typed' : 'exact' })
    .filter(([, value]) => value).map(([name, value]) => `${name}=${encoded(value)}`);
  const form = [...commands.map(formOf), ...fields].join('&');
  const answer = await request(options.mayBeLarge && form.length > BATCH_BYTES ? 'v1/edit' : 'v1/commands', form, timeoutSeconds + 10, options.address)
    .finally(unlessStopped);
  const error = answer.error ?? answer.results[0].error;
  if (!options.login && login.password && !login.user && answer.error?.startsWith('ERR ')) {
    keepLogin('', ''); // The password was removed. The commands have not run.
    return post(commands, options);
  }
  if (error?.startsWith('NOAUTH') || answer.error?.startsWith('WRONGPASS')) {
    if (!options.login && (login.user || login.password || hasReplies)) {
      loginChanges.dispatchEvent(new Event('change'));
    }
    throw new LoginRefused('The data needs a login: choose Log in, or type AUTH with a user and its password into the command bar.');
  }
  if (!options.isTyped && (answer.error ?? answer.results.at(-1).error)?.startsWith('NOPERM ')) {
    rights.onRefusal();
  }
  if (answer.error) {
    throw new Error(answer.error);
  }
  hasReplies ||= !options.login;
  return answer.results;
}

/** @param {Words} words */
const formOf = words => [...words.map(word => `word=${encoded(word)}`), `length=${words.length}`].join('&');

const encoded = word => String(word).replace(/[^\w:.*@-]/g, byte => `%${hexOf(byte)}`);

/**
 * Runs commands that are safe to repeat, which no script is, and returns a result for each. They may take several
 * requests, and go on at another node if one fails. `onLoss` is called before commands are repeated that may have run.
 *
 * @param {Words[]} commands
 * @param {Options} options
 */
export async function callAll(commands, options = {}) {
  /** @type {Result[]} */
  const results = [];
  let failingSince = null;
  while (results.length < commands.length) {
    try {
      for (const result of await send(firstBatch(commands.slice(results.length)), options)) {
        if (PASSING.test(result.error ?? '')) {
          throw new Error(result.error);
        }
        results.push(result);
        failingSince = null;
      }
    } catch (error) {
      if (belowFloor && error.message.startsWith('LOADING ')) {
        throw new Error(belowFloor, { cause: error }); // It does not pass by itself, and the other nodes may be too old.
      }
      failingSince ??= Date.now();
      const isPassing = PASSING.test(error.message) || error instanceof ReplyLost;
      if (!(isPassing || error instanceof NoAnswer) || Date.now() - failingSince > PATIENCE_MILLIS) {
        throw error;
      }
      if (error instanceof NoAnswer || error instanceof ReplyLost || error.message.startsWith('UNCERTAIN ')) {
        options.onLoss?.();
      }
      if (isPassing) {
        leave();
      }
      await new Promise(resolve => setTimeout(resolve, RETRY_MILLIS));
    }
  }
  return results;
}

/** @param {Words[]} commands */
function firstBatch(commands) {
  let bytes = 0;
  const end = commands.findIndex(words => (bytes += formOf(words).length + 1) > BATCH_BYTES);
  return end < 0 ? commands : commands.slice(0, Math.max(1, end));
}

/**
 * Divides arguments into parts that fit into a request, with a few other words. A longer argument stands alone.
 *
 * @param {string[]} words
 */
export function divideWords(words) {
  const parts = [];
  let bytes = Infinity;
  for (const word of words) {
    const more = `word=${encoded(word)}&`.length;
    if ((bytes += more) > ARGUMENT_BYTES) {
      parts.push([]);
      bytes = more;
    }
    parts.at(-1).push(word);
  }
  return parts;
}

/**
 * Runs one command that is safe to repeat, and returns its reply. An error reply is thrown.
 *
 * @param {Words} words
 * @param {Options} options
 */
export const call = async (words, options = {}) => replyOf((await callAll([words], options))[0]);

/**
 * Whether the user may run all these commands. Ask this before offering a button or a link. A refusal is not logged.
 *
 * @param {Words[]} commands each with the arguments that it needs
 */
export const mayRun = async (...commands) => (await callAll(commands.map(checkOf))).every(({ reply }) => reply === 'OK');

/** @param {Result} result */
export function replyOf({ reply, error }) {
  if (error !== undefined) {
    throw new Error(error);
  }
  return reply;
}

/** The COUNT of a command that reads in pages. It shrinks until the replies fit. */
export class PageSize {
  /** @param {number} count */
  constructor(count) {
    this.count = count;
  }

  /** @param {(count: number) => Promise<any>} readPage */
  async read(readPage) {
    for (;;) {
      try {
        return await readPage(this.count);
      } catch (error) {
        if (!(error instanceof TooLarge)) {
          throw error;
        }
        if (this.count === 1) {
          throw new Error('The next element has more than 4 MB. Read it with heartwood cli.', { cause: error });
        }
        this.count = Math.ceil(this.count / 8);
      }
    }
  }
}
