/**
 * Captures the messages of a simulation by rerunning it up to the end of a time window. The rerun knows the window and
 * the keys, so memory stays bounded however long the run is. Runs that are not saved have no overhead. A program or a
 * store is expensive to rerun, so its original run keeps its first messages, which usually cover the window.
 */
import type { HistoryEvent } from 'knossos-ts';
import { HarnessError } from '../../../core/errors.ts';
import type { Cluster, Environment, ObservedMessage } from '../../../environments/environment.ts';
import type { System } from '../../../protocol/system.ts';
import type { RoleChange } from '../../../report/incident.ts';
import { type CapturedMessages, MessageSample, type Scope } from './message-sample.ts';
import { type RecordedStates, StepRecorder } from './step-recorder.ts';
import { styleOf } from './story-style.ts';

export interface Capture extends CapturedMessages {
  readonly states?: RecordedStates;
}

/** The number of messages from which the story of a pass is chosen. */
const maxPassMessages = 20_000;

/** The number of messages that the original run keeps. A store's segments are truncated, so more of them fit in memory. */
const maxOpeningMessages = (system: Pick<System, 'kind'>): number =>
  styleOf(system).hasSegments ? 200_000 : maxPassMessages;

/** Keeps the first messages of the original run in `opening`. */
export function observeOpening(environment: Environment, opening: ObservedMessage[]): Environment {
  const onMessage = (message: ObservedMessage): void => void opening.push(message);
  return {
    ...environment,
    deploy: (deployment, signal) =>
      environment.deploy(
        { ...deployment, onMessage, maxObservedMessages: maxOpeningMessages(deployment.system) },
        signal,
      ),
  };
}

export interface Repeatable {
  readonly environment: Environment;
  readonly signal: AbortSignal;
  /** The history of the original run. */
  readonly events: readonly HistoryEvent[];
  /**
   * Advice for the user if the rerun differs from the original run, in full sentences. Defaults to the advice for a
   * protocol.
   */
  readonly advice?: string | null;
  /** The messages from `observeOpening`, if it was used. */
  readonly opening?: readonly ObservedMessage[] | undefined;
  /** Runs the test again without saving it, and returns its history. */
  readonly repeat: (environment: Environment, signal: AbortSignal) => Promise<readonly HistoryEvent[]>;
}

/** Returns null if the user interrupts the rerun. Throws if the rerun differs from the original run. */
export async function captureMessages(
  { environment, signal, events, advice, opening, repeat }: Repeatable,
  focus: Scope,
  roles: readonly RoleChange[],
): Promise<Capture | null> {
  const isPass = focus.incident === undefined;
  const sample = new MessageSample(focus, roles, isPass ? maxPassMessages : undefined);
  const end = opening?.findIndex(({ sentAt }) => sentAt > focus.window.to) ?? -1;
  if (opening !== undefined && (isPass || end >= 0 || opening.length < maxOpeningMessages(focus))) {
    for (const [index, message] of opening.entries())
      // A message that found its recipient down only after the window was still in flight during the window.
      sample.add(end >= 0 && index > end && message.fate === 'down' ? { ...message, fate: 'pending' } : message);
    return sample.result();
  }
  const done = new AbortController();
  let cluster: Cluster | undefined;
  const states = new StepRecorder(focus.window, isPass ? [] : focus.keys, () => cluster?.world.now() ?? 0, isPass);
  const onMessage = (message: ObservedMessage): void =>
    message.sentAt > focus.window.to ? done.abort() : sample.add(message);
  const observed: Environment = {
    ...environment,
    deploy: async ({ system, ...deployment }, own) => {
      const watched = system.kind === 'protocol' ? { ...system, protocol: states.watch(system.protocol) } : system;
      cluster = await environment.deploy({ ...deployment, system: watched, onMessage, checksRules: true }, own);
      return cluster;
    },
  };
  const repeated = await repeat(observed, AbortSignal.any([signal, done.signal]));
  if (isSameUntil(events, repeated, focus.window.to)) {
    const result = sample.result();
    const messages = result.messages.map((message) => states.withStep(message));
    return { ...result, messages, changes: states.changes, states };
  }
  if (signal.aborted) return null;
  throw new HarnessError(
    `the same seed produced a different history. ${advice ?? 'Run harness explore --check-determinism 10.'}`,
  );
}

function isSameUntil(original: readonly HistoryEvent[], repeated: readonly HistoryEvent[], until: number): boolean {
  for (let index = 0; ; index++) {
    const one = original[index];
    const other = repeated[index];
    if (one === undefined || one.time > until) return true;
    if (one.time !== other?.time || one.process !== other.process || one.type !== other.type) return false;
  }
}
