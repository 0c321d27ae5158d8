// The cluster's health: a sentence, its cause, what to do, and four figures.

import { html, say, set } from './svg.js';
import { count, duration, tenths } from './words.js';

export class State {
  #title;
  #cause;
  #advice;
  #figures;

  constructor(title, cause, advice, figures) {
    this.#title = title;
    this.#cause = cause;
    this.#advice = advice;
    this.#figures = ['May fail', 'Writes', 'Write latency, p50 · p99 · p99.9', 'History'].map(name => {
      const value = html('span');
      const unit = html('small');
      figures.append(html('div', {}, html('dt', {}, name), html('dd', {}, value, ' ', unit)));
      return { value, unit };
    });
  }

  draw({ health, teller, nodes }, clusterName) {
    say(this.#title, health.title);
    say(this.#cause, health.cause);
    say(this.#advice, health.advice);
    const name = clusterName || 'Heartwood';
    document.title = `${name}: ${health.title.split('.')[0].toLowerCase()}${clusterName ? ' · Heartwood' : ''}`;
    if (!teller) {
      this.#figures.forEach(figure => this.#tell(figure, '–', ''));
      return;
    }
    const { load, history } = teller.report;
    const [mayFail, writes, takes, past] = this.#figures;
    const noneSpare = health.mayFail === 0;
    this.#tell(mayFail, noneSpare ? 'no node' : `${health.mayFail} ${health.mayFail === 1 ? 'node' : 'nodes'}`, '');
    set(mayFail.value, { class: noneSpare && nodes.length > 1 ? 'alarm' : '' });
    this.#tell(writes, count(load.writes), '/s');
    const { p50, p99, p999 } = load.writeMillis;
    this.#tell(takes, p50 < 0 ? 'none' : [p50, p99, p999].map(tenths).join(' · '), p50 < 0 ? '' : 'ms');
    this.#tell(past, duration(history.retentionMillis), '');
  }

  #tell(figure, value, unit) {
    say(figure.value, value);
    say(figure.unit, unit);
  }
}
