// Chooses the node that gets the page's requests: the one that sent the page, and another member
// once that one fails. Behind a proxy there is only one address, and the proxy chooses.

import { isServedDirectlyBy, mayConnectTo, originOf } from './addresses.js';

/** Under this name the tab keeps the header that opens the admin port: the token, or a user's login. */
export const AUTHORIZATION = 'heartwood-authorization';

/** Relative, so that the page works under any path of a proxy. */
const HOME = '';
const STATUS_SECONDS = 20;

/** If a node has not sent its status after this time, the next one is asked too. */
const SLOW_MILLIS = 2000;

/** If it has still not sent it so long after another node has, it hangs, and all its requests fail. */
const HANG_SECONDS = 5;

/** The answers of a member with another token, and of a proxy for a lost node. */
const TRY_ANOTHER = [401, 502, 504];

/** The addresses of the admin ports. The first one is in use. */
let addresses = [HOME];
let isDirect = false;
let homeName = '';

/** The addresses that have answered their last request, even with a refusal. */
const answering = new Set();

/** For each address, what ends its pending requests. */
const aborts = new Map();

/** The node did not answer. It may have received the request. */
export class NoAnswer extends Error {}

/** Another member refuses the token or the login. That proves nothing while the next one may accept it. */
class RefusedElsewhere extends NoAnswer {}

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
  if (!aborts.has(address)) {
    aborts.set(address, new AbortController());
  }
  const signal = AbortSignal.any([aborts.get(address).signal, AbortSignal.timeout(timeoutSeconds * 1000)]);
  let response;
  let text;
  try {
    response = await fetch(address + path, { method: form === null ? 'GET' : 'POST', body: form, headers, redirect: 'error', signal });
    text = await response.text();
  } catch (cause) {
    answering.delete(address);
    leave(address);
    throw new NoAnswer('The node did not answer.', { cause });
  }
  answering.add(address);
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
    throw new (response.status === 401 ? RefusedElsewhere : NoAnswer)(`The node answered ${response.status}.`);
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

/** What stands before the path of a page. It is empty unless this page's node is silent, and another one answers. */
export const liveAddress = () => [HOME, ...addresses].find(address => answering.has(address)) ?? HOME;

/** The status of the first node that answers. That node is in use afterwards. */
export async function status() {
  const order = [...addresses];
  if (order.indexOf(HOME) > 0) {
    request('v1/status', null, HANG_SECONDS, HOME).catch(() => {}); // Links lead home whenever that node answers.
  }
  const pending = new Map();
  const failures = [];
  while (failures.length < order.length) {
    const next = order[failures.length + pending.size];
    if (next !== undefined) {
      pending.set(next, request('v1/status', null, STATUS_SECONDS, next).then(report => ({ address: next, report }), error => ({ address: next, error })));
    }
    const answer = await Promise.race([...pending.values(), pause(SLOW_MILLIS)]);
    if (!answer) {
      pending.forEach((_, address) => answering.delete(address));
      continue;
    }
    const { address, report, error } = answer;
    pending.delete(address);
    if (report) {
      order.slice(0, order.indexOf(address)).forEach(each => leave(each));
      pending.forEach(abortIfHanging);
      learn(report, address);
      return report;
    }
    if (!(error instanceof NoAnswer)) {
      throw error;
    }
    failures.push(error);
  }
  throw failures.some(error => error instanceof RefusedElsewhere) ? new TokenNeeded('The nodes refuse the login.') : failures.at(-1);
}

const pause = millis => new Promise(resolve => setTimeout(resolve, millis));

async function abortIfHanging(answer, address) {
  if (!await Promise.race([answer, pause(HANG_SECONDS * 1000)])) {
    aborts.get(address)?.abort();
    aborts.delete(address);
  }
}

function learn({ node, members, warnings }, address) {
  if (!nodeName) {
    confineTo(members);
  }
  nodeName = node;
  const warning = warnings?.find(({ name }) => name === 'BelowFloor');
  belowFloor = warning ? `${warning.text} ${warning.remedy}` : '';
  if (address === HOME) {
    homeName = node;
    isDirect = members.some(member => member.node === node && isServedDirectlyBy(member));
  }
  keepMembers(members);
}

/** From now on, only these members get requests. The node that sent the page does so too while it answers. */
export function keepMembers(members) {
  if (isDirect) {
    const others = members.filter(({ node }) => node !== homeName).filter(mayConnectTo).map(member => `${originOf(member)}/`);
    const isHomeGone = others.length > 0 && !answering.has(HOME) && !members.some(({ node }) => node === homeName);
    const wanted = isHomeGone ? others : [HOME, ...others];
    addresses = [...new Set([...addresses.filter(each => wanted.includes(each)), ...wanted])];
  }
}

/** Whether the node that sent the page is silent, and no longer a member. Its address may now be a stranger's. */
export const hasLostHome = () => !addresses.includes(HOME);

/** Without an admin-token, the content policy that everybody gets names only ports. This one adds the hosts. */
function confineTo(members) {
  const origins = members.filter(({ host, adminPort }) => host && adminPort && !host.includes(':')).map(originOf);
  document.head.append(Object.assign(document.createElement('meta'), { httpEquiv: 'Content-Security-Policy', content: `connect-src 'self' ${origins.join(' ')}` }));
}
