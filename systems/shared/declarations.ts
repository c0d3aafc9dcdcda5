/**
 * Lets a system declare each option and planted bug once, in two `as const` tables. The lists that harness needs are
 * derived from these tables, and so are the typed settings that the protocol reads.
 */
import { invariant } from '../../src/core/errors.ts';
import { type Duration, milliseconds } from '../../src/core/time.ts';
import type { OptionDefinition } from '../../src/protocol/option-definition.ts';
import type { ProtocolTypes, SystemOptions } from '../../src/protocol/protocol.ts';
import type { Bug, ProtocolSystem } from '../../src/protocol/system.ts';

/** The nemeses that can reveal a planted bug. The catalog checks that they exist. */
type NemesisName = 'clock' | 'disk' | 'kill' | 'membership' | 'packets' | 'partition' | 'pause';

/** A system whose bugs were listed by `listBugs`. */
export interface DeclaredSystem<D extends ProtocolTypes> extends ProtocolSystem<D> {
  readonly bugs: readonly Bug<NemesisName>[];
}

/** A system's options, by name. */
export interface OptionTable {
  readonly [name: string]: Omit<OptionDefinition, 'name'>;
}

/** A system's planted bugs, by name. */
export interface BugTable {
  readonly [name: string]: Omit<Bug<NemesisName>, 'name' | 'options'> & Partial<Pick<Bug, 'options'>>;
}

/** The planted bug that is active in a node, if any. `Name` is the union of the system's bug names. */
export interface PlantedBugs<Name extends string> {
  has(bug: Name): boolean;
}

/** The parsed value of an option: a duration for `unit: 'ms'`, one of its `choices`, or a value like its default. */
type OptionValue<Option> = Option extends { readonly unit: 'ms' }
  ? Duration
  : Option extends { readonly choices: readonly (infer Choice)[] }
    ? Choice
    : Option extends { readonly fallback: infer Fallback }
      ? Fallback extends number
        ? number
        : Fallback extends boolean
          ? boolean
          : string
      : never;

/** The parsed options of a run, and its planted bug. */
export type SettingsOf<Options extends OptionTable, Bugs extends BugTable> = {
  readonly [Name in keyof Options]: OptionValue<Options[Name]>;
} & { readonly bugs: PlantedBugs<keyof Bugs & string> };

export const listOptions = (options: OptionTable): readonly OptionDefinition[] =>
  Object.entries(options).map(([name, option]) => ({ name, ...option }));

export const listBugs = (bugs: BugTable): readonly Bug<NemesisName>[] =>
  Object.entries(bugs).map(([name, bug]) => ({ name, options: {}, ...bug }));

/**
 * Parses the options of a run. A missing option gets its default, because a stored plan may be older than the option.
 */
export function readSettings<Options extends OptionTable, Bugs extends BugTable>(
  options: Options,
  _bugs: Bugs,
  given: SystemOptions,
): SettingsOf<Options, Bugs> {
  const values = Object.entries(options).map(([name, { fallback, unit }]) => {
    const value = given.values[name] ?? fallback;
    invariant(typeof value === typeof fallback, () => `option ${name} must be a ${typeof fallback}, not ${value}`);
    return [name, unit === 'ms' ? milliseconds(value as number) : value];
  });
  const bugs: PlantedBugs<string> = { has: (name) => name === given.bug };
  return { ...Object.fromEntries(values), bugs } as SettingsOf<Options, Bugs>;
}
