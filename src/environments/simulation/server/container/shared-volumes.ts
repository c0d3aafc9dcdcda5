/** Decides how a Compose service uses a volume or a bind mount that other services mount too. */
import { basename, join, posix } from 'node:path';
import type { ComposeMount, ComposeProject, ComposeService } from '../../../../protocol/compose-project.ts';
import { isJob } from '../../../../protocol/members.ts';
import type { MountUse } from './container.ts';

/**
 * Returns how a service shares a mount, or null if no other service can write its files or see this service's writes.
 * `sharedFolder` is where the run keeps shared volumes.
 */
export function findMountUse(
  { services }: ComposeProject,
  service: ComposeService,
  mount: ComposeMount,
  sharedFolder: string,
): MountUse | null {
  const key = sharingKey(mount);
  const all = services.flatMap((user) => user.mounts.map((theirs) => ({ user, theirs })));
  const index = all.findIndex(({ theirs }) => sharingKey(theirs) === key);
  const others = all.filter(({ theirs, user }) => sharingKey(theirs) === key && (user !== service || theirs !== mount));
  if (key === null || others.length === 0) return null;
  if (mount.kind === 'bind' && isReadOnly(mount) && others.every(({ theirs }) => isReadOnly(theirs))) return null;
  return {
    volume: join(sharedFolder, `${index}-${basename(key)}`),
    isHandedOver:
      !(service.node === null && isJob(service, services)) &&
      others.every(({ user, theirs }) => !overlap(theirs, mount) || waitsFor(services, service, user)),
  };
}

/**
 * Whether `service` starts only after `job` has completed, directly or transitively. Compose has already rejected
 * cycles.
 */
const waitsFor = (services: readonly ComposeService[], service: ComposeService, job: ComposeService): boolean =>
  service.dependencies.some(({ service: name, condition }) =>
    name === job.name
      ? condition === 'service_completed_successfully'
      : waitsFor(services, services.find((one) => one.name === name) as ComposeService, job),
  );

/** Identifies a named volume or the source of a bind mount. Returns null for a mount that cannot be shared. */
const sharingKey = (mount: ComposeMount): string | null =>
  mount.kind === 'volume' ? mount.name : mount.kind === 'bind' ? mount.source : null;

/** Returns the mounted subfolder of a volume with a slash at both ends, such as `/logs/`, or `/` for all of it. */
const subpath = (mount: ComposeMount): string =>
  posix.join('/', mount.kind === 'volume' ? (mount.subpath ?? '') : '', '/');

const overlap = (one: ComposeMount, other: ComposeMount): boolean =>
  subpath(one).startsWith(subpath(other)) || subpath(other).startsWith(subpath(one));

const isReadOnly = (mount: ComposeMount): boolean => 'isReadOnly' in mount && mount.isReadOnly;
