// Finds what two sequences have in common.
//
// Equal ends are matched first. A middle that is small enough gets a longest common subsequence,
// which is a minimal difference. In a larger one, the nearest pair of equal items is matched until
// the rest is small enough. That takes linear time, and may mark more than the minimum.

/** The largest table for a longest common subsequence. */
const MAX_CELLS = 1_100_000;

/**
 * The positions of equal items, as pairs that ascend on both sides.
 *
 * @param {ArrayLike<string>} left
 * @param {ArrayLike<string>} right
 * @returns {number[][]}
 */
export function matchesOf(left, right) {
  const matches = [];
  let [i, j, leftEnd, rightEnd] = [0, 0, left.length, right.length];
  const matchRun = () => {
    while (i < leftEnd && j < rightEnd && left[i] === right[j]) {
      matches.push([i++, j++]);
    }
  };
  matchRun();
  while (leftEnd > i && rightEnd > j && left[leftEnd - 1] === right[rightEnd - 1]) {
    leftEnd--;
    rightEnd--;
  }
  while ((leftEnd - i) * (rightEnd - j) > MAX_CELLS) {
    [i, j] = nearestMatch(left, i, leftEnd, right, j, rightEnd);
    matchRun();
  }
  addLongestCommon(matches, left, i, leftEnd, right, j, rightEnd);
  while (leftEnd < left.length) {
    matches.push([leftEnd++, rightEnd++]);
  }
  return matches;
}

/** Returns both ends if the ranges have nothing in common. */
function nearestMatch(left, i, leftEnd, right, j, rightEnd) {
  const inLeft = new Map();
  const inRight = new Map();
  for (; i < leftEnd || j < rightEnd; i++, j++) {
    if (i < leftEnd && !inLeft.has(left[i])) {
      inLeft.set(left[i], i);
    }
    if (j < rightEnd && !inRight.has(right[j])) {
      inRight.set(right[j], j);
    }
    if (i < leftEnd && inRight.has(left[i])) {
      return [i, inRight.get(left[i])];
    }
    if (j < rightEnd && inLeft.has(right[j])) {
      return [inLeft.get(right[j]), j];
    }
  }
  return [leftEnd, rightEnd];
}

function addLongestCommon(matches, left, leftStart, leftEnd, right, rightStart, rightEnd) {
  const width = rightEnd - rightStart + 1;
  const cell = (i, j) => (i - leftStart) * width + j - rightStart;
  const lengths = new Uint16Array((leftEnd - leftStart + 1) * width); // of the subsequence from i and j on
  for (let i = leftEnd - 1; i >= leftStart; i--) {
    for (let j = rightEnd - 1; j >= rightStart; j--) {
      lengths[cell(i, j)] = left[i] === right[j] ? lengths[cell(i + 1, j + 1)] + 1
        : Math.max(lengths[cell(i + 1, j)], lengths[cell(i, j + 1)]);
    }
  }
  for (let i = leftStart, j = rightStart; i < leftEnd && j < rightEnd;) {
    if (left[i] === right[j]) {
      matches.push([i++, j++]);
    } else if (lengths[cell(i + 1, j)] >= lengths[cell(i, j + 1)]) {
      i++;
    } else {
      j++;
    }
  }
}

/**
 * For each side, whether each of its items is missing on the other side.
 *
 * @param {ArrayLike<string>} left
 * @param {ArrayLike<string>} right
 */
export function unmatched(left, right) {
  const sides = [left, right].map(items => new Array(items.length).fill(true));
  for (const [i, j] of matchesOf(left, right)) {
    sides[0][i] = false;
    sides[1][j] = false;
  }
  return sides;
}

/**
 * For each of two texts, the ranges [start, end) of the words that the other lacks.
 *
 * @param {string} left
 * @param {string} right
 */
export function differingRanges(left, right) {
  const words = [left, right].map(text => text.match(/\\x\w\w|[\p{L}\p{N}\p{M}_]+|\s+|./gsu) ?? []);
  return unmatched(words[0], words[1]).map((isMissing, side) => {
    const ranges = [];
    let start = 0;
    words[side].forEach((word, i) => {
      if (isMissing[i] && isMissing[i - 1]) {
        ranges.at(-1)[1] += word.length;
      } else if (isMissing[i]) {
        ranges.push([start, start + word.length]);
      }
      start += word.length;
    });
    return ranges;
  });
}
