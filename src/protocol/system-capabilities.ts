/**
 * What each kind of system can do. The engine checks these capabilities instead of the kind, except where it needs
 * fields that only one kind has.
 */
import type { System } from './system.ts';

export interface SystemCapabilities {
  /**
   * Whether the simulation runs the system's nodes under the supervisor. That costs far more CPU time, and the harness
   * must check that a seed gives the same run twice.
   */
  readonly isSupervised: boolean;
  /** Whether the system's nodes, outside the simulation, send and receive the probes that confirm a partition. */
  readonly takesProbes: boolean;
  /** Whether its nodes report their roles. Otherwise the roles are inferred from messages, and may be wrong. */
  readonly reportsRoles: boolean;
  /** Whether the supported operations may be unknown until a client has connected. */
  readonly discoversOperations: boolean;
  /** Whether a node is stopped once it has been removed from the cluster. */
  readonly stopsRemovedNodes: boolean;
  /** Whether the system's nodes may write log files into their data folders. */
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
