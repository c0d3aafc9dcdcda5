/**
 * Describes a store's setup for a bug report: how its nodes were started, and the files that define it. Passwords and
 * local paths are masked, so that the user can publish the report.
 */
import { basename, dirname, relative } from 'node:path';
import type { StoreSetup } from '../../core/command-steps.ts';
import { projectOf } from '../../protocol/store-accessors.ts';
import { hidePasswords } from '../../report/passwords.ts';
import { hidePrivateText, hideStartDetails } from '../../report/private-text.ts';
import type { Test } from '../plan/plan.ts';
import { listPasswords } from './list-passwords.ts';
import { listLaunches, listServices } from './node-starts.ts';
import { isQuotable, locateDefinition, readModules } from './source-files.ts';

/** The maximum number of source files that a bug report quotes. */
const maxDefinitionFiles = 5;

/** Returns undefined if the system is not a store. */
export function describeSetup(test: Test): StoreSetup | undefined {
  const { system, plan } = test;
  if (system.kind !== 'store') return undefined;
  const entries = locateDefinition(plan);
  const files = [...readModules(entries)]
    .filter(([path, text]) => !path.endsWith('.json') && isQuotable(text))
    .slice(0, maxDefinitionFiles);
  const folder = dirname(entries[0] ?? '');
  // Find out whether the `setup` hook comes from the user's files, by searching them for the hook's source code. Use only
  // its first line, because the module loader may have rewritten imported names in the function's body.
  const setupStart = system.sources?.()['setup']?.split('\n', 1)[0];
  const passwords = listPasswords(test);
  return {
    starts:
      system.origin.kind === 'launched'
        ? listLaunches(system, plan).map((start) => hideStartDetails(start, passwords))
        : listServices(system),
    composeFiles: (projectOf(system)?.files ?? []).map((path) => basename(path)),
    definition: Object.fromEntries(
      files.map(([path, text]) => [relative(folder, path), hidePrivateText(hidePasswords(text, passwords))]),
    ),
    hasOwnSetup: setupStart !== undefined && files.some(([, text]) => text.includes(setupStart)),
  };
}
