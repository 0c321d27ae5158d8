// Says why an undo leaves the keys whose old value has expired, and offers the ways on.

import { quoted } from '../bytes.js';
import { html } from '../svg.js';
import { button, byId, counted } from './elements.js';
import { commandOf, hasParts } from './plan.js';

/** @typedef {import('./plan.js').Plan} Plan */

const CHOICES = {
  renew: ['Renew them…', 'They get their old values and a renewed TTL, as sessions need.'],
  delete: ['Delete them…', 'They go, as their old TTL would have made them, unless a client has written them since.']
};

/**
 * @param {Plan} plan
 * @param {import('./rewind.js').Tally | null} tally null while the keys are being counted
 * @param {(plan: Plan) => void} open previews another plan
 * @param {string} addresses of the members' ports for clients
 */
export function drawExpired(plan, tally, open, addresses) {
  const parts = tally === null ? [] : plan.key === undefined ? choicesOf(plan, tally.expiredCount, open, addresses) : copyOf(plan, tally);
  byId('restore-expired').replaceChildren(...parts);
  byId('restore-expired').hidden = parts.length === 0;
}

/** @param {Plan} plan */
function choicesOf(plan, keyCount, open, addresses) {
  if (keyCount === 0) {
    return [];
  }
  if (hasParts(plan)) {
    return [html('p', { class: 'alarm' }, `The bad writes stay in ${counted(keyCount, 'key')} with an expired old value. An undo of fields or paths changes no expiry.`)];
  }
  const reason = plan.onExpired === 'renew' ? 'History does not prove that such a key has existed ever since, so its session may have ended.'
    : 'An undo leaves such a key alone, because reviving a lock or a token can do harm.';
  return [html('p', { class: 'alarm' }, `The bad writes stay in ${counted(keyCount, 'key')} with an expired old value. ${reason}`),
    ...Object.entries(CHOICES).filter(([onExpired]) => onExpired !== plan.onExpired).map(([onExpired, [label, meaning]]) =>
      html('p', { class: 'note' }, button({ value: onExpired }, () => open({ ...plan, onExpired }), label), ` ${meaning}`,
        html('br', {}), html('code', {}, commandOf({ ...plan, onExpired }, addresses))))];
}

/**
 * The restore of one key has no interval, so only a copy can be renewed.
 *
 * @param {Plan} plan
 * @param {import('./rewind.js').Tally} tally
 */
function copyOf(plan, { lines }) {
  const words = ['REWIND', plan.key, 'TO', `@${plan.to}`, 'AS', `${plan.key}:before`, 'ONEXPIRED', 'RENEW'];
  return lines.some(({ outcome }) => outcome === 'expired')
    ? [html('p', { class: 'note' }, 'To copy the expired value to another key:', html('br', {}), html('code', {}, words.map(quoted).join(' ')))] : [];
}
