/**
 * Describes a store's setup for a bug report: how its nodes were started, and which files define it. Secrets and local
 * paths are masked, so that the user can publish the report. The files are only named, because no rule finds every
 * password in a program or a configuration file.
 */
import { basename } from 'node:path';
import type { NodeSetup, StoreSetup } from '../../core/command-steps.ts';
import { maskValues } from '../../core/published-secrets.ts';
import { minDistinctLength, redact, redactDistinct } from '../../core/secrets.ts';
import { isBuiltIn, projectOf } from '../../protocol/store-accessors.ts';
import { hideStartDetails } from '../../report/private-text.ts';
import type { Test } from '../plan/plan.ts';
import { learnSecrets } from './learn-secrets.ts';
import { listLaunches, listServices } from './node-starts.ts';

/**
 * Returns how each node was started, for the `script` hook of a definition. It is empty unless the system is a store.
 */
export function listStarts(test: Test): readonly NodeSetup[] {
  const { system, plan } = test;
  if (system.kind !== 'store') return [];
  learnSecrets(test);
  return system.origin.kind === 'launched' ? listLaunches(system, plan).map(hideStartDetails) : listServices(system);
}

/** Returns the names of the user's files that define the store: its definition or client, and its Compose files. */
export function listDefiningFiles({ system, plan: { source } }: Test): readonly string[] {
  const isOwnStore = system.kind === 'store' && !isBuiltIn(system) && source?.client === undefined;
  return [...(projectOf(system)?.files ?? []), ...(isOwnStore && source !== null ? [source.path] : [])].map((path) =>
    basename(path),
  );
}

/** Returns undefined if the system is not a store. */
export function describeSetup(test: Test): StoreSetup | undefined {
  if (test.system.kind !== 'store') return undefined;
  return {
    starts: listStarts(test).map(({ files, ...start }) => ({ ...start, fileNames: Object.keys(files) })),
    definingFiles: listDefiningFiles(test),
  };
}

/**
 * Masks the secrets in the script of a bug report. `steps` are the commands that the script repeats.
 *
 * A script from the user's own hook may contain any secret. In a built-in client's script, a short secret can come only
 * from the steps, so it is masked only if they contain it. Otherwise the password `root` would break the line `mysql
 * --user=root`.
 */
export function hideInScript({ system }: Test, script: string, steps: readonly string[]): string {
  const isOwn = system.kind === 'store' && system.commands?.hasOwnScript === true;
  const text = steps.join('\n');
  const redacted = (isOwn || redact(text) !== redactDistinct(text) ? redact : redactDistinct)(script);
  return maskValues(redacted, (value) => isOwn || value.length >= minDistinctLength || text.includes(value));
}
