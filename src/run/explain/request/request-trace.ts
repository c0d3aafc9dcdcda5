/** Finds the operation that a message fault or a repeated call has affected, and the key steps around it. */
import { type HistoryEvent, effectsOf } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import { testClients } from '../../../core/observed/messages.ts';
import { readInvariant } from '../../../core/service-functions.ts';
import { seconds } from '../../../core/time.ts';
import type { Incident, Interval, OperationEvidence } from '../../../report/incident.ts';
import type { MessageStep, RequestStep, RequestTrace } from '../../../report/request-trace.ts';
import { marksOf } from '../../history/marks.ts';
import {
  type TracedCall,
  type TracedFault,
  hasTarget,
  isAttempting,
  isRepeated,
  isReply,
  isWithin,
  listCalls,
  listMessageFaults,
  listSteps,
  listWaits,
} from './request-steps.ts';
import { type RecordedMessage, maxRecordedMessages } from './sent-messages.ts';

const limits = {
  faults: 3,
  /** The number of calls that are shown for one fault, if several were in flight. */
  calls: 2,
  keyMessages: 14,
  /** The number of key messages of another client's call during a hold. */
  meanwhile: 5,
  /** A message that is sent more often than this between the calls counts as polling. */
  occurrences: 3,
  /** How long a trace continues after its faults if the run has no incident. */
  aftermath: seconds(2),
};

const isWrite = ({ operation }: TracedCall): boolean => !effectsOf(operation).readOnly && operation.f !== readInvariant;

const isInEvidence = ({ operation }: TracedCall, evidence: OperationEvidence | undefined): boolean =>
  evidence?.operations.some(({ id }) => id === operation.id) === true;

const haveSameKey = (one: TracedCall, other: TracedCall | undefined): boolean =>
  other === undefined || one.operation.key === other.operation.key;

/** Returns null unless a message fault or a repeated call preceded the incident, and the run has no other faults. */
export function traceRequest(
  incident: Incident | undefined,
  events: readonly HistoryEvent[],
  messages: readonly RecordedMessage[],
): RequestTrace | null {
  const evidence = incident !== undefined && 'operations' in incident.evidence ? incident.evidence : undefined;
  const all = listMessageFaults(events);
  const calls = listCalls(events, evidence?.impossible);
  const failedAt = incident?.window.to ?? Infinity;
  const earlier = all?.filter(({ from }) => from <= failedAt) ?? [];
  const faults = (earlier.some(hasTarget) ? earlier.filter(hasTarget) : earlier).slice(-limits.faults);
  if (all === null || (incident === undefined && faults.length === 0)) return null;
  const candidates = calls.filter(({ from }) => from <= failedAt);
  const affected = findAffected(candidates, faults, evidence);
  if (affected.length + faults.length === 0) return null;
  const meanwhile = faults.flatMap((fault) => (fault.effect === 'hold' ? findMeanwhile(calls, affected, fault) : []));
  const spans = [...affected, ...faults];
  const end = Math.max(...spans.map(({ from, to }) => (Number.isFinite(to) ? to : from)));
  const period = {
    from: Math.min(...spans.map(({ from }) => from)),
    to: incident === undefined ? end + limits.aftermath : Math.max(end, failedAt),
  };
  const busy = [
    ...calls.filter((call) => !affected.includes(call)),
    ...listWaits(messages).filter((wait) => !faults.some(({ from }) => isWithin(from, wait))),
  ];
  return markKeySteps(listSteps(period, calls, all, messages), { affected, meanwhile, faults, busy });
}

/**
 * Returns the calls that were in flight at a fault, or else the last write before it, whose work may have continued in
 * the background. Without a fault, returns a repeated call. If the evidence blames a single call, such as the
 * submission of a lost job, that call is included.
 */
function findAffected(
  calls: readonly TracedCall[],
  faults: readonly TracedFault[],
  evidence: OperationEvidence | undefined,
): readonly TracedCall[] {
  const offending = calls.find(({ operation }) => operation.id === evidence?.impossible);
  const blamed = calls.filter((call) => call !== offending && isInEvidence(call, evidence));
  const only = blamed.length === 1 ? blamed.filter(isWrite) : [];
  if (faults.length === 0) {
    const repeated = calls.filter(isRepeated);
    const call =
      repeated.findLast((one) => isInEvidence(one, evidence)) ??
      repeated.findLast((one) => haveSameKey(one, offending)) ??
      repeated.at(-1);
    return call === undefined ? [] : [...only, call];
  }
  const atFault = ({ from }: TracedFault): readonly TracedCall[] => {
    const inFlight = calls.filter((call) => isAttempting(from, call));
    if (inFlight.length > 0) return (inFlight.some(isWrite) ? inFlight.filter(isWrite) : inFlight).slice(-limits.calls);
    return only.length > 0 ? [] : calls.filter((call) => isWrite(call) && call.from <= from).slice(-1);
  };
  return [...only, ...faults.flatMap(atFault)];
}

/** Returns the first write that another client made during a hold, preferably an acknowledged one to the same key. */
function findMeanwhile(calls: readonly TracedCall[], affected: readonly TracedCall[], hold: TracedFault) {
  const held = affected.find((call) => isWithin(hold.from, call));
  const all = calls.filter((call) => isWrite(call) && isWithin(call.from, hold) && !affected.includes(call));
  const writes = all.some((call) => haveSameKey(call, held)) ? all.filter((call) => haveSameKey(call, held)) : all;
  return writes.find(({ operation, to }) => operation.type === 'ok' && to <= hold.to) ?? writes.slice(0, 1);
}

interface Selection {
  readonly affected: readonly TracedCall[];
  readonly meanwhile: readonly TracedCall[];
  readonly faults: readonly TracedFault[];
  /** The periods of the other calls and of the health checks. */
  readonly busy: readonly Interval[];
}

const isFault = (step: RequestStep): boolean =>
  step.kind === 'message' ? step.effect !== undefined : !('operation' in step);

const nameStep = ({ sites, reply }: MessageStep): string => [...sites, reply].map((site) => site?.id).join();

/**
 * Marks the faults, the chosen calls, the offending operation and a limited number of messages as key steps. A message
 * qualifies if it was sent next to a fault, during a chosen call, or between the calls, as a worker's messages are.
 */
function markKeySteps(steps: readonly RequestStep[], { affected, meanwhile, faults, busy }: Selection): RequestTrace {
  const chosen = new Set([...affected, ...meanwhile].map(({ operation }) => operation));
  for (const step of steps) if (step.kind === 'result' && step.isOffending) chosen.add(step.operation);
  const anchors = steps.flatMap((step, index) => (isFault(step) ? index : []));
  const isHeld = (at: number): boolean => faults.some((fault) => fault.effect === 'hold' && isWithin(at, fault));
  const locate = ({ at }: RequestStep): 'during' | 'meanwhile' | 'between' | null => {
    if (!isHeld(at) && affected.some((call) => isAttempting(at, call))) return 'during';
    if (meanwhile.some((call) => isAttempting(at, call))) return 'meanwhile';
    return busy.some((period) => isWithin(at, period)) ? null : 'between';
  };
  const messages = steps.flatMap((step, index) => {
    if (step.kind !== 'message' || isFault(step) || step.sites.every(({ role }) => role === 'handshake')) return [];
    const distance = anchors.length === 0 ? index : Math.min(...anchors.map((anchor) => Math.abs(anchor - index)));
    const time = locate(step);
    return { step, distance, time, isNear: anchors.length > 0 && distance === 1, name: `${time} ${nameStep(step)}` };
  });
  const byName = groupBy(messages, ({ name }) => name);
  // Leave out polling. During a hold, the other client first waits for a lock, so its last messages matter most.
  const latest = messages
    .filter(({ time, step }) => time === 'meanwhile' && step.sites.some(({ role }) => role !== 'read'))
    .slice(-limits.meanwhile);
  const qualified = messages.filter((one, index) => {
    if (one.isNear || latest.includes(one)) return true;
    if (one.time === 'during') return one.name !== messages[index - 1]?.name;
    const isRequest = !one.step.sites.every(isReply);
    return one.time === 'between' && isRequest && (byName.get(one.name)?.length ?? 0) <= limits.occurrences;
  });
  const weigh = ({ step: { sites, reply }, isNear, time }: (typeof messages)[number]): number => {
    if (isNear || time === 'meanwhile' || [...sites, reply].some((site) => site?.reply === 'error')) return 0;
    return Math.min(...sites.map(({ role }) => ({ durable: 1, 'in-transaction': 2, read: 3, handshake: 3 })[role]));
  };
  // Reads are shown only if all of them fit, because a sample would suggest that the others were not sent.
  const ranked = qualified
    .filter((one) => qualified.length <= limits.keyMessages || weigh(one) < 3)
    .toSorted((one, other) => weigh(one) - weigh(other) || one.distance - other.distance);
  const key = new Set<RequestStep>(ranked.slice(0, limits.keyMessages).map(({ step }) => step));
  return steps.map((step) => ({
    ...step,
    isKey: 'operation' in step ? chosen.has(step.operation) : isFault(step) || key.has(step),
  }));
}

/**
 * Whether nothing suggests that the service works in the background: each fault hit while a client was waiting, and the
 * services sent no request of their own in the final phase. A longer deadline is then unlikely to change the result.
 */
export function isIdleBetweenCalls(events: readonly HistoryEvent[], messages: readonly RecordedMessage[]): boolean {
  const faults = listMessageFaults(events);
  const calls = listCalls(events);
  const final = marksOf(events).find(({ mark }) => mark.mark === 'phase' && mark.phase === 'final');
  if (faults === null || final === undefined || messages.length >= maxRecordedMessages) return false;
  const busy = [...calls, ...listWaits(messages)].filter(({ to }) => to >= final.at);
  const isOwnRequest = ({ at, from, sites }: RecordedMessage): boolean =>
    at >= final.at &&
    from !== testClients &&
    sites.some((site) => site.role !== 'handshake' && !isReply(site)) &&
    !busy.some((period) => isWithin(at, period));
  if (messages.some(isOwnRequest)) return false;
  const hitsCall = ({ from }: TracedFault): boolean => calls.some((call) => isAttempting(from, call));
  return (faults.length > 0 || calls.some(isRepeated)) && faults.filter(hasTarget).every(hitsCall);
}
