/** A store's Compose project, after Compose has interpreted its files. It is plain JSON. */
import type { NodeId } from '../core/ids.ts';

export interface ComposeProject {
  /** The absolute paths of the Compose files. */
  readonly files: readonly string[];
  /** One entry per container, so a service with three replicas has three. The nodes come first, in their order. */
  readonly services: readonly ComposeService[];
  /** The subnet of the services' static addresses, in CIDR notation. Null if no service has one. */
  readonly subnet: string | null;
}

export interface ComposeService {
  /** The service's name, followed by `-1`, `-2`, ... if it has several replicas. */
  readonly name: string;
  /** Null for a service that gets neither operations nor faults. */
  readonly node: NodeId | null;
  readonly hostname: string;
  /** All host names that resolve to this container. Replicas share the name of their service. */
  readonly aliases: readonly string[];
  /** The static IPv4 address, if the file assigns one. */
  readonly address: string | null;
  /** Replaces the image's ENTRYPOINT and discards its CMD, unless it is null. */
  readonly entrypoint: readonly string[] | null;
  /** Replaces the image's CMD, unless it is null. */
  readonly command: readonly string[] | null;
  readonly environment: { readonly [name: string]: string };
  readonly user: string | null;
  readonly workdir: string | null;
  readonly mounts: readonly ComposeMount[];
  readonly dependencies: readonly ComposeDependency[];
}

/** A volume, bind mount, tmpfs, config or secret. `target` is its path in the container. */
export type ComposeMount = { readonly target: string } & (
  | { readonly kind: 'volume'; /** Null for an anonymous volume. */ readonly name: string | null }
  /** `source` is an absolute path on this machine. It may not exist, and must never be changed. */
  | { readonly kind: 'bind'; readonly source: string; readonly isReadOnly: boolean }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'tmpfs' }
);

export interface ComposeDependency {
  /** The `name` of another service. */
  readonly service: string;
  readonly condition: 'service_started' | 'service_healthy' | 'service_completed_successfully';
}
