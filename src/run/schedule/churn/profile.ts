/**
 * The churn profile holds the probabilities that a run uses for all of its transitions. A bug usually needs several
 * conditions at once, and independent random choices rarely produce them all. Each run therefore picks a preset of
 * settings that work together, and randomizes only the details.
 */
import type { Random } from '../../../core/random.ts';

/** Unless noted otherwise, each field is a probability per transition. */
export interface ChurnProfile {
  /** Probability of changing the set of sidelined nodes, that is, the nodes outside the working majority. */
  readonly sideline: number;
  /** Probability that a change of the sidelined nodes brings all nodes back. */
  readonly healAll: number;
  /** Probability that a new set of sidelined nodes includes the leader. */
  readonly targetLeader: number;
  /** Probability of sidelining exactly half of the nodes, if their number is even. */
  readonly evenSplit: number;
  /**
   * Probabilities of additional faults. This field and the next three are each named after the `Nemesis` hook that
   * plans the fault.
   */
  readonly freeze: number;
  readonly restart: number;
  readonly stall: number;
  readonly shortFault: number;
  /** Probability of an operator request at a transition or a leader change. */
  readonly request: number;
  /** Whether some messages are delayed throughout the run. */
  readonly hasLag: boolean;

  /** Probability that the next leader election starts the next transition. */
  readonly onNewLeader: number;
  /** Probability that a transition triggered by an election happens before any node has heard from the new leader. */
  readonly immediate: number;
  /** Probability that the next transition happens as soon as a node starts a new term. */
  readonly onNewTerm: number;
  /** Probability that clients stay idle for one election timeout after a transition. */
  readonly idleClients: number;
  /**
   * Probabilities of starting a scenario at a transition with no operation in flight. This field and the next are each
   * named after their scenario.
   */
  readonly deposeLeader: number;
  readonly competingReconfigurations: number;
  /** Probability that the cluster gets no time to recover before the next transition. */
  readonly skipRecovery: number;
  /** Maximum number of successful writes to wait for between two transitions. */
  readonly maxWrites: number;
  /**
   * Probability that, once the awaited writes have succeeded, the transition also waits until no operation is in
   * flight.
   */
  readonly quiescent: number;
  /**
   * The fraction of the kinds of node steps that act as triggers. A step of such a kind causes a restart or a
   * transition whenever it occurs.
   */
  readonly triggerFraction: number;

  /** Maximum number of operations that are sent together. */
  readonly maxBatchSize: number;
  /** Probability that a new leader immediately receives a write. */
  readonly writeToNewLeader: number;
  /** Probability that newly sidelined nodes receive writes, which they cannot commit. */
  readonly minorityWrites: number;
  /** Probability that a write is followed by a read. */
  readonly readAfterWrite: number;

  /** Whether each restart affects the whole working majority. */
  readonly restartsMajority: boolean;
  /**
   * The number of reads sent to each new majority before any write. A write would hide any data that the majority has
   * lost.
   */
  readonly readsPerTransition: number;
  /** Probability that only the reads of `readsPerTransition`, and no writes, happen before the next transition. */
  readonly onlyReads: number;
  /** Whether a node receives a read as soon as it takes a new role. */
  readonly readsOnNewRole: boolean;
  /** Probability that the next transition happens when a node has received a write but has not yet sent it on. */
  readonly interruptWrite: number;
  /** Probability that a further operation of a batch is a write. Only a batch without reads is followed by the next at once. */
  readonly batchWrites: number;
  /** Probability that an operation goes to a working follower, which may forward it. */
  readonly viaFollower: number;
  /** Maximum number of the writes of `minorityWrites`. */
  readonly maxMinorityWrites: number;
  /** The probabilities of further scenarios, as for `deposeLeader`. */
  readonly regainLeadership: number;
  readonly fallBehind: number;
  readonly repeatElection: number;
  readonly interruptRepair: number;
  /** Probability that the next transition follows within a few messages. */
  readonly afterFewSteps: number;
  /**
   * Probability that a transition is a complete partition that isolates other nodes than before, chosen only by
   * `targetLeader`. Almost half of the other transitions let the leader keep a majority, which ends a scenario.
   */
  readonly completePartition: number;
  /**
   * Probability that a complete partition is one-way: the sidelined nodes still receive messages, but the messages that
   * they send are lost.
   */
  readonly oneWay: number;
  /**
   * Probability that a candidate that is already sidelined stays sidelined in the next complete partition. Applies only
   * if that partition sidelines several nodes.
   */
  readonly keepCandidate: number;
  /** Probability that the next transition happens when a node has handled a rare message, such as a snapshot. */
  readonly onRareMessage: number;
  /**
   * Probability that the rare message of `onRareMessage` restarts its recipient instead of starting a transition. The
   * restart happens at once or a few messages later.
   */
  readonly restartOnRareMessage: number;
  /**
   * Probability that a new leader gets no request for about a timeout, and that the next transition happens while a
   * reply is on its way to it.
   */
  readonly idleLeader: number;
  /** Probability of starting the scenario `isolateIdleLeader`. */
  readonly isolateIdleLeader: number;
}

/**
 * Returns true with the given probability. At probability 0 it draws no random number, so that adding a profile field
 * does not change the runs of profiles that leave it at 0.
 */
export const optionalChance = (random: Random, probability: number): boolean =>
  probability > 0 && random.chance(probability);

/**
 * The candidate values of each profile field. A run picks one value per field at random, in the order of the fields.
 */
type Choices = { readonly [Field in keyof ChurnProfile]: readonly ChurnProfile[Field][] };

const defaults: Choices = {
  sideline: [0.95],
  healAll: [0, 0.1],
  targetLeader: [0.9],
  evenSplit: [0.15],
  freeze: [0],
  restart: [0],
  stall: [0],
  shortFault: [0],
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
  restartsMajority: [false],
  readsPerTransition: [0],
  onlyReads: [0],
  readsOnNewRole: [false],
  interruptWrite: [0],
  batchWrites: [0.7],
  viaFollower: [0],
  maxMinorityWrites: [3],
  regainLeadership: [0],
  fallBehind: [0],
  repeatElection: [0],
  interruptRepair: [0],
  afterFewSteps: [0],
  completePartition: [0],
  oneWay: [0],
  keepCandidate: [0],
  onRareMessage: [0],
  restartOnRareMessage: [0],
  idleLeader: [0],
  isolateIdleLeader: [0],
};

/** Each transition is a complete partition that isolates the leader after a write, when no operation is in flight. */
const cleanFailovers: Partial<Choices> = {
  completePartition: [1],
  quiescent: [1],
  healAll: [0],
  targetLeader: [1],
  hasLag: [false],
  maxWrites: [1],
  maxBatchSize: [1],
  minorityWrites: [1],
};

const presets: { readonly [name in ChurnPreset]: Partial<Choices> } = {
  /** Several candidates in one term, and voters that restart between the candidates' vote requests. */
  elections: {
    onNewTerm: [0.4, 0.8],
    onNewLeader: [0.6],
    immediate: [0.7],
    freeze: [0.9],
    restart: [0.3, 0.7],
    stall: [0, 0.3],
    healAll: [0, 0.3],
  },
  /** Short-lived leaders, each of which leaves different uncommitted entries behind. */
  'divergent-logs': {
    onNewLeader: [0.5, 0.75],
    immediate: [0.4],
    minorityWrites: [0.9],
    restart: [0, 0, 0.3],
    stall: [0, 0.3],
  },
  /** Leaders that are deposed before they notice. */
  'stale-reads': {
    idleClients: [0.1],
    deposeLeader: [0.3, 0.8],
    freeze: [0.3, 0.8],
    restart: [0, 0.3],
    quiescent: [0.4],
    targetLeader: [0.8],
    readAfterWrite: [0.2, 0.8],
    request: [0.45],
  },
  /** Membership changes that are interrupted and then conflict with those of the next leader. */
  reconfiguration: {
    onNewLeader: [0.4, 0.7],
    immediate: [0.6],
    minorityWrites: [0.9],
    request: [0.4, 0.9],
    competingReconfigurations: [0.3, 0.9, 0.9],
    quiescent: [0.7],
    restart: [0, 0, 0.3],
  },
  /** Nodes that fall far behind and suffer faults while they catch up. */
  'catch-up': {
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
  'minority-writes': {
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
  /** Many concurrent operations, and a mix of all faults. */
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
    shortFault: [0, 0.25],
    stall: [0, 0.2],
    targetLeader: [0.4, 0.85],
    onNewLeader: [0, 0.4],
    writeToNewLeader: [0.5, 1],
    request: [0.2, 0.45],
  },
  /** Majorities that restart as a whole, so that only their persisted state carries over. */
  restarts: {
    restart: [0.4, 0.6],
    restartsMajority: [true],
    evenSplit: [0],
    quiescent: [0.9],
    maxWrites: [2, 3],
    readAfterWrite: [0.8],
  },
  /** Writes that stop at their first replica, and transitions that follow each other too quickly for repairs. */
  'partial-writes': {
    maxWrites: [1],
    maxBatchSize: [1, 4, 4],
    readAfterWrite: [1],
    minorityWrites: [0, 0, 1],
    restart: [0, 0.8, 0.8],
    healAll: [0, 0, 0.3],
    hasLag: [true, false],
    skipRecovery: [0.9],
    quiescent: [0.1],
    readsPerTransition: [1, 2],
    onlyReads: [0.2, 0.6],
    interruptWrite: [0.5, 0.9],
  },
  /** Leaders that return with uncommitted writes after a completed failover, and later lead again. */
  failover: {
    healAll: [0],
    targetLeader: [0.6, 1],
    restart: [0, 0.4],
    minorityWrites: [1],
    maxBatchSize: [1],
    readAfterWrite: [0.2, 1],
    hasLag: [false],
  },
  /** Nodes that restart or are cut off just after a rare step, while writes are in flight. */
  'crash-recovery': {
    maxWrites: [2, 5],
    maxBatchSize: [2, 4],
    readAfterWrite: [0.5, 1],
    hasLag: [true, false],
    triggerFraction: [0.1, 0.3, 0.5],
    restart: [0.3, 0.8],
    restartsMajority: [false, false, true],
    healAll: [0.1, 0.4],
    minorityWrites: [0.9],
    targetLeader: [0.4, 0.9],
    onNewLeader: [0, 0.4],
    readsPerTransition: [0, 2],
    readsOnNewRole: [true],
  },
  /** Nodes that return during a stream of writes, and may serve before they have caught up. */
  rejoin: {
    maxWrites: [14, 30],
    maxBatchSize: [1, 2],
    healAll: [0.5],
    targetLeader: [0.2],
    hasLag: [true],
    restart: [0, 0.3],
    readAfterWrite: [0.5],
    readsOnNewRole: [true],
  },
  /** Nodes that miss so many writes that they need a snapshot, and then restart or lead. */
  compaction: {
    fallBehind: [0.6],
    completePartition: [0.7],
    quiescent: [0.8],
    maxWrites: [3, 8],
    maxBatchSize: [2],
    targetLeader: [0.8],
    hasLag: [false],
    triggerFraction: [0, 0, 0.1],
    restart: [0.2, 0.4],
    minorityWrites: [0.9],
  },
  /** Followers that take turns to miss writes or to lose their acknowledgments, while the leader mostly stays. */
  'lagging-followers': {
    ...cleanFailovers,
    targetLeader: [0.1],
    oneWay: [0.3],
    fallBehind: [0.03],
    maxWrites: [30],
    maxBatchSize: [4],
    batchWrites: [1],
    readAfterWrite: [0],
    onRareMessage: [0.8],
    restartOnRareMessage: [0.6],
  },
  /** New leaders that are cut off as soon as they have sent a snapshot, while their predecessor returns. */
  'interrupted-snapshots': {
    ...cleanFailovers,
    maxWrites: [10],
    maxBatchSize: [4],
    readAfterWrite: [0.5],
    onRareMessage: [0.3, 0.7],
  },
  /** Reelected leaders that get their first write just as they are cut off. */
  'idle-leaders': { ...cleanFailovers, isolateIdleLeader: [1], readAfterWrite: [1] },
  /** Leaders replicate many writes to a minority, lose those writes, and soon lead again with a shorter log. */
  'shrinking-logs': { ...cleanFailovers, maxMinorityWrites: [20], readAfterWrite: [0.5] },
  /** Leaders that regain leadership after they have accepted many writes in a minority. */
  reelection: {
    regainLeadership: [0.9],
    completePartition: [0.6, 1],
    quiescent: [1],
    healAll: [0],
    targetLeader: [1],
    hasLag: [false],
    maxWrites: [1],
    minorityWrites: [1],
    maxMinorityWrites: [3, 20],
    readAfterWrite: [0.5],
  },
  /** Majorities that restart at almost every change of the leader, so that incarnations are short. */
  'short-incarnations': {
    ...cleanFailovers,
    restart: [0.8],
    restartsMajority: [true],
    onNewLeader: [0.5],
    readAfterWrite: [0.5],
  },
  /** Voters that restart, and are then asked by a second candidate of the same term. */
  'double-votes': {
    repeatElection: [0.9],
    completePartition: [0.9],
    quiescent: [1],
    healAll: [0],
    targetLeader: [1],
    hasLag: [false],
    maxWrites: [1],
    writeToNewLeader: [0],
    restartsMajority: [true],
    minorityWrites: [0.5],
  },
  /** Followers that miss writes, and stay sidelined for long enough to start elections. */
  'stale-candidates': {
    sideline: [0.8],
    completePartition: [0.7],
    keepCandidate: [0.8],
    quiescent: [0.9],
    healAll: [0],
    targetLeader: [0.3],
    idleClients: [0.6],
    hasLag: [false],
    minorityWrites: [1],
    readAfterWrite: [0.2, 1],
  },
  /** Leaders that fail while they repair the logs of their followers. */
  'log-repair': {
    ...cleanFailovers,
    interruptRepair: [0.9],
    readAfterWrite: [0],
  },
  /** Nodes that are sidelined before the first write, and return to a new leader under load. It has no warmup. */
  'empty-logs': {
    sideline: [1],
    completePartition: [1],
    healAll: [0],
    targetLeader: [1],
    hasLag: [false],
    maxWrites: [3, 8],
    maxBatchSize: [16],
    batchWrites: [1],
    restart: [0, 0.4],
  },
  /** Followers that are cut off between the phases of a commit, and take part in a later leader change. */
  'partial-commits': {
    quiescent: [0],
    healAll: [0],
    targetLeader: [0.15, 0.15, 0.4],
    evenSplit: [0],
    hasLag: [true],
    restart: [0.5],
    maxWrites: [1],
    maxBatchSize: [10],
    batchWrites: [1],
    minorityWrites: [1],
  },
  /** Commits that stall until all nodes have timed out, and then race the leader change. */
  'stalled-commits': {
    quiescent: [0],
    healAll: [0.6],
    hasLag: [false],
    stall: [1],
    maxWrites: [1],
    maxBatchSize: [4],
    batchWrites: [1],
    minorityWrites: [1],
  },
  /** Leaders that fail while followers wait for the results of forwarded requests. */
  forwarding: {
    viaFollower: [0.7],
    quiescent: [0],
    maxBatchSize: [2, 4],
    minorityWrites: [0.9],
    readAfterWrite: [0.5],
    restart: [0, 0.3],
  },
};

export type ChurnPreset =
  | 'elections'
  | 'divergent-logs'
  | 'stale-reads'
  | 'reconfiguration'
  | 'catch-up'
  | 'minority-writes'
  | 'concurrency'
  | 'restarts'
  | 'partial-writes'
  | 'failover'
  | 'crash-recovery'
  | 'rejoin'
  | 'compaction'
  | 'lagging-followers'
  | 'interrupted-snapshots'
  | 'idle-leaders'
  | 'shrinking-logs'
  | 'reelection'
  | 'short-incarnations'
  | 'double-votes'
  | 'stale-candidates'
  | 'log-repair'
  | 'empty-logs'
  | 'partial-commits'
  | 'stalled-commits'
  | 'forwarding';
export const churnPresets = Object.keys(presets) as readonly ChurnPreset[];

/**
 * The kind of cluster. `reconfiguring` is a leader-based cluster that also receives membership changes. `store` is a
 * leader-based store or cluster of real nodes. Its roles are polled, so a node is rarely observed as a candidate.
 */
export type ClusterKind = 'leaderless' | 'leaderBased' | 'reconfiguring' | 'store';

const presetsByCluster: { readonly [Kind in ClusterKind]: readonly ChurnPreset[] } = {
  leaderless: ['concurrency', 'concurrency', 'minority-writes'],
  leaderBased: [
    'elections',
    'elections',
    'divergent-logs',
    'divergent-logs',
    'stale-reads',
    'stale-reads',
    'catch-up',
    'concurrency',
  ],
  reconfiguring: [
    'reconfiguration',
    'reconfiguration',
    'reconfiguration',
    'reconfiguration',
    'reconfiguration',
    'stale-reads',
    'catch-up',
    'concurrency',
  ],
  store: [
    'restarts',
    'restarts',
    'restarts',
    'divergent-logs',
    'stale-reads',
    'stale-reads',
    'catch-up',
    'concurrency',
  ],
};

export function drawChurnProfile(kind: ClusterKind, random: Random, preset?: ChurnPreset): ChurnProfile {
  const choices: Choices = { ...defaults, ...presets[preset ?? random.pick(presetsByCluster[kind])] };
  const drawn = Object.entries(choices).map(([field, values]) => [field, random.pick<unknown>(values)]);
  return Object.fromEntries(drawn) as ChurnProfile;
}
