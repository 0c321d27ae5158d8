// Loads another document, from a node that is alive: after a click on a link, and when a login ends.

import { stopCommands } from './commands.js';
import { liveAddress, status } from './nodes.js';

/** The parameter of an address that says why the last page has ended. */
const REASON = 'login';

/** A node that hangs is known as such after this time. */
const SEARCH_MILLIS = 4500;

/** For each link that was led elsewhere: its own address, and the one that it got. */
const redirected = new WeakMap();

let isRestarting = false;

/**
 * Replaces this page by a new one, which has none of its replies, rows and commands. No screen has to clear itself.
 *
 * @param {'refused' | 'changed'} reason
 * @param {string[]} keptItems the only items that stay in the tab's storage
 * @param {string} hash
 */
export async function restart(reason, keptItems, hash = location.hash) {
  if (isRestarting) {
    return;
  }
  isRestarting = true;
  stopCommands();
  document.documentElement.hidden = true;
  Object.keys(sessionStorage).filter(item => !keptItems.includes(item)).forEach(item => sessionStorage.removeItem(item));
  await Promise.race([status().catch(() => null), new Promise(resolve => setTimeout(resolve, SEARCH_MILLIS))]);
  location.replace(`${liveAddress() || './'}${location.pathname.split('/').at(-1)}?${REASON}=${reason}${hash}`);
}

/** Why the last page has restarted; otherwise null. The address loses it, so that a reload does not repeat it. */
export function takeReason() {
  const reason = new URLSearchParams(location.search).get(REASON);
  if (reason !== null) {
    history.replaceState(history.state, '', location.pathname + location.hash);
  }
  return reason;
}

/** @param {Event} event */
function redirectLink({ target }) {
  const link = target instanceof Element && target.closest('a[href]');
  if (link) {
    const now = link.getAttribute('href');
    const own = redirected.get(link)?.given === now ? redirected.get(link).own : now;
    const given = /^(#|\w+:)/.test(own) ? own : liveAddress() + own;
    redirected.set(link, { own, given });
    link.setAttribute('href', given);
  }
}

for (const type of ['pointerover', 'focusin', 'click', 'auxclick', 'contextmenu', 'dragstart']) {
  addEventListener(type, redirectLink, true);
}

// Each node's pages have a storage of their own. A logout at the next node could not remove this password.
addEventListener('pagehide', () => liveAddress() && sessionStorage.clear());
