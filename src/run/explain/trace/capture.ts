/**
 * Captures the messages of a failed simulation by rerunning it. The rerun knows the failure's time window and keys, so
 * memory stays bounded however long the run is. Passing runs have no overhead.
 */
import type { HistoryEvent } from 'knossos-ts';
import { HarnessError } from '../../../core/errors.ts';
import type { Environment } from '../../../environments/environment.ts';
import type { RoleChange } from '../../../report/incident.ts';
import type { Focus } from './focus.ts';
import { type CapturedMessages, MessageSample } from './message-sample.ts';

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
  /** Runs the test again without saving it, and returns its history. */
  readonly repeat: (environment: Environment, signal: AbortSignal) => Promise<readonly HistoryEvent[]>;
}

/** Returns null if the user interrupts the rerun. Throws if the rerun differs from the original run. */
export async function captureMessages(
  { environment, signal, events, advice, repeat }: Repeatable,
  focus: Focus,
  roles: readonly RoleChange[],
): Promise<CapturedMessages | null> {
  const sample = new MessageSample(focus, roles);
  const done = new AbortController();
  const observed: Environment = {
    ...environment,
    deploy: (deployment, own) =>
      environment.deploy(
        {
          ...deployment,
          onMessage: (message) => {
            if (message.sentAt > focus.window.to) done.abort();
            else sample.add(message);
          },
        },
        own,
      ),
  };
  const repeated = await repeat(observed, AbortSignal.any([signal, done.signal]));
  if (isSameUntil(events, repeated, focus.window.to)) return sample.result();
  if (signal.aborted) return null;
  throw new HarnessError(
    `the same seed produced a different history. ${advice ?? 'Run harness explore --check-determinism 10.'}`,
  );
}

function isSameUntil(original: readonly HistoryEvent[], repeated: readonly HistoryEvent[], until: number): boolean {
  for (let index = 0; ; index++) {
    const [one, other] = [original[index], repeated[index]];
    if (one === undefined || one.time > until) return true;
    if (one.time !== other?.time || one.process !== other.process || one.type !== other.type) return false;
  }
}
