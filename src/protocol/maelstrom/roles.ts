/**
 * Infers a node's role and term from its messages, because a program cannot be inspected. The result is used to target
 * faults, time failovers and label diagrams.
 */
import type { Inspection } from '../../core/inspection.ts';
import type { RaftMessage } from './raft-message.ts';

export class RoleInference {
  #role = 'follower';
  #term = 0;
  /** The highest term in which the node has requested votes. */
  #electionTerm = -1;
  /** Many protocols have terms or heartbeats but no leader, so roles are reported only once a leader has been seen. */
  #hasSeenLeader: boolean;

  /** `hasLeaders` is whether the cluster had a leader before this incarnation started. */
  constructor(hasLeaders = false) {
    this.#hasSeenLeader = hasLeaders;
  }

  get inspection(): Pick<Inspection, 'role' | 'term'> {
    if (!this.#hasSeenLeader) return { role: 'up' };
    return this.#term === 0 ? { role: this.#role } : { role: this.#role, term: this.#term };
  }

  sent({ kind, isReply, term }: RaftMessage): void {
    if (kind === 'vote' && !isReply && term !== null) {
      // A thread may retransmit its request long after the election has ended.
      if (term <= this.#electionTerm) return;
      this.#electionTerm = term;
    }
    if (kind === 'append' && !isReply) {
      this.#hasSeenLeader = true;
      this.#become('leader', term);
    } else if (kind !== 'other' && !isReply) this.#become('candidate', kind === 'vote' ? term : null);
    else if (kind !== 'pre-vote' && term !== null && term > this.#term) this.#become('follower', term);
  }

  received({ kind, isReply, term }: RaftMessage): void {
    if (kind !== 'append' || isReply) return;
    this.#hasSeenLeader = true;
    if (term === null || term > this.#term || (term === this.#term && this.#role !== 'leader'))
      this.#become('follower', term);
  }

  #become(role: string, term: number | null): void {
    this.#role = role;
    this.#term = term ?? this.#term;
  }
}
