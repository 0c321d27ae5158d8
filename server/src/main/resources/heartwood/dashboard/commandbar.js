// The line at the foot of the page. Commands run as a client's: a person presses Enter.

import { quoted, wordsOf } from './bytes.js';
import { lineOf, run } from './commands.js';
import { say, set } from './svg.js';

/** Longer replies are shown above the input, at full width. */
const SHORT_REPLY = 60;

/** The wording of REWIND's outcomes in a preview. */
const WOULD = { restored: 'would be what it was', deleted: 'would be deleted', unchanged: 'would stay as it is' };

export class CommandBar {
  #line;
  #reply;
  #onDone;
  /** The command whose preview is shown; null: there is none. */
  #offered = null;

  /**
   * @param onDone after a command was answered
   */
  constructor(form, line, reply, onDone) {
    this.#line = line;
    this.#reply = reply;
    this.#onDone = onDone;
    form.addEventListener('submit', event => {
      event.preventDefault();
      this.#submit();
    });
    line.addEventListener('input', () => {
      if (!line.value) {
        this.#tell('');
      }
    });
    addEventListener('keydown', event => {
      if (event.target.matches('input')) {
        if (event.key === 'Escape') {
          event.target.blur();
        }
      } else if (event.key === '/') {
        event.preventDefault();
        line.focus();
      }
    });
  }

  /** Writes the preview of a REWIND into the line, without running it. */
  offer(command) {
    this.#offered = command;
    this.#line.value = `${command} DRYRUN`;
    this.#tell('Enter shows what would change. Nothing is written yet.');
    this.#line.focus();
  }

  async #submit() {
    const text = this.#line.value;
    const words = wordsOf(text);
    if (words === null) {
      this.#tell('Not sent: a quote is not closed, or no space follows it.');
      return;
    }
    if (words.length === 0) {
      return;
    }
    if (/^(AUTH|ACL SETUSER)( |$)/i.test(words.join(' '))) {
      this.#line.value = '';
    }
    this.#tell('waits for the reply');
    try {
      const reply = await run(words);
      if (this.#offered && text === `${this.#offered} DRYRUN`) {
        const [[key, outcome]] = reply;
        this.#line.value = this.#offered;
        this.#tell(`${quoted(key)} ${WOULD[outcome] ?? outcome}. Enter does it.`);
      } else {
        this.#tell(lineOf(reply));
      }
    } catch (error) {
      this.#tell(error.message);
    }
    this.#onDone();
  }

  #tell(text) {
    say(this.#reply, text);
    set(this.#reply, { class: text.length > SHORT_REPLY ? 'long' : '' });
  }
}
