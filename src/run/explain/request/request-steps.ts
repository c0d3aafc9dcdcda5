/** Turns the history and the recorded messages of a run into the steps of a `RequestTrace`. */
import { type HistoryEvent, type Operation, operationsIn } from 'knossos-ts';
import {
  type MessageProblem,
  type MessageSite,
  allConnections,
  isSite,
  testClients,
} from '../../../core/observed/messages.ts';
import { isMessageFault } from '../../../environments/faults.ts';
import type { Interval } from '../../../report/incident.ts';
import type { CallStep, MessageStep, RequestStep } from '../../../report/request-trace.ts';
import { faultLog } from '../../facts/fault-log.ts';
import { marksOf } from '../../history/marks.ts';
import type { RecordedMessage } from './sent-messages.ts';

/** An operation with its attempts. The interval ends with the last attempt, which may follow the acknowledgment. */
export interface TracedCall extends Interval {
  readonly operation: Operation;
  readonly steps: readonly (CallStep & RequestStep)[];
}

/** A message fault, from its effect until its healing started. */
export type TracedFault = MessageProblem & Interval;

export const isRepeated = ({ steps }: TracedCall): boolean => steps.some(({ kind }) => kind === 'repeat');

/** Whether an attempt of the call is in flight. None is while the client waits to repeat it. */
export const isAttempting = (at: number, { steps }: TracedCall): boolean =>
  steps.filter((step) => step.kind !== 'result' && step.at <= at).length >
  steps.filter((step) => step.kind === 'result' && step.at < at).length;

export const hasTarget = ({ site }: TracedFault): boolean => site.id !== allConnections.id;

/** Whether the message answers a request. A server's push does not. */
export const isReply = ({ reply }: MessageSite): boolean => reply !== undefined && reply !== 'push';

export const isWithin = (at: number, { from, to }: Interval): boolean => from <= at && at <= to;

/** Returns the confirmed faults, or null if the run has other faults than message faults. */
export function listMessageFaults(events: readonly HistoryEvent[]): readonly TracedFault[] | null {
  const faults: TracedFault[] = [];
  for (const { begin, proof, active } of faultLog(marksOf(events))) {
    if (!isMessageFault(begin.fault)) return null;
    if (proof.held) faults.push({ ...begin.fault.weather, ...active });
  }
  return faults;
}

/** `offending` is the id of the operation that the check has rejected. */
export function listCalls(events: readonly HistoryEvent[], offending?: number): readonly TracedCall[] {
  const marks = new Map(marksOf(events).map(({ index, mark }) => [index, mark]));
  const calls = new Map(
    operationsIn(events).map((operation) => {
      const steps: (CallStep & RequestStep)[] = [{ kind: 'call', at: operation.invokedAt, operation }];
      return [operation.id, { operation, steps }];
    }),
  );
  const latest = new Map<unknown, ReturnType<typeof calls.get>>();
  for (const { index, time: at, process, type, error } of events) {
    const mark = marks.get(index);
    const seen = mark?.mark === 'observation' ? mark.observation : undefined;
    if (type === 'invoke') latest.set(process, calls.get(index));
    const call = latest.get(seen !== undefined && 'process' in seen ? seen.process : process);
    if (call === undefined || type === 'invoke') continue;
    const { operation, steps } = call;
    const result = { kind: 'result', at, operation, isOffending: operation.id === offending } as const;
    if (seen?.kind === 'repeated-call') {
      const attempt = 2 + steps.filter(({ kind }) => kind === 'repeat').length;
      steps.push({ kind: 'repeat', at, operation, attempt, node: seen.node, when: seen.when });
    } else if (seen?.kind === 'ended-attempt') {
      const isOffending = result.isOffending && at === operation.completedAt;
      steps.push({ ...result, isOffending, attempt: seen.attempt, result: seen.result, error: seen.error });
    } else if (!steps.some((step) => step.kind === 'result' && step.at === at))
      steps.push({ ...result, result: operation.output, error: type === 'ok' ? undefined : (error?.text ?? type) });
  }
  return Array.from(calls.values(), (call) => ({
    ...call,
    from: call.operation.invokedAt,
    to: Math.max(call.operation.completedAt, ...call.steps.map(({ at }) => at)),
  }));
}

/** Returns the periods in which a node owed the test's clients a reply, to a call or to a health check of harness. */
export function listWaits(messages: readonly RecordedMessage[]): readonly Interval[] {
  const askedAt = new Map<string, number>();
  return messages.flatMap(({ at, from, to }) => {
    if (from === testClients) askedAt.set(to, at);
    const since = to === testClients ? askedAt.get(from) : undefined;
    if (since === undefined) return [];
    askedAt.delete(from);
    return { from: since, to: at };
  });
}

/** Returns the steps of `period` in order. A request and the reply that directly follows it are one step. */
export function listSteps(
  period: Interval,
  calls: readonly TracedCall[],
  faults: readonly TracedFault[],
  messages: readonly RecordedMessage[],
): readonly RequestStep[] {
  const effects = new Map(faults.map((fault) => [findAffectedMessage(fault, messages), fault.effect]));
  const all = [
    ...calls.flatMap(({ steps }) => steps),
    ...faults.flatMap((fault): readonly RequestStep[] => {
      if (!hasTarget(fault)) return [{ kind: 'reset', at: fault.from }];
      if (fault.effect === 'hold') return [{ kind: 'release', at: fault.to }];
      return fault.effect === 'kill' ? [{ kind: 'restart', at: fault.to }] : [];
    }),
    ...messages.map((message): RequestStep => ({ kind: 'message', ...message, effect: effects.get(message) })),
  ];
  const steps: RequestStep[] = [];
  for (const step of all
    .filter(({ at }) => isWithin(at, period))
    .toSorted((one, other) => one.at - other.at || rank(one) - rank(other))) {
    const last = steps.at(-1);
    if (step.kind === 'message' && last?.kind === 'message' && answers(step, last))
      steps[steps.length - 1] = {
        ...last,
        reply: [last.reply, ...step.sites].find((one) => one?.reply === 'error') ?? step.sites[0],
      };
    else steps.push(step);
  }
  return steps;
}

/**
 * Finds the recorded message that a fault has hit. If none matches the fault's target exactly, it takes a message of the
 * same instant with the same sender and receiver.
 */
function findAffectedMessage(
  { site, from }: TracedFault,
  all: readonly RecordedMessage[],
): RecordedMessage | undefined {
  const messages = all.filter(({ at }) => at === from);
  return (
    messages.find(({ sites }) => sites.some((one) => isSite(one, site))) ??
    messages.find(({ sites }) => sites.some((one) => one.from === site.from && one.to === site.to))
  );
}

/** A client learns of a reset at the same instant, so the affected message must be sorted before that call's error. */
const rank = (step: RequestStep): number => (step.kind === 'message' && step.effect !== undefined ? -1 : 0);

const answers = (reply: MessageStep, request: MessageStep): boolean =>
  (reply.effect ?? request.effect) === undefined &&
  reply.from === request.to &&
  reply.to === request.from &&
  request.sites[0]?.reply === undefined &&
  reply.sites.every((one) => isReply(one) && request.sites.some((own) => own.request === one.request));
