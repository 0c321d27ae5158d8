// The cluster's health: a sentence, its cause, what to do, and the main figures.

import { advise, html, say, set } from './svg.js';
import { count, duration, percent, size, tenths } from './words.js';

const NONE = ['–'];
const UNKNOWN = ['unknown'];

const HISTORY_LIMITS = { disk: 'disk limit', 'max-data-bytes': 'data limit', 'history-max-bytes': 'size limit', pin: 'pinned' };

/** Each function returns a value, its unit, and whether it needs attention; or null to hide the figure. */
const FIGURES = {
  'Fault tolerance': ({ health, nodes }) =>
    (nodes.length === 1 ? null : [count(health.mayFail), health.mayFail === 1 ? 'node' : 'nodes', health.mayFail === 0]),
  Keys: ({ teller: { report: { data } } }) => [count(data.keys)],
  'Hit rate since start': ({ nodes }) => {
    const counts = nodes.filter(({ view }) => view.isLive).map(({ view }) => view.report.data);
    const [hits, misses] = ['hits', 'misses'].map(name => counts.reduce((sum, data) => sum + data[name], 0));
    return hits + misses === 0 ? NONE : [percent(hits, hits + misses), '%'];
  },
  'History reaches back': ({ teller: { report: { history, atMillis } } }) => {
    const oldest = history.oldestMillis;
    const limit = HISTORY_LIMITS[history.limitedBy] ?? `limit ${duration(history.retentionMillis)}`;
    return oldest ? [duration(Math.max(1000, atMillis - oldest)), limit] : NONE;
  },
  'Free disk': ({ nodes }) => {
    const disks = nodes.filter(({ view }) => view.isLive).map(({ view }) => view.report.data);
    return disks.length === 0 ? UNKNOWN
      : [...size(Math.min(...disks.map(disk => disk.freeDiskBytes))), disks.some(disk => disk.isDiskLow)];
  },
  'Commands · writes': ({ load, nodes }) => {
    const isPartial = nodes.some(({ isRunning, view }) => isRunning && !view.isLive);
    return [`${isPartial ? '≥ ' : ''}${count(load.commands)} · ${count(load.writes)}`, '/s'];
  },
  'Write latency, p50 · p99 · p99.9': ({ load: { writeP50Millis, writeP99Millis, writeP999Millis } }) =>
    (writeP50Millis < 0 ? NONE : [[writeP50Millis, writeP99Millis, writeP999Millis].map(tenths).join(' · '), 'ms'])
};

export class State {
  #title;
  #cause;
  #advice;
  #figures;

  constructor(title, cause, advice, figures) {
    this.#title = title;
    this.#cause = cause;
    this.#advice = advice;
    this.#figures = Object.entries(FIGURES).map(([name, of]) => {
      const value = html('span');
      const unit = html('small');
      const element = figures.appendChild(html('div', {}, html('dt', {}, name), html('dd', {}, value, ' ', unit)));
      return { element, value, unit, of };
    });
  }

  draw(picture, clusterName) {
    const { health, teller } = picture;
    say(this.#title, health.title);
    say(this.#cause, health.cause);
    advise(this.#advice, health.advice);
    const name = clusterName || 'Heartwood';
    document.title = `${name}: ${health.title.split('.')[0].toLowerCase()}${clusterName ? ' · Heartwood' : ''}`;
    for (const figure of this.#figures) {
      const shown = teller ? figure.of(picture) : UNKNOWN;
      const [value, unit = '', isAlarm = false] = shown ?? NONE;
      figure.element.hidden = shown === null;
      say(figure.value, value);
      say(figure.unit, unit);
      set(figure.value, { class: isAlarm ? 'alarm' : value === UNKNOWN[0] ? 'unknown' : '' });
    }
  }
}
