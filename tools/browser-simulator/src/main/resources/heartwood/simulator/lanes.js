// The logs, one row a node. A solid cell is committed, a hollow one only stored; its colour shows the term.
'use strict';

const CELL_HEIGHT = 25;
/** The width of the columns before the cells in a wide window. */
const NAMES_WIDTH = 272;
const WIDE_SNAPSHOT = 130;

class Lanes {
  #element;
  /** What was drawn last: most frames change nothing here. */
  #drawn = '';

  constructor(element) {
    this.#element = element;
  }

  draw(world) {
    const width = this.#element.clientWidth - (NARROW.matches ? 0 : NAMES_WIDTH);
    const pitch = NARROW.matches ? 38 : 54;
    const last = Math.max(...world.nodes.map(node => node.lastIndex));
    const first = Math.max(0, last - Math.floor(width / pitch));
    const state = JSON.stringify([
      width,
      world.nodes.map(({ role, base, commit, log, data }) => [role, base, commit, log, data])
    ]);
    if (state !== this.#drawn) {
      this.#drawn = state;
      this.#element.replaceChildren(
        this.#head(first, last, pitch),
        ...world.nodes.map(node => this.#lane(node, first, pitch))
      );
    }
  }

  #row(name, data, label, cells) {
    return html('div', { class: 'row' }, name, data, svg('svg', { role: 'img', 'aria-label': label }, ...cells));
  }

  #head(first, last, pitch) {
    const numbers = [];
    for (let index = first + 1; index <= last; index++) {
      numbers.push(this.#text('axis', (index - first - 0.5) * pitch - 1, 11, index));
    }
    return this.#row(html('span', {}, 'Node'), html('span', {}, 'Data'), 'Index', numbers);
  }

  #lane(node, first, pitch) {
    const data = Object.entries(node.data).map(pair => pair.join('='));
    const cells = [];
    if (node.base > first) {
      const width = (node.base - first) * pitch;
      const range = `1–${node.base}`;
      cells.push(
        this.#cell('snap', 0, width),
        this.#text('cell-text snap', width / 2, 20, width > WIDE_SNAPSHOT ? `snapshot of ${range}` : range)
      );
    }
    node.log.forEach(({ term, write }, i) => {
      const index = node.base + i + 1;
      if (index > first) {
        const x = (index - first - 1) * pitch;
        const kind = `${termClass(term)} ${index <= node.commit ? '' : 'open'}`;
        cells.push(
          this.#cell(kind, x, pitch),
          this.#text(`cell-text ${kind}`, x + pitch / 2 - 1, 20, write ?? `t${term}`)
        );
      }
    });
    return this.#row(
      html('span', {}, html('b', {}, node.id), ` ${node.role}`),
      html('code', {}, data.join(' ') || 'empty'),
      `Log of ${node.id}: ${node.lastIndex} entries, ${node.commit} committed`,
      cells
    );
  }

  #cell(kind, x, width) {
    return svg('rect', { class: `cell ${kind}`, x: x + 1, y: 3, width: width - 4, height: CELL_HEIGHT });
  }

  #text(kind, x, y, text) {
    return svg('text', { class: kind, x, y }, String(text));
  }
}
