/** The fault of a network sweep's case, and its timing. */
import { type MessageProblem, describeMessageProblem } from '../../../core/observed/messages.ts';
import { type Duration, milliseconds } from '../../../core/time.ts';
import type { Link } from '../../../environments/faults.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import type { ScriptedFault } from '../../../run/schedule/scripted-scheduler.ts';

/** How many seconds a message is delayed by default. This outlasts the common lease of 30 s. */
export const defaultHold = 35;

/**
 * A fault is armed up to this long before its message, so that it still precedes the message when shrinking shifts the
 * timing.
 */
export const lead: Duration = milliseconds(300);

export const toMessageFault = (
  problem: MessageProblem,
  links: readonly Link[],
): Omit<ScriptedFault, 'at' | 'until'> => ({
  nemesis: 'packets',
  variant: 'message',
  targets: describeMessageProblem(problem),
  nodes: [...new Set(links.flat())].toSorted(),
  fault: { kind: 'packets', links, weather: problem },
});

/**
 * Returns the request with timeouts that outlast a message delay of `hold` seconds. Keeps timeouts that the user set.
 */
export function withTimeouts(request: PlanRequest, hold: number): PlanRequest {
  const { attemptTimeout = hold + 10, operationTimeout = Math.max(attemptTimeout, hold + 10) } = request;
  return { ...request, attemptTimeout, operationTimeout };
}
