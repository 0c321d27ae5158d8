// Up to the last two days: one time and one cursor for all charts. The first strip shows the leader; a gap
// is time without a leader.

import { dateOf, timeOf } from './data/elements.js';
import { ALARMS } from './events.js';
import { SECONDS } from './history.js';
import { say, set, svg, termClass } from './svg.js';
import { clock, count, entries, tenths } from './words.js';

const MEGABYTE = 1024 * 1024;
const MIN_SPAN_SECONDS = 10;
const MAX_SPAN_SECONDS = 48 * 3600;
const KEY_POINTS = { ArrowLeft: -5, ArrowRight: 5, PageUp: -60, PageDown: 60, Home: -SECONDS, End: SECONDS };
const LABEL_SECONDS = [5, 10, 30, ...[1, 2, 5, 10, 30, 60, 120, 180, 360, 720, 1440].map(minutes => minutes * 60)];
const LABEL_PIXELS = 80;

/** All of CHARTS fit into the first screen of a window that is 900 pixels high. */
const ROW_PIXELS = 64;
const NARROW_ROW_PIXELS = 96;

/** A shorter drag is a click. */
const DRAG_PIXELS = 5;

/** Above this top, a latency chart is logarithmic, so that one stall does not flatten the rest. */
const LINEAR_MILLIS = 100;
const LOG_FLOOR_MILLIS = 0.1;

/** series: the first is drawn strongest. least: the top of a chart is never lower. axisUnit: if tell writes the unit. */
export const CHARTS = [
  { name: 'Commands', what: 'all nodes that answer', unit: '/s', series: ['commands'], least: 10 },
  { name: 'Writes', unit: '/s', series: ['writes'], least: 10 },
  { name: 'Errors', what: 'busiest node', unit: '/s', series: ['errors'], least: 10 },
  { name: 'Read latency', what: 'p99', unit: 'ms', series: ['readP99Millis'], least: 5, tell: tenths },
  { name: 'Write latency', what: 'p99 · p50', unit: 'ms', series: ['writeP99Millis', 'writeP50Millis'], least: 5, tell: tenths },
  { name: 'Fsync latency', what: 'p99', unit: 'ms', series: ['syncP99Millis'], least: 5, tell: tenths },
  { name: 'CPU time', what: 'of one core', unit: '%', series: ['cpuPercent'], least: 10 },
  { name: 'Replication lag', axisUnit: 'entries', series: ['behind'], least: 10, tell: entries }
];
export const MORE_CHARTS = [
  { name: 'Apply queue', axisUnit: 'entries', series: ['applyQueue'], least: 10, tell: entries },
  { name: 'Memory', unit: 'MB', series: ['memoryBytes'], least: 10, divisor: MEGABYTE, tell: tenths },
  { name: 'Disk used', unit: 'MB', series: ['diskBytes'], least: 10, divisor: MEGABYTE, tell: tenths },
  { name: 'History', unit: 'MB', series: ['historyBytes'], least: 10, divisor: MEGABYTE, tell: tenths }
];
export const CACHE_CHARTS = [
  { name: 'Size', unit: 'MB', series: ['cacheBytes'], least: 1, divisor: MEGABYTE, tell: tenths },
  { name: 'Hits · misses', what: 'busiest node', unit: '/s', series: ['cacheHits', 'cacheMisses'], least: 10 }
];

/** Kinds of events that explain a bend in many lines. The others are in the list only. */
const MARKED = ['started', 'elected', 'voters', 'snapshot', 'admin', ...ALARMS];

export class Charts {
  #drawing;
  #time;
  #history;
  #charts;
  /** The second that the values are of; null: now. */
  #chosen = null;
  #interval;
  /** What the lines were drawn for. */
  #drawn = '';
  /** The seconds of the first and the last point, and between two points. */
  #begin = 0;
  #end = 0;
  #step = 1;
  /** The second at which a drag has begun; null if there is none. */
  #dragged = null;
  #shade = svg('rect', { class: 'chosen', y: 24 });
  #events = [];
  /** The values of now, as the header shows them. The lines end a second earlier, when all nodes have reported. */
  #load;
  #frame = null;
  #values = [];
  #lines = svg('g');
  #cursor = svg('line', { class: 'cursor', y1: 0 });
  #figures = svg('g');

  /**
   * @param drawing an SVG that can have the focus
   * @param time shows the time of the displayed values
   */
  constructor(drawing, charts, time, history, interval) {
    this.#interval = interval;
    this.#drawing = drawing;
    this.#charts = charts;
    this.#time = time;
    this.#history = history;
    drawing.append(this.#shade, this.#lines, this.#cursor, this.#figures);
    drawing.addEventListener('pointerdown', event => {
      this.#dragged = event.button === 0 ? this.#secondAt(event) : null;
      drawing.setPointerCapture(event.pointerId);
    });
    drawing.addEventListener('pointerup', event => {
      const second = this.#secondAt(event);
      if (this.#dragged !== null && Math.abs(this.#x(second) - this.#x(this.#dragged)) >= DRAG_PIXELS) {
        this.#chooseInterval(Math.min(second, this.#dragged), Math.max(second, this.#dragged));
      }
    });
    drawing.addEventListener('lostpointercapture', () => { this.#dragged = null; });
    drawing.addEventListener('pointermove', event => this.choose(this.#secondAt(event)));
    drawing.addEventListener('pointerleave', () => this.choose(null));
    drawing.addEventListener('keydown', event => {
      const second = this.#pointOf(this.#chosen ?? this.#end);
      if (event.key === 'Enter') {
        this.#chooseInterval(second - 5 * this.#step, second + 5 * this.#step);
      } else if (KEY_POINTS[event.key]) {
        event.preventDefault();
        this.choose(second + KEY_POINTS[event.key] * this.#step);
      }
    });
    new ResizeObserver(() => this.#drawLines()).observe(drawing);
  }

  show(charts) {
    this.#charts = charts;
    this.#drawLines();
  }

  /** Shows the values of a second since 1970; null: those of now. */
  choose(second) {
    this.#chosen = second;
    this.#drawCursor();
  }

  #chooseInterval(from, until) {
    this.#interval.choose(this.#pointOf(from), this.#pointOf(until) + this.#step - 1);
  }

  /** The first second of the point that covers a second, or of the nearest one. */
  #pointOf(second) {
    return Math.max(this.#begin, Math.min(this.#end, Math.floor(second / this.#step) * this.#step));
  }

  #secondAt(event) {
    const { left, width } = this.#frame;
    const x = event.clientX - this.#drawing.getBoundingClientRect().left - left;
    return this.#begin + x / width * (this.#end + this.#step - this.#begin);
  }

  /** Draws the lines if there is something new: once a second. */
  draw(events, load) {
    this.#events = events;
    this.#load = load;
    const wanted = JSON.stringify([this.#history.end(), this.#interval]);
    if (wanted !== this.#drawn) {
      this.#drawn = wanted;
      this.#drawLines();
    } else {
      this.#drawCursor();
    }
  }

  /** Sets the time that the charts cover. It begins no earlier than the samples. A chosen interval has a margin on both sides. */
  #fitTime() {
    const { span, chosen } = this.#interval;
    const [first, oldest, now] = [this.#history.first(!chosen), this.#history.begin(), this.#history.end()];
    const margin = chosen && Math.max(chosen.from - 30 < oldest ? 300 : 30, (chosen.until - chosen.from) / 4);
    const end = chosen ? Math.min(now, chosen.until + margin) : now;
    const wanted = chosen ? Math.max(end - MAX_SPAN_SECONDS, Math.min(end, chosen.from) - margin) : end - (span || SECONDS) + 1;
    const begin = Math.min(end - MIN_SPAN_SECONDS, Math.max(wanted, chosen || span ? first : oldest));
    const hasSeconds = end >= oldest && (chosen ? Math.max(chosen.from, first) >= oldest : span === 0 || first === oldest);
    this.#step = hasSeconds ? 1 : 60 * Math.ceil((end - begin) / 60 / SECONDS);
    [this.#begin, this.#end] = [begin, end].map(second => Math.floor(second / this.#step) * this.#step);
  }

  /** The time that the charts cover, and a note if their samples begin later than that. */
  caption() {
    const { span, chosen } = this.#interval;
    const isShort = !chosen && this.#history.end() > 0 && this.#end + this.#step - this.#begin < (span || SECONDS) - 2 * this.#step;
    return {
      title: chosen ? 'Chosen interval' : span > 3600 ? `Last ${span / 3600} hours` : span ? 'Last hour' : 'Last 15 minutes',
      note: isShort ? `recorded since ${timeOf(Math.max(this.#begin, this.#history.first(true)) * 1000)}` : ''
    };
  }

  #drawLines() {
    this.#fitTime();
    const full = this.#drawing.clientWidth || 900;
    const isNarrow = full < 600;
    const left = isNarrow ? 0 : 184;
    const right = isNarrow ? 0 : 108;
    const charts = this.#charts;
    const rowHeight = isNarrow ? NARROW_ROW_PIXELS : ROW_PIXELS;
    this.#frame = {
      isNarrow, left, width: full - left - right, full, rowHeight, charts,
      height: 34 + charts.length * rowHeight + 20
    };
    set(this.#drawing, { height: this.#frame.height });
    const seconds = Array.from({ length: (this.#end - this.#begin) / this.#step + 1 }, (_, i) => this.#history.at(this.#begin + i * this.#step, this.#step));
    this.#lines.replaceChildren(
      ...this.#drawEvents(), ...this.#drawLeaders(seconds),
      ...charts.flatMap((chart, i) => this.#drawChart(chart, i, seconds)),
      ...this.#drawTimes());
    this.#drawCursor();
  }

  #x(second) {
    const share = (second - this.#begin) / (this.#end + this.#step - this.#begin);
    return this.#frame.left + Math.max(0, Math.min(1, share)) * this.#frame.width;
  }

  #xOfPoint(point) {
    return this.#x(this.#begin + point * this.#step);
  }

  #drawEvents() {
    return this.#events.map(({ kind, atMillis }) => ({ kind, second: atMillis / 1000 }))
      .filter(({ kind, second }) => MARKED.includes(kind) && second >= this.#begin && second < this.#end + this.#step)
      .map(({ kind, second }) => svg('line', {
        class: ALARMS.includes(kind) ? 'mark alarm' : 'mark', x1: this.#x(second), x2: this.#x(second), y1: 24, y2: this.#frame.height - 18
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
      const x = this.#xOfPoint(start);
      const width = Math.max(1, this.#xOfPoint(end) - x);
      const strip = svg('rect', { class: `band ${termClass(term)}`, x, y: 4, width, height: 18 });
      return width < 90 ? [strip]
        : [strip, svg('text', { class: `led ${termClass(term)}`, x: x + 7, y: 17 }, `${leader}, term ${term}`)];
    }));
  }

  #drawChart(chart, row, seconds) {
    const { left, width, rowHeight, isNarrow } = this.#frame;
    const base = 34 + (row + 1) * rowHeight - 6;
    const height = rowHeight - (isNarrow ? 42 : 14);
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
          : `${isDown ? 'L' : 'M'}${this.#xOfPoint(i).toFixed(1)} ${(base - share(value) * height).toFixed(1)}H${this.#xOfPoint(i + 1).toFixed(1)}`;
        isDown = value >= 0;
        return step;
      }).join('');
    };
    const ceiling = base - height;
    const scale = `${count(top)} ${chart.axisUnit ?? chart.unit}`;
    const names = isNarrow
      ? [
        svg('text', { class: 'dim', x: 0, y: ceiling - 19 }, `${chart.name}${chart.what ? `: ${chart.what}` : ''}`),
        svg('text', { class: 'faint', x: 0, y: ceiling - 4 }, `0 to ${scale}${isLog ? ', log scale' : ''}`)
      ]
      : [
        svg('text', { class: 'dim', x: 0, y: ceiling + 24 }, chart.name),
        svg('text', { class: 'faint', x: 0, y: ceiling + 39 }, what),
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
    const every = LABEL_SECONDS.find(seconds => seconds >= this.#step && seconds / (this.#end + this.#step - this.#begin) * this.#frame.width >= LABEL_PIXELS);
    const stride = Math.min(60, every ?? 60);
    const marks = [];
    for (let second = Math.ceil(this.#begin / stride) * stride; second <= this.#end; second += stride) {
      const time = new Date(second * 1000);
      const ofDay = (time.getHours() * 60 + time.getMinutes()) * 60 + time.getSeconds();
      const x = this.#x(second);
      if (ofDay % every === 0 && x > 30 && x < this.#frame.full - 30) {
        marks.push(svg('text', { class: 'dim middle', x, y: this.#frame.height - 2 }, ofDay === 0 ? dateOf(time) : clock(time, every < 60)));
      }
    }
    return marks;
  }

  #drawCursor() {
    if (!this.#frame) {
      return;
    }
    const { isNarrow, left, width, full, rowHeight, height, charts } = this.#frame;
    const second = this.#pointOf(this.#chosen ?? this.#end);
    const x = this.#x(second + this.#step / 2);
    const { chosen } = this.#interval;
    const [one, other] = (this.#dragged !== null ? [this.#dragged, this.#chosen ?? this.#dragged] : chosen ? [chosen.from, chosen.until + 1] : [0, 0]).map(each => this.#x(each));
    set(this.#shade, { x: Math.min(one, other), width: Math.abs(one - other), height: height - 42 });
    set(this.#cursor, { x1: x, x2: x, y2: height - 18 });
    const isNow = this.#chosen === null && !chosen;
    const values = isNow ? this.#load : this.#history.at(second, this.#step);
    const told = charts.map(({ series, unit = '', divisor = 1, tell = count }) => series
      .map(name => (values?.[name] >= 0 ? tell(values[name] / divisor) : '–')).join(' · ') + (unit && ` ${unit}`));
    const texts = isNarrow ? told : [values ? values.leader ?? 'none' : '–', ...told];
    if (this.#values.length !== texts.length) {
      this.#figures.replaceChildren(...texts.map(() => svg('text', {})));
      this.#values = texts;
    }
    texts.forEach((text, i) => {
      const row = isNarrow ? i : i - 1;
      const base = 34 + (row + 1) * rowHeight - 6;
      const y = isNarrow ? base - rowHeight + 23 : row < 0 ? 17 : base - 4;
      const figure = this.#figures.children[i];
      set(figure, { class: isNarrow ? 'value right' : 'value', x: isNarrow ? full : left + width + 10, y });
      say(figure, text);
    });
    const time = timeOf(second * 1000);
    say(this.#time, isNow ? 'values: now' : this.#step > 1 ? `values: peak of ${this.#step / 60} min from ${time.slice(0, -3)}` : `values: ${time}`);
    set(this.#drawing, {
      'aria-valuemin': 0, 'aria-valuemax': this.#end - this.#begin,
      'aria-valuenow': second - this.#begin, 'aria-valuetext': time
    });
  }
}

/** The next of 1, 2, 5, 10, 20 and so on. */
function niceTop(value) {
  const power = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 5, 10].map(step => step * power).find(top => top >= value);
}
