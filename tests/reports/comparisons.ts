/** Compares the numbers and periods of a report with those of its history. */
import type { Interval } from '../../src/report/incident.ts';
import type { Call } from './recorded-facts.ts';

/** Descriptions of contradictions. */
export type Found = Iterable<string>;

export const seconds = (time: number): string => `${(time / 1e9).toFixed(6)} s`;
export const period = ({ from, to }: Interval): string => `from ${seconds(from)} to ${seconds(to)}`;
export const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
export const countIn = (calls: readonly Call[], test: (call: Call) => boolean): number => calls.filter(test).length;
export const isWithin = (inner: Interval, outer: Interval): boolean => outer.from <= inner.from && inner.to < outer.to;
export const overlaps = (one: Interval, other: Interval): boolean => one.from < other.to && other.from < one.to;

export function* expectRange(name: string, reported: number, min: number, max: number = min): Found {
  if (reported >= min && reported <= max) return;
  yield `${name} is ${reported}, but should be ${min === max ? min : `between ${min} and ${max}`}`;
}
