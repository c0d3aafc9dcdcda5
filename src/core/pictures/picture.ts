/** A drawing as data. The report chooses the fonts and the shades for its theme, and escapes all text. */

/** The origin is at the top left. A unit is about one pixel, and a character is about 6 units wide. */
export const pictureWidth = 360;

export interface Picture {
  /** What the picture shows, and how to read it. */
  readonly caption: string;
  readonly height: number;
  /** Later shapes cover earlier ones. */
  readonly shapes: readonly Shape[];
}

export const shapeColors = ['plain', 'faint', 'blue', 'orange', 'green', 'purple', 'red'] as const;
export type ShapeColor = (typeof shapeColors)[number];

export type Point = readonly [x: number, y: number];

export type Shape = { readonly color?: ShapeColor } & (
  | {
      readonly kind: 'box';
      /** The center. */
      readonly at: Point;
      readonly size: Point;
      /** Centered in the box. */
      readonly lines?: readonly string[];
      readonly isDashed?: boolean;
    }
  | { readonly kind: 'dot'; readonly at: Point }
  | { readonly kind: 'text'; readonly at: Point; readonly text: string; readonly align?: 'start' | 'end' }
  | {
      readonly kind: 'line' | 'arrow';
      readonly from: Point;
      readonly to: Point;
      /** The control points of a cubic Bézier curve. Default: straight. */
      readonly via?: readonly [Point, Point];
      readonly isDashed?: boolean;
    }
);
