/** Reads the settings of a system: numeric options and the planted bug. */
import { invariant } from '../core/errors.ts';
import type { SystemOptions } from './protocol.ts';
import type { OptionDefinition } from './system.ts';

/** Returns a function that reads a numeric option by name, falling back to its default. */
export const numberOptions =
  (options: readonly OptionDefinition[], given: SystemOptions) =>
  (name: string): number => {
    const value = given.values[name] ?? options.find((option) => option.name === name)?.fallback;
    invariant(typeof value === 'number', () => `option ${name} must be a number, not ${String(value)}`);
    return value;
  };

/** The planted bug that is active in a node, if any. `Name` is the union of the system's bug names. */
export interface PlantedBugs<Name extends string> {
  has(bug: Name): boolean;
}

export const plantedBugs = <Name extends string>({ bug }: Pick<SystemOptions, 'bug'>): PlantedBugs<Name> => ({
  has: (name) => name === bug,
});
