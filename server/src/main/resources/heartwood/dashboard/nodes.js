// Chooses the node that gets the page's requests: the one that sent the page, and another member
// once that one fails. Behind a proxy there is only one address, and the proxy chooses.

import { isServedDirectlyBy, mayConnectTo, originOf } from './addresses.js';

/** Under this name the tab keeps the header that opens the admin port: the token, or a user's login. */
export const AUTHORIZATION = 'heartwood-authorization';

/** Relative, so that the page works under any path of a proxy. */
const HOME = '';
const STATUS_SECONDS = 20;

/** The answers of a member with another token, and of a proxy for a lost node. */
const TRY_ANOTHER = [401, 502, 504];

/** The addresses of the admin ports. The first one is in use. */
let addresses = [HOME];
let isDirect = false;

/** The node did not answer. It may have received the request. */
export class NoAnswer extends Error {}

/** The node answered, but it got no reply to a command. */
export class ReplyLost extends Error {}

/** The admin port refuses a reply of more than 4 MB. */
export class TooLarge extends Error {}

export class TokenNeeded extends Error {
  /** Whether the node has neither a password nor a token. */
  lacksPassword = false;
}

/** The name of the node that last reported its status; empty before the first report. */
export let nodeName = '';

/** Why that node's cluster is too old to serve data, with the remedy; otherwise empty. */
export let belowFloor = '';

/**
 * Sends one request to the node in use, and returns its JSON. If the node does not answer, the next
 * request goes to another one.
 *
 * @param {string} path
 * @param {string | null} form the body of a POST; null for a GET
 * @param {number} timeoutSeconds
 * @param {string} address of an admin port, if the request is for one node only
 */
export async function request(path, form, timeoutSeconds, address = addresses[0]) {
  const headers = new Headers(form === null ? {} : { 'Content-Type': 'application/x-www-form-urlencoded' });
  const authorization = sessionStorage.getItem(AUTHORIZATION);
  // With this header, the browser sends nothing to another address until that has accepted the page's origin.
  if (authorization || address !== HOME) {
    headers.set('Authorization', authorization ?? 'Bearer ');
  }
  let response;
  let text;
  try {
    response = await fetch(address + path, {
      method: form === null ? 'GET' : 'POST', body: form, headers, redirect: 'error', signal: AbortSignal.timeout(timeoutSeconds * 1000)
    });
    text = await response.text();
  } catch (cause) {
    leave(address);
    throw new NoAnswer('The node did not answer.', { cause });
  }
  if (response.ok) {
    return JSON.parse(text);
  }
  if (response.status === 401 && address === HOME) {
    throw Object.assign(new TokenNeeded(text.trim()), { lacksPassword: response.headers.has('heartwood-no-password') });
  }
  const noReply = response.headers.get('heartwood-no-reply');
  if (noReply !== null) {
    throw new (noReply === 'too-large' ? TooLarge : ReplyLost)(text.trim());
  }
  if (TRY_ANOTHER.includes(response.status)) {
    leave(address);
    throw new NoAnswer(`The node answered ${response.status}.`);
  }
  const tooLarge = path === 'v1/edit' ? 'Not sent: the edit is too large, or the node is taking another large one.' : 'Not sent: a request has at most 8 KB. Use heartwood cli.';
  throw new Error(response.status === 413 ? tooLarge : text.trim() || `The node answered ${response.status}.`);
}

/**
 * Goes on to the next node. Several requests may fail at one node, and only the first moves on.
 *
 * @param {string} address
 */
export function leave(address = addresses[0]) {
  if (addresses[0] === address) {
    addresses = [...addresses.slice(1), address];
  }
}

/** The status of the first node that answers. That node is in use afterwards. */
export async function status() {
  for (let triesLeft = addresses.length; ; triesLeft--) {
    const [address] = addresses;
    try {
      const report = await request('v1/status', null, STATUS_SECONDS);
      learn(report, address);
      return report;
    } catch (error) {
      if (!(error instanceof NoAnswer) || triesLeft <= 1) {
        throw error;
      }
    }
  }
}

function learn({ node, members, warnings }, address) {
  nodeName = node;
  const warning = warnings?.find(({ name }) => name === 'BelowFloor');
  belowFloor = warning ? `${warning.text} ${warning.remedy}` : '';
  if (address === HOME) {
    isDirect = members.some(member => member.node === node && isServedDirectlyBy(member));
  }
  if (isDirect) {
    const others = members.filter(member => member.node !== node && mayConnectTo(member)).map(member => `${originOf(member)}/`);
    const kept = addresses.filter(each => each === HOME || each === address || others.includes(each));
    addresses = [...new Set([...kept, ...others])];
  }
}
