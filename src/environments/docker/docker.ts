import { randomBytes } from 'node:crypto';
import { posix, relative, sep } from 'node:path';
import { UnsupportedError, UsageError, clauseOf } from '../../core/errors.ts';
import { MachineError } from '../../core/machine-error.ts';
import { projectOf } from '../../protocol/store-accessors.ts';
import type { Environment } from '../environment.ts';
import { compiledPath } from '../os/compiled-path.ts';
import { requireOpenFiles } from '../real/open-files.ts';
import { startCluster } from '../real/real-cluster.ts';
import { discover } from './discover.ts';
import { confinement, attachedStdio } from './container-streams.ts';
import { DockerCluster } from './docker-cluster.ts';
import { awaitEngine, type Engine, whyNoLimit } from '../container-engine/engine.ts';
import { type ImageOptions, ensureImages, type Images } from './images/images.ts';
import { packageRoot } from './images/package-root.ts';
import { resolvePullPolicy } from './images/pull-policy.ts';
import { runLabels, currentOwner, reapDeadRuns, removeRun } from '../container-engine/leftovers.ts';
import { type MachineSupport, listDockerFaults, noPause } from './docker-limitations.ts';
import type { DockerParts, NodeLimits, Reach } from './parts.ts';
import type { SidecarCapabilities } from './sidecar/protocol.ts';
import { sidecarEntrypoint, Sidecar } from './sidecar/sidecar.ts';

export interface DockerOptions extends Omit<ImageOptions, 'program'> {
  readonly limits?: Partial<NodeLimits>;
  readonly reach?: Reach;
  /**
   * Whether to detect which packet faults the kernel supports, which takes a second. Without this detection, the
   * environment offers no packet faults. On a rootless engine, the detection always runs.
   */
  readonly tryPackets?: boolean;
}

/**
 * Opens the Docker environment. `nodeProgram` is the program that each node runs, such as node-bundle.js; a source path
 * is translated to its compiled file. Builds any missing images, and rejects with a UsageError if that fails.
 */
export async function openDocker(engine: Engine, nodeProgram: URL, options: DockerOptions = {}): Promise<Environment> {
  const program = relative(await packageRoot(), compiledPath(nodeProgram)).replaceAll(sep, '/');
  const { pull = resolvePullPolicy(undefined) } = options;
  const images = await ensureImages(engine, { ...options, program, pull });
  const { memory = null, cpus = null } = options.limits ?? {};
  const whyNoCpus = cpus === null ? null : await whyNoLimit(engine, 'CPU');
  if (whyNoCpus !== null) throw new UnsupportedError(`${whyNoCpus} Remove --node-cpus.`);
  // An engine that cannot limit memory ignores the limit without an error, so warn the user.
  const whyNoMemory = memory === null ? null : await whyNoLimit(engine, 'memory');
  if (whyNoMemory !== null) options.progress?.(`${whyNoMemory} The nodes run without the limit of --node-memory.`);
  // A rootless engine does not report whether it can pause containers, so try it.
  const needsTrial = options.tryPackets === true || engine.facts.rootless;
  const capabilities = needsTrial ? await detectCapabilities(engine, images) : null;
  const hasFaketime = images.faketime !== null;
  const support = listDockerFaults({ hasFaketime, shaping: capabilities, noPause: capabilities?.noPause ?? null });
  const limits = { memory, cpus };
  const parts: DockerParts = {
    engine,
    images,
    pull,
    program: posix.join('/harness', program),
    limits,
    faults: support.faults,
    reach: options.reach,
    progress: options.progress ?? (() => undefined),
  };
  return {
    name: 'docker',
    ...support,
    deploy: async (deployment, signal) => {
      // Each client may connect to every node. The engine needs a few connections per container.
      requireOpenFiles(((deployment.clients ?? 0) + 6) * deployment.nodes.length + 30);
      await awaitEngine(engine, signal);
      await reapDeadRuns(engine);
      return await startCluster(() => new DockerCluster(deployment, parts), signal).catch((error: unknown) => {
        const { system } = deployment;
        throw projectOf(system) === undefined ? withPermissionAdvice(error) : error;
      });
    },
    discover: async (request, signal) => {
      await awaitEngine(engine, signal);
      await reapDeadRuns(engine);
      return await discover(request, parts, signal);
    },
  };
}

/**
 * Adds advice to permission errors. When run as root, the entry points of many images call chown and drop privileges.
 * That fails in a container without Linux capabilities.
 */
function withPermissionAdvice(error: unknown): unknown {
  const isDenied = /not permitted|permission denied/i;
  if (!(error instanceof UsageError) || !isDenied.test(error.message)) return error;
  const advice =
    'A node with a command and without build has no Linux capabilities, even as root, so it cannot call chown or ' +
    "switch users. Remove command to run the image's entry point, or set the image's user, as in user: 'redis'.";
  return new UsageError(`${error.message}\n${advice}`, { cause: error });
}

type EngineCapabilities = SidecarCapabilities & Pick<MachineSupport, 'noPause'>;

/** Detects whether the engine supports packet faults and pauses, using a temporary network sidecar. */
async function detectCapabilities({ docker, facts }: Engine, images: Images): Promise<EngineCapabilities> {
  const run = randomBytes(4).toString('hex');
  try {
    const sidecar = await Sidecar.create(docker, `harness-${run}-trial`, '', {
      ...attachedStdio,
      Image: images.holder,
      Entrypoint: [...sidecarEntrypoint],
      Cmd: ['/tmp/clock', ''],
      Labels: { ...runLabels(run, currentOwner()) },
      HostConfig: { ...confinement(['NET_ADMIN']), NetworkMode: 'none' },
    });
    using _ = { [Symbol.dispose]: () => sidecar.close() };
    await sidecar.start();
    const capabilities = await sidecar.capabilities().catch((cause: unknown) => {
      const advice = 'If the machine is busy, try again later. Otherwise run harness doctor.';
      throw new MachineError(`${clauseOf(cause)}. ${advice}`, { cause });
    });
    const container = docker.getContainer(sidecar.id);
    const refusal = await container.pause().then(
      () => container.unpause().then(() => null),
      (error: unknown) => noPause(error, facts),
    );
    return { ...capabilities, noPause: refusal };
  } finally {
    await removeRun(docker, run);
  }
}
