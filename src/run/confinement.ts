/** Decides where a run is confined, and what a blocked attempt means for its verdict. */
import { BlockedError, UnsupportedError, UsageError } from '../core/errors.ts';
import { joinNames } from '../core/format.ts';
import type { BlockedAttempt } from '../environments/blocked-attempts.ts';
import type { Environment, MachineLimitation } from '../environments/environment.ts';
import type { System } from '../protocol/system.ts';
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

const isBuiltIn = (system: System): boolean =>
  system.kind === 'store' && system.origin.kind === 'launched' && system.origin.isBuiltIn === true;

/**
 * Says what confines a run: nothing, the environment's own cluster, or a process that the environment starts for the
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

const maxNamed = 5;

const actions = { connection: 'a connection to', lookup: 'a lookup of the host', write: 'a change of' } as const;

export function describeBlocked(attempts: readonly BlockedAttempt[]): string {
  const named = attempts
    .slice(0, maxNamed)
    .map(({ kind, target, by }) => `${actions[kind]} ${target}${by ? ` by ${by}` : ''}`);
  const others = attempts.length > maxNamed ? [`${attempts.length - maxNamed} more`] : [];
  return `harness blocked ${joinNames([...named, ...others])}, because the workload deletes data and must stay inside its run.`;
}

function advise(attempts: readonly BlockedAttempt[]): string {
  const writes = attempts.filter(({ kind }) => kind === 'write');
  return [
    ...(writes.length < attempts.length
      ? [
          "Start each server that the store needs as a part of the run: as a role, or as a service of a Compose project. If only your client needs the address, add it to the definition's clientMayReach.",
        ]
      : []),
    ...(writes.length > 0 ? ["Keep the store's files in the node's folder."] : []),
    `If the store works without it, as with telemetry or a cache, add to the definition: worksWithout: [${JSON.stringify(attempts[0]?.target)}]`,
  ].join('\n');
}

/** Returns the error that replaces the verdict of a run that did not pass. `headline` is that verdict. */
export const toBlockedError = (attempts: readonly BlockedAttempt[], headline: string): BlockedError =>
  new BlockedError(
    `${describeBlocked(attempts)}\nThe run did not pass, and that may be the cause, so it has no verdict. Otherwise it would be: ${headline}\n${advise(attempts)}`,
  );

/** Starts the message of a failed start with the attempts that may have caused it. */
export function addBlocked(error: unknown, attempts: readonly BlockedAttempt[]): unknown {
  if (!(error instanceof UsageError) || attempts.length === 0) return error;
  return new BlockedError(
    `${describeBlocked(attempts)} That may be the cause of this error:\n${error.message}\n${advise(attempts)}`,
    {
      cause: error,
    },
  );
}
