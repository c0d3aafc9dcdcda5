/** Cleans up after a run that was killed or lost its connection. */
import type { KubernetesTarget } from '../../protocol/origin.ts';
import type { SystemOptions } from '../../protocol/protocol.ts';
import { type MemberEntry, parseEntry } from '../../protocol/member-entries.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { AgentNamespace, type RunRecord } from './agent-namespace.ts';
import type { Kubectl } from './kubectl.ts';
import { declaredPorts, runningContainers } from './objects.ts';
import { Session } from './session.ts';
import { NoPods, selectPods } from './store-namespace.ts';

export interface Cleanup {
  readonly run: string;
  /** Why the run's data is still in the store, or null if it was removed. */
  readonly keptData: string | null;
}

/**
 * Looks up the definition of the store that a recorded run tested. Returns null if the definition is not found. The
 * cleanup needs the store's client to remove the run's data.
 */
export type FindStore = (
  record: RunRecord,
) => Promise<{ readonly system: StoreSystem; readonly options: SystemOptions } | null>;

/**
 * Cleans up after an earlier run: thaws the pods, removes their iptables rules and the run's data, and deletes the
 * agents. Returns null if no run has left anything behind. If the data cannot be removed, the run's record is kept for
 * a later attempt, unless `isLast` is set.
 */
export async function cleanNamespace(
  kubectl: Kubectl,
  given: KubernetesTarget,
  findStore: FindStore,
  signal: AbortSignal,
  { isLast = false }: { readonly isLast?: boolean } = {},
): Promise<Cleanup | null> {
  const agents = new AgentNamespace(kubectl, given);
  const found = await agents.findLeftovers(signal);
  if (found === null) return null;
  const { agentImage = found.target.agentImage, relayImage = found.target.relayImage } = given;
  // Use the caller's context instead of the recorded one, because each user's kubeconfig may name it differently.
  const target = { ...found.target, context: given.context, namespace: given.namespace, agentImage, relayImage };
  const record = { ...found, target };
  const pods = await selectPods(kubectl, target).catch((error: unknown) =>
    error instanceof NoPods ? null : Promise.reject(error),
  );
  if (pods === null) return await agents.remove().then(() => ({ run: record.run, keptData: null }));
  const session = await Session.open(kubectl, record, pods, signal, { resumes: true });
  let isClean = false;
  try {
    for (const member of pods.keys()) {
      const reached = await session.reach(member);
      if (reached === null) continue;
      for (const id of runningContainers(reached.pod).values()) await reached.agent.call('thaw', id);
      await reached.agent.call('unblock', reached.uid);
    }
    const store = await findStore(record);
    const keptData =
      store === null
        ? `it needs the client of the store ${record.system}`
        : await session.tearDown(store.system, store.options, listClientPorts(session, store.system, record.services));
    isClean = isLast || keptData === null;
    return { run: record.run, keptData };
  } finally {
    await session.close(isClean);
  }
}

/**
 * Returns the client ports through which the run's data can be removed. `services` lists the nodes in the format of
 * `--services`. The list is empty during discovery. In that case, the result has the likely ports of all pods, because
 * discovery may have written through any of them.
 */
export function listClientPorts(
  { namespace: { members } }: Session,
  { usualPorts }: StoreSystem,
  services: readonly string[],
): readonly (MemberEntry & { readonly port: number })[] {
  const entries = services.length > 0 ? services.map(parseEntry) : members.names.map((name) => parseEntry(name));
  return entries
    .filter(({ name, use }) => use === 'operations' && members.names.includes(name))
    .flatMap((entry) =>
      [entry.port ?? usualPorts ?? declaredPorts(members.lastPodOf(entry.name))]
        .flat()
        .map((port) => ({ ...entry, port })),
    );
}
