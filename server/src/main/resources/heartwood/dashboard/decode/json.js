// Formats JSON without changing its tokens.

import { textOf } from '../bytes.js';

const MAX_INDENT = 40;
export const JSON_START = /^\s*[[{]/;
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[[{][ \t\r\n]*[\]}]|[[\]{},:]|[^ \t\r\n[\]{},:"]+/g;

/**
 * A JSON object or array with indentation, as bytes; null for anything else. Only white space
 * changes, so numbers keep all their digits and members keep their order.
 *
 * @param {string} bytes
 * @param {(depth: number) => void} onToken may throw, to end the work
 */
export function indented(bytes, onToken = () => {}) {
  if (!JSON_START.test(bytes)) {
    return null;
  }
  try {
    JSON.parse(textOf(bytes) ?? '');
  } catch {
    return null;
  }
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(Math.min(depth, MAX_INDENT))}`;
  return Array.from(bytes.matchAll(JSON_TOKEN), ([token]) => {
    onToken(depth);
    if (token === '{' || token === '[') {
      depth++;
      return token + newLine();
    }
    if (token === '}' || token === ']') {
      depth--;
      return newLine() + token;
    }
    return token === ',' ? `,${newLine()}` : token === ':' ? ': ' : JSON_START.test(token) ? token.replace(/\s/g, '') : token;
  }).join('');
}
