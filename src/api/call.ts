/** Turns the arguments of an API function into a request that can be sent to its thread. */
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { UsageError } from '../core/errors.ts';
import { type DefinedSystem, isDefinedSystem } from '../store-api/defined-store.ts';
import { type Entry, findCallingFile, listDefiningFiles, listDefinitions } from '../store-api/defining-files.ts';
import type { CallRequest } from './call-thread.ts';
import type { CallOptions, Path } from './options.ts';
import { type Result, interruptedResult } from '../frontend/result.ts';

interface Call extends Pick<CallRequest, 'command'> {
  /** The function that the user called. */
  readonly entry: Entry;
  readonly path?: Path;
}

export async function call({ command, entry, ...target }: Call, given: CallOptions): Promise<Result> {
  const path = 'path' in target ? readPath(command, target.path) : undefined;
  if (typeof given !== 'object' || given === null || isDefinedSystem(given))
    throw new UsageError(`The options of ${command} must be an object, such as { system: mykv }.`);
  const { signal, log, system, ...others } = given;
  if (signal !== undefined && typeof signal?.addEventListener !== 'function')
    throw new UsageError('The option signal must be an AbortSignal.');
  if (log !== undefined && typeof log !== 'function')
    throw new UsageError('The option log must be a function, such as console.log.');
  const definition = isDefinedSystem(system) ? referTo(system, entry) : undefined;
  if (definition === undefined && typeof system === 'object' && !(system instanceof URL))
    throw new UsageError(
      'The option system must be a name, a file, or the unchanged result of defineStore. To vary a store, give it options and pass set.',
    );
  const values = Object.entries(definition === undefined && system !== undefined ? { system, ...others } : others);
  const options = Object.fromEntries(values.map(([name, value]) => [name, toData(name, value)]));
  // Imported lazily, because most importers of the package are configuration files, which make no calls.
  const { runInThread } = await import('./call-thread.ts');
  if (signal?.aborted === true) return interruptedResult();
  return await runInThread({ command, path, definition, options }, log, signal);
}

/** Leaves out the calling file, because loading it again would run its tests or repeat this call. */
function referTo(system: DefinedSystem, entry: Entry): CallRequest['definition'] {
  const caller = findCallingFile(entry);
  const isLoadable = (file: string): boolean => file !== caller && !/\.(?:test|spec)\.\w+$/.test(file);
  const { name } = system;
  const files = listDefiningFiles(system).filter(isLoadable);
  const ambiguous = files.find((file) => listDefinitions(file, name).length > 1);
  if (ambiguous === undefined) return { name, files };
  throw new UsageError(
    `./${relative('.', ambiguous)} has defined several systems named ${name}. Give each its own file, or pass the file's path to test its default export.`,
  );
}

/** The path has no default, because the latest run may belong to a concurrent test. */
function readPath(command: string, given: unknown): string {
  const path = given instanceof URL ? fileURLToPath(given) : given;
  if (typeof path === 'string' && path !== '' && path !== '-') return path;
  throw new UsageError(`The first argument of ${command} must be the path of a file or a run folder.`);
}

function toData(name: string, value: unknown): unknown {
  if (value instanceof URL) return fileURLToPath(value);
  if (Array.isArray(value)) return value.map((item) => toData(name, item));
  try {
    return structuredClone(value);
  } catch (error) {
    throw new UsageError(
      `The option ${name} cannot contain functions. Export them from a file, and pass the path of that file.`,
      { cause: error },
    );
  }
}
