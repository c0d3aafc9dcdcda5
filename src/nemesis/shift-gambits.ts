/**
 * Gambits: moves that build on each other. Each entry replaces a part of the style of the run, from one move to the next.
 * They lead to the situations in which protocols with leaders are known to go wrong, and use nothing but roles and terms.
 */
import type { ChurnProfile } from './churn/profile.ts';

export type Scenario = readonly Partial<ChurnProfile>[];

/** Other nodes are away, nothing else happens, and the cluster gets its time. */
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
 * Followers sleep through their timeouts while nothing is written. They wake up just as the leader is cut off, and often as the
 * other nodes forget it, so that it is replaced long before it can notice.
 */
export const deposeLeader: Scenario = [
  { ...sidelineOnly, targetLeader: 0, freeze: 1, idleClients: 1 },
  { ...sidelineOnly, targetLeader: 1, restart: 0.7, maxWrites: 1 },
];

/** A candidate freezes before it has asked for votes, and goes on when another one has just won the same term. */
export const splitVote: Scenario = [
  { ...sidelineOnly, freeze: 1, onNewLeader: 1, immediate: 0.9 },
  { ...sidelineOnly, restart: 0.7 },
];

/** Only a leader that is cut off knows of a change of members. The next one is asked, too, and loses its majority at once. */
export const competingReconfigurations: Scenario = [
  { ...sidelineOnly, targetLeader: 1, evenSplit: 0, minorityWrites: 1, request: 1, onNewLeader: 0.8, immediate: 0.8 },
  { ...sidelineOnly, evenSplit: 1, request: 0 },
];

/** Everybody comes back, and a node that was removed is added again. A schism needs all members. */
export const restoreMembers: Scenario = [{ ...sidelineOnly, healAll: 1, request: 1, maxWrites: 3, quiescent: 1 }];
