/**
 * Gives a run its own volumes, and its own copy of every file or folder that a service could change through a bind
 * mount. The copies are in volumes, because the user may be unable to delete what a container has written, and because
 * an engine in a virtual machine may not see this machine's temporary folder.
 */
import { statSync } from 'node:fs';
import { posix } from 'node:path';
import { UsageError, clauseOf } from '../../../core/errors.ts';
import {
  type ComposeMount,
  type ComposeProject,
  type ComposeService,
  type ComposeText,
  uncopiedAdvice,
} from '../../../protocol/compose-project.ts';
import type { RunContext } from '../node-containers.ts';
import { type Copy, copyToVolume, writeTextToVolume } from './copies.ts';
import { type MountModel, projectModel, serviceModel } from './model.ts';

export interface RunMounts {
  /** The names of the volumes that were created. */
  readonly volumes: readonly string[];
  /** The mounts of each service by its `name`, including its configs and secrets except for `listWrittenFiles`. */
  readonly byService: ReadonlyMap<string, readonly MountModel[]>;
}

type Source = Required<Pick<MountModel, 'type' | 'source'>>;

/**
 * Lists the configs and secrets that are written to the service's container, as Compose does, so that a server can
 * replace them. A file that would be read-only or hidden there is mounted instead.
 */
export function listWrittenFiles({ mounts, isReadOnly }: ComposeService): readonly ComposeText[] {
  const blocked = mounts.filter((mount) => mount.kind === 'tmpfs' || (mount.kind !== 'text' && mount.isReadOnly));
  return mounts
    .filter((mount) => mount.kind === 'text')
    .filter(({ target }) => !isReadOnly && !blocked.some((outer) => target.startsWith(posix.join(outer.target, '/'))));
}

/** @throws UsageError if a bind mount is too large, cannot be read, or changes while it is copied. */
export async function createMounts(context: RunContext, project: ComposeProject): Promise<RunMounts> {
  const written = new Set<ComposeMount>(project.services.flatMap(listWrittenFiles));
  const mounts = project.services.flatMap((service) => service.mounts).filter((mount) => !written.has(mount));
  const sources = new Map<string, Source>();
  const copies = new Map<string, Copy>();
  for (const mount of mounts) {
    if (sources.has(sourceKey(mount)) || !needsVolume(mount)) continue;
    const name = `harness-${context.run}-mount-${sources.size}`;
    const declared = mount.kind === 'volume' ? projectModel(project).volumes?.[mount.name ?? ''] : undefined;
    const { docker } = context.parts.engine;
    await docker.createVolume({ Name: name, Labels: { ...context.labels }, DriverOpts: { ...declared?.driver_opts } });
    let file = '';
    if (mount.kind === 'text') {
      await writeTextToVolume(context, name, mount);
      file = posix.basename(mount.target);
    } else if (mount.kind === 'bind' && findKind(mount.source) !== 'missing') {
      const copy = await copying(mount.source, copyToVolume(context, name, mount.source));
      copies.set(mount.source, copy);
      file = copy.file;
    }
    // Engines before Docker 26 cannot mount one file of a volume, so it is mounted by its path on the engine's host.
    const path = file === '' ? null : posix.join((await docker.getVolume(name).inspect()).Mountpoint, file);
    sources.set(sourceKey(mount), path === null ? { type: 'volume', source: name } : { type: 'bind', source: path });
  }
  // Copies of a running store's files would be inconsistent, and the store would be blamed for that.
  for (const [path, { isStale }] of copies)
    if (await copying(path, isStale()))
      throw new UsageError(
        `${path} changed while harness copied it for the test. Stop the project that writes to it, and try again.`,
      );
  const byService = project.services.map((service) => {
    const { volumes = [] } = serviceModel(project, service);
    const byTarget = new Map(volumes.map((mount) => [mount.target, mount]));
    for (const mount of service.mounts) {
      if (mount.kind === 'tmpfs' || written.has(mount)) continue;
      const { target } = mount;
      const file = {
        type: 'bind',
        target,
        read_only: true,
        ...(mount.kind === 'bind' ? { source: mount.source } : {}),
      };
      byTarget.set(target, { ...(byTarget.get(target) ?? file), ...sources.get(sourceKey(mount)) });
    }
    return [service.name, [...byTarget.values()]] as const;
  });
  const volumes = [...sources.values()].filter(({ type }) => type === 'volume').map(({ source }) => source);
  return { volumes, byService: new Map(byService) };
}

function needsVolume(mount: ComposeMount): boolean {
  if (mount.kind !== 'bind') return mount.kind === 'text' || (mount.kind === 'volume' && mount.name !== null);
  // A missing source is replaced too, because the engine would create it.
  const kind = findKind(mount.source);
  return kind === 'missing' || (kind !== 'device' && !mount.isReadOnly);
}

function findKind(path: string): 'missing' | 'device' | 'other' {
  try {
    return statSync(path).isCharacterDevice() ? 'device' : 'other';
  } catch (error) {
    // The engine can mount a file from a folder that this user cannot enter.
    return (error as NodeJS.ErrnoException).code === 'EACCES' ? 'other' : 'missing';
  }
}

/** Mounts with the same key share their files. */
const sourceKey = (mount: ComposeMount): string =>
  JSON.stringify(mount, ['kind', 'name', 'source', 'text', 'uid', 'gid', 'mode']);

const copying = <T>(path: string, work: Promise<T>): Promise<T> =>
  work.catch((cause: unknown) => {
    throw new UsageError(
      `harness tests on a copy of each writable bind mount, but cannot copy ${path}: ${clauseOf(cause)}. ${uncopiedAdvice}`,
      { cause },
    );
  });
