import { invariant } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { AnyProtocolSystem } from '../protocol/system.ts';
import type { RequestBody } from '../protocol/wire.ts';
import type { Result } from './faults.ts';

/** The leader with the highest term, and the members that it reports. */
export interface Leader {
  readonly node: NodeId;
  readonly term: number;
  readonly members: readonly NodeId[];
}

/** A request to change the members or the leader, and a way to check that it took effect. */
export interface MembershipGoal {
  readonly request: RequestBody;
  /** Whether the request must not be retried once the goal has been reached. */
  readonly isOnce: boolean;
  /** The error message for a timeout. The caller appends the duration. */
  readonly failure: string;
  /** Must be called with the current leader before the first request. Returns an error if there is nothing to do. */
  start(leader: Leader | null): string | null;
  /** Returns the result once the goal is reached or has become unreachable, and null until then. */
  check(leader: Leader | null, mayHaveStarted: boolean): Result<string> | null;
}

type MembershipApi = NonNullable<AnyProtocolSystem['membership']>;

/** Returns the goal of adding or removing a member. The request is sent even if it would change nothing. */
export function changeGoal(api: MembershipApi, type: 'add' | 'remove', node: NodeId): MembershipGoal {
  const action = type === 'add' ? 'added' : 'removed';
  return {
    request: api.change({ type, node }),
    isOnce: false,
    failure: `${node} was not ${action}`,
    start: () => null,
    check(leader) {
      if (leader === null || leader.members.includes(node) !== (type === 'add')) return null;
      return {
        ok: true,
        value: `${node} was ${action}: leader ${leader.node} reports members ${leader.members.join(' ')}`,
      };
    },
  };
}

/**
 * Returns the goal of transferring leadership to a node. The goal fails if the node wins an election before any
 * transfer can have started.
 */
export function transferGoal(api: MembershipApi, node: NodeId): MembershipGoal {
  let before: Leader | null = null;
  invariant(api.transfer !== undefined, () => 'the system does not support leadership transfer');
  return {
    request: api.transfer(node),
    isOnce: true,
    failure: `leadership was not transferred to ${node}`,
    start(leader) {
      before = leader;
      return leader?.node === node ? `${node} is already the leader, so no transfer was requested` : null;
    },
    check(leader, mayBeUnderWay) {
      if (leader?.node !== node || leader.term <= (before?.term ?? -1)) return null;
      if (!mayBeUnderWay) return { ok: false, error: `${node} became leader before the transfer started` };
      const former = before === null ? '' : ` from ${before.node} (term ${before.term})`;
      return { ok: true, value: `leadership was transferred${former} to ${node} (term ${leader.term})` };
    },
  };
}
