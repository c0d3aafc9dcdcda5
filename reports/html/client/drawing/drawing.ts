/** Draws the scene of an incident as SVG. All text is set through textContent. */
import type { Item, Scene } from '../../incidents/scene.ts';
import type { PageDocument, PageElement } from '../dom.ts';
import type { PlacedText, TextStyle } from './labels.ts';
import { layOut, type Picture, type PlacedArrow, type PlacedBar, type PlacedFault } from './layout.ts';
import { type Attributes, svgElement } from './svg.ts';

/** Shows `lines` in a tooltip while `element` is hovered or focused. */
export type Tooltip = (element: PageElement, lines: readonly string[]) => void;

export class Drawing {
  readonly #document: PageDocument;
  readonly #host: PageElement;
  readonly #scene: Scene;
  readonly #tooltip: Tooltip;
  readonly #widths = new Map<string, number>();

  constructor(document: PageDocument, host: PageElement, scene: Scene, tooltip: Tooltip) {
    this.#document = document;
    this.#host = host;
    this.#scene = scene;
    this.#tooltip = tooltip;
  }

  /** Draws the scene at the current width of the host element, which must be visible. */
  draw(): void {
    const width = this.#host.clientWidth;
    const svg = this.#element('svg', { role: 'group', 'aria-label': this.#scene.title });
    const ruler = this.#element('text', { visibility: 'hidden' });
    svg.append(ruler);
    this.#host.replaceChildren(svg);
    const maxWords = Number(this.#host.closest('[data-max-words]')?.dataset['maxWords'] ?? Infinity);
    const picture = layOut(this.#scene, width, (text, style) => this.#measure(ruler, text, style), maxWords);
    svg.setAttribute('width', String(width));
    svg.setAttribute('height', String(picture.height));
    svg.setAttribute('viewBox', `0 0 ${width} ${picture.height}`);
    const marked = picture.bars.filter(({ item }) => item.look === 'impossible');
    svg.replaceChildren(
      ...picture.faults.map((fault) => this.#fault(fault, picture)),
      ...this.#rules(picture),
      ...picture.bars.filter(({ item }) => item.look !== 'impossible').map((bar) => this.#bar(bar)),
      ...picture.arrows.map((arrow) => this.#arrow(arrow)),
      ...this.#breaks(picture),
      ...picture.texts.filter((text) => !isInside(text)).map((text) => this.#text(text)),
      ...marked.map((bar) => this.#bar(bar)),
      ...picture.texts.filter(isInside).map((text) => this.#text(text)),
    );
  }

  #measure(ruler: PageElement, text: string, style: TextStyle): number {
    const key = `${style} ${text}`;
    const known = this.#widths.get(key);
    if (known !== undefined) return known;
    ruler.setAttribute('class', style);
    ruler.textContent = text;
    const width = ruler.getComputedTextLength?.() ?? 0;
    this.#widths.set(key, width);
    return width;
  }

  #element(name: string, attributes: Attributes, ...children: readonly (PageElement | string)[]): PageElement {
    return svgElement(this.#document, name, attributes, ...children);
  }

  #text({ text, style, x, y, colour }: PlacedText): PageElement {
    return this.#element('text', { class: `${style} ${colour}`, x, y }, text);
  }

  #fault({ fault, left, right, lanes }: PlacedFault, { bottom }: Picture): PageElement {
    const width = Math.max(2, right - left);
    const group = this.#element('g', { class: `fault ${fault.colour}` });
    group.append(this.#element('rect', { x: left, y: 0, width, height: bottom }));
    for (const lane of lanes) {
      const hit = { x: lane.left, y: lane.top, width: Math.max(2, lane.right - lane.left), height: lane.height };
      group.append(this.#element('rect', { class: 'hit', ...hit }));
    }
    if (fault.starts) group.append(this.#element('line', { x1: left, x2: left, y1: 0, y2: bottom }));
    if (fault.ends) group.append(this.#element('line', { class: 'end', x1: right, x2: right, y1: 0, y2: bottom }));
    return group;
  }

  #rules({ lanes, left, width, bottom, ticks }: Picture): readonly PageElement[] {
    const between = lanes.slice(1).map(({ top, lane }, index) => {
      const strong = lane.kind !== lanes[index]?.lane.kind;
      return this.#element('line', { class: strong ? 'rule strong' : 'rule', x1: 0, x2: width, y1: top, y2: top });
    });
    const axis = this.#element('line', { class: 'rule strong', x1: left, x2: width, y1: bottom, y2: bottom });
    const marks = ticks.map((x) => this.#element('line', { class: 'tick', x1: x, x2: x, y1: bottom, y2: bottom + 5 }));
    return [...between, axis, ...marks];
  }

  /** Draws each axis break as two slanted strokes. */
  #breaks({ breaks, bottom }: Picture): readonly PageElement[] {
    return breaks.map(({ x }) => {
      const cut = `M${x - 6} ${bottom + 6}l6-12h6l-6 12z`;
      const edges = `M${x - 6} ${bottom + 6}l6-12M${x} ${bottom + 6}l6-12`;
      return this.#element(
        'g',
        { class: 'break' },
        this.#element('path', { class: 'cut', d: cut }),
        this.#element('path', { d: edges }),
      );
    });
  }

  #bar({ item, left, right, top, height }: PlacedBar): PageElement {
    const { look, colour, open, operation, lines } = item;
    const group = this.#element('g', {
      class: `item ${look} ${colour}${open ? ' open' : ''}`,
      tabindex: 0,
      role: 'img',
      'aria-label': lines.join('. '),
    });
    if (operation !== null) {
      group.setAttribute('data-operation', String(operation));
      group.setAttribute('data-go', String(operation));
    }
    if (look === 'impossible') group.setAttribute('data-marked', '');
    group.append(this.#element('rect', { x: left, y: top, width: right - left, height, rx: isRole(item) ? 2 : 4 }));
    if (look === 'impossible') {
      const x = Math.min((left + right) / 2, left + 13);
      const y = top + height / 2;
      group.append(this.#element('path', { class: 'cross', d: `M${x - 3.2} ${y - 3.2}l6.4 6.4m0-6.4l-6.4 6.4` }));
    }
    this.#tooltip(group, lines);
    return group;
  }

  #arrow({ arrow, path, tip, badge }: PlacedArrow): PageElement {
    const { before, after, rule, why } = arrow;
    const group = this.#element(
      'g',
      { class: `arrow ${rule === 'reads-from' ? 'from' : ''}`, tabindex: 0, role: 'img', 'aria-label': why },
      this.#element('path', { class: 'hit', d: path }),
      this.#element('path', { class: 'line', d: path }),
      this.#element('path', { class: 'tip', d: tip }),
    );
    if (badge !== null) {
      const { text, x, y, width } = badge;
      group.append(
        this.#element('rect', { x: x - width / 2 + 0.5, y: y - 7.5, width: width - 1, height: 15, rx: 7.5 }),
        this.#element('text', { class: 'badge', x, y: y + 3.5, 'text-anchor': 'middle' }, text),
      );
    }
    group.setAttribute('data-before', String(before));
    group.setAttribute('data-after', String(after));
    this.#tooltip(group, [why]);
    return group;
  }
}

const isInside = ({ colour }: PlacedText): boolean => colour.startsWith('inside');

const isRole = ({ look }: Item): boolean => look === 'role' || look === 'leads' || look === 'down';
