// The nodes as a ring: shape shows the role, colour the term, the arc how long a node still waits
// for its leader.

import { set, svg, say, termClass } from './svg.js';
import { clock } from './words.js';

const NARROW = matchMedia('(max-width: 640px)');

/** Positions for up to three nodes; more are placed on an ellipse. */
const PLACES = [
  [],
  [[240, 180]],
  [[114, 180], [366, 180]],
  [[240, 76], [366, 284], [114, 284]]
];

function placesOf(size) {
  return PLACES[size] ?? [...Array(size).keys()].map(i => {
    const angle = (i / size - 0.25) * 2 * Math.PI;
    return [240 + 165 * Math.cos(angle), 205 + 150 * Math.sin(angle)];
  });
}

export class Ring {
  /** Of each node by its name: [x, y]. */
  places = {};
  #picture;
  #drawing;
  #wires = svg('g');
  #wall = svg('g');
  #nodes = svg('g');
  messages = svg('g', { 'pointer-events': 'none' });
  #parts = new Map();
  #cutSince = 0;

  /**
   * @param onNode gets the name of a node that is clicked
   */
  constructor(drawing, onNode) {
    this.#drawing = drawing;
    drawing.append(this.#wires, this.#wall, this.#nodes, this.messages);
    drawing.addEventListener('click', event => {
      const node = event.target.closest('.node');
      if (node) {
        onNode(node.dataset.node);
      }
    });
  }

  draw(picture) {
    this.#picture = picture;
    const names = picture.nodes.map(node => node.name);
    if (names.join() !== Object.keys(this.places).join()) {
      this.#place(names);
    }
    const small = names.length <= 3;
    set(this.#drawing, {
      viewBox: small ? (NARROW.matches ? '56 22 372 350' : '20 22 440 346') : '-20 0 520 450'
    });
    picture.nodes.forEach(node => this.#drawNode(node));
    this.#drawWires();
    this.#drawWall();
  }

  #place(names) {
    const places = placesOf(names.length);
    this.places = Object.fromEntries(names.map((name, i) => [name, places[i]]));
    this.#parts.clear();
    this.#nodes.replaceChildren(...names.map(name => this.#makeNode(name)));
    const pairs = names.flatMap((a, i) => names.slice(i + 1).map(b => [a, b]));
    this.#wires.replaceChildren(...pairs.flatMap(([a, b]) => this.#makeWire(a, b)));
  }

  #makeNode(name) {
    const [x, y] = this.places[name];
    const isTop = y < 100;
    const [dx, dy, anchor] = isTop ? [58, -4, 'start'] : [0, 62, 'middle'];
    const text = (kind, down) =>
      svg('text', { class: kind, x: dx, y: dy + down, 'text-anchor': anchor });
    const parts = {
      timer: svg('circle', { class: 'timer', r: 41, pathLength: 100, transform: 'rotate(-90)' }),
      role: text('role', 0),
      more: text('more', 16)
    };
    parts.group = svg('g', { 'data-node': name, transform: `translate(${x} ${y})` },
      svg('circle', { class: 'ground', r: 50 }),
      svg('circle', { class: 'track', r: 41 }),
      parts.timer,
      svg('circle', { class: 'halo', r: 39 }),
      svg('circle', { class: 'disc', r: 32 }),
      svg('path', { class: 'cross', d: 'M-23 23 23-23' }),
      svg('text', { class: 'name', y: 1 }, name),
      parts.role,
      parts.more);
    this.#parts.set(name, parts);
    return parts.group;
  }

  #makeWire(a, b) {
    const [x, y] = this.places[a];
    const [u, v] = this.places[b];
    const away = (x + u) / 2 - 240;
    const isFlat = Math.abs(away) < 20;
    const line = svg('line', { x1: x, y1: y, x2: u, y2: v });
    const label = svg('text', {   // on the outer side, where no message passes
      class: `wire-label ${isFlat ? '' : away > 0 ? 'right' : 'left'}`,
      x: (x + u) / 2 + (isFlat ? 0 : Math.sign(away) * 14),
      y: (y + v) / 2 + (isFlat ? 20 : -4)
    });
    this.#parts.set(`${a}-${b}`, { line, label, ends: [a, b] });
    return [line, label];
  }

  #drawNode(node) {
    const { group, timer, role, more } = this.#parts.get(node.name);
    set(group, { class: `node ${node.role} ${termClass(node.term)}` });
    say(role, node.label);
    say(more, node.more);
    const raft = node.view.isLive ? node.view.report.raft : null;
    const left = raft ? Math.max(0, 100 - 100 * raft.heardMillis / raft.electionTimeoutMillis) : 0;
    set(timer, { 'stroke-dasharray': `${left.toFixed(0)} 100` });
  }

  #drawWires() {
    const nodes = Object.fromEntries(this.#picture.nodes.map(node => [node.name, node]));
    for (const { line, label, ends } of this.#parts.values()) {
      if (line) {
        const [a, b] = ends.map(name => nodes[name]);
        const isCut = this.isCut(a.name, b.name);
        const isLive = !isCut && a.isRunning && b.isRunning;
        set(line, { class: `wire ${isCut ? 'cut' : isLive ? 'live' : ''}` });
        const follower = a.isLeader ? b : b.isLeader ? a : null;
        const millis = isLive && follower ? follower.member.roundTripMillis : -1;
        say(label, millis < 0 ? '' : `${millis.toFixed(1)} ms`);
      }
    }
  }

  isCut(a, b) {
    const { cutOff } = this.#picture;
    return cutOff.includes(a) !== cutOff.includes(b);
  }

  /** Bricks halfway between those that the leader reaches and the others. */
  #drawWall() {
    const { cutOff, nodes } = this.#picture;
    if (cutOff.length === 0) {
      this.#cutSince = 0;
      this.#wall.replaceChildren();
      return;
    }
    if (this.#cutSince === 0) {
      this.#cutSince = Date.now();
      const others = nodes.map(node => node.name).filter(name => !cutOff.includes(name));
      this.#wall.replaceChildren(...this.#makeWall(this.#middle(cutOff), this.#middle(others)));
    }
  }

  #middle(names) {
    return [0, 1].map(i => names.reduce((sum, name) => sum + this.places[name][i], 0) / names.length);
  }

  #makeWall(a, b) {
    const [x, y] = [0, 1].map(i => a[i] * 0.56 + b[i] * 0.44);
    const length = Math.hypot(a[0] - b[0], a[1] - b[1]);
    const up = a[0] > b[0] ? -1 : 1;   // the label stands at the upper end
    const dx = up * (b[1] - a[1]) / length;
    const dy = up * (a[0] - b[0]) / length;
    const isFlat = Math.abs(dy) < 0.2;
    const isLeft = x + dx * 128 < 240;
    // The label is beside the upper end, or above it if there is no space.
    const [anchor, right, down] = isFlat ? ['end', 0, -12] : isLeft ? ['middle', 0, -8] : ['start', 10, 4];
    const ends = { x1: x - dx * 128, y1: y - dy * 128, x2: x + dx * 128, y2: y + dy * 128 };
    const course = side => svg('line', {
      class: 'wall', ...ends, 'stroke-dashoffset': 4 * side,
      transform: `translate(${-dy * 3.7 * side} ${dx * 3.7 * side})`
    });
    return [
      svg('line', { class: 'wall-ground', ...ends }), course(-1), course(1),
      svg('text', {
        class: 'wall-label', 'text-anchor': anchor, x: ends.x2 + right, y: ends.y2 + down
      }, `since ${clock(this.#cutSince, false)}`)
    ];
  }
}
