// Up to the last 15 minutes: one time and one cursor for all charts. The first strip shows the leader; a gap
// is time without a leader.

import { SECONDS } from './history.js';
import { say, set, svg, termClass } from './svg.js';
import { clock, count, entries, tenths } from './words.js';

const MEGABYTE = 1024 * 1024;
/** The charts show the shortest of these spans that holds all samples. */
const SPAN_SECONDS = [60, 120, 300, 600, SECONDS];
const STEP_SECONDS = { ArrowLeft: -5, ArrowRight: 5, PageUp: -60, PageDown: 60, Home: -SECONDS, End: SECONDS };

/** Above this top, a latency chart is logarithmic, so that one stall does not flatten the rest. */
const LINEAR_MILLIS = 100;
const LOG_FLOOR_MILLIS = 0.1;

/** series: the first is drawn strongest. least: the top of a chart is never lower. axisUnit: if tell writes the unit. */
const CHARTS = [
  { name: 'Commands', what: 'busiest node', unit: '/s', series: ['commands'], least: 10 },
  { name: 'Writes', unit: '/s', series: ['writes'], least: 10 },
  { name: 'Write latency', what: 'p99 · p50', unit: 'ms', series: ['writeP99Millis', 'writeP50Millis'], least: 5, tell: tenths },
  { name: 'Fsync latency', what: 'p99', unit: 'ms', series: ['syncP99Millis'], least: 5, tell: tenths },
  { name: 'Replication lag', axisUnit: 'entries', series: ['behind'], least: 10, tell: entries }
];
const MORE_CHARTS = [
  { name: 'Apply queue', axisUnit: 'entries', series: ['applyQueue'], least: 10, tell: entries },
  { name: 'Memory', unit: 'MB', series: ['memoryBytes'], least: 10, divisor: MEGABYTE, tell: tenths },
  { name: 'Disk used', unit: 'MB', series: ['diskBytes'], least: 10, divisor: MEGABYTE, tell: tenths },
  { name: 'History', unit: 'MB', series: ['historyBytes'], least: 10, divisor: MEGABYTE, tell: tenths }
];

/** Kinds of events that explain a bend in many lines. The others are in the list only. */
const MARKED = ['started', 'elected', 'voters', 'snapshot', 'disk'];

export class Charts {
  #drawing;
  #heading;
  #time;
  #history;
  #showsAll = false;
  /** The second that the values are of; null: now. */
  #chosen = null;
  #end = 0;
  #span = SECONDS;
  #events = [];
  #frame = null;
  #values = [];
  #lines = svg('g');
  #cursor = svg('line', { class: 'cursor', y1: 0 });
  #figures = svg('g');

  /**
   * @param drawing an SVG that can have the focus
   * @param heading shows the span of time
   * @param time shows the time of the displayed values
   */
  constructor(drawing, heading, time, history) {
    this.#drawing = drawing;
    this.#heading = heading;
    this.#time = time;
    this.#history = history;
    drawing.append(this.#lines, this.#cursor, this.#figures);
    drawing.addEventListener('pointermove', event => this.choose(this.#secondAt(event)));
    drawing.addEventListener('pointerleave', () => this.choose(null));
    drawing.addEventListener('keydown', event => {
      const step = STEP_SECONDS[event.key];
      if (step) {
        event.preventDefault();
        this.choose((this.#chosen ?? this.#end) + step);
      }
    });
    new ResizeObserver(() => this.#drawLines()).observe(drawing);
  }

  toggleAll() {
    this.#showsAll = !this.#showsAll;
    this.#drawLines();
    return this.#showsAll;
  }

  /** Shows the values of a second since 1970; null: those of now. */
  choose(second) {
    const isNow = second === null || second >= this.#end;
    this.#chosen = isNow ? null : Math.max(this.#end - this.#span + 1, Math.round(second));
    this.#drawCursor();
  }

  #secondAt(event) {
    const { left, width } = this.#frame;
    const x = event.clientX - this.#drawing.getBoundingClientRect().left - left;
    return this.#end - this.#span + 1 + x / width * (this.#span - 1);
  }

  /** Draws the lines if there is something new: once a second. */
  draw(events) {
    this.#events = events;
    if (this.#history.end() !== this.#end) {
      this.#drawLines();
    }
  }

  #drawLines() {
    const end = this.#history.end();
    this.#end = end;
    const known = end - this.#history.begin();
    this.#span = SPAN_SECONDS.find(span => span > known) ?? SECONDS;
    say(this.#heading, this.#span === 60 ? 'Last minute' : `Last ${this.#span / 60} minutes`);
    const full = this.#drawing.clientWidth || 900;
    const isNarrow = full < 600;
    const left = isNarrow ? 0 : 148;
    const right = isNarrow ? 0 : 92;
    const charts = this.#showsAll ? [...CHARTS, ...MORE_CHARTS] : CHARTS;
    const rowHeight = isNarrow ? 64 : 56;
    this.#frame = {
      isNarrow, left, width: full - left - right, full, rowHeight, charts,
      height: 34 + charts.length * rowHeight + 20
    };
    set(this.#drawing, { height: this.#frame.height });
    const seconds = [...Array(this.#span)].map((_, i) => this.#history.at(end - this.#span + 1 + i));
    this.#lines.replaceChildren(
      ...this.#drawEvents(), ...this.#drawLeaders(seconds),
      ...charts.flatMap((chart, i) => this.#drawChart(chart, i, seconds)),
      ...this.#drawTimes());
    this.#drawCursor();
  }

  #x(second) {
    return this.#frame.left + second / (this.#span - 1) * this.#frame.width;
  }

  #drawEvents() {
    const begin = this.#end - this.#span + 1;
    return this.#events.filter(event => MARKED.includes(event.kind))
      .map(event => event.atMillis / 1000 - begin).filter(second => second >= 0)
      .map(second => svg('line', {
        class: 'mark', x1: this.#x(second), x2: this.#x(second), y1: 24, y2: this.#frame.height - 18
      }));
  }

  #drawLeaders(seconds) {
    const runs = [];
    seconds.forEach((second, i) => {
      const last = runs.at(-1);
      if (second?.leader && last?.end === i && last.leader === second.leader && last.term === second.term) {
        last.end = i + 1;
      } else if (second?.leader) {
        runs.push({ leader: second.leader, term: second.term, start: i, end: i + 1 });
      }
    });
    const name = this.#frame.isNarrow ? [] : [svg('text', { class: 'dim', x: 0, y: 17 }, 'Leader')];
    return name.concat(runs.flatMap(({ leader, term, start, end }) => {
      const x = this.#x(start);
      const width = Math.max(1, this.#x(Math.min(end, this.#span - 1)) - x);
      const strip = svg('rect', { class: `band ${termClass(term)}`, x, y: 4, width, height: 18 });
      return width < 90 ? [strip]
        : [strip, svg('text', { class: `led ${termClass(term)}`, x: x + 7, y: 17 }, `${leader}, term ${term}`)];
    }));
  }

  #drawChart(chart, row, seconds) {
    const { left, width, rowHeight, isNarrow } = this.#frame;
    const base = 34 + (row + 1) * rowHeight - 6;
    const height = rowHeight - (isNarrow ? 24 : 14);
    const lines = chart.series.map(name =>
      seconds.map(second => (second?.[name] === undefined ? -1 : second[name] / (chart.divisor ?? 1))));
    const top = niceTop(Math.max(chart.least, ...lines.flat()));
    const isLog = chart.unit === 'ms' && top > LINEAR_MILLIS;
    const share = value => (isLog ? Math.log1p(value / LOG_FLOOR_MILLIS) / Math.log1p(top / LOG_FLOOR_MILLIS) : value / top);
    const what = `${chart.what ?? ''}${isLog ? ', log scale' : ''}`;
    const path = values => {
      let isDown = false;
      return values.map((value, i) => {
        const step = value < 0 ? ''
          : `${isDown ? 'L' : 'M'}${this.#x(i).toFixed(1)} ${(base - share(value) * height).toFixed(1)}${isDown ? '' : 'h1'}`;
        isDown = value >= 0;
        return step;
      }).join('');
    };
    const ceiling = base - height;
    const scale = `${count(top)} ${chart.axisUnit ?? chart.unit}`;
    const names = isNarrow
      ? [
        svg('text', { class: 'dim', x: 0, y: ceiling - 5 }, `${chart.name}${what && `: ${what}`}`),
        svg('text', { class: 'faint', x: 0, y: ceiling + 12 }, scale)
      ]
      : [
        svg('text', { class: 'dim', x: 0, y: ceiling + 24 }, chart.name),
        svg('text', { class: 'faint', x: 0, y: ceiling + 38 }, what),
        svg('text', { class: 'faint right', x: left - 6, y: ceiling + 9 }, scale),
        svg('text', { class: 'faint right', x: left - 6, y: base }, '0')
      ];
    return [
      ...names,
      svg('line', { class: 'ceiling', x1: left, x2: left + width, y1: ceiling, y2: ceiling }),
      svg('line', { class: 'ground', x1: left, x2: left + width, y1: base, y2: base }),
      ...lines.map((values, i) => svg('path', { class: i ? 'line second' : 'line', d: path(values) })).reverse()
    ];
  }

  #drawTimes() {
    const begin = this.#end - this.#span + 1;
    const marks = [];
    for (let minute = Math.ceil(begin / 60); minute * 60 <= this.#end; minute++) {
      const x = this.#x(minute * 60 - begin);
      if (minute % (this.#span > 300 ? 5 : 1) === 0 && x > 20 && x < this.#frame.full - 20) {
        marks.push(svg('text', { class: 'dim middle', x, y: this.#frame.height - 2 }, clock(minute * 60000, false)));
      }
    }
    return marks;
  }

  #drawCursor() {
    if (!this.#frame) {
      return;
    }
    const { isNarrow, left, width, full, rowHeight, height, charts } = this.#frame;
    const second = this.#chosen ?? this.#end;
    const x = this.#x(second - this.#end + this.#span - 1);
    set(this.#cursor, { x1: x, x2: x, y2: height - 18 });
    const values = this.#history.at(second);
    const told = charts.map(({ series, unit = '', divisor = 1, tell = count }) => series
      .map(name => (values?.[name] === undefined ? '–' : tell(values[name] / divisor))).join(' · ') + (unit && ` ${unit}`));
    const texts = isNarrow ? told : [values?.leader ?? 'none', ...told];
    if (this.#values.length !== texts.length) {
      this.#figures.replaceChildren(...texts.map(() => svg('text', {})));
      this.#values = texts;
    }
    texts.forEach((text, i) => {
      const row = isNarrow ? i : i - 1;
      const base = 34 + (row + 1) * rowHeight - 6;
      const y = isNarrow ? base - rowHeight + 17 : row < 0 ? 17 : base - 4;
      const figure = this.#figures.children[i];
      set(figure, { class: isNarrow ? 'value right' : 'value', x: isNarrow ? full : left + width + 10, y });
      say(figure, text);
    });
    const time = clock(second * 1000);
    say(this.#time, this.#chosen === null ? 'values: now' : `values: ${time}`);
    set(this.#drawing, {
      'aria-valuemin': 0, 'aria-valuemax': this.#span - 1,
      'aria-valuenow': second - this.#end + this.#span - 1, 'aria-valuetext': time
    });
  }
}

/** The next of 1, 2, 5, 10, 20 and so on. */
function niceTop(value) {
  const power = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 5, 10].map(step => step * power).find(top => top >= value);
}
