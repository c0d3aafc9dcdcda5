/** Reports the exits of the pods' containers to `CrashLoops`. */
import { type Duration, milliseconds } from '../../core/time.ts';
import { membersOf } from '../../protocol/store-accessors.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { parseSockets } from '../discovery/sockets.ts';
import { type Activity, CrashLoops } from '../stores/crash-loops.ts';
import type { Kubectl } from './kubectl.ts';
import { type ContainerStatus, runningContainers, statusesOf } from './objects.ts';
import type { Session } from './session.ts';

const maxLogLines = 200;

/** Watches the system's pods for crash loops until the result is disposed. `start` is the user's start timeout. */
export function watchCrashLoops(
  kubectl: Kubectl,
  session: Session,
  system: StoreSystem,
  start: Duration | undefined,
  isDiscovery = false,
): CrashLoops {
  const { namespace } = session;
  const members = membersOf(system).map(({ name }) => name);
  const findExited = (member: string) => statusesOf(namespace.members.podOf(member)).find(hasExited);
  const loops = new CrashLoops(system, {
    start,
    isDiscovery,
    now: () => milliseconds(performance.now()),
    isBackingOff: (member) => findExited(member) !== undefined,
  });
  const counts = new Map<string, number>();
  const observe = async (member: string): Promise<void> => {
    const status = findExited(member);
    if (status === undefined || loops.isClosed || counts.get(member) === status.restartCount) return;
    counts.set(member, status.restartCount);
    const { exitCode: code = null, reason } = lastExitOf(status) ?? {};
    const pod = namespace.members.lastPodOf(member).metadata.name;
    // While a container waits for its restart, `kubectl logs` returns the output of the run that has just ended.
    const log = await kubectl
      .run(['logs', `--namespace=${namespace.name}`, `--container=${status.name}`, `--tail=${maxLogLines}`, pod])
      .catch(() => '');
    const how = `exited with code ${code} (${reason}) in the container ${status.name}`;
    if (loops.record(member, { code, how, log, count: status.restartCount + 1 }))
      loops.judge(member, await Promise.all(members.map((one) => readActivity(session, one))));
  };
  // If an agent cannot be reached, skip this check. The crash loop is checked again at the next exit.
  const observeAll = (): void => members.forEach((member) => void observe(member).catch(() => null));
  namespace.onChange(observeAll);
  observeAll();
  return loops;
}

const lastExitOf = ({ state, lastState }: ContainerStatus) =>
  state?.waiting === undefined ? state?.terminated : lastState?.terminated;

/**
 * Whether a container has exited and is not running again. Successful completion, as of an init container, is ignored.
 */
const hasExited = (status: ContainerStatus): boolean =>
  lastExitOf(status) !== undefined && status.state?.terminated?.exitCode !== 0;

async function readActivity(session: Session, member: string): Promise<Activity> {
  if (parseSockets((await readSockets(session, member)) ?? '').listening.length > 0) return { kind: 'listening' };
  return { kind: 'silent', processes: await listProcesses(session, member) };
}

export async function readSockets(session: Session, member: string): Promise<string | null> {
  const reached = await session.reach(member);
  return (await reached?.agent.call('sockets', reached.uid)) ?? null;
}

export async function listProcesses(session: Session, member: string): Promise<readonly string[]> {
  const reached = await session.reach(member);
  const ids = [...runningContainers(reached?.pod).values()];
  const lists = await Promise.all(ids.map(async (id) => (await reached?.agent.call('processes', id)) ?? ''));
  return lists.flatMap((list) => list.split('\n').map((line) => line.trim())).filter((line) => line !== '');
}
