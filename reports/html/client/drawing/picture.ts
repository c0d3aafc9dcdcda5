/** The layout of an incident drawing, in pixels. */
import type { Arrow, FaultBand, Item, Lane } from '../../incidents/scene.ts';
import type { PlacedText } from './texts.ts';
import type { Break } from './time-axis.ts';

export interface Picture {
  readonly width: number;
  readonly height: number;
  /** `left` and `right` are the ends of the time axis, and `bottom` is its y. */
  readonly left: number;
  readonly right: number;
  readonly bottom: number;
  readonly lanes: readonly PlacedLane[];
  readonly bars: readonly PlacedBar[];
  readonly faults: readonly PlacedFault[];
  readonly arrows: readonly PlacedArrow[];
  readonly texts: readonly PlacedText[];
  readonly ticks: readonly number[];
  readonly breaks: readonly Break[];
}

export interface PlacedLane {
  readonly lane: Lane;
  readonly top: number;
  readonly height: number;
  readonly barTop: number;
  readonly barHeight: number;
}

export interface PlacedBar {
  readonly item: Item;
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly height: number;
}

export interface PlacedFault {
  readonly fault: FaultBand;
  readonly left: number;
  readonly right: number;
  /** The lanes of the affected nodes. */
  readonly lanes: readonly PlacedLane[];
}

export interface PlacedArrow {
  readonly arrow: Arrow;
  readonly path: string;
  readonly tip: string;
  /** The center of the arrow's number, or null if the number does not fit. */
  readonly badge: readonly [x: number, y: number] | null;
}
