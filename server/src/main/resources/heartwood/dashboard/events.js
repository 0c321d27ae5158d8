// Recent events, as the nodes report them.

import { counted } from './data/elements.js';
import { html, say, set } from './svg.js';
import { clock } from './words.js';

/** Several nodes report the same event, each at its own time. */
const SAME_MILLIS = 5000;
const FEW = 8;

/** Slow commands are counted apart, so that they cannot push out an election. */
const FEW_SLOW = 2;

/** Events of these kinds belong to an election that follows within this time. */
const ELECTION_KINDS = ['started', 'silent', 'back', 'leaderless', 'elected'];
const ELECTION_MILLIS = 30_000;

export class Events {
  #list;
  #button;
  #onTime;
  #showsAll = false;
  #text = '';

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
    const canUndo = event => event.kind === 'flush' && !event.change.isUndone && event.change.revision > report?.history.horizonRevision;
    const newest = few(foldElections(all));
    const shown = this.#showsAll ? all : newest;
    this.#button.hidden = all.length === newest.length;
    say(this.#button, this.#showsAll ? 'Show fewer' : `Show all ${all.length}`);
    const text = shown.map(event => event.atMillis + event.text + event.foldedCount + canUndo(event)).join();
    if (text !== this.#text) {
      this.#text = text;
      this.#list.replaceChildren(...shown.map(event => this.#make(event, canUndo(event))));
    }
  }

  #make(event, canUndo) {
    const button = html('button', {},
      html('time', {}, clock(event.atMillis)), html('span', {}, event.text,
        event.foldedCount ? html('small', {}, ` with ${counted(event.foldedCount, 'related event')}`) : ''));
    button.addEventListener('click', () => {
      for (const other of this.#list.querySelectorAll('button')) {
        set(other, { 'aria-current': other === button });
      }
      this.#onTime(Math.floor(event.atMillis / 1000));
    });
    return html('li', {}, button, ...(canUndo ? [undoLink(event)] : []));
  }
}

const undoLink = flush => html('a', { href: `data.html#undo=${flush.change.revision}` }, 'Undo…');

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

/** The newest events of both sorts, in their order. */
function few(all) {
  const slow = all.filter(event => event.kind === 'slow').slice(0, FEW_SLOW);
  const others = all.filter(event => event.kind !== 'slow').slice(0, FEW);
  return all.filter(event => slow.includes(event) || others.includes(event));
}

/** The events of all nodes, the newest first; duplicates are removed. */
export function eventsOf(cluster) {
  const kept = [];
  const all = [...cluster.views.values()].flatMap(view => view.report?.events ?? []);
  for (const event of all.sort((a, b) => a.atMillis - b.atMillis || a.id - b.id)) {
    const same = kept.findIndex(other => isSame(other, event));
    if (same < 0) {
      kept.push(event);
    } else if (event.change?.keys > kept[same].change?.keys || event.change?.isUndone) {
      kept.splice(same, 1);
      kept.push(event);
    }
  }
  return kept.reverse();
}

function isSame(one, other) {
  if (one.kind !== other.kind) {
    return false;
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

/** The first word: which node it is about. */
const subject = event => event.text.split(' ', 1)[0];
