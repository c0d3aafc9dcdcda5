/** `harness clean --env kubernetes`: undoes what a killed run has left in a namespace. */
import { catalogue } from '../../catalogue/built-in.ts';
import { loadDefinitions, withResolved } from '../../catalogue/configuration.ts';
import { requireAccess } from '../../environments/kubernetes/access.ts';
import { type FindStore, cleanNamespace } from '../../environments/kubernetes/clean.ts';
import { Kubectl } from '../../environments/kubernetes/kubectl.ts';
import { type FlagValues, readOptions } from '../../frontend/options/flag.ts';
import { type Terminal, interruptible } from '../../frontend/terminal.ts';
import type { KubernetesTarget } from '../../protocol/origin.ts';
import { withFallbacks } from '../../run/plan/options.ts';
import { cleanedStoreFlags } from '../flag-definitions.ts';

/** Resolves to exit code 255 if the run's data could not be removed. */
export async function cleanNamespaceCommand(
  target: KubernetesTarget,
  flags: FlagValues,
  terminal: Terminal,
): Promise<number> {
  const { set = {}, ...selection } = readOptions(cleanedStoreFlags, flags);
  const findStore: FindStore = async (record) => {
    const client = selection.system === undefined ? (selection.client ?? record.client) : undefined;
    const loaded = await loadDefinitions({ ...selection, client, env: 'kubernetes' }, catalogue);
    const system = withResolved(loaded).catalogue.systems[loaded.system ?? record.system];
    if (system?.kind !== 'store') return null;
    return { system, options: { bug: null, values: withFallbacks(system.options, set) } };
  };
  const kubectl = await Kubectl.connect(target.context);
  await requireAccess(kubectl, target);
  const work = (signal: AbortSignal) => cleanNamespace(kubectl, target, findStore, signal);
  const cleanup = await interruptible(terminal, work, 'Interrupted: removing the agents.');
  if (flags['json'] === true) terminal.print(JSON.stringify({ removed: cleanup === null ? [] : [cleanup] }, null, 2));
  else
    terminal.print(
      cleanup === null
        ? 'Nothing to remove.'
        : `Removed the agents and the faults of run ${cleanup.run}${cleanup.keptData === null ? ', and its data' : ''}.`,
    );
  if (!cleanup?.keptData) return 0;
  terminal.note(
    `The data named for ${cleanup.run} is still in the store: ${cleanup.keptData}. Run this command again with the --client or --set that it needs.`,
  );
  return 255;
}
