/** What each kind of system can do. The engine asks for a capability, unless it needs the fields of one kind. */
import type { System } from './system.ts';

export interface SystemCapabilities {
  /**
   * Whether the simulation runs its nodes under the supervisor. That costs far more CPU time, and the repeatability of a
   * seed must be checked.
   */
  readonly isSupervised: boolean;
  /** Whether its real nodes send and receive the probes that confirm a partition. */
  readonly takesProbes: boolean;
  /** Whether its nodes report their roles. Otherwise the roles are inferred from messages, and may be wrong. */
  readonly reportsRoles: boolean;
  /** Whether its operations may be unknown until a client has connected. */
  readonly discoversOperations: boolean;
  /** Whether a node is stopped once it has been removed from the cluster. */
  readonly stopsRemovedNodes: boolean;
  /** Whether its nodes may write log files among their data. */
  readonly writesLogFiles: boolean;
  /** Whether a run ends at its first finding, as in Maelstrom. */
  readonly endsAtFinding: boolean;
}

const capabilities: { readonly [Kind in System['kind']]: SystemCapabilities } = {
  protocol: {
    isSupervised: false,
    takesProbes: true,
    reportsRoles: true,
    discoversOperations: false,
    stopsRemovedNodes: false,
    writesLogFiles: false,
    endsAtFinding: false,
  },
  program: {
    isSupervised: true,
    takesProbes: false,
    reportsRoles: false,
    discoversOperations: false,
    stopsRemovedNodes: false,
    writesLogFiles: true,
    endsAtFinding: true,
  },
  service: {
    isSupervised: true,
    takesProbes: false,
    reportsRoles: true,
    discoversOperations: true,
    stopsRemovedNodes: true,
    writesLogFiles: true,
    endsAtFinding: false,
  },
};

export const capabilitiesOf = ({ kind }: Pick<System, 'kind'>): SystemCapabilities => capabilities[kind];
