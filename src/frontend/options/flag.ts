/**
 * A flag describes one option of a command: its help text, and how its value is read. The command line and the API both
 * read their input with these tables.
 */
import { type Reader, asBoolean, asPath, asText, optionName } from './values.ts';

export interface Flag<Value = unknown> {
  /** The placeholder for the value in the help, such as `FILE`. A flag without one is a switch. */
  readonly value?: string;
  readonly description: string;
  readonly read: Reader<Value>;
  /** The letter of the short form, such as `w` for `-w`. */
  readonly short?: string;
  /** Marks a switch that also takes the form `--NAME=FILE`. The parser stores the file under `NAME-file`. */
  readonly takesFile?: true;
  /** The heading under which the help lists the flag. */
  readonly group?: string;
  readonly isRepeatable?: true;
  /** Marks a switch that `--no-NAME` turns off. */
  readonly isOnByDefault?: true;
  /** Marks a flag that is accepted, but left out of help and completion. */
  readonly isHidden?: true;
}

/** Flags by name, without the leading dashes. */
export type Flags = { readonly [name: string]: Flag };

/** What a user gave, by the name of the flag. A number may be text, so that errors can quote it as it was typed. */
export type FlagValues = { readonly [flag: string]: unknown };

type FlagName<Name> = Name extends `${infer First}${infer Rest}`
  ? `${First extends Lowercase<First> ? First : `-${Lowercase<First>}`}${FlagName<Rest>}`
  : Name;

/** One flag for each option, which reads a value of the option's type. */
export type FlagsFor<Options> = {
  readonly [Name in keyof Options as FlagName<Name>]-?: Flag<Exclude<Options[Name], undefined>>;
};

/** Reads each value that has a flag. The result has no undefined fields, so it can be spread over defaults. */
export function readOptions<Options>(flags: FlagsFor<Options>, given: FlagValues): Options {
  const entries = Object.entries(flags as Flags).flatMap(([flag, { read }]) => {
    const value = given[flag] === undefined ? undefined : read(given[flag], flag);
    return value === undefined ? [] : [[optionName(flag), value]];
  });
  return Object.fromEntries(entries) as Options;
}

/** The names that the help text of flags lists as possible values. */
export interface Choices {
  readonly systems: readonly string[];
  /** The third-party stores, such as etcd, which are separate programs. */
  readonly stores: readonly string[];
  readonly workloads: readonly string[];
  readonly nemeses: readonly string[];
}

/** Empty lists of choices. They are enough for parsing, which does not use the help text. */
export const noChoices: Choices = { systems: [], stores: [], workloads: [], nemeses: [] };

/** Loads the catalogue, which is slow. Only the help needs this. */
export async function loadChoices(): Promise<Choices> {
  const { systems, workloads, nemeses } = (await import('../../catalogue/built-in.ts')).catalogue;
  const { stores } = await import('../../../systems/stores/index.ts');
  return {
    systems: Object.keys(systems),
    stores: Object.keys(stores),
    workloads: Object.keys(workloads),
    nemeses: Object.keys(nemeses),
  };
}

export const withReader = <Value>(read: Reader<Value>, value: string, description: string): Flag<Value> => ({
  value,
  description,
  read,
});

export const withValue = (value: string, description: string): Flag<string> => withReader(asText, value, description);

export const withPath = (value: 'FILE' | 'DIR', description: string): Flag<string> =>
  withReader(asPath, value, description);

export const toggle = (description: string): Flag<boolean> => ({ description, read: asBoolean });

export const hidden = <Value>(read: Reader<Value>, value: string): Flag<Value> => ({
  ...withReader(read, value, ''),
  isHidden: true,
});

export const inGroup = <Some extends Flags>(group: string, flags: Some): Some =>
  Object.fromEntries(Object.entries(flags).map(([name, flag]) => [name, { ...flag, group }])) as Some;

export const onByDefault = (description: string): Flag<boolean> => ({ ...toggle(description), isOnByDefault: true });
