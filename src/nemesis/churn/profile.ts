/**
 * What a run draws for all of its shifts. A bug needs several things at once, which independent draws rarely bring together.
 * So each run has a theme, whose parts belong together, and draws only the details.
 */
import type { Random } from '../../core/random.ts';

/** Unless they say otherwise, the fields are shares of the moves. */
export interface ChurnProfile {
  /** Moves that change who is away. */
  readonly sideline: number;
  /** The share of these changes after which nobody is away. */
  readonly healAll: number;
  /** The share of the other changes that take the leader away. */
  readonly targetLeader: number;
  /** The share of them that take half of an even number of nodes away. */
  readonly evenSplit: number;
  readonly freeze: number;
  readonly restart: number;
  readonly stall: number;
  readonly strike: number;
  /** Moves and takeovers that bring a request of an operator. */
  readonly request: number;
  /** Whether some messages are late all the time. */
  readonly hasLag: boolean;

  /** Moves after which the next one comes at a takeover. */
  readonly onNewLeader: number;
  /** The share of these at which it comes before anybody has heard from the new leader. */
  readonly immediate: number;
  /** Moves after which the next one comes as soon as a node begins a new term. */
  readonly onNewTerm: number;
  /** Moves after which clients are silent for a timeout. */
  readonly idleClients: number;
  /** The shares of the calm moves that begin these gambits (shift-gambits.ts). */
  readonly deposeLeader: number;
  readonly competingReconfigurations: number;
  /** Moves after which the cluster gets no time to recover. */
  readonly skipRecovery: number;
  /** The most writes that succeed between two moves. */
  readonly maxWrites: number;
  /** The share of the moves after writes that come while no operation is on its way. */
  readonly quiescent: number;
  /** The share of the kinds of steps that bring a restart or a move whenever they occur. */
  readonly triggerFraction: number;

  /** The most operations that are sent together. */
  readonly maxBatchSize: number;
  /** The share of new leaders that get a write at once. */
  readonly writeToNewLeader: number;
  /** Moves after which nodes that have just gone away get writes, which they cannot finish. */
  readonly minorityWrites: number;
  /** The share of writes that a read follows. */
  readonly readAfterWrite: number;
}

/** A run picks one of the values of each field. */
type Choices = { readonly [Field in keyof ChurnProfile]: readonly ChurnProfile[Field][] };

const defaults: Choices = {
  sideline: [0.95],
  healAll: [0, 0.1],
  targetLeader: [0.9],
  evenSplit: [0.15],
  freeze: [0],
  restart: [0],
  stall: [0],
  strike: [0],
  request: [0.15],
  hasLag: [false, false, true],
  onNewLeader: [0],
  immediate: [0.5],
  onNewTerm: [0],
  idleClients: [0],
  deposeLeader: [0],
  competingReconfigurations: [0],
  skipRecovery: [0],
  maxWrites: [1, 1, 3],
  quiescent: [0.1, 0.5, 0.9],
  triggerFraction: [0],
  maxBatchSize: [1, 1, 2],
  writeToNewLeader: [1],
  minorityWrites: [0.1, 0.5, 0.9],
  readAfterWrite: [0.2],
};

const presets = {
  /** Several candidates in one term, and voters that lose their memory between them. */
  elections: {
    onNewTerm: [0.4, 0.8],
    onNewLeader: [0.6],
    immediate: [0.7],
    freeze: [0.9],
    restart: [0.3, 0.7],
    stall: [0, 0.3],
    healAll: [0, 0.3],
  },
  /** Short reigns, each of which leaves other entries behind. */
  divergentLogs: {
    onNewLeader: [0.5, 0.75],
    immediate: [0.4],
    minorityWrites: [0.9],
    restart: [0, 0, 0.3],
    stall: [0, 0.3],
  },
  /** Leaders that are replaced before they notice it. */
  staleReads: {
    idleClients: [0.1],
    deposeLeader: [0.3, 0.8],
    freeze: [0.3, 0.8],
    restart: [0, 0.3],
    quiescent: [0.4],
    targetLeader: [0.8],
    readAfterWrite: [0.2, 0.8],
    request: [0.45],
  },
  /** Changes of members that are interrupted, and meet those of the next leader. */
  reconfiguration: {
    onNewLeader: [0.4, 0.7],
    immediate: [0.6],
    minorityWrites: [0.9],
    request: [0.4, 0.9],
    competingReconfigurations: [0.3, 0.9, 0.9],
    quiescent: [0.7],
    restart: [0, 0, 0.3],
  },
  /** Nodes that have missed much, and are disturbed while they catch up. */
  catchUp: {
    maxWrites: [6, 14],
    maxBatchSize: [2, 4],
    targetLeader: [0.4, 0.8],
    hasLag: [true, true, false],
    triggerFraction: [0, 0.1, 0.3],
    restart: [0, 0.3],
    onNewLeader: [0, 0.3],
    healAll: [0, 0.3],
    sideline: [0.7, 0.95],
  },
  /** Writes that reach only a minority, and reads that may or may not see them. */
  minorityWrites: {
    maxWrites: [1, 2],
    maxBatchSize: [1, 2, 3],
    readAfterWrite: [0.8, 1],
    minorityWrites: [0.5, 0.9],
    restart: [0, 0.3, 0.7],
    healAll: [0, 0.3],
    hasLag: [true, false],
    skipRecovery: [0.3, 0.9],
    freeze: [0, 0.2],
    quiescent: [0.2, 0.6],
  },
  /** Many operations at once, and a little of everything. */
  concurrency: {
    maxWrites: [2, 5, 14],
    maxBatchSize: [2, 4, 8],
    readAfterWrite: [0.5, 1],
    hasLag: [true, true, false],
    triggerFraction: [0, 0.1, 0.3],
    restart: [0.05, 0.3, 0.8],
    sideline: [0.2, 0.7, 0.95],
    healAll: [0, 0.2, 0.6],
    skipRecovery: [0, 0.4],
    strike: [0, 0.25],
    stall: [0, 0.2],
    targetLeader: [0.4, 0.85],
    onNewLeader: [0, 0.4],
    writeToNewLeader: [0.5, 1],
    request: [0.2, 0.45],
  },
} as const satisfies { readonly [name: string]: Partial<Choices> };

/** `changing`: it has a leader, and operators change its members. */
export type ClusterKind = 'leaderless' | 'leaderBased' | 'reconfiguring';

const presetsByCluster: { readonly [Kind in ClusterKind]: readonly (keyof typeof presets)[] } = {
  leaderless: ['concurrency', 'concurrency', 'minorityWrites'],
  leaderBased: [
    'elections',
    'elections',
    'divergentLogs',
    'divergentLogs',
    'staleReads',
    'staleReads',
    'catchUp',
    'concurrency',
  ],
  reconfiguring: [
    'reconfiguration',
    'reconfiguration',
    'reconfiguration',
    'reconfiguration',
    'reconfiguration',
    'staleReads',
    'catchUp',
    'concurrency',
  ],
};

export function drawChurnProfile(kind: ClusterKind, random: Random): ChurnProfile {
  const choices: Choices = { ...defaults, ...presets[random.pick(presetsByCluster[kind])] };
  const drawn = Object.entries(choices).map(([field, values]) => [field, random.pick<unknown>(values)]);
  return Object.fromEntries(drawn) as ChurnProfile;
}
