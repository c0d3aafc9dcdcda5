/**
 * A scenario is a scripted sequence of transitions. Each entry overrides part of the run's profile for one transition.
 * Scenarios steer toward situations that are known to break leader-based protocols, and rely only on roles and terms.
 */
import type { ChurnProfile } from './profile.ts';

export type ChurnScenario = readonly Partial<ChurnProfile>[];

/** Overrides that sideline a new set of nodes, inject no other faults, and give the cluster time to recover. */
const sidelineOnly = {
  sideline: 1,
  healAll: 0,
  restart: 0,
  stall: 0,
  onNewLeader: 0,
  onNewTerm: 0,
  idleClients: 0,
  skipRecovery: 0,
};

/**
 * Replaces the leader long before it can notice. First, followers are frozen past their election timeouts while clients
 * are idle. They resume just as the leader is sidelined. Often the other nodes restart at the same moment, and so
 * forget the leader.
 */
export const deposeLeader: ChurnScenario = [
  { ...sidelineOnly, targetLeader: 0, freeze: 1, idleClients: 1 },
  { ...sidelineOnly, targetLeader: 1, restart: 0.7, maxWrites: 1 },
];

/**
 * Figure 8 of the Raft paper. Two leaders in a row accept writes that no other node receives. The first then regains
 * leadership, and loses it again after it has replicated its old writes, but no new one.
 */
export const regainLeadership: ChurnScenario = [
  { ...sidelineOnly, onNewLeader: 1, immediate: 1, writeToNewLeader: 0 },
  { ...sidelineOnly, maxMinorityWrites: 1, onNewLeader: 0.3, immediate: 0, writeToNewLeader: 0, readAfterWrite: 0 },
  { ...sidelineOnly, minorityWrites: 0 },
];

/**
 * Like `regainLeadership`, but the reelected leader has time to replicate its old writes. It gets no new write until it
 * is cut off. It then loses the new writes, and may become leader once more.
 */
export const isolateIdleLeader: ChurnScenario = [
  { ...sidelineOnly, onNewLeader: 1, immediate: 1, writeToNewLeader: 0 },
  { ...sidelineOnly, idleLeader: 1 },
  { ...sidelineOnly, maxMinorityWrites: 1 },
  { ...sidelineOnly, minorityWrites: 0 },
  { ...sidelineOnly, minorityWrites: 0, maxWrites: 2 },
];

/**
 * Two leaders in a row accept writes that no other node receives. The third leader then reaches only the second, and is
 * sidelined before it has repaired that node's log. The next majority lacks whatever the node has discarded.
 */
export const interruptRepair: ChurnScenario = [
  { ...sidelineOnly, onNewLeader: 1, immediate: 1, writeToNewLeader: 0 },
  { ...sidelineOnly, onNewLeader: 1, immediate: 1, writeToNewLeader: 0 },
  { ...sidelineOnly, targetLeader: 0, afterFewSteps: 1 },
  { ...sidelineOnly, minorityWrites: 0 },
];

/**
 * Holds two elections for one term. The winner of the first is sidelined at once, while its voters and the old leader
 * restart. The old leader has not heard of that term, and may run for it.
 */
export const repeatElection: ChurnScenario = [
  { ...sidelineOnly, onNewLeader: 1, immediate: 0.6 },
  { ...sidelineOnly, restart: 1, minorityWrites: 1 },
  sidelineOnly,
];

/**
 * Lets the sidelined nodes miss so many writes that the others may compact their logs. The next majority needs these
 * nodes, and the one after it depends on what they have stored.
 */
export const fallBehind: ChurnScenario = [
  {
    ...sidelineOnly,
    targetLeader: 0.4,
    maxWrites: 250,
    maxBatchSize: 12,
    batchWrites: 1,
    readAfterWrite: 0,
    completePartition: 1,
    quiescent: 1,
  },
  { ...sidelineOnly, targetLeader: 0.4, completePartition: 1, afterFewSteps: 0.3 },
  { ...sidelineOnly, restart: 0.7 },
];

/** Freezes a candidate before it has requested votes, and resumes it just after another node has won the same term. */
export const splitVote: ChurnScenario = [
  { ...sidelineOnly, freeze: 1, onNewLeader: 1, immediate: 0.9 },
  { ...sidelineOnly, restart: 0.7 },
];

/**
 * Sends a membership change to a leader that is cut off, so that no other node learns of it. The next leader receives
 * another change and immediately loses its majority.
 */
export const competingReconfigurations: ChurnScenario = [
  { ...sidelineOnly, targetLeader: 1, evenSplit: 0, minorityWrites: 1, request: 1, onNewLeader: 0.8, immediate: 0.8 },
  { ...sidelineOnly, evenSplit: 1, request: 0 },
];

/** Brings all nodes back and adds a removed node again, because `competingReconfigurations` needs full membership. */
export const restoreMembers: ChurnScenario = [{ ...sidelineOnly, healAll: 1, request: 1, maxWrites: 3, quiescent: 1 }];
