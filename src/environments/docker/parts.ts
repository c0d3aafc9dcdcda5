/** The settings and resources that all clusters of a Docker environment share. */
import type { FaultKind } from '../faults.ts';
import type { Engine } from '../container-engine/engine.ts';
import type { Images } from './images/images.ts';
import type { PullPolicy } from './images/pull-policy.ts';

export interface DockerParts {
  readonly engine: Engine;
  readonly images: Images;
  readonly pull: PullPolicy;
  /** The path of the compiled node program inside the image. */
  readonly program: string;
  readonly limits: NodeLimits;
  /** How clients connect to the nodes. Defaults to the first method that works. */
  readonly reach?: Reach | undefined;
  /** Called with one line per slow step. */
  readonly progress: (line: string) => void;
  /** The supported fault kinds. */
  readonly faults: ReadonlySet<FaultKind>;
}

/**
 * How clients connect to the nodes.
 *
 * - `addresses`: directly.
 * - `published`: through ports on loopback, for engines in a virtual machine.
 * - `tunnels`: through the engine's API, which works for an engine on any host.
 */
export type Reach = 'addresses' | 'published' | 'tunnels';

/** The resource limits of one node. Null means no limit. */
export interface NodeLimits {
  /** The memory limit, in bytes. */
  readonly memory: number | null;
  readonly cpus: number | null;
}
