/** Builds node steps for the tests of step watchers. */
import type { NodeId } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import type { RequestBody } from '../../../protocol/wire.ts';
import type { NodeStep } from '../node-step.ts';

interface StepOptions {
  readonly node?: string;
  readonly from?: string;
  readonly before?: Inspection;
  readonly after?: Inspection;
}

/** Returns a step that handles the message. By default, follower n1 receives it from n2 and does not change. */
export const makeStep = (
  message: RequestBody,
  { node = 'n1', from = 'n2', before = { role: 'follower' }, after = before }: StepOptions = {},
): NodeStep => ({
  node: node as NodeId,
  name: message.type,
  input: { kind: 'message', from: from as NodeId, message },
  before,
  after,
});
