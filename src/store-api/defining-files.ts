/**
 * Records the modules that define each system. Functions cannot be sent to another thread or saved with a run, so the
 * API loads a definition again from its module.
 */
import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { DefinedSystem } from './defined-store.ts';

/** A public function that is on the call stack. */
export type Entry = (...args: never[]) => unknown;

const systemsByFile = new Map<string, Set<DefinedSystem>>();

/** Records that the module that called `entry` defines `system`, and returns the system. */
export function recordDefinition<S extends DefinedSystem>(system: S, entry: Entry): S {
  const file = findCallingFile(entry);
  if (file !== undefined) systemsByFile.set(file, (systemsByFile.get(file) ?? new Set<DefinedSystem>()).add(system));
  return system;
}

export const listDefiningFiles = (system: DefinedSystem): readonly string[] =>
  [...systemsByFile].flatMap(([file, systems]) => (systems.has(system) ? file : []));

export const listDefinitions = (file: string, name: string): readonly DefinedSystem[] =>
  [...(systemsByFile.get(file) ?? [])].filter((system) => system.name === name);

/** The bundle of harness, which is outside node_modules if the package is linked. */
const ownFolder = fileURLToPath(new URL('../../program/', import.meta.url));

const isUserFile = (file: string): boolean =>
  isAbsolute(file) && !file.startsWith(ownFolder) && !/[\\/]node_modules[\\/]/.test(file);

/**
 * Returns the user's module that started the call of `entry`: the outermost frame before the module loader or the test
 * runner. A store from a factory function thus belongs to the module that chose the factory's arguments.
 */
export function findCallingFile(entry: Entry): string | undefined {
  const files = listStackFiles(entry);
  return files.find((file, index) => isUserFile(file) && !isUserFile(files[index + 1] ?? ''));
}

const maxFrames = 100;

function listStackFiles(entry: Entry): readonly string[] {
  // oxlint-disable-next-line typescript/unbound-method -- it is only saved and restored
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.prepareStackTrace = (_error, frames) => frames;
  Error.stackTraceLimit = maxFrames;
  try {
    const trace: { stack?: readonly NodeJS.CallSite[] } = {};
    Error.captureStackTrace(trace, entry);
    const names = (trace.stack ?? []).flatMap((frame) => frame.getFileName() ?? []);
    return names.map((name) => (name.startsWith('file:') ? fileURLToPath(name) : name));
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}
