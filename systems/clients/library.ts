/** Loads the libraries of the built-in clients, which are optional peer dependencies. */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { UsageError } from '../../src/core/errors.ts';

const isMissing = (error: unknown): boolean => String((error as { code?: unknown }).code).endsWith('MODULE_NOT_FOUND');

/**
 * Returns a function that loads the package `name` once. `load` finds a package that is installed beside harness. If
 * that fails, as under npx or in a global installation, the package is looked up from the working directory.
 * `install` lists all packages that the client needs.
 */
export function library<T>(name: string, load: () => Promise<T>, install: string = name): () => Promise<T> {
  let loaded: Promise<T> | undefined;
  const loadFromProject = (cause: unknown): T => {
    if (!isMissing(cause)) throw cause;
    try {
      return createRequire(resolve('package.json'))(name) as T;
    } catch (error) {
      if (!isMissing(error)) throw error;
      throw new UsageError(`The client needs a package that is not installed. Run: npm install ${install}`, { cause });
    }
  };
  return () => (loaded ??= load().catch(loadFromProject));
}
