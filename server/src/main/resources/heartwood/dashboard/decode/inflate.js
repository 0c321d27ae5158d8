// Decompresses with the browser's DecompressionStream, and stops early if the result is too large.

import { arrayOf, bytesOfArray } from '../bytes.js';
import { Malformed, OverLimit } from './values.js';

const MAX_BYTES = 4_000_000;

/** A browser expands each piece of input at once, to up to 1,032 times its size. */
const PIECE_BYTES = 2048;

/** Opening a stream takes about a millisecond. */
const STREAM_COST = 20_000;

/**
 * @param {CompressionFormat} format
 * @param {string} bytes
 * @param {import('./values.js').Budget} budget
 */
export async function inflate(format, bytes, budget) {
  budget.spend(STREAM_COST);
  let offset = 0;
  const reader = new ReadableStream({
    pull: input => (offset < bytes.length ? input.enqueue(arrayOf(bytes.slice(offset, offset += PIECE_BYTES))) : input.close())
  }).pipeThrough(new DecompressionStream(format)).getReader();
  let result = '';
  try {
    for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
      budget.spend(piece.value.length);
      if (result.length + piece.value.length > MAX_BYTES) {
        throw new OverLimit('it expands to more than 4 MB');
      }
      result += bytesOfArray(piece.value);
    }
    return result;
  } catch (error) {
    await Promise.allSettled([reader.cancel()]);
    throw error instanceof OverLimit ? error : new Malformed();
  }
}
