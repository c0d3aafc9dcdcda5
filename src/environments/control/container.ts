/** Runs a job in the control container, relays its output and signals, and serves its requests. */
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import type Docker from 'dockerode';
import { Interruption, UsageError, ignoreErrors, messageOf } from '../../core/errors.ts';
import { MachineError } from '../../core/machine-error.ts';
import { type ContainerStreams, attach, attachedStdio } from '../docker/container-streams.ts';
import { engineMessage } from '../container-engine/engine-failure.ts';
import type { Engine } from '../container-engine/engine.ts';
import { currentOwner, reapDeadRuns, removeRun, runLabels } from '../container-engine/leftovers.ts';
import { type Mount, selectVariables } from './mounts.ts';
import {
  type ContainerMessage,
  type JobResult,
  type HostMessage,
  type HostHandlers,
  type Start,
  messageMark,
} from './protocol.ts';

/** The volume with the compiled supervisor, the labs and the unpacked images, in one folder per user. */
const cacheVolume = 'harness-cache';

export interface ControlOptions extends Pick<Start, 'job' | 'needs' | 'handover'> {
  readonly image: string;
  readonly mounts: readonly Mount[];
  /** Mounted `node_modules` folders in which to look for the libraries of the built-in clients. */
  readonly libraryFolders: readonly string[];
  readonly services: HostHandlers;
  /** Whether the container has CAP_SYS_ADMIN. */
  readonly isAdmin: boolean;
}

/** Aborting `signal` sends SIGINT to the job or, if the reason is an Interruption, SIGTERM. */
export async function runControlContainer(
  engine: Engine,
  options: ControlOptions,
  signal: AbortSignal,
): Promise<JobResult> {
  const { docker } = engine;
  const run = randomBytes(4).toString('hex');
  await reapDeadRuns(engine);
  let streams: ContainerStreams | undefined;
  try {
    try {
      const container = await docker.createContainer(describeContainer(engine, options, run));
      streams = await attach(docker, container);
      await container.start();
    } catch (error) {
      throw explainFailedStart(error);
    }
    signal.throwIfAborted();
    const ending = await relay(streams, options, signal);
    if (ending !== undefined) return ending;
    signal.throwIfAborted();
    throw new MachineError(
      'The control container ended before the command did. If the engine ran out of memory, give it more, or lower --jobs.',
    );
  } finally {
    streams?.close();
    // If the engine has stopped, the next command removes the container.
    await removeRun(docker, run).catch(() => {});
  }
}

function describeContainer(engine: Engine, options: ControlOptions, run: string): Docker.ContainerCreateOptions {
  const { image, mounts, libraryFolders, isAdmin } = options;
  const { user, groups, capabilities, prefix } = chooseUser(engine, isAdmin);
  const binds = mounts.map(({ source, target, isWritable }) => ({
    Type: 'bind' as const,
    Source: source,
    Target: target,
    ReadOnly: !isWritable,
  }));
  return {
    ...attachedStdio,
    name: `harness-${run}-control`,
    Image: image,
    Labels: runLabels(run, currentOwner()),
    // tini reaps the orphans of killed nodes.
    Entrypoint: [...prefix, 'tini', '--', 'node', '/harness/dist/program/control-program.js'],
    Cmd: [],
    User: user,
    WorkingDir: mounts.length === 0 ? '/' : process.cwd(),
    Env: [
      'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
      'HOME=/harness/tmp',
      'TMPDIR=/harness/tmp',
      `XDG_CACHE_HOME=/harness/cache/${process.getuid?.()}`,
      ...(libraryFolders.length === 0 ? [] : [`NODE_PATH=${libraryFolders.join(':')}`]),
    ],
    // The nodes' folders are upper layers of overlays, which the container's own overlay cannot hold.
    Volumes: { '/harness/tmp': {} },
    HostConfig: {
      AutoRemove: true,
      Mounts: [...binds, { Type: 'volume', Source: cacheVolume, Target: '/harness/cache' }],
      Tmpfs: mounts.some(({ target }) => target === '/tmp') ? {} : { '/tmp': 'rw,exec,mode=1777' },
      ReadonlyRootfs: true,
      NetworkMode: 'none',
      UsernsMode: 'host',
      GroupAdd: groups,
      CapDrop: ['ALL'],
      CapAdd: capabilities,
      // The default profiles forbid namespaces, mounts, and turning off address randomization.
      SecurityOpt: ['no-new-privileges', 'seccomp=unconfined', 'apparmor=unconfined', 'label=disable'],
      LogConfig: { Type: 'none', Config: {} },
    },
  };
}

/** Chooses the user whose files belong to this process's user on the host. `prefix` is a command that switches to it. */
function chooseUser(
  { facts }: Engine,
  isAdmin: boolean,
): { user: string; groups: string[]; capabilities: string[]; prefix: string[] } {
  const uid = process.getuid?.();
  const gid = process.getgid?.();
  const groups = process.getgroups?.().map(String) ?? [];
  const admin = isAdmin ? ['SYS_ADMIN'] : [];
  // A rootless engine and Docker Desktop for Linux map root to the user. Root needs SETFCAP to enter a user namespace.
  if (uid === 0 || facts.rootless || facts.endpoint.endsWith('/.docker/desktop/docker.sock'))
    return { user: '0:0', groups: [], capabilities: ['DAC_OVERRIDE', 'SETFCAP', ...admin], prefix: [] };
  if (!isAdmin) return { user: `${uid}:${gid}`, groups, capabilities: [], prefix: [] };
  // Docker gives capabilities only to root, so the container starts as root and keeps one while it switches.
  const ids = [`--reuid=${uid}`, `--regid=${gid}`, '--keep-groups'];
  const prefix = ['setpriv', ...ids, '--inh-caps=+sys_admin', '--ambient-caps=+sys_admin'];
  return { user: '0:0', groups, capabilities: ['SETUID', 'SETGID', ...admin], prefix };
}

function explainFailedStart(error: unknown): Error {
  const message = engineMessage(error).replace(/\.$/, '');
  const advice = /mounts denied|bind source path|statfs|not shared/i.test(message)
    ? 'The engine does not see that path. Work below your home folder, or share the folder in the settings of the engine.'
    : 'Check that the engine allows bind mounts and seccomp=unconfined.';
  return new UsageError(`The control container could not be started: ${message}. ${advice}`, { cause: error });
}

/** Resolves to undefined if the job was killed. */
async function relay(
  { stdin, stdout, stderr }: ContainerStreams,
  { job, needs, handover, mounts, services }: ControlOptions,
  signal: AbortSignal,
): Promise<JobResult | undefined> {
  const send = (message: HostMessage): void => void stdin.write(`${JSON.stringify(message)}\n`);
  const interrupt = (): void =>
    send({ kind: 'signal', signal: signal.reason instanceof Interruption ? 'SIGTERM' : 'SIGINT' });
  const terminals = { stdout: describeTerminal(process.stdout), stderr: describeTerminal(process.stderr) };
  send({ kind: 'start', job, needs, handover, terminals, variables: selectVariables(process.env, mounts) });
  signal.addEventListener('abort', interrupt);
  stderr.pipe(process.stderr, { end: false });
  try {
    for await (const line of createInterface({ input: stdout })) {
      const [other = '', json] = line.split(messageMark, 2);
      if (other !== '' || json === undefined) process.stdout.write(json === undefined ? `${other}\n` : other);
      // The last message of a killed job may be incomplete.
      const message = ignoreErrors(() => JSON.parse(json ?? '') as ContainerMessage);
      if (message === null) continue;
      if (message.kind === 'output') process[message.stream].write(message.text);
      else if (message.kind === 'request') void serve(services, message, signal).then(send);
      else return message;
    }
    return undefined;
  } finally {
    signal.removeEventListener('abort', interrupt);
  }
}

const describeTerminal = ({ isTTY, columns, rows }: NodeJS.WriteStream): Start['terminals']['stdout'] => ({
  isTTY,
  columns,
  rows,
});

async function serve(
  services: HostHandlers,
  { id, service, args }: ContainerMessage & { kind: 'request' },
  signal: AbortSignal,
): Promise<HostMessage> {
  try {
    return { kind: 'reply', id, value: await (services[service] as (...given: unknown[]) => unknown)(...args) };
  } catch (error) {
    return { kind: 'error', id, message: messageOf(error), isInterruption: signal.aborted };
  }
}

/** Removes the cache volume unless a container uses it. Returns its name if it was removed. */
export const removeControlCache = ({ docker }: Engine): Promise<readonly string[]> =>
  docker
    .getVolume(cacheVolume)
    .remove()
    .then(
      () => [cacheVolume],
      () => [],
    );
