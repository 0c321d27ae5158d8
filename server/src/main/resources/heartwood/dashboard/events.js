// Recent events, as the nodes report them.

import { counted, dateOf, timeOf } from './data/elements.js';
import { linkOfEvent } from './data/links.js';
import { html, say, set } from './svg.js';
import { clock } from './words.js';

/** Several nodes report the same event, each at its own time. */
const SAME_MILLIS = 5000;
const FEW = 8;

/** An event is compared with so many earlier ones. */
const COMPARED = 100;

/** A person should look at events of these kinds. */
export const ALARMS = ['crash', 'down', 'stall', 'refused', 'missing', 'disk', 'flush', 'deletion'];

/** These kinds are counted apart, so that they neither push out an election nor are pushed out. */
const FEW_OF = { slow: 2, stall: 3, admin: 10, refused: 2, missing: 3, crash: 3, down: 3, flush: 3, deletion: 3 };

/** Events of these kinds belong to an election that follows within this time. */
const ELECTION_KINDS = ['started', 'stopped', 'silent', 'back', 'leaderless', 'elected'];
const ELECTION_MILLIS = 30_000;

export class Events {
  #list;
  #button;
  #onTime;
  #showsAll = false;
  #text = null;

  /**
   * @param onTime gets the second since 1970 of an event that is chosen
   */
  constructor(list, button, onTime) {
    this.#list = list;
    this.#button = button;
    this.#onTime = onTime;
    button.addEventListener('click', () => {
      this.#showsAll = !this.#showsAll;
      set(button, { 'aria-expanded': this.#showsAll });
    });
  }

  /**
   * @param all as eventsOf returns them
   * @param report of the node that leads the picture; undefined if no node answers
   */
  draw(all, report) {
    const canUndo = event => isLoss(event) && event.change?.isUndone === false && firstLossOf(event) > report?.history.horizonRevision;
    const newest = few(foldElections(all));
    const shown = this.#showsAll ? all : newest;
    this.#button.hidden = all.length === newest.length;
    say(this.#button, this.#showsAll ? 'Show fewer' : `Show all ${all.length}`);
    const text = shown.map(event => event.atMillis + event.text + event.foldedCount + canUndo(event)).join();
    if (text !== this.#text) {
      this.#text = text;
      this.#list.replaceChildren(...shown.flatMap((event, i) => [
        dateOf(event.atMillis) === dateOf(shown[i - 1]?.atMillis ?? Date.now()) ? '' : html('li', { class: 'day' }, dateOf(event.atMillis)),
        this.#make(event, canUndo(event))
      ]), shown.length === 0 ? html('li', { class: 'note' }, 'The nodes report no event in this time.') : '');
    }
  }

  #make(event, canUndo) {
    const button = html('button', {},
      html('time', { class: ALARMS.includes(event.kind) ? 'alarm' : null }, clock(event.atMillis)), html('span', {}, withLocalTimes(event.text),
        event.foldedCount ? html('small', {}, ` with ${counted(event.foldedCount, 'related event')}`) : ''));
    button.addEventListener('click', () => {
      for (const other of this.#list.querySelectorAll('button')) {
        set(other, { 'aria-current': other === button });
      }
      this.#onTime(Math.floor(event.atMillis / 1000));
    });
    return html('li', { 'data-kind': event.kind }, button, ...(canUndo ? [undoLink(event)] : []));
  }
}

/** A node writes times in UTC. The page shows all times in the reader's zone. */
export const withLocalTimes = text => text.replace(/\b\d{4}-\d\d-\d\dT[\d:]{8}(\.\d+)?Z\b/g, time => (Date.parse(time) ? timeOf(Date.parse(time)) : time));

/** Whether an event is a flush or a mass deletion. */
export const isLoss = ({ kind }) => kind === 'flush' || kind === 'deletion';

/** The undo of such an event needs the history before this revision. */
export const firstLossOf = ({ kind, change }) => (kind === 'flush' ? change.revision : change.firstRevision);

const undoLink = event => html('a', { class: 'needs-undo', href: `data.html${linkOfEvent(event)}` }, 'Undo…');

/** Makes one line of an election and what led to it. */
function foldElections(all) {
  const lines = [];
  let election = null;
  for (const event of all) {
    if (election && ELECTION_KINDS.includes(event.kind) && election.atMillis - event.atMillis < ELECTION_MILLIS) {
      election.foldedCount++;
    } else if (event.kind === 'elected') {
      election = { ...event, foldedCount: 0 };
      lines.push(election);
    } else {
      lines.push(event);
    }
  }
  return lines;
}

/** The newest events of each sort, in their order. */
function few(all) {
  const left = { ...FEW_OF, other: FEW };
  return all.filter(({ kind }) => left[kind in FEW_OF ? kind : 'other']-- > 0);
}

/** The events of all nodes, the newest first; duplicates are removed. */
export function eventsOf(cluster) {
  const kept = [];
  const changes = [...cluster.views.values()].flatMap(view => view.report?.events ?? []).filter(({ change }) => change);
  const others = cluster.history.events().filter(({ kind, firstRevision }) => !firstRevision
    || !changes.some(live => live.kind === kind && live.change.firstRevision === firstRevision));
  for (const event of [...changes, ...others].sort((a, b) => a.atMillis - b.atMillis)) {
    const same = kept.slice(-COMPARED).find(other => isSame(other, event));
    if (!same) {
      kept.push(event);
    } else if (event.change?.keys > same.change?.keys || event.change?.isUndone || event.firstRevision) {
      kept.splice(kept.lastIndexOf(same), 1);
      kept.push(event);
    }
  }
  return kept.reverse();
}

function isSame(one, other) {
  if (one.kind !== other.kind) {
    return false;
  }
  if (one.firstRevision || other.firstRevision) {
    return one.firstRevision === other.firstRevision;
  }
  if (one.change) {
    // A node that lags or was restarted has only a part of a series.
    return one.change.user === other.change.user
      && one.change.firstRevision <= other.change.revision && other.change.firstRevision <= one.change.revision;
  }
  // A term has one leader, but a node that was away hears of it late.
  return one.kind === 'elected' ? headline(one) === headline(other)
    : other.atMillis - one.atMillis < SAME_MILLIS
      && (one.kind === 'leaderless' || subject(one) === subject(other));
}

/** Omits the details that only the reporting node knows. */
const headline = event => event.text.split(',', 1)[0];

/** The first word says which node it is about. An incident is the same only if all of it is. */
const subject = ({ kind, text }) => (kind in FEW_OF && kind !== 'slow' ? text : text.split(' ', 1)[0]);
