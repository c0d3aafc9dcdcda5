/** Finds the nodes among the pods of a namespace, as for a Compose project. */
import type { NodeId } from '../../core/ids.ts';
import { inSeconds } from '../../core/time.ts';
import { waitingFor } from '../../core/waits.ts';
import { type ComposeProject, outlineProject, outlineService } from '../../protocol/compose-project.ts';
import { formatEntry } from '../../protocol/member-entries.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { Prober, type RunningProject } from '../discovery/prober.ts';
import { watchProject } from '../discovery/watch-project.ts';
import type { Discovery, DiscoveryRequest } from '../environment.ts';
import { listClientPorts } from './clean.ts';
import type { Kubectl } from './kubectl.ts';
import { type Pod, declaredPorts } from './objects.ts';
import { listProcesses, readSockets, watchCrashLoops } from './pod-crash-loops.ts';
import type { Session } from './session.ts';

/** The pods already run, so they get less time than a project that has to start. In seconds. */
const defaultWait = 60;

/** Returns the store with all candidates as its nodes. Its project is `open` unless `listed` decides everything. */
export function bindPods(system: StoreSystem, pods: ReadonlyMap<string, Pod>, listed: readonly string[]): StoreSystem {
  const services = [...pods].map(([name, pod]) => ({
    ...outlineService(name),
    origin: pod.spec.containers.map(({ image }) => image.replace(/@.*|:[^/]*$/g, '')).join(),
    command: pod.spec.containers.flatMap(({ command = [], args = [] }) => [...command, ...args]),
    ports: declaredPorts(pod),
  }));
  return system.bind?.(outlineProject(services, listed)) ?? system;
}

/** Returns the entries of a store whose nodes are decided. */
export const listEntries = (system: StoreSystem): readonly string[] =>
  (system.project as ComposeProject).services.flatMap(({ name, node }) => {
    if (node === null) return [];
    const port = system.portsOf?.(node).clients;
    return formatEntry(
      system.servesClients?.(node) === false
        ? { name, port, use: 'faults', role: system.roleOf?.(node) }
        : { name, port, use: 'operations' },
    );
  });

/** `request.system` comes from `bindPods`. Closes the session. */
export async function discover(
  kubectl: Kubectl,
  session: Session,
  request: DiscoveryRequest,
  signal: AbortSignal,
): Promise<Discovery> {
  const { options, start } = request;
  const system = request.system as StoreSystem;
  let status = '';
  let found: Discovery | undefined;
  try {
    using _ = waitingFor(() => (status === '' ? null : `the nodes to be found: ${status}`));
    await Promise.all(system.project?.services.map(({ name }) => session.requireVisible(name)) ?? []);
    using loops = watchCrashLoops(kubectl, session, system, start);
    const prober = new Prober(describeProject(session, system), session.gateway.adapt(system), options, start);
    const settings = {
      isListed: system.project?.open?.isListed === true,
      startWithin: start === undefined ? defaultWait : inSeconds(start),
      mayLackJob: false,
      loops,
      onStatus: (text: string) => void (status = text),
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

function describeProject(session: Session, { project }: StoreSystem): RunningProject {
  const { namespace, gateway, record } = session;
  const memberOf = (node: NodeId): string => project?.services.find((one) => one.node === node)?.name ?? '';
  return {
    run: record.run,
    // A pod that does not run counts as silent, so that it cannot hold up the discovery forever.
    stateOf: () => 'running',
    listProcesses: ({ name }) => listProcesses(session, name),
    readSockets: (node) => readSockets(session, memberOf(node)),
    addressOf: (node) => namespace.members.lastPodOf(memberOf(node)).status.podIP ?? '',
    openPort: (node, port) => gateway.openPort(memberOf(node), port),
    aliases: () => gateway.addresses,
    isStarting: async () => false,
  };
}
