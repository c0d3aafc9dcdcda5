/** Installs the code for those parts of format 1 that no pure function can upgrade. */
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
 * Installs the hooks for a plan with this source, whose script injects these faults. Must be called for a plan of any
 * format, because a plan that was shrunk from one of format 1 has the same needs.
 */
export function installHooksFor(faults: readonly Fault[], source: { readonly services?: unknown } | null): void {
  if (hasMarkedSites(faults)) installHooks(['sites']);
  if (source !== null) installHooks(['options']);
  // A plan does not say whether its store is a Compose project. For any other store, this hook is never called.
  if (source !== null && source.services === undefined) installHooks(['nodes']);
}
