import type { OptionValues } from '../../generators/workload.ts';
import type { OptionDefinition } from '../../protocol/system.ts';
import type { Test } from './plan.ts';

/** The longest duration among these options, in milliseconds, or 0 if there is none. */
export const longestTimeout = (definitions: readonly OptionDefinition[], values: OptionValues): number =>
  Math.max(0, ...durationOptions(definitions).map(({ name, fallback }) => Number(values[name] ?? fallback)));

export const durationOptions = (definitions: readonly OptionDefinition[]): readonly OptionDefinition[] =>
  definitions.filter(({ unit }) => unit === 'ms');

/**
 * The system's longest timeout relative to its default, or 1 if it has no timeouts. Timeouts set the pace at which a
 * system changes state.
 */
export function timeoutScale({ system, plan }: Pick<Test, 'system' | 'plan'>): number {
  const defaultTimeout = longestTimeout(system.options, {});
  return defaultTimeout === 0 ? 1 : longestTimeout(system.options, plan.systemOptions) / defaultTimeout;
}
