// The login form, and the part of the header that says who is logged in. The admin-token opens the
// status, and a user opens the data. The browser tab keeps both until it is closed.

import { bytesOf, readable } from './bytes.js';
import { LoginRefused, keepLogin, keptLogin, loginChanges, send } from './commands.js';
import { button, byId } from './data/elements.js';
import { TOKEN, TokenNeeded, status } from './nodes.js';
import { html, say, set } from './svg.js';

const WRONG_TOKEN = 'The token is wrong. Enter the admin-token of the nodes’ configuration.';
const WRONG_LOGIN = 'The user or the password is wrong, or the user is disabled.';

/** The characters that an HTTP header can hold. */
const HEADER_TEXT = /^[ -~\xa0-\xff]*$/;

export class Login {
  #who = html('span', { id: 'who', role: 'status' });
  #logIn = button({ id: 'log-in' }, () => this.#open(), 'Log in');
  #logOut = button({ id: 'log-out', hidden: '' }, logOut, 'Log out');
  #token = html('input', { id: 'login-token', type: 'password', autocomplete: 'off' });
  #user = html('input', { id: 'login-user', autocomplete: 'username', autocapitalize: 'none', spellcheck: false, placeholder: 'default' });
  #password = html('input', { id: 'login-password', type: 'password', autocomplete: 'current-password' });
  #tokenPart = html('div', {}, field('Admin token', this.#token), hint('The admin-token of the nodes. It opens their status.'));
  #error = html('p', { id: 'login-error', class: 'alarm', role: 'alert' });
  #dialog = html('dialog', { id: 'login', 'aria-labelledby': 'login-title' });
  #onLogin;
  #needsUser;
  #needsToken = false;
  /** Counts checks and logins, so that a late answer cannot undo a newer one. */
  #attempt = 0;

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
      this.#tokenPart,
      html('div', {}, field('User', this.#user), field('Password', this.#password),
        hint(`A user of the database, as for AUTH. It opens the data and commands.${needsUser ? '' : ' The status needs none.'}`)),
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
    loginChanges.addEventListener('change', () => this.#check(false));
    this.#check(needsUser);
  }

  /** Is called when the node that serves the page has refused the token. */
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
    const { password } = keptLogin();
    const error = await status().then(() => (password || asksForUser ? ping(keptLogin()) : null)).then(() => null, cause => cause);
    if (attempt !== this.#attempt) {
      return;
    }
    if (error instanceof TokenNeeded && !this.#needsToken) {
      this.#needsToken = true;
      this.#open(sessionStorage.getItem(TOKEN) ? WRONG_TOKEN : '');
      sessionStorage.removeItem(TOKEN);
    } else if (error instanceof LoginRefused && asksForUser) {
      this.#open(password ? WRONG_LOGIN : '');
    }
    this.#draw(error instanceof LoginRefused && Boolean(password));
  }

  #open(error = '') {
    this.#tokenPart.hidden = !this.#needsToken;
    this.#dialog.showModal();
    this.#refuse(error, this.#needsToken ? this.#token : this.#user);
  }

  async #submit() {
    this.#attempt++;
    this.#refuse('', null);
    try {
      if (this.#needsToken) {
        await this.#takeToken(this.#token.value.trim());
      }
      const login = { user: bytesOf(this.#user.value.trim()), password: bytesOf(this.#password.value) };
      if (login.user || login.password || this.#needsUser) {
        await ping(login);
        keepLogin(login.user, login.password);
        this.#onLogin();
      }
      this.#draw(false);
      this.#dialog.close();
      if (this.#logIn.hidden) {
        this.#logOut.focus(); // The button that opened the form is gone.
      }
    } catch (error) {
      this.#explain(error);
    }
  }

  async #takeToken(token) {
    if (!HEADER_TEXT.test(token)) {
      throw new TokenNeeded();
    }
    sessionStorage.setItem(TOKEN, token);
    await status();
    this.#needsToken = false;
    this.#tokenPart.hidden = true;
    this.#draw(false);
    this.#onLogin();
  }

  #explain(error) {
    if (error instanceof TokenNeeded) {
      sessionStorage.removeItem(TOKEN);
      this.#needsToken = true;
      this.#tokenPart.hidden = false;
      this.#refuse(this.#token.value ? WRONG_TOKEN : 'Enter the admin-token.', this.#token);
    } else if (error instanceof LoginRefused) {
      const isEmpty = !this.#user.value && !this.#password.value;
      const token = sessionStorage.getItem(TOKEN) ? 'The token is right. ' : '';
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

  #draw(isRefused) {
    const { user, password } = keptLogin();
    const name = user || password ? readable(user || 'default') : '';
    const hasToken = Boolean(sessionStorage.getItem(TOKEN));
    say(this.#who, this.#needsToken ? '' : isRefused ? `The login of ${name} is no longer valid`
      : name ? `Logged in as ${name}` : hasToken ? 'Logged in with the token only' : '');
    set(this.#who, { class: isRefused ? 'alarm' : '' });
    this.#logIn.hidden = name !== '' && !isRefused && !this.#needsToken;
    this.#logOut.hidden = name === '' && !hasToken;
  }
}

const field = (name, input) => html('label', {}, name, input);

const hint = text => html('p', { class: 'note' }, text);

/** Throws LoginRefused unless the login is valid. The user needs no right to PING. */
const ping = login => send([['PING']], { login });

/** A new page has none of the data and commands that this one has shown. */
function logOut() {
  sessionStorage.clear();
  location.replace(location.pathname);
}
