// Commands to the node that sent the page, as any client would send them.

const PASSWORD = 'heartwood-password';

/**
 * Runs a command and returns its reply; an error reply is thrown.
 *
 * @param words the command's name and its arguments
 * @param at a moment, to read the past; null: the present
 */
export async function run(words, at = null) {
  if (words[0].toUpperCase() === 'AUTH') {   // Each command has a connection of its own.
    sessionStorage.setItem(PASSWORD, words.at(-1));
    return run(['PING']).then(() => 'OK');
  }
  const form = new URLSearchParams(words.map(word => ['word', word]));
  const more = { at, password: sessionStorage.getItem(PASSWORD) };
  Object.entries(more).filter(([, value]) => value).forEach(field => form.append(...field));
  const token = sessionStorage.getItem('heartwood-admin-token');
  const response = await fetch('/v1/command', {
    method: 'POST', body: form, headers: token ? { Authorization: `Bearer ${token}` } : {}
  });
  if (!response.ok) {
    throw new Error(await response.text());
  }
  const { reply, error } = await response.json();
  if (error?.startsWith('NOAUTH')) {
    throw new Error('The data has a password: type AUTH and the password into the line at the foot of the page.');
  }
  if (error !== undefined) {
    throw new Error(error);
  }
  return reply;
}

/** The words of a line, where quotes keep spaces together. */
export function wordsOf(line) {
  return [...line.matchAll(/"((?:[^"\\]|\\.)*)"|'([^']*)'|(\S+)/g)].map(
    ([, double, single, plain]) => double?.replace(/\\(.)/g, '$1') ?? single ?? plain);
}

/** A reply as one line. */
export const lineOf = reply => (reply === null ? 'nil'
  : Array.isArray(reply) ? `[${reply.map(lineOf).join(', ')}]` : String(reply));
