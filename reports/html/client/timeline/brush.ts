/** The shapes of the history view. Color shows the operation type; shape shows the outcome. */
import type { Color } from '../../../colors.ts';
import type { outcomes } from '../../../operations/columns.ts';
import { truncate } from '../../../plots/annotations.ts';
import { type Appearance, colour, smallFont } from '../../../plots/appearance.ts';
import type { CanvasContext, PageElement } from '../dom.ts';

export interface Box {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

/** A bar narrower than this many pixels has no room for an outline. */
const minOutlined = 5;

export class Brush {
  readonly context: CanvasContext;
  readonly #look: Appearance;
  readonly #styles = new Map<string, string>();
  #fill = '';

  /** Clears a canvas and gives it a size in CSS pixels. `ratio` is the number of device pixels per CSS pixel. */
  constructor(canvas: PageElement, size: Pick<Box, 'width' | 'height'>, ratio: number, look: Appearance) {
    canvas.setAttribute('width', String(Math.round(size.width * ratio)));
    canvas.setAttribute('height', String(Math.round(size.height * ratio)));
    canvas.style.setProperty('height', `${size.height}px`);
    this.context = canvas.getContext?.('2d') as CanvasContext;
    this.context.scale(ratio, ratio);
    this.context.font = smallFont(look);
    this.context.textBaseline = 'middle';
    this.#look = look;
  }

  rectangle({ left, top, width, height }: Box, name: Color, alpha = 1): void {
    this.#setFill(name, alpha);
    this.context.fillRect(left, top, width, height);
  }

  outline({ left, top, width, height }: Box, name: Color, dashes: readonly number[] = []): void {
    this.#setStroke(name, dashes);
    this.context.strokeRect(left + 0.5, top + 0.5, width - 1, height - 1);
  }

  /** Draws a frame around a bar. */
  frame({ left, top, width, height }: Box, name: Color, margin: number = 2.5): void {
    this.outline(
      { left: left - margin, top: top - margin, width: width + 2 * margin, height: height + 2 * margin },
      name,
    );
  }

  /** Draws an ok operation as a solid bar, a failed one as a thin bar, and an indeterminate one as a hollow bar. */
  bar(box: Box, outcome: (typeof outcomes)[number], name: Color): void {
    const third = box.height / 3;
    if (outcome === 'ok') return this.rectangle(box, name);
    this.rectangle(box, 'card');
    if (outcome === 'fail') return this.rectangle({ ...box, top: box.top + third, height: third }, name);
    if (box.width >= minOutlined) return this.outline(box, name, [3, 2]);
    this.rectangle({ ...box, height: third }, name);
    this.rectangle({ ...box, top: box.top + 2 * third, height: third }, name);
  }

  /** Draws the triangle of an impossible or a stale operation, as in the latency plot. */
  flag(x: number, y: number, isImpossible: boolean): void {
    const corners = [
      [x - 4.5, y - 4],
      [x + 4.5, y - 4],
      [x, y + 4],
    ] as const;
    this.#polygon(corners, isImpossible ? 'bad' : 'card', isImpossible ? 'card' : 'ink');
  }

  /** Draws a linearization point. */
  point(x: number, y: number, radius: number): void {
    this.#polygon(
      [
        [x - radius, y],
        [x, y - radius],
        [x + radius, y],
        [x, y + radius],
      ],
      'ink',
      'card',
    );
  }

  /** Writes a text if at least half of it fits into `maxWidth`. Returns whether it did. */
  text(text: string, x: number, y: number, name: Color, maxWidth: number = Infinity): boolean {
    // Cut a long text before measuring it. No character is narrower than 3 pixels, so no more than `limit` characters
    // can fit.
    const limit = Math.floor(maxWidth / 3);
    const fitting = truncate(
      this.context,
      text.length > limit ? `${text.slice(0, Math.max(0, limit))}…` : text,
      maxWidth,
    ).replace(/^…$/, '');
    this.#setFill(name, 1);
    this.context.fillText(fitting, x, y);
    return fitting !== '';
  }

  width(text: string): number {
    return this.context.measureText(text).width;
  }

  #polygon(corners: readonly (readonly [number, number])[], fill: Color, stroke: Color): void {
    const { context } = this;
    context.beginPath();
    for (const [x, y] of corners) context.lineTo(x, y);
    context.closePath();
    this.#setFill(fill, 1);
    this.#setStroke(stroke, []);
    context.fill();
    context.stroke();
  }

  #setFill(name: Color, alpha: number): void {
    const style = alpha === 1 ? this.#style(name) : colour(this.#look, name, alpha);
    // Set the style only if it has changed, because the canvas takes longer to parse a style than to draw a bar.
    if (style !== this.#fill) this.context.fillStyle = this.#fill = style;
  }

  #setStroke(name: Color, dashes: readonly number[]): void {
    this.context.strokeStyle = this.#style(name);
    this.context.setLineDash(dashes);
  }

  #style(name: Color): string {
    if (!this.#styles.has(name)) this.#styles.set(name, colour(this.#look, name));
    return this.#styles.get(name) as string;
  }
}
