// The nodes as a ring, the messages between them, and a partition as a wall. Shape shows the role, colour the term, and
// the arc how long a node still waits for a leader.
'use strict';

const CENTRE = [380, 220];
const HEIGHT = 158;
/** From a node's middle to where its wires end. */
const NODE_RADIUS = 57;
const MIN_CUT_LENGTH = 60;
const DOT_RADIUS = { ask: 7, vote: 8, refuse: 7, append: 3, ack: 3 };

const lengthOf = ([from, to]) => Math.hypot(to[0] - from[0], to[1] - from[1]);

/** On which side of a line a point is: above or below 0, and how far. */
const sideOf = ([from, to], point) =>
  (to[0] - from[0]) * (point[1] - from[1]) - (to[1] - from[1]) * (point[0] - from[0]);

class Ring {
  /** Of each node by its name: [x, y]. */
  #places = {};
  #drawing;
  #wires = svg('g');
  #wall = svg('g');
  #nodes = svg('g');
  #messages = svg('g', { 'pointer-events': 'none' });
  #parts = new Map();
  /** Where a person began to draw a cut; null: nowhere. */
  #from = null;

  /**
   * @param onNode gets the name of a node that is clicked
   * @param onCut gets the names on one side of a line that is drawn, and the line; nothing: the wall is clicked
   */
  constructor(drawing, onNode, onCut) {
    this.#drawing = drawing;
    drawing.append(this.#wires, this.#wall, this.#nodes, this.#messages);
    NAMES.forEach(name => this.#add(name, onNode));
    this.layOut();
    this.#wall.addEventListener('click', () => onCut());
    this.#listen(onCut);
  }

  #add(name, onNode) {
    const parts = {
      timer: svg('circle', { class: 'timer', r: 41, pathLength: 100, transform: 'rotate(-90)' }),
      role: svg('text', { class: 'role' }),
      more: svg('text', { class: 'more' })
    };
    parts.node = svg(
      'g',
      { class: 'node', tabindex: 0, role: 'button' },
      svg('circle', { class: 'ground', r: 47 }),
      svg('circle', { class: 'focus', r: 50 }),
      svg('circle', { class: 'track', r: 41 }),
      parts.timer,
      svg('circle', { class: 'halo', r: 39 }),
      svg('circle', { class: 'disc', r: 32 }),
      svg('path', { class: 'cross', d: 'M-23 23 23-23' }),
      svg('text', { class: 'name', y: 1 }),
      parts.role,
      parts.more
    );
    say(parts.node.querySelector('.name'), name);
    parts.node.addEventListener('click', () => onNode(name));
    parts.node.addEventListener('keydown', event => event.key === 'Enter' && onNode(name));
    this.#parts.set(name, parts);
    this.#nodes.append(parts.node);
  }

  /** Places the nodes for the width of the window. */
  layOut() {
    const width = NARROW.matches ? 138 : 172;
    set(this.#drawing, { viewBox: NARROW.matches ? '192 14 376 420' : '0 4 760 430' });
    NAMES.forEach((name, i) => {
      const angle = ((i * 72 - 90) * Math.PI) / 180;
      const [x, y] = [CENTRE[0] + width * Math.cos(angle), CENTRE[1] + HEIGHT * Math.sin(angle)];
      this.#places[name] = [x, y];
      const parts = this.#parts.get(name);
      set(parts.node, { transform: `translate(${x} ${y})` });
      const isRight = x > CENTRE[0] - 1;
      const isBelow = NARROW.matches || y > CENTRE[1] + 90;
      const [textX, textY, anchor] = isBelow ? [0, 59, 'middle'] : isRight ? [58, -3, 'start'] : [-58, -3, 'end'];
      set(parts.role, { x: textX, y: textY, 'text-anchor': anchor });
      set(parts.more, { x: textX, y: textY + 16, 'text-anchor': anchor });
    });
  }

  /** @param now the moment to draw, a part of a millisecond after world.now */
  draw(world, now) {
    world.nodes.forEach(node => this.#drawNode(world, node, now));
    this.#wires.replaceChildren(...world.nodes.flatMap(node => this.#wiresOf(world, node)));
    const line = world.side.length === 0 ? null : world.line ?? this.#lineBetween(world.side);
    if (!this.#from) {
      this.#wall.replaceChildren(...(line ? this.#wallOn(line) : []));
    }
    const wallFor = ({ from, to }) => world.isParted(from, to) && line;
    const dots = world.messages.map(message => this.#dot(message, now, wallFor(message)));
    this.#messages.replaceChildren(...dots.filter(dot => dot));
  }

  #drawNode(world, node, now) {
    const { node: group, timer, role, more } = this.#parts.get(node.id);
    const left = Math.max(0, Math.min(100, ((node.left - (now - world.now)) / node.span) * 100));
    set(group, {
      class: `node ${node.role} ${termClass(node.term)}`,
      'aria-label': `${node.id}, ${node.role}, term ${node.term}. Press Enter to ${node.up ? 'stop' : 'start'} it.`
    });
    set(timer, { 'stroke-dasharray': `${left.toFixed(1)} 100` });
    say(role, node.up ? `${node.role}, term ${node.term}` : 'stopped');
    say(more, this.#moreOf(world, node));
  }

  #moreOf(world, node) {
    if (!node.up) {
      return 'click to start';
    }
    if (node.role === 'leader') {
      const reached = world.reachedBy(node.id).length;
      return `reaches ${reached} of 5${reached < MAJORITY ? ', too few' : ''}`;
    }
    if (node.role === 'candidate') {
      return `${node.votes.length} of 3 ${node.isAskingFirst ? 'would vote' : 'votes'}`;
    }
    return node.vote ? `voted for n${node.vote}` : 'no vote yet';
  }

  #wiresOf(world, node) {
    if (!node.up || node.role === 'follower') {
      return [];
    }
    const [x1, y1] = this.#places[node.id];
    return NAMES.filter(name => name !== node.id && !world.isParted(name, node.id)).map(name => {
      const [x2, y2] = this.#places[name];
      return svg('line', { class: `wire ${world.node(name).up ? 'live' : ''}`, x1, y1, x2, y2 });
    });
  }

  // ---- Messages ----

  /** @param wall where the message ends; false: it arrives */
  #dot(message, now, wall) {
    const way = [this.#places[message.from], this.#places[message.to]];
    const [from, to] = way;
    const edge = NODE_RADIUS / lengthOf(way);
    const done = Math.min(1, (now - message.at) / (message.due - message.at));
    const part = edge + (1 - 2 * edge) * done;
    if (wall) {
      const [before, after] = way.map(point => sideOf(wall, point));
      if (part > before / (before - after) - 12 / lengthOf(way)) {
        return null;
      }
    }
    const [x, y] = [from[0] + (to[0] - from[0]) * part, from[1] + (to[1] - from[1]) * part];
    const attributes = { class: termClass(message.term), transform: `translate(${x.toFixed(1)} ${y.toFixed(1)})` };
    return svg('g', attributes, ...this.#marksOf(message));
  }

  /** Entries travel as the cells that they become in the log. */
  #marksOf({ kind, entries }) {
    if (kind === 'snapshot') {
      return [
        svg('rect', { class: 'msg append', x: -13, y: -10, width: 26, height: 20 }),
        svg('path', { class: 'lines', d: 'M-8-4H8M-8 0H8M-8 4H3' })
      ];
    }
    const newest = entries.slice(-3);
    if (newest.length > 0) {
      return newest.map((term, i) =>
        svg('rect', {
          class: `msg append ${termClass(term)}`,
          x: i * 11 - newest.length * 5.5,
          y: -8,
          width: 9,
          height: 16
        })
      );
    }
    return [svg('circle', { class: `msg ${kind === 'append' ? 'ack' : kind}`, r: DOT_RADIUS[kind] })];
  }

  // ---- The wall ----

  /** A line halfway between the nodes of one side and the others. */
  #lineBetween(side) {
    const middleOf = names =>
      [0, 1].map(axis => names.reduce((sum, name) => sum + this.#places[name][axis], 0) / names.length);
    const one = middleOf(side);
    const other = middleOf(NAMES.filter(name => !side.includes(name)));
    const middle = [(one[0] + other[0]) / 2, (one[1] + other[1]) / 2];
    return [middle, [middle[0] - (one[1] - other[1]), middle[1] + one[0] - other[0]]];
  }

  /** Two courses of bricks, laid across the ring. */
  #wallOn(line) {
    const [from, to] = line;
    const length = lengthOf(line);
    const [dx, dy] = [(to[0] - from[0]) / length, (to[1] - from[1]) / length];
    const toMiddle = (CENTRE[0] - from[0]) * dx + (CENTRE[1] - from[1]) * dy;
    const middle = [from[0] + dx * toMiddle, from[1] + dy * toMiddle];
    const reach = Math.sqrt(Math.max(90 ** 2, 200 ** 2 - lengthOf([CENTRE, middle]) ** 2));
    const ends = {
      x1: middle[0] - dx * reach,
      y1: middle[1] - dy * reach,
      x2: middle[0] + dx * reach,
      y2: middle[1] + dy * reach
    };
    const courses = [-1, 1].map(course =>
      svg('line', {
        class: 'wall',
        ...ends,
        transform: `translate(${-dy * 3.7 * course} ${dx * 3.7 * course})`,
        'stroke-dashoffset': 4 * course
      })
    );
    return [svg('line', { class: 'wall-ground', ...ends }), ...courses];
  }

  /** A cut is drawn by dragging across the ring. */
  #listen(onCut) {
    this.#drawing.addEventListener('pointerdown', event => {
      if (!event.target.closest('.node, .wall, .wall-ground')) {
        this.#from = this.#pointAt(event);
      }
    });
    addEventListener('pointermove', event => {
      if (this.#from) {
        const [[x1, y1], [x2, y2]] = [this.#from, this.#pointAt(event)];
        this.#wall.replaceChildren(svg('line', { class: 'draft', x1, y1, x2, y2 }));
      }
    });
    addEventListener('pointerup', event => {
      if (this.#from) {
        const line = [this.#from, this.#pointAt(event)];
        const side = NAMES.filter(name => sideOf(line, this.#places[name]) > 0);
        this.#endDraft();
        if (lengthOf(line) > MIN_CUT_LENGTH && side.length % NAMES.length > 0) {
          onCut(side, line);
        }
      }
    });
    addEventListener('pointercancel', () => this.#endDraft());
  }

  #endDraft() {
    this.#from = null;
    this.#wall.replaceChildren();
  }

  #pointAt(event) {
    const point = new DOMPoint(event.clientX, event.clientY);
    const { x, y } = point.matrixTransform(this.#drawing.getScreenCTM().inverse());
    return [x, y];
  }
}
