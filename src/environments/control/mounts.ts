/** Chooses the host's files that the control container sees. They keep their paths, so printed paths work outside. */
import { existsSync, lstatSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { UsageError } from '../../core/errors.ts';

export interface Mount {
  readonly source: string;
  readonly target: string;
  readonly isWritable: boolean;
}

export interface SharedPaths {
  readonly workingFolder: string;
  /** Files and folders to read. Those that are missing are ignored. */
  readonly inputs: readonly string[];
  /** Existing files and folders to write. */
  readonly outputs: readonly string[];
}

/** Matches the paths at which a mount would hide the container's own programs or settings. */
const systemPath =
  /^(?:\/usr(?:\/local)?)?(?:\/(?:s?bin|lib(?:32|64|exec)?|include)(?:\/.*)?)?\/?$|^\/(?:etc|dev|usr\/share)$|^\/(?:proc|sys)(?:\/|$)|^\/harness(?:$|\/(?:cache|tmp|dist|src|node_modules))/;

/**
 * Whether a mount at this path would hide the container's own files. A single global npm package is exempt: it is in a
 * system folder, but hides nothing that the container needs.
 */
const isSystem = (path: string): boolean => systemPath.test(path) && !/\/lib\/node_modules\/[^/]/.test(path);

const contains = (folder: string, path: string): boolean => path === folder || path.startsWith(join(folder, '/'));

/**
 * Returns as few mounts as possible. `socket` is the path of the engine's socket, which stays hidden.
 * @throws UsageError if the working folder or an output is a system folder.
 */
export function planMounts({ workingFolder, inputs, outputs }: SharedPaths, socket: string): readonly Mount[] {
  const refused = [workingFolder, ...outputs].find((path) => systemPath.test(realpathSync(path)));
  if (refused !== undefined)
    throw new UsageError(
      `The control container has its own ${resolve(refused)}, so it cannot share that folder. Work in a folder of your project.`,
    );
  const wanted = [
    ...outputs.flatMap((path) => listMounts(path, true)),
    ...[workingFolder, ...inputs].flatMap((path) => listMounts(path, false)),
  ].toSorted((one, other) => one.target.length - other.target.length);
  const mounts: Mount[] = [];
  for (const mount of wanted) {
    const outer = mounts.findLast(({ target }) => contains(target, mount.target));
    if (outer === undefined) mounts.push(mount);
    // If the path has a symbolic link inside the outer mount, that link leads to the mount of the real path.
    else if (
      mount.isWritable &&
      !outer.isWritable &&
      join(outer.source, relative(outer.target, mount.target)) === mount.source
    )
      mounts.push(mount);
  }
  const hidden = existsSync(socket) ? realpathSync(socket) : '';
  const masks = mounts
    .filter(({ source }) => contains(source, hidden))
    .map(({ source, target }) => ({ source: '/dev/null', target: target + hidden.slice(source.length) }));
  return [...mounts, ...masks.map((mask) => ({ ...mask, isWritable: false }))];
}

/** A path through a symbolic link, such as /tmp on macOS, is mounted under each of its names. */
function listMounts(path: string, isWritable: boolean): readonly Mount[] {
  if (!existsSync(path)) return [];
  const source = realpathSync(path);
  const status = statSync(source);
  if (!status.isFile() && !status.isDirectory()) return [];
  return [source, ...followLinks(resolve(path))]
    .filter((target) => !isSystem(target) && (target === source || !isSystem(source) || status.isFile()))
    .map((target) => ({ source, target, isWritable }));
}

/** Returns the path and the targets of its chain of links. The path must exist, which rules out a loop. */
const followLinks = (path: string): readonly string[] =>
  lstatSync(path).isSymbolicLink()
    ? [path, ...followLinks(resolve(realpathSync(dirname(path)), readlinkSync(path)))]
    : [path];

/** The variables that would change the container's own programs and folders. */
const hostVariables = /^(?:PATH|HOME|TMPDIR|XDG_\w+|NODE_OPTIONS|NODE_PATH|LD_\w+|DOCKER_\w+)$/;

/** Leaves out the variables that name files which only the host has, such as `PYTHONHOME`. */
export function selectVariables(variables: NodeJS.ProcessEnv, mounts: readonly Mount[]): { [name: string]: string } {
  const isHidden = (path: string): boolean =>
    isAbsolute(path) &&
    !systemPath.test(path) &&
    existsSync(path) &&
    !mounts.some(({ target }) => contains(target, path));
  return Object.fromEntries(
    Object.entries(variables).flatMap(([name, value]) =>
      value === undefined || hostVariables.test(name) || isHidden(value) ? [] : [[name, value]],
    ),
  );
}
