/** Combines an image with the settings of a service or a node, as a container engine does. */
import { realpathSync, statSync } from 'node:fs';
import { isIP } from 'node:net';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { clauseOf } from '../../../../core/errors.ts';
import { inTemporary, isExhausted, machineError } from '../../../../core/machine-error.ts';
import {
  type ComposeMount,
  type ComposeProject,
  type ComposeService,
  defaultTextMode,
  uncopiedAdvice,
} from '../../../../protocol/compose-project.ts';
import type { NodeLaunch } from '../../../../protocol/store-node.ts';
import type { ProgramLaunch } from '../../../program-process.ts';
import { StoreStartError } from '../../../stores/store-start.ts';
import { type RequestEvent, eventKinds } from '../../../supervisor/supervisor-channel.ts';
import type { UnpackedImage } from '../../../unpacked-images/unpacked-image.ts';
import type { ScratchFolder } from '../../disk/scratch-folder.ts';
import type { StreamHost } from '../host-links.ts';
import { ContainerRoot } from './container-root.ts';
import { type StoreImages, imageFolder } from './store-images.ts';

export type ContainerSettings = Pick<
  ComposeService,
  'entrypoint' | 'command' | 'environment' | 'user' | 'workdir' | 'mounts'
> &
  Partial<Pick<ComposeService, 'isReadOnly'>> &
  Pick<NodeLaunch, 'files'>;

export interface ContainerOptions {
  readonly name: string;
  readonly hostname: string;
  readonly image: UnpackedImage;
  /** An empty folder. */
  readonly folder: string;
  /** The lines of /etc/hosts for the store's servers. */
  readonly hosts: readonly string[];
}

/** How a container uses a volume or a bind mount that other services mount too. */
export interface MountUse {
  /** The real path of the whole volume in the run's folder. The first container that uses the volume creates it. */
  readonly volume: string;
  /** Whether all other services have finished with the volume, so that the container can have it on its own disk. */
  readonly isHandedOver: boolean;
}

/** The arguments of `supervise` that describe a server. */
export interface ServerLaunch {
  readonly launch: ProgramLaunch;
  readonly events: readonly RequestEvent[];
}

const defaultSearchPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

export const toContainerSettings = ({
  command,
  environment = {},
  user,
  data = [],
  files = {},
}: NodeLaunch): ContainerSettings => ({
  entrypoint: command.length === 0 ? null : command.map(String),
  command: null,
  environment,
  user: user ?? null,
  workdir: null,
  mounts: [imageFolder, ...data].map((target) => ({ kind: 'volume', name: null, target })),
  files,
});

export class Container {
  readonly root: ContainerRoot;
  readonly hostname: string;
  /** The SHA-256 of each bind-mounted folder as it was copied, by its source. */
  readonly folderHashes: Map<string, string> = new Map();
  readonly #options: ContainerOptions;

  constructor(options: ContainerOptions) {
    this.#options = options;
    this.root = new ContainerRoot(options.folder, options.image.root);
    this.hostname = options.hostname;
  }

  /** Returns a container of the same image and name, without this one's files. `folder` must be empty. */
  replace(folder: string): Container {
    return new Container({ ...this.#options, folder });
  }

  /**
   * Sets up the container's mounts and files before its first start. Throws a StoreStartError if the container cannot
   * be started with these settings.
   */
  create(settings: ContainerSettings, findUse: (mount: ComposeMount) => MountUse | null = () => null): void {
    try {
      const mounts = this.#listMounts(settings);
      for (const mount of mounts)
        this.#mount(
          mount,
          findUse(mount),
          mounts.map(({ target }) => target),
        );
      for (const [path, text] of Object.entries(settings.files ?? {})) this.root.write(`${imageFolder}/${path}`, text);
      this.launch(settings);
    } catch (error) {
      if (isExhausted(error)) throw machineError(error, inTemporary(tmpdir()));
      const { name, image } = this.#options;
      const isDenied = (error as NodeJS.ErrnoException).code === 'EACCES';
      const advice = isDenied ? ` The simulation copies each bind mount as your user. ${uncopiedAdvice}` : '';
      throw new StoreStartError(name, `${name} cannot start in the image ${image.name}: ${clauseOf(error)}.${advice}`, {
        cause: error,
      });
    }
  }

  launch({ entrypoint, command, environment, user, workdir, isReadOnly = false }: ContainerSettings): ServerLaunch {
    const { image, hostname, folder } = this.#options;
    const [path, ...args] = [
      ...(entrypoint ?? image.entrypoint),
      ...(command ?? (entrypoint === null ? image.command : [])),
    ];
    if (path === undefined) throw new Error('it has no command, and the image has no entry point');
    const { uid, gid, home } = this.#findUser(user ?? image.user);
    const variables = { PATH: defaultSearchPath, HOSTNAME: hostname, HOME: home, ...image.environment, ...environment };
    return {
      launch: { path, args, directory: folder, variables, isInImage: true },
      events: [
        { kind: eventKinds.root, number: Number(isReadOnly), data: posix.resolve('/', workdir ?? image.workdir) },
        { kind: eventKinds.user, number: 0, data: `${uid} ${gid}` },
        ...this.root.mountEvents(),
      ],
    };
  }

  /** Returns one mount per target, outer ones first. */
  #listMounts({ mounts }: ContainerSettings): readonly ComposeMount[] {
    const { image, hostname, hosts } = this.#options;
    const file = { kind: 'text', mode: 0o644 } as const;
    const all: readonly ComposeMount[] = [
      { ...file, target: '/etc/hosts', text: ['127.0.0.1 localhost', ...hosts, ''].join('\n') },
      { ...file, target: '/etc/hostname', text: `${hostname}\n` },
      { ...file, target: '/etc/resolv.conf', text: 'nameserver 127.0.0.1\n' },
      ...image.volumes.map((target) => ({ kind: 'volume', name: null, target }) as const),
      ...mounts,
    ];
    const byTarget = new Map(all.map((mount) => [this.root.resolve(mount.target), mount]));
    return [...byTarget].toSorted(([one], [other]) => one.length - other.length).map(([, mount]) => mount);
  }

  #mount(mount: ComposeMount, use: MountUse | null, targets: readonly string[]): void {
    const { root } = this;
    const { target } = mount;
    if (mount.kind === 'text') return root.mountText(target, mount.text, mount.mode ?? defaultTextMode);
    if (mount.kind === 'tmpfs') return void root.mountCopy(target, 'memory', null);
    const kind = mount.isReadOnly === true ? 'readOnly' : 'disk';
    const original = mount.kind === 'volume' ? root.locateInImage(target) : findSource(mount.source);
    const hasSubpath = mount.kind === 'volume' && mount.subpath !== undefined;
    const part = hasSubpath ? locateSubpath(mount, use) : null;
    const copy =
      use === null
        ? root.mountCopy(target, kind, original, targets)
        : hasSubpath
          ? null
          : root.fillVolume(use.volume, original);
    if (mount.kind === 'bind' && original !== null && copy !== null && statSync(original).isDirectory())
      this.folderHashes.set(mount.source, copy.hash());
    if (use === null) return;
    if (use.isHandedOver) root.mountMoved(target, kind, part ?? use.volume);
    else root.mountShared(target, kind === 'disk' ? 'shared' : 'sharedReadOnly', part ?? use.volume);
  }

  /** A numeric user or group need not be listed in the image. */
  #findUser(text: string): { readonly uid: string; readonly gid: string; readonly home: string } {
    const find = (kind: string, file: string, name: string): readonly string[] => {
      const rows = this.root
        .read(file)
        .split('\n')
        .map((line) => line.split(':'));
      const row = rows.find((fields) => fields[0] === name || fields[2] === name);
      if (row !== undefined || /^\d+$/.test(name)) return row ?? ['', '', name];
      throw new Error(`its ${file} has no ${kind} ${JSON.stringify(name)}`);
    };
    const [user, group] = text.split(':');
    const [, , uid = '0', primary = '0', , home = '/'] = find('user', '/etc/passwd', user || '0');
    return { uid, gid: group ? (find('group', '/etc/group', group)[2] ?? '0') : primary, home };
  }
}

const findSource = (path: string): string | null =>
  statSync(path, { throwIfNoEntry: false }) ? realpathSync(path) : null;

/** Returns the real path of the mounted part of a volume. A symbolic link must not lead out of the volume. */
function locateSubpath({ name, subpath = '' }: ComposeMount & { kind: 'volume' }, use: MountUse | null): string {
  const path = use && findSource(join(use.volume, subpath));
  if (path === null || !`${path}/`.startsWith(`${use?.volume}/`))
    throw new Error(`no other service has created the subpath ${subpath} of its volume ${name}`);
  return path;
}

/** Returns the container of each host, or undefined for a node that runs this machine's programs. */
export function createContainers(
  hosts: readonly Pick<StreamHost, 'name' | 'address'>[],
  project: ComposeProject | undefined,
  images: StoreImages,
  scratch: Pick<ScratchFolder, 'subfolder' | 'beforeRemoval'>,
): readonly (Container | undefined)[] {
  const services = project?.services ?? [];
  // A service may itself be named n1 without being the first node.
  const taken = new Set(services.flatMap(({ aliases }) => aliases));
  const entries = hosts.map(({ name, address }, index) => {
    const { hostname = name, aliases = [] } = services[index] ?? {};
    return [address, ...new Set([hostname, ...aliases, ...(taken.has(name) ? [] : [name])])];
  });
  return hosts.map((host, index) => {
    const { name = host.name, hostname = name, extraHosts = [] } = services[index] ?? {};
    const extra = extraHosts.filter(({ address }) => isIP(address) !== 0);
    const lines = entries.map((words) => words.filter((word) => extra.every((one) => one.name !== word)).join(' '));
    const image = images.get(name);
    // The container's own line comes first, because replicas may have the same host name.
    const ordered = [
      ...lines.slice(index),
      ...lines.slice(0, index),
      ...extra.map((one) => `${one.address} ${one.name}`),
    ];
    if (image === undefined) return undefined;
    const container = new Container({
      name,
      hostname,
      image,
      hosts: ordered,
      folder: scratch.subfolder(`root-${index}`),
    });
    scratch.beforeRemoval(() => container.root.releaseCopies());
    return container;
  });
}
