// Keeps the page from sending what its user may not run. The node would count each such command as an
// error, log it in ACL LOG, and report an event. ACL CHECK does none of that.

/** @typedef {import('./commands.js').Words} Words */

/** A user who may run all of these counts as an administrator, whose commands need no check. */
const PROBES = [['ACL', 'SETUSER', 'any'], ['SELECT', 1], ['TIMELINE', 'WRITERS', '-1h', 'now'], ['REWIND', 'MATCH', '*', 'TO', '@0']];

/** @param {Words} words */
export const checkOf = words => ['ACL', 'CHECK', ...words];

/** Whether the user lacks a right. A request that needs fewer may still work. */
export const isDenied = error => /^(NOPERM|Your user) /.test(error.message);

/** The rights of one login. */
export class Rights {
  /** Null until the node has answered the probes. */
  #isLimited = null;

  /** Rights can shrink at any time. After one refusal, every command is checked. */
  onRefusal() {
    this.#isLimited = true;
  }

  /**
   * The position of the first command that the user may not run, and the reason. Null if there is none.
   *
   * @param {Words[]} commands
   * @param {(checks: Words[]) => Promise<any[]>} ask returns the reply to each check, or nothing after an error
   */
  async firstDenial(commands, ask) {
    this.#isLimited ??= (await ask(PROBES.map(checkOf))).some(reply => reply !== 'OK');
    const replies = this.#isLimited ? await ask(commands.map(checkOf)) : [];
    const position = replies.findIndex(Array.isArray);
    if (position < 0) {
      return null;
    }
    const [kind, name] = replies[position];
    const takesAllKeys = kind === 'key' && /^REWIND (MATCH|DB) /.test(commands[position].slice(0, 3).join(' '));
    const lack = takesAllKeys ? 'needs the right to all keys (~*) to undo more than one' : `has no right to this ${kind}`;
    return { position, error: `Your user ${kind === 'command' ? `needs the right +${name}` : lack}.` };
  }
}
