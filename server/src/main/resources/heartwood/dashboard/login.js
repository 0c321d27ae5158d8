// The login form, and the part of the header that says who is logged in. A user opens the data, and
// with the right to INFO also the status. The admin-token opens the status too. The browser tab keeps
// both until it is closed. A login owns what the page shows: when it ends, a new page replaces this one.

import { bytesOf, readable } from './bytes.js';
import { LOGIN_ITEMS, LoginRefused, callAll, hasReplies, keepLogin, keptLogin, loginChanges, send } from './commands.js';
import { button, byId } from './data/elements.js';
import { restart, takeReason } from './departure.js';
import { AUTHORIZATION, TokenNeeded, nodeName, status } from './nodes.js';
import { checkOf } from './rights.js';
import { html, say, set } from './svg.js';

const WRONG_TOKEN = 'The token is wrong. Enter the token itself, and not its sha256: hash.';
const WRONG_LOGIN = 'The user or the password is wrong, or the user is disabled.';
const ENDED = 'The node no longer accepts your login.';

/** How often a user is checked whose password does not open the status too. */
const RECHECK_MILLIS = 5000;

/** The undo of a pattern needs all keys. The restore of one key needs only that key. */
const NEEDS = [['REWIND', 'MATCH', '*', 'TO', '@0'], ['TIMELINE', 'INFO']];

/** The characters that an HTTP header can hold. */
const HEADER_TEXT = /^[ -~\xa0-\xff]*$/;

export class Login {
  #who = html('span', { id: 'who', role: 'status' });
  #logIn = button({ id: 'log-in' }, () => this.#open(), 'Log in');
  #logOut = button({ id: 'log-out', hidden: '' }, logOut, 'Log out');
  #token = html('input', { id: 'login-token', type: 'password', autocomplete: 'off' });
  #user = html('input', { id: 'login-user', autocomplete: 'username', autocapitalize: 'none', spellcheck: false, placeholder: 'default' });
  #password = html('input', { id: 'login-password', type: 'password', autocomplete: 'current-password' });
  #tokenPart = html('div', { class: 'token' }, field('Admin token (optional)', this.#token),
    hint('It opens the status without a user. heartwood init writes it to the file admin-token.'));
  #advice = html('div', { id: 'login-advice' },
    hint('A user of the database, as for AUTH. For the password of requirepass, leave the user empty. heartwood init creates admin, with the password in the file admin-password.'));
  #error = html('p', { id: 'login-error', class: 'alarm', role: 'alert' });
  #dialog = html('dialog', { id: 'login', 'aria-labelledby': 'login-title' });
  #onLogin;
  #needsUser;
  #needsToken = false;
  /** Counts checks and logins, so that a late answer cannot undo a newer one. */
  #attempt = 0;
  /** The user whose replies the page shows; empty if none has logged in. */
  #owner = nameOf(keptLogin());
  /** Why the form must open, after the last page has lost its login. */
  #notice = takeReason() === 'refused' ? ENDED : '';

  /**
   * @param {boolean} needsUser whether the page shows nothing without a user
   * @param {() => void} onLogin is called when the nodes have accepted a token or a user
   */
  constructor(needsUser, onLogin) {
    this.#needsUser = needsUser;
    this.#onLogin = onLogin;
    // The inputs have no names, so no browser can put them into an address.
    const form = html('form', {},
      html('h2', { id: 'login-title' }, 'Log in'),
      html('div', {}, field('User', this.#user), field('Password', this.#password), this.#advice),
      this.#tokenPart,
      this.#error,
      html('div', { class: 'actions' }, html('button', { class: 'primary' }, 'Log in'),
        button({ id: 'login-close' }, () => this.#dialog.close(), 'Close')));
    form.addEventListener('submit', event => {
      event.preventDefault();
      this.#submit();
    });
    this.#dialog.append(form);
    this.#dialog.addEventListener('close', () => form.reset());
    document.body.append(this.#dialog);
    byId('session').append(this.#who, this.#logIn, this.#logOut);
    loginChanges.addEventListener('change', () => this.#onChange());
    // Back can return to a page that the browser has kept, while the tab has changed its login on another one.
    addEventListener('pagehide', () => {
      const before = credentials();
      addEventListener('pageshow', () => credentials() === before || restart('changed', Object.keys(sessionStorage)), { once: true });
    });
    setInterval(() => this.#owner && !hasBasicLogin() && !document.hidden && this.#check(false), RECHECK_MILLIS);
    this.#check(needsUser);
    drawRights();
  }

  #onChange() {
    const name = nameOf(keptLogin());
    if (this.#owner && this.#owner !== (name || 'default')) {
      restart('changed', [AUTHORIZATION, ...LOGIN_ITEMS]);
      return;
    }
    if (name !== this.#owner) {
      this.#owner = name;
      drawRights();
    }
    this.#check(false);
  }

  /** Is called when a node has refused the token. */
  onTokenRefused() {
    if (!this.#needsToken) {
      this.#check(false);
    }
  }

  /** Asks a node what the tab's token and login are worth. */
  async #check(asksForUser) {
    if (this.#dialog.open) {
      return;
    }
    const attempt = ++this.#attempt;
    const hasData = Boolean(this.#owner) || hasReplies;
    const error = await status().then(() => (hasData || asksForUser ? ping(keptLogin()) : null)).then(() => null, cause => cause);
    if (attempt !== this.#attempt) {
      return;
    }
    if (error instanceof TokenNeeded && !this.#needsToken) {
      if (nodeName || sessionStorage.getItem(AUTHORIZATION)) {
        restart('refused', []);
        return;
      }
      if (error.lacksPassword && !this.#notice) {
        this.#advice.replaceChildren(...firstUserAdvice());
      }
      this.#needsToken = true;
      this.#open(this.#notice);
    } else if (error instanceof LoginRefused && hasData) {
      restart('refused', hasBasicLogin() ? [] : [AUTHORIZATION]);
      return;
    } else if (this.#notice || (error instanceof LoginRefused && asksForUser)) {
      this.#open(this.#notice);
    }
    this.#notice = '';
    this.#draw();
  }

  #open(error = '') {
    this.#tokenPart.hidden = !this.#needsToken;
    this.#dialog.showModal();
    this.#refuse(error, this.#user);
  }

  async #submit() {
    this.#attempt++;
    this.#refuse('', null);
    try {
      const token = this.#token.value.trim();
      const login = { user: bytesOf(this.#user.value.trim()), password: bytesOf(this.#password.value) };
      if (this.#needsToken && !token && login.password) {
        const user = login.user || 'default';
        await this.#enter(`Basic ${btoa(`${user}:${login.password}`)}`);
        keepLogin(user, login.password);
        this.#onLogin();
      } else {
        await this.#submitApart(token, login);
      }
      this.#draw();
      drawRights();
      this.#dialog.close();
      if (this.#logIn.hidden) {
        this.#logOut.focus(); // The button that opened the form is gone.
      }
    } catch (error) {
      this.#explain(error);
    }
  }

  /** Checks the token, if the node needs one, and then the user, who needs no right to the status. */
  async #submitApart(token, login) {
    if (this.#needsToken) {
      await this.#enter(`Bearer ${token}`);
      this.#onLogin();
    }
    if (login.user || login.password || this.#needsUser) {
      await ping(login);
      keepLogin(login.user, login.password);
      this.#onLogin();
    }
  }

  /** Throws TokenNeeded unless this header opens the status. */
  async #enter(authorization) {
    if (!HEADER_TEXT.test(authorization)) {
      throw new TokenNeeded();
    }
    sessionStorage.setItem(AUTHORIZATION, authorization);
    await status();
    this.#needsToken = false;
    this.#tokenPart.hidden = true;
    this.#draw();
  }

  #explain(error) {
    if (error instanceof TokenNeeded) {
      sessionStorage.removeItem(AUTHORIZATION);
      this.#needsToken = true;
      this.#tokenPart.hidden = false;
      if (this.#token.value.trim()) {
        this.#refuse(WRONG_TOKEN, this.#token);
      } else {
        this.#refuse(this.#password.value ? error.message : 'Enter a user and its password, or the admin token.', this.#password);
      }
    } else if (error instanceof LoginRefused) {
      const isEmpty = !this.#user.value && !this.#password.value;
      const token = sessionStorage.getItem(AUTHORIZATION) ? 'The token is right. ' : '';
      this.#refuse(token + (isEmpty ? 'The data also needs a user and its password.' : WRONG_LOGIN), isEmpty ? this.#user : this.#password);
    } else {
      this.#refuse(`The login could not be checked. ${error.message}`, null);
    }
  }

  /** Shows an error, and moves the focus to the input that it is about. */
  #refuse(text, input) {
    say(this.#error, text);
    for (const each of [this.#token, this.#user, this.#password]) {
      const isWrong = text !== '' && each === input;
      set(each, { 'aria-invalid': isWrong, 'aria-describedby': isWrong ? 'login-error' : null });
    }
    input?.focus();
    input?.select();
  }

  #draw() {
    const name = readable(nameOf(keptLogin()));
    const hasToken = Boolean(sessionStorage.getItem(AUTHORIZATION));
    say(this.#who, this.#needsToken ? '' : name ? `Logged in as ${name}` : hasToken ? 'Logged in with the token only' : '');
    this.#logIn.hidden = name !== '' && !this.#needsToken;
    this.#logOut.hidden = name === '' && !hasToken;
  }
}

/** Empty for the default user without a password. */
const nameOf = ({ user, password }) => user || (password && 'default');

const hasBasicLogin = () => sessionStorage.getItem(AUTHORIZATION)?.startsWith('Basic ');

const credentials = () => JSON.stringify([keptLogin(), sessionStorage.getItem(AUTHORIZATION)]);

/**
 * Has the style sheet hide the classes needs-undo, needs-restore and needs-history from a user who lacks those rights.
 * Without a login nothing is hidden, because a link then leads to the form.
 */
async function drawRights() {
  const before = credentials();
  const [undo, history] = (await callAll(NEEDS.map(checkOf)).catch(() => [])).map(({ reply }) => Array.isArray(reply) && reply[0]);
  if (credentials() === before) {
    document.documentElement.dataset.lacks = [undo && 'undo', undo === 'command' && 'restore', history && 'history'].filter(Boolean).join(' ');
  }
}

const field = (name, input) => html('label', {}, name, input);

const hint = text => html('p', { class: 'note' }, text);

/** The password is random, because people paste such a command as it is. */
function firstUserAdvice() {
  const password = [...crypto.getRandomValues(new Uint8Array(12))].map(byte => byte.toString(16).padStart(2, '0')).join('');
  return [
    hint('This node has no password, but the dashboard needs one. Create a user with this command. Your application needs no change.'),
    html('code', {}, `redis-cli ACL SETUSER me on '>${password}' '~*' +@all`),
    hint(`With Compose, put “docker compose exec redis” before it. Then log in as me, with the password ${password}, and save that password.`)
  ];
}

/** Throws LoginRefused unless the login is valid. The check needs no right. */
const ping = login => send([checkOf(['PING'])], { login });

const logOut = () => restart('changed', [], '');
