/**
 * How the kinds of system differ. Code asks for a capability instead of comparing the kind, except where it needs fields
 * that only one kind has. A program and a store list only their differences from a protocol.
 */
import type { System } from './system.ts';

const protocol = {
  /** The name of the kind in messages. */
  noun: 'protocol',
  /** The number in the first node's default name. Programs written for Maelstrom may rely on n0. */
  firstNodeNumber: 1,
  /**
   * Whether the simulation runs the system's nodes under the supervisor. That costs far more CPU time, and the harness
   * must check that a seed gives the same run twice.
   */
  isSupervised: false,
  /** Whether its messages pass through the simulated network even on real time. */
  alwaysSimulatesNetwork: false,
  /** Whether the system's nodes, outside the simulation, send and receive the probes that confirm a partition. */
  takesProbes: true,
  /** Whether its nodes report their roles. Otherwise the roles are inferred from messages, and may be wrong. */
  reportsRoles: true,
  /** Whether a follower that reports a term must still know it after a restart. Some protocols do not persist it. */
  persistsFollowerTerm: false,
  /** Whether its claims say which nodes must serve, and how soon. Otherwise a connected majority is expected to. */
  claimsLiveness: true,
  /** Whether it may have shards that the harness does not know of, each with its own leader, replicas and keys. */
  mayHideShards: false,
  /** Whether calls go through a client library, so that an error does not show what the node did. */
  hasClientLibrary: false,
  /** Whether the supported operations may be unknown until a client has connected. */
  discoversOperations: false,
  /** Whether a node is stopped once it has been removed from the cluster. */
  stopsRemovedNodes: false,
  /** Whether the system's nodes may write log files into their data folders. */
  writesLogFiles: false,
  /** Whether a run ends at its first finding, as in Maelstrom. */
  endsAtFinding: false,
  /** Text to append to a message, which suggests a change to the system's definition. */
  advice: { admin: '', groups: '', redirect: '', failover: '' },
};

export type SystemCapabilities = Readonly<typeof protocol>;

/** A table with an entry for each kind of system. */
export type ByKind<Entry> = { readonly [Kind in System['kind']]: Entry };

const capabilities: ByKind<SystemCapabilities> = {
  protocol,
  program: {
    ...protocol,
    noun: 'program',
    firstNodeNumber: 0,
    isSupervised: true,
    alwaysSimulatesNetwork: true,
    takesProbes: false,
    reportsRoles: false,
    claimsLiveness: false,
    writesLogFiles: true,
    endsAtFinding: true,
  },
  store: {
    ...protocol,
    noun: 'store',
    isSupervised: true,
    takesProbes: false,
    persistsFollowerTerm: true,
    claimsLiveness: false,
    mayHideShards: true,
    hasClientLibrary: true,
    discoversOperations: true,
    stopsRemovedNodes: true,
    writesLogFiles: true,
    advice: {
      admin: ", or add them to the store's definition",
      groups: ' If each shard has its own leader, return its name as `group` from `status`.',
      redirect: ' If only the leader accepts it, throw Redirect instead of Refused on the other nodes.',
      failover: " If the driver finds a new leader by itself, set failoverWithin in the store's definition.",
    },
  },
};

export const capabilitiesOf = ({ kind }: Pick<System, 'kind'>): SystemCapabilities => capabilities[kind];
