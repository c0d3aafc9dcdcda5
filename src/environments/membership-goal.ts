/** Requests to change the members or the leader of a system, and how to verify that they were carried out. */
import { invariant } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { AnyProtocolSystem } from '../protocol/system.ts';
import type { RequestBody } from '../protocol/wire.ts';
import type { Result } from './faults.ts';

/** The leader of the highest term, and the members that it reports. */
export interface Leader {
  readonly node: NodeId;
  readonly term: number;
  readonly members: readonly NodeId[];
}

export interface MembershipGoal {
  readonly request: RequestBody;
  /** Whether the request must not be repeated once the goal has been reached. */
  readonly isOnce: boolean;
  /** The error if the goal is not reached, without the time. */
  readonly failure: string;
  /**
   * Must be called with the current leader before the first request. Returns an error if there is nothing to request.
   */
  begin(leader: Leader | null): string | null;
  /** Returns the answer once the goal has been reached or can no longer be reached. Null until then. */
  judge(leader: Leader | null, mayBeUnderWay: boolean): Result<string> | null;
}

type Able = NonNullable<AnyProtocolSystem['membership']>;

/** The goal to add or remove a member. The request is sent even if the members are already as requested. */
export function changeGoal(able: Able, type: 'add' | 'remove', node: NodeId): MembershipGoal {
  const where = type === 'add' ? 'is a member again' : 'is no member any more';
  return {
    request: able.change({ type, node }),
    isOnce: false,
    failure: `${node} was not taken ${type === 'add' ? 'in again' : 'out'}`,
    begin: () => null,
    judge(leader) {
      if (leader === null || leader.members.includes(node) !== (type === 'add')) return null;
      return { ok: true, value: `${node} ${where}: the leader ${leader.node} shows ${leader.members.join(' ')}` };
    },
  };
}

/**
 * The goal to transfer the leadership to a node. It does not count if the node became leader before any transfer can
 * have begun.
 */
export function transferGoal(able: Able, node: NodeId): MembershipGoal {
  let before: Leader | null = null;
  invariant(able.transfer !== undefined, () => 'a transfer was asked for where there is none');
  return {
    request: able.transfer(node),
    isOnce: true,
    failure: `${node} did not take the leadership over`,
    begin(leader) {
      before = leader;
      return leader?.node === node ? `${node} led already, so nobody was asked to hand over to it` : null;
    },
    judge(leader, mayBeUnderWay) {
      if (leader?.node !== node || leader.term <= (before?.term ?? -1)) return null;
      if (!mayBeUnderWay) return { ok: false, error: `${node} came to lead before anybody handed over to it` };
      const former = before === null ? '' : `; before, ${before.node} led term ${before.term}`;
      return { ok: true, value: `${node} leads term ${leader.term} after it was handed over to it${former}` };
    },
  };
}
