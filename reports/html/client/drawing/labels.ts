/**
 * Places the labels of a drawing. A label is truncated or dropped if it would cover anything. Its full text remains
 * available in the tooltip of the labeled element. Labels are also dropped once the drawing has used up its words, so
 * callers place them in order of importance.
 */
import { countWords } from '../../words.ts';

/** A rectangle in pixels. */
export interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

const minDistance = 2;

/** Tracks the occupied areas of a drawing, to avoid overlaps. */
export class Occupied {
  readonly #boxes: Box[] = [];

  isFree({ left, top, right, bottom }: Box): boolean {
    return !this.#boxes.some(
      (box) => box.left < right + minDistance && left < box.right + minDistance && box.top < bottom && top < box.bottom,
    );
  }

  take(box: Box): void {
    this.#boxes.push(box);
  }
}

/** The font size in pixels of each CSS class of labels. style/drawing.ts uses the same values. */
export const sizes = {
  name: 13,
  more: 11.5,
  value: 13,
  role: 11.5,
  leader: 11.5,
  fault: 12,
  tick: 11,
  badge: 10.5,
} as const;

export type TextStyle = keyof typeof sizes;

export interface PlacedText {
  readonly text: string;
  readonly style: TextStyle;
  /** The left end of the baseline. */
  readonly x: number;
  readonly y: number;
  readonly colour: string;
}

/** Returns the width of a text in pixels. */
export type Measure = (text: string, style: TextStyle) => number;

export interface Spot {
  readonly x: number;
  readonly y: number;
  /** Which end of the text is at `x`. */
  readonly side?: 'start' | 'end';
  /** The maximum width of the text. */
  readonly maxWidth: number;
}

/** Returns the bounding box of a text. Accents and descenders need slightly more than the font size. */
export const textBox = (x: number, y: number, width: number, style: TextStyle): Box => ({
  left: x,
  right: x + width,
  top: y - sizes[style] * 0.96,
  bottom: y + sizes[style] * 0.3,
});

const minLength = 4;
/** The names of lanes and operations are placed even if no words are left. */
const essential: ReadonlySet<TextStyle> = new Set(['name', 'value']);

export class Labels {
  readonly placed: PlacedText[] = [];
  readonly #occupied: Occupied;
  readonly #measure: Measure;
  #wordsLeft: number;

  constructor(occupied: Occupied, measure: Measure, maxWords: number) {
    this.#wordsLeft = maxWords;
    this.#occupied = occupied;
    this.#measure = measure;
  }

  width(text: string, style: TextStyle): number {
    return this.#measure(text, style);
  }

  /** Whether enough words are left for the text. */
  canAfford(text: string): boolean {
    return countWords(text) <= this.#wordsLeft;
  }

  /** Deducts the words of a text, if enough are left. */
  spend(text: string): boolean {
    if (!this.canAfford(text)) return false;
    this.#wordsLeft -= countWords(text);
    return true;
  }

  /** Places the text at the first spot where all of it fits. */
  placeWhole(text: string, style: TextStyle, colour: string, spots: readonly Spot[]): boolean {
    return text !== '' && spots.some((spot) => this.#tryPlace(text, style, colour, spot));
  }

  /** Like `placeWhole`, but falls back to a truncated text. */
  place(text: string, style: TextStyle, colour: string, spots: readonly Spot[]): boolean {
    return (
      this.placeWhole(text, style, colour, spots) ||
      spots.some((spot) => this.#tryPlace(this.#truncate(text, style, spot.maxWidth), style, colour, spot))
    );
  }

  /** Places a text without checking for overlaps. This is for labels inside their own bar. */
  put(text: string, style: TextStyle, colour: string, x: number, y: number): void {
    this.#wordsLeft -= countWords(text);
    this.placed.push({ text, style, x, y, colour });
  }

  #tryPlace(text: string, style: TextStyle, colour: string, { x, y, side = 'start', maxWidth }: Spot): boolean {
    const width = this.#measure(text, style);
    const left = side === 'start' ? x : x - width;
    const box = textBox(left, y, width, style);
    if (text === '' || width > maxWidth || !this.#occupied.isFree(box)) return false;
    if (!essential.has(style) && !this.canAfford(text)) return false;
    this.#occupied.take(box);
    this.put(text, style, colour, left, y);
    return true;
  }

  /** Truncates a text to `maxWidth` with an ellipsis. Returns '' if too little would remain. */
  #truncate(text: string, style: TextStyle, maxWidth: number): string {
    const whole = this.#measure(text, style) || 1;
    const start = (length: number): string =>
      `${text
        .slice(0, length)
        .replace(/[\ud800-\udbff]$/, '')
        .trimEnd()}…`;
    let length = Math.min(text.length - 1, Math.floor((text.length * maxWidth) / whole));
    while (length >= minLength && this.#measure(start(length), style) > maxWidth) length--;
    return length < minLength ? '' : start(length);
  }
}
