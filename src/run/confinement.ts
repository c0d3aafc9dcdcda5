/** Decides where a run is confined, and what a blocked attempt means for its verdict. */
import type { HistoryEvent } from 'knossos-ts';
import { BlockedError, UnsupportedError, UsageError } from '../core/errors.ts';
import { type BlockedAttempt, describeBlocked, maxNamed } from '../core/observed/blocked.ts';
import { describeObservation } from '../core/observed/observation-text.ts';
import { ofKind } from '../core/observed/observations.ts';
import type { BlockedAttempts } from '../environments/blocked-attempts.ts';
import type { Environment, MachineLimitation } from '../environments/environment.ts';
import { isBuiltIn } from '../protocol/store-accessors.ts';
import type { System } from '../protocol/system.ts';
import type { RunReport } from '../report/run-report.ts';
import type { Recording } from './facts/recording.ts';
import { marksOf, observationsIn } from './history/marks.ts';
import { needsConfinement } from './plan/load.ts';
import type { Test } from './plan/plan.ts';

/** This machine cannot confine the test. The front end may then continue in the control container. */
export class ConfinementUnavailable extends UnsupportedError {
  readonly limitation: MachineLimitation;
  readonly test: Test;

  /** `advice` has whole sentences. */
  constructor(limitation: MachineLimitation, test: Test, advice: readonly string[] = []) {
    const { cause, fix } = limitation;
    super(
      [
        `No command was sent. The workload ${test.plan.workload} deletes data, so its run must be cut off from your other servers and files. This machine cannot do that, because ${cause}.`,
        ...(fix === undefined ? [] : [`${fix}.`]),
        ...advice,
      ].join('\n'),
    );
    this.limitation = limitation;
    this.test = test;
  }
}

/**
 * Returns what confines a run: nothing, the environment's own cluster, or a process that the environment starts for the
 * run. A built-in store reaches nothing outside its run, so it also runs on a machine that cannot confine.
 * @throws ConfinementUnavailable
 */
export function chooseConfinement(
  test: Test,
  { confinedProcess }: Pick<Environment, 'confinedProcess'>,
): 'none' | 'cluster' | 'process' {
  if (!needsConfinement(test)) return 'none';
  if (confinedProcess === undefined) return 'cluster';
  const limitation = confinedProcess.findLimitation();
  if (limitation === null) return 'process';
  if (isBuiltIn(test.system)) return 'none';
  throw new ConfinementUnavailable(limitation, test);
}

/** Leaves out the attempts that the definition's `worksWithout` names. */
export function listRelevant(attempts: readonly BlockedAttempt[], system: System): readonly BlockedAttempt[] {
  const patterns = (system.kind === 'store' ? (system.worksWithout ?? []) : []).map(
    (pattern) =>
      new RegExp(
        `^${pattern
          .split('*')
          .map((part) => RegExp.escape(part))
          .join('.*')}$`,
      ),
  );
  return attempts.filter(({ target }) => !patterns.some((pattern) => pattern.test(target)));
}

function advise(attempts: readonly BlockedAttempt[]): string {
  const targets = attempts.slice(0, maxNamed).map(({ target }) => JSON.stringify(target));
  const connections = attempts.filter(({ kind }) => kind !== 'write');
  return [
    connections.length > 0 &&
      'Start each server that the store needs as a part of the run: as a role, or as a service of a Compose project. Let reset and dump use those servers too.',
    connections.length > 0 &&
      "In harness test on real nodes, the client's JavaScript may reach the servers in the definition's clientMayReach, such as a login service. Never list a database there, because reset would delete its data.",
    connections.length < attempts.length &&
      "Keep the store's files in the node's folder. All other folders, including the working folder, are read-only, except for a private /tmp.",
    `If the store works although this is blocked, as with telemetry or a cache, add to the definition: worksWithout: [${targets.join(', ')}]`,
  ]
    .filter((line) => line !== false)
    .join('\n');
}

/**
 * Withholds the verdict of a run that a blocked attempt may have affected, so that the store is not blamed for it.
 * @throws BlockedError if the run has such an attempt and has not passed, unless it was only cut short.
 */
export function requireUnaffected({ events, test }: Recording, { exitCode, headline }: RunReport['outcome']): void {
  if (exitCode === 0 || !needsConfinement(test)) return;
  const observations = observationsIn(marksOf(events));
  const attempts = ofKind(observations, 'blocked').flatMap((one) => one.attempts);
  const isCut = test.plan.cutAt !== undefined || ofKind(observations, 'interruption').length > 0;
  if (attempts.length === 0 || (exitCode === 2 && isCut)) return;
  throw new BlockedError(
    `${describeBlocked(attempts)}\nThe run did not pass, possibly because of this, so it has no verdict. The unconfirmed result was: ${headline}\n${advise(attempts)}`,
  );
}

/**
 * Ends a run early if its cluster is not ready at the start and an attempt has been blocked. Such a run cannot get a
 * verdict, and would otherwise wait minutes for a recovery and for the final reads.
 */
export class BlockedStart {
  readonly #stop = new AbortController();
  /** Its reason is the UsageError that ends the run. */
  readonly signal: AbortSignal = this.#stop.signal;
  #isChecked = false;

  /** Only the first call, at the start of the main phase, has an effect. */
  async check(events: readonly HistoryEvent[], attempts: BlockedAttempts, system: System): Promise<void> {
    if (this.#isChecked) return;
    this.#isChecked = true;
    const [unready] = ofKind(observationsIn(marksOf(events)), 'not-ready');
    if (unready === undefined) return;
    await attempts.collect?.();
    if (listRelevant(attempts.list(), system).length > 0)
      this.#stop.abort(new UsageError(describeObservation(unready)));
  }
}

/** Turns a UsageError, such as a failed start, into a BlockedError that names the attempts that may have caused it. */
export function addBlocked(error: unknown, attempts: readonly BlockedAttempt[]): unknown {
  if (!(error instanceof UsageError) || attempts.length === 0) return error;
  return new BlockedError(
    `${describeBlocked(attempts)} That may be the cause of this error:\n${error.message}\n${advise(attempts)}`,
    {
      cause: error,
    },
  );
}
