/** A store's Compose project, after Compose has interpreted its files. It is plain JSON. */
import type { Member } from './members.ts';

export interface ComposeProject {
  /** The absolute paths of the Compose files. */
  readonly files: readonly string[];
  /** One entry per container, so a service with three replicas has three. In a resolved store, the nodes come first. */
  readonly services: readonly ComposeService[];
  /** The services that are not started. */
  readonly skipped: readonly ComposeService[];
  /** The subnet of the services' static addresses, in CIDR notation. Null if no service has one. */
  readonly subnet: string | null;
  /** Everything that Compose printed. Only the Docker environment reads it. */
  readonly model: object;
}

/** One container of a project. */
export interface ComposeService extends Member {
  readonly hostname: string;
  /** The static IPv4 address, if the file assigns one. */
  readonly address: string | null;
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
