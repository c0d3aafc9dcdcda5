/** Installs the compatibility hooks for files of format 1 that need more than a rewrite. See src/core/stored-hooks.ts. */
import { type StoredHooks, storedHooks } from '../core/stored-hooks.ts';
import type { Fault } from '../environments/faults.ts';
import { nodeGuesses } from './compose-nodes.ts';
import { hasMarkedSites, siteAliases } from './site-ids/site-aliases.ts';
import { symptomAliases } from './symptoms/symptom-aliases.ts';
import { ownOptionNames } from './names.ts';

const all: Required<StoredHooks> = {
  options: ownOptionNames,
  sites: siteAliases,
  symptoms: symptomAliases,
  nodes: nodeGuesses,
};

/** The hooks stay installed for the life of the thread. */
export function installHooks(names: readonly (keyof StoredHooks)[]): void {
  for (const name of names) Object.assign(storedHooks, { [name]: all[name] });
}

/**
 * Installs the hooks that a plan needs, given its source and the faults in its script. Call it for plans of every format:
 * shrinking a plan of format 1 saves it in the current format, but keeps its old message ids.
 */
export function installHooksFor(faults: readonly Fault[], source: { readonly services?: unknown } | null): void {
  if (hasMarkedSites(faults)) installHooks(['sites']);
  if (source !== null) installHooks(['options']);
  // A plan does not say whether its store is a Compose project. For any other store, this hook is never called.
  if (source !== null && source.services === undefined) installHooks(['nodes']);
}
