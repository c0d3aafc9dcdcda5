import { posix, relative, sep } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import type { Environment, Limitations } from '../environment.ts';
import type { FaultKind } from '../faults.ts';
import { compiledPath } from '../real/compiled-path.ts';
import { requireOpenFiles } from '../real/open-files.ts';
import { startCluster } from '../real/real-cluster.ts';
import { basicFaultKinds } from '../real/real-faults.ts';
import { detectCapabilities } from './detect-capabilities.ts';
import { DockerCluster } from './docker-cluster.ts';
import { awaitEngine } from './engine-return.ts';
import type { Engine } from './engine.ts';
import { type ImageOptions, ensureImages } from './images/images.ts';
import { packageRoot } from './images/package-root.ts';
import { pullPolicyOf } from './images/pull-policy.ts';
import { reapDeadRuns } from './leftovers.ts';
import { packetLimitations } from './packet-faults.ts';
import type { DockerParts, NodeLimits, Reach } from './parts.ts';

export interface DockerOptions extends Omit<ImageOptions, 'program'> {
  readonly limits?: Partial<NodeLimits>;
  readonly reach?: Reach;
  /** Whether to check which packet faults the kernel supports, which takes a second. Default: no packet faults. */
  readonly tryPackets?: boolean;
}

/** All fault kinds that containers may support. Which ones they do is only known after the images are built. */
export const dockerFaultKinds: ReadonlySet<FaultKind> = new Set<FaultKind>([...basicFaultKinds, 'clock', 'packets']);

/** Faults that containers do not support with any kernel. */
export const dockerLimitations: Limitations = packetLimitations(null);

/**
 * Nodes in containers. `nodeProgram` is what a node runs: in the CLI `new URL('./node-bundle.js', import.meta.url)`; a
 * path in the sources is translated to the compiled file. Builds missing images, and rejects with a UsageError if that
 * is impossible.
 */
export async function openDocker(engine: Engine, nodeProgram: URL, options: DockerOptions = {}): Promise<Environment> {
  const program = relative(await packageRoot(), compiledPath(nodeProgram)).replaceAll(sep, '/');
  const { pull = pullPolicyOf(undefined) } = options;
  const images = await ensureImages(engine, { ...options, program, pull });
  const { memory = null, cpus = null } = options.limits ?? {};
  const abilities = options.tryPackets === true ? await detectCapabilities(engine, images) : null;
  const canShape = abilities !== null && (abilities.rate || abilities.delay);
  const faults = new Set<FaultKind>([
    ...basicFaultKinds,
    ...(images.faketime === null ? [] : ['clock' as const]),
    ...(canShape ? ['packets' as const] : []),
  ]);
  const limits = { memory, cpus };
  const parts: DockerParts = {
    engine,
    images,
    pull,
    program: posix.join('/harness', program),
    limits,
    faults,
    reach: options.reach,
    progress: options.progress ?? (() => undefined),
  };
  return {
    name: 'docker',
    faults,
    limitations: packetLimitations(abilities),
    deploy: async (deployment, signal) => {
      // Each client may connect to every node. The engine needs a few connections per container.
      requireOpenFiles(((deployment.clients ?? 0) + 6) * deployment.nodes.length + 30);
      await awaitEngine(engine, signal);
      await reapDeadRuns(engine);
      return await startCluster(() => new DockerCluster(deployment, parts), signal).catch((error: unknown) => {
        throw withPermissionAdvice(error);
      });
    },
  };
}

/** The entry points of many images call chown and drop privileges if they run as root, which fails without capabilities. */
function withPermissionAdvice(error: unknown): unknown {
  const isDenied = /not permitted|permission denied|read-only file system/i;
  if (!(error instanceof UsageError) || !isDenied.test(error.message)) return error;
  const advice =
    'In a container, a node has no capabilities even as root: it cannot call chown or change its user, and can write ' +
    "only to me.folder, /tmp, /run and the image's volumes. If the image has its own user, name it in the description " +
    "of the store, as in user: 'redis'.";
  return new UsageError(`${error.message}\n${advice}`, { cause: error });
}
