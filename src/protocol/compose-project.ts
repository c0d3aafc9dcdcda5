/** A store's Compose project, after Compose has interpreted its files. It is plain JSON. */
import type { NodeId } from '../core/ids.ts';
import { isSecretName } from '../core/secrets.ts';
import type { AddressMap, Endpoint } from './store-node.ts';
import type { MemberEntry } from './member-entries.ts';

export interface ComposeProject {
  /** The absolute paths of the Compose files. */
  readonly files: readonly string[];
  /** One entry per container, so a service with three replicas has three. The nodes come first, in their order. */
  readonly services: readonly ComposeService[];
  /** The services that are not started. */
  readonly skipped: readonly ComposeService[];
  /** The subnet of the services' static addresses, in CIDR notation. Null if no service has one. */
  readonly subnet: string | null;
  /** Everything that Compose printed. Only the Docker environment reads it. */
  readonly model: object;
  /** The entries of `--services`, as typed or discovered. Null for a run of a release that did not record them. */
  readonly selection: readonly string[] | null;
  /** Set until discovery has decided. `isListed` is whether the user has listed the nodes, so that only ports are open. */
  readonly open?: { readonly isListed: boolean; readonly candidates: readonly Candidate[] } | undefined;
}

/** A node of an undecided project. If it is open, the client is tried on `port`, or else on all its ports. */
export interface Candidate extends MemberEntry {
  readonly isOpen: boolean;
}

/** Stands for an unknown port. Nothing listens on it. */
export const noPort = 1;

export interface ComposeService {
  /** The service's name, followed by `-1`, `-2`, ... if it has several replicas. */
  readonly name: string;
  /** The service's name in the file. */
  readonly service: string;
  /** Identifies the image's repository or Dockerfile. Services with the same origin run the same software. */
  readonly origin: string;
  /** Null for a service that gets neither operations nor faults. */
  readonly node: NodeId | null;
  /** Set if the service is listed as a job. */
  readonly exits?: true;
  /** Set if it has no network, or uses that of another service. */
  readonly hasNoAddress?: true;
  readonly hostname: string;
  /** All host names that resolve to this container. Replicas share the name of their service. */
  readonly aliases: readonly string[];
  /** The static IPv4 address, if the file assigns one. */
  readonly address: string | null;
  /** The TCP ports that the file publishes or exposes, as numbered inside the container. */
  readonly ports: readonly number[];
  /** Maps each port that the file publishes on the host to the container's port. */
  readonly published: { readonly [port: string]: number };
  /** Replaces the image's ENTRYPOINT and discards its CMD, unless it is null. */
  readonly entrypoint: readonly string[] | null;
  /** Replaces the image's CMD, unless it is null. */
  readonly command: readonly string[] | null;
  readonly environment: { readonly [name: string]: string };
  readonly user: string | null;
  readonly workdir: string | null;
  readonly mounts: readonly ComposeMount[];
  /** The mounts that only the engine can provide, such as those of `type: image`. Unset if there are none. */
  readonly engineMounts?: readonly { readonly type: string; readonly target: string }[];
  /** Whether the files outside the mounts are read-only. */
  readonly isReadOnly: boolean;
  /** Additional entries of /etc/hosts. An address may be `host-gateway`. */
  readonly extraHosts: readonly { readonly name: string; readonly address: string }[];
  /** The names of the settings through which it uses another service's namespaces or mounts. */
  readonly sharingSettings: readonly string[];
  readonly restart: RestartPolicy;
  readonly dependencies: readonly ComposeDependency[];
}

/** A volume, bind mount, tmpfs, config or secret. `target` is its path in the container. */
export type ComposeMount = { readonly target: string } & (
  | {
      readonly kind: 'volume';
      /** Null for an anonymous volume. */
      readonly name: string | null;
      /** The part of the volume that is mounted. */
      readonly subpath?: string;
      readonly isReadOnly?: boolean;
    }
  /** `source` is an absolute path on this machine. It may not exist, and must never be changed. */
  | { readonly kind: 'bind'; readonly source: string; readonly isReadOnly: boolean }
  | ComposeText
  | { readonly kind: 'tmpfs' }
);

/** A config or secret from `content` or `environment`. Unless the file says otherwise, it belongs to root. */
export interface ComposeText {
  readonly kind: 'text';
  readonly target: string;
  readonly text: string;
  readonly uid?: number;
  readonly gid?: number;
  readonly mode?: number;
}

export const defaultTextMode = 0o444;

/** The advice for a bind mount that cannot be copied. */
export const uncopiedAdvice =
  'To start without its files, mount a volume at the same target in a second file (--compose compose.yaml,test.yaml).';

export interface RestartPolicy {
  readonly maxRestarts: number;
  /** Whether exit code 0 also causes a restart. */
  readonly afterSuccess: boolean;
}

export interface ComposeDependency {
  /** The `name` of another service. */
  readonly service: string;
  readonly condition: 'service_started' | 'service_healthy' | 'service_completed_successfully';
}

/** Whether a service is expected to exit: it is listed as a job, or another one waits for its completion. */
export const isJob = ({ name, exits }: ComposeService, all: readonly ComposeService[]): boolean =>
  exits === true ||
  all.some(({ dependencies }) =>
    dependencies.some(({ service, condition }) => service === name && condition === 'service_completed_successfully'),
  );

/** Matches a flag and its value, in a command or in a variable such as REDIS_ARGS. */
const flagPattern = /(?<!\S)--([\w-]+)[= ]+(?!--)(?:"([^"]*)"|'([^']*)'|([^\s;]+))/g;

/** Returns the values of the services' variables and flags that are named like credentials. */
export const listSecrets = (project: ComposeProject | undefined): readonly string[] =>
  (project?.services ?? []).flatMap(({ environment, entrypoint, command }) => {
    // Quote an argument that follows a flag, because it may contain spaces.
    const words = [...(entrypoint ?? []), ...(command ?? [])].map((word, at, all) =>
      /^--[\w-]+$/.test(all[at - 1] ?? '') && word.includes(' ') ? `"${word}"` : word,
    );
    const flags = [words.join(' '), ...Object.values(environment)]
      .flatMap((text) => [...text.matchAll(flagPattern)])
      .flatMap(([, name = '', ...values]) =>
        isSecretName(name) || /^(?:requirepass|(?:master|primary)?auth)$/.test(name) ? values.join('') : [],
      );
    const variables = Object.entries(environment).flatMap(([name, value]) => (isSecretName(name) ? value : []));
    // A switch such as ALLOW_EMPTY_PASSWORD holds no credential.
    return [...variables, ...flags].filter((value) => !/^(?:yes|no|true|false|[01])$/i.test(value));
  });

const unreachable: Endpoint = { host: '127.0.0.1', port: noPort };

/**
 * Maps each `name:port` of the project, and each published port on localhost, to the endpoint that clients must use.
 * `locate` returns null for a port that clients cannot reach. Connections to it fail, so that they never reach the
 * user's own project.
 */
export function projectAddresses(
  { services, skipped }: ComposeProject,
  clientPort: (node: NodeId) => number,
  locate: (service: ComposeService, port: number) => Endpoint | null,
): AddressMap {
  const addresses: { [address: string]: Endpoint } = {};
  for (const service of [...services, ...skipped]) {
    const add = (hosts: readonly string[], outer: number | string, inner: number): void => {
      const endpoint = skipped.includes(service) ? null : locate(service, inner);
      for (const host of hosts) addresses[`${host.toLowerCase()}:${outer}`] ??= endpoint ?? unreachable;
    };
    const { node, aliases, ports, published } = service;
    for (const port of node === null ? ports : [clientPort(node), ...ports]) add(aliases, port, port);
    for (const [outer, inner] of Object.entries(published))
      add(['localhost', '127.0.0.1', '::1', '0.0.0.0'], outer, inner);
  }
  return addresses;
}

/** Returns a service of which only the name is known. */
export const outlineService = (name: string): ComposeService => ({
  name,
  service: name,
  origin: name,
  node: null,
  hostname: name,
  aliases: [name],
  address: null,
  ports: [],
  published: {},
  entrypoint: null,
  command: null,
  environment: {},
  user: null,
  workdir: null,
  mounts: [],
  isReadOnly: false,
  extraHosts: [],
  sharingSettings: [],
  restart: { maxRestarts: 0, afterSuccess: false },
  dependencies: [],
});

/** Returns a project without files, which cannot be started. */
export const outlineProject = (services: readonly ComposeService[], selection: readonly string[]): ComposeProject => ({
  files: [],
  services,
  skipped: [],
  subnet: null,
  model: {},
  selection,
});
