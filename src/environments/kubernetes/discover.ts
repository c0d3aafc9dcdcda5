/** Finds the nodes among the pods of a namespace, as for a Compose project. */
import type { NodeId } from '../../core/ids.ts';
import { inSeconds, seconds } from '../../core/time.ts';
import { type WaitStatus, waitingFor } from '../../core/waits.ts';
import { type Member, namedMember } from '../../protocol/members.ts';
import { memberNameOf, membersOf } from '../../protocol/store-accessors.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { Prober, type RunningMembers } from '../discovery/prober.ts';
import { watchProject } from '../discovery/watch-project.ts';
import type { Discovery, DiscoveryRequest } from '../environment.ts';
import { listClientPorts } from './clean.ts';
import type { Kubectl } from './kubectl.ts';
import { type Pod, declaredPorts } from './objects.ts';
import { listProcesses, readSockets, watchCrashLoops } from './pod-crash-loops.ts';
import type { Session } from './session.ts';

/**
 * The default time to wait for a pod to answer. It is shorter than for Compose, because the pods are already running.
 */
const defaultWait = seconds(60);

export const describePod = (name: string, pod: Pod): Member => ({
  ...namedMember(name),
  software: pod.spec.containers.map(({ image }) => image.replace(/@.*|:[^/]*$/g, '')).join(),
  command: pod.spec.containers.flatMap(({ command = [], args = [] }) => [...command, ...args]),
  ports: declaredPorts(pod),
});

/** Tries the store's client on the pods of the session. Closes the session, whether or not it succeeds. */
export async function discover(
  kubectl: Kubectl,
  session: Session,
  request: DiscoveryRequest,
  signal: AbortSignal,
): Promise<Discovery> {
  const { system, options, open, start } = request;
  let status: WaitStatus | null = null;
  let found: Discovery | undefined;
  try {
    using _ = waitingFor(() => status);
    await Promise.all(membersOf(system).map(({ name }) => session.requireVisible(name)));
    using loops = watchCrashLoops(kubectl, session, system, start, true);
    const prober = new Prober(reachPods(session, system), { ...request, system: session.gateway.adapt(system) });
    const settings = {
      isListed: open.isListed,
      startWithin: inSeconds(start ?? system.declaredStartWithin ?? defaultWait),
      mayLackJob: false,
      loops,
      onStatus: (latest: WaitStatus) => void (status = latest),
    };
    const removeData = async (): Promise<void> => {
      if (!prober.hasWritten) return;
      const why = await session.tearDown(system, options, listClientPorts(session, system, found?.services ?? []));
      if (why !== null) process.emitWarning(`The data named for ${session.record.run} is still in the store: ${why}.`);
    };
    return await watchProject(prober, settings, signal)
      .then((result) => (found = result))
      .finally(removeData);
  } finally {
    await session.close(true);
  }
}

function reachPods(session: Session, system: StoreSystem): RunningMembers {
  const { namespace, gateway, record } = session;
  const memberOf = (node: NodeId): string => memberNameOf(system, node) ?? '';
  return {
    run: record.run,
    // Report every pod as running. A pod that is down then counts as a service that does not answer, for which
    // discovery waits only a limited time.
    stateOf: () => 'running',
    restartsAlways: () => false,
    listProcesses: ({ name }) => listProcesses(session, name),
    readSockets: (node) => readSockets(session, memberOf(node)),
    addressOf: (node) => namespace.members.lastPodOf(memberOf(node)).status.podIP ?? '',
    openPort: (node, port) => gateway.openPort(memberOf(node), port),
    aliases: () => gateway.addresses,
    isStarting: async () => false,
  };
}
