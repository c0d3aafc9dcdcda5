/** Steps of nodes for the tests of their watchers. */
import type { NodeId } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import type { RequestBody } from '../../../protocol/wire.ts';
import type { NodeStep } from '../node-step.ts';

interface Circumstances {
  readonly node?: string;
  readonly from?: string;
  readonly before?: Inspection;
  readonly after?: Inspection;
}

/** By default, the follower n1 takes the message from n2 and stays as it was. */
export const stepOf = (
  message: RequestBody,
  { node = 'n1', from = 'n2', before = { role: 'follower' }, after = before }: Circumstances = {},
): NodeStep => ({
  node: node as NodeId,
  name: message.type,
  input: { kind: 'message', from: from as NodeId, message },
  before,
  after,
});
