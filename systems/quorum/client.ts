/**
 * The client of the quorum store. Any node can coordinate a request, so the client starts at its home node and moves to
 * the next node if an attempt times out or finds no quorum.
 *
 * A write or delete first requests a stamp, which has no side effects. Every attempt of the write then carries that stamp, so
 * retries are idempotent. A second stamp would turn the operation into two writes, and its value could reappear after
 * another client had overwritten it.
 */
import type { Json } from '../../src/core/json.ts';
import type { Call, ClientContext, ClientMachine } from '../../src/protocol/client.ts';
import { requestOf } from '../../src/protocol/key-value.ts';
import { RetryingClient } from '../shared/retrying-client.ts';

const isUpdate = ({ f }: Call): boolean => f === 'write' || f === 'delete';

export function quorumClient(context: ClientContext): ClientMachine {
  /** The stamp of the current write, or null until it has been issued. */
  let stamp: Json = null;
  return new RetryingClient(context, {
    retriesInDoubt: true,
    onInvoke: () => void (stamp = null),
    request: (call) => {
      if (!isUpdate(call)) return requestOf(call);
      return stamp === null ? { type: 'stamp', key: call.key } : { ...requestOf(call), stamp };
    },
    preparation: {
      type: 'stamp',
      // The first stamp that arrives is used, even if it answers an earlier attempt.
      accept: (call, reply) => {
        if (!isUpdate(call) || stamp !== null || reply['stamp'] === undefined) return false;
        stamp = reply['stamp'];
        return true;
      },
    },
  });
}
