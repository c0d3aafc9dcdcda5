/** The configuration file: custom systems, workloads, nemeses and reports, and defaults for flags. */
import { UsageError } from '../core/errors.ts';
import { unknownName } from '../core/suggest.ts';
import type { Workload } from '../generators/workload.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import { type DefinedSystem, isDefinedSystem } from './defined-store.ts';
import type { Reporter } from '../report/reporter.ts';
import { recordDefinition } from './defining-files.ts';

/** Defaults for the flags of `harness matrix`. Flags on the command line take precedence. */
export interface MatrixDefaults {
  readonly systems?: readonly string[];
  /** One string per option set: `['defaults', 'reads=lease', 'read=1,write=1']`. */
  readonly set?: readonly string[];
  /** For example, `['partition', 'kill', 'partition+kill']`. */
  readonly nemeses?: readonly string[];
  readonly workloads?: readonly string[];
  readonly env?: string;
  readonly 'time-limit'?: string | number;
  readonly seeds?: number;
  readonly jobs?: number;
}

export interface Configuration {
  readonly systems?: readonly DefinedSystem[];
  readonly workloads?: readonly Workload[];
  readonly nemeses?: readonly Nemesis[];
  readonly reports?: readonly Reporter[];
  /** Default values by flag name: `{ system: 'mykv', 'time-limit': 30 }`. */
  readonly defaults?: { readonly [flag: string]: string | number | boolean };
  readonly matrix?: MatrixDefaults;
}

const lists = ['systems', 'workloads', 'nemeses', 'reports'] as const;
const objects: { readonly [field: string]: string } = {
  defaults: "{ system: 'mykv' }",
  matrix: "{ systems: ['mykv'], nemeses: ['partition', 'kill'] }",
};
const matrixLists = ['systems', 'set', 'nemeses', 'workloads'] as const;
const matrixValues = ['env', 'time-limit', 'seeds', 'jobs'] as const;

/**
 * Validates a configuration and returns it.
 * @throws UsageError if a field is misspelled or has the wrong type.
 */
export function defineConfig(config: Configuration): Configuration {
  if (Array.isArray(config.systems) && !config.systems.every(isDefinedSystem))
    throw new UsageError(
      'Each entry of systems in the configuration must be a protocol, or the unchanged result of defineStore. To vary a store, spread its definition into another call of defineStore.',
    );
  for (const [field, value] of Object.entries(config)) {
    const isList = (lists as readonly string[]).includes(field);
    const example = objects[field];
    if (!isList && example === undefined)
      throw unknownName('field of the configuration', field, [...lists, ...Object.keys(objects)]);
    if (value === undefined) continue;
    if (isList && !(Array.isArray(value) && value.every((part) => typeof part?.name === 'string')))
      throw new UsageError(
        `The field ${field} of the configuration must be a list of objects that each have a name, such as [mykv].`,
      );
    if (!isList && (typeof value !== 'object' || value === null || Array.isArray(value)))
      throw new UsageError(`The field ${field} of the configuration must be an object: ${example}.`);
  }
  checkMatrix(config.matrix ?? {});
  for (const system of config.systems ?? []) recordDefinition(system, defineConfig);
  return config;
}

function checkMatrix(matrix: MatrixDefaults): void {
  for (const [field, value] of Object.entries(matrix)) {
    const isList = (matrixLists as readonly string[]).includes(field);
    if (!isList && !(matrixValues as readonly string[]).includes(field))
      throw unknownName('field of matrix in the configuration', field, [...matrixLists, ...matrixValues]);
    if (value === undefined) continue;
    if (isList && !(Array.isArray(value) && value.length > 0 && value.every((word) => typeof word === 'string')))
      throw new UsageError(`The field matrix.${field} of the configuration must be a list of names: ['one', 'two'].`);
    if (!isList && typeof value !== 'string' && typeof value !== 'number')
      throw new UsageError(`The field matrix.${field} of the configuration must be a string or a number.`);
  }
}
