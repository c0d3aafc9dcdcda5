/** Colors, shapes and fonts of the plots. Color shows the operation type; shape shows the outcome. */
import { type Color, colors } from '../colors.ts';
import type { OperationColumns, outcomes } from '../operations/columns.ts';

export interface Appearance {
  readonly theme: 'light' | 'dark';
  readonly font: string;
}

/** Returns a theme color as a hex string. `alpha` ranges from 0 to 1. */
export function colour({ theme }: Appearance, name: Color, alpha = 1): string {
  const opacity = Math.round(alpha * 255);
  return `${colors[name][theme === 'light' ? 0 : 1]}${opacity.toString(16).padStart(2, '0')}`;
}

const knownFunctions = ['read', 'write', 'cas'] as const;

export interface PlottedFunction {
  readonly name: string;
  /** The index into the names of the `f` column. */
  readonly index: number;
  readonly colour: Color;
}

/**
 * Returns the operation types in legend order. A type without a predefined color gets the color of a type that does not
 * occur in the run.
 */
export function plottedFunctions({ names }: OperationColumns['f']): readonly PlottedFunction[] {
  const free = knownFunctions.filter((name) => !names.includes(name));
  const all = names.map((name, index): PlottedFunction => {
    const own = knownFunctions.find((known) => known === name);
    return { name, index, colour: own ?? free.shift() ?? 'ink-2' };
  });
  const rank = ({ name, index }: PlottedFunction): number => {
    const known = knownFunctions.findIndex((one) => one === name);
    return known === -1 ? knownFunctions.length + index : known;
  };
  return all.toSorted((one, other) => rank(one) - rank(other));
}

const faultColours: { readonly [kind: string]: Color | undefined } = {
  partition: 'partition',
  packets: 'partition',
  kill: 'kill',
  disk: 'kill',
  pause: 'pause',
  clock: 'clock',
};

export const faultColour = (kind: string): Color => faultColours[kind] ?? 'ink-2';

type Outcome = (typeof outcomes)[number];

/** The labels of outcomes, as in the list of operations. */
export const outcomeNames: { readonly [outcome in Outcome]: string } = {
  ok: 'ok',
  fail: 'failed',
  info: 'indeterminate',
};

export const outcomeShapes: { readonly [outcome in Outcome]: 'circle' | 'crossRot' | 'triangle' } = {
  ok: 'circle',
  fail: 'crossRot',
  info: 'triangle',
};

/** The dash pattern of the line for each outcome. */
export const outcomeDashes: { readonly [outcome in Outcome]: readonly number[] } = {
  ok: [],
  fail: [5, 3],
  info: [1.5, 2.5],
};

const fontSize = 11;

/** Returns the style of axis labels. */
export const tickStyle = (
  look: Appearance,
): { readonly color: string; readonly font: { readonly size: number; readonly family: string } } => ({
  color: colour(look, 'ink-3'),
  font: { size: fontSize, family: look.font },
});

/** Returns the label font in the format of a canvas context. */
export const smallFont = ({ font }: Appearance): string => `${fontSize}px ${font}`;
