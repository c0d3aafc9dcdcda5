/**
 * The coverage gate: checks that the run tested anything, because a pass that tested nothing is worse than no run. Every
 * item must be met, or the run is inconclusive. Only operations that the workload generates are required.
 */
import { type Operation, type Value, operationsByKey } from 'knossos-ts';
import { formatCount } from '../../core/format.ts';
import type { CoverageItem } from '../../report/run-report.ts';
import type { RunPlan } from '../plan/plan.ts';
import { type FaultCoverageInput, faultCoverage } from './fault-coverage.ts';
import { finalReadsServed } from './final-coverage.ts';
import { type FunctionTally, tallyOperations } from './function-tallies.ts';
import { isRefused, seenBy, writtenBy } from './observed.ts';

export interface CoverageInput extends FaultCoverageInput {
  readonly clients: Pick<RunPlan, 'nodes' | 'concurrency'>;
  /** The functions that the workload generates. */
  readonly functions: readonly string[];
  /** Whether the history has its end mark. */
  readonly ended: boolean;
  readonly interrupted: boolean;
  /** Deadlines that the run missed, in whole sentences. */
  readonly shortcomings: readonly string[];
  /** The index in the history at which the final reads began. */
  readonly finalFrom: number;
  /** When the shifts were over. Default: the run had none. */
  readonly shiftedUntil?: number | undefined;
}

/** A store that refuses most operations without any fault was hardly tested, even if all its answers were right. */
const leastShareOk = 0.5;

export function coverageOf(input: CoverageInput): readonly CoverageItem[] {
  const { functions, operations, faults, finalFrom } = input;
  const of = tallyOperations(operations, faults, finalFrom);
  return [
    // The first unmet item should explain why a run ended early.
    everyPhase(input),
    wholeRun(input),
    ...functions.map((f) => succeededOutsideFaults(f, of(f), input)),
    ...(functions.includes('cas') ? [casSwapped(of('cas'))] : []),
    ...(functions.includes('insert') ? [insertsMet(of('insert'))] : []),
    ...(functions.includes('txn') ? [transactionsCommitted(operations)] : []),
    ...(functions.some((f) => ['read', 'elements', 'dequeue'].includes(f)) ? [readsObservedWrites(input)] : []),
    ...(functions.includes('count') ? [countsGrew(of('count'))] : []),
    ...(functions.includes('acquire') ? [locksChanged(of('acquire'), of('release'))] : []),
    finalReadsServed(operations, finalFrom, input.clients),
    ...faultCoverage(input),
    ...(input.shiftedUntil === undefined ? [] : [wroteDuringShifts(input, input.shiftedUntil)]),
  ];
}

function wholeRun({ ended, interrupted, shortcomings }: CoverageInput): CoverageItem {
  const name = 'whole run';
  if (!ended) return { name, met: false, text: 'The run was cut short: its history has no end mark. Run it again.' };
  if (interrupted && shortcomings.length > 0)
    return { name, met: false, text: 'The run was stopped before its time limit.' };
  if (interrupted) return { name, met: false, text: 'The run was interrupted before its time limit. Run it again.' };
  return { name, met: true, text: 'The run completed.' };
}

function everyPhase({ shortcomings }: CoverageInput): CoverageItem {
  const name = 'every phase';
  if (shortcomings.length > 0) return { name, met: false, text: shortcomings.join(' ') };
  return { name, met: true, text: 'Setup, recovery and final reads finished in time.' };
}

function succeededOutsideFaults(f: string, tally: FunctionTally, { schedule }: CoverageInput): CoverageItem {
  const { outside, okOutside: ok, ok: inAll } = tally;
  const name = `${f} ok`;
  if (ok > 0 && ok >= leastShareOk * outside)
    return { name, met: true, text: `${f} succeeded ${times(ok)} while no fault was active.` };
  if (ok > 0) {
    const ratio = `${formatCount(ok)} of ${formatCount(outside)}`;
    return {
      name,
      met: false,
      text: `${f} succeeded only ${ratio} times while no fault was active. Check the node logs.`,
    };
  }
  const moreTime =
    schedule === undefined
      ? 'Leave more time between faults (--nemesis-interval).'
      : 'Leave a gap without faults in the schedule, or raise --time-limit.';
  const advice = inAll > 0 ? moreTime : 'Check the node logs.';
  const found = inAll > 0 ? `${f} succeeded ${times(inAll)}, but only during faults.` : `${f} never succeeded.`;
  return { name, met: false, text: `${found} ${advice}` };
}

/** The operations before the first move and after the last one would meet all other items by themselves. */
function wroteDuringShifts({ operations, faults: [first] }: CoverageInput, until: number): CoverageItem {
  const name = 'writes during shifts';
  const from = first?.active.from ?? until;
  let ok = 0;
  for (const { f, type, completedAt } of operations)
    if (type === 'ok' && completedAt > from && completedAt < until && !['read', 'elements', 'count'].includes(f)) ok++;
  if (ok > 0) return { name, met: true, text: `Writes succeeded ${times(ok)} during quorum churn.` };
  return {
    name,
    met: false,
    text: 'No write succeeded during quorum churn. Raise --quorum-churn, or check the node logs.',
  };
}

function casSwapped({ accepted: swapped }: FunctionTally): CoverageItem {
  const name = 'cas swapped';
  if (swapped > 0) return { name, met: true, text: `cas swapped ${times(swapped)}.` };
  return { name, met: false, text: 'No cas swapped a value, so cas was not tested. Run longer, or use fewer keys.' };
}

/** Needs an insert that added its pair and one that was refused: with only one of them, it could be a write or a read. */
function insertsMet({ ok, accepted: added }: FunctionTally): CoverageItem {
  const name = 'inserts met';
  const refused = ok - added;
  if (added > 0 && refused > 0)
    return {
      name,
      met: true,
      text: `insert added a key ${times(added)} and found an existing value ${times(refused)}.`,
    };
  const never = added === 0 ? 'No insert added a key' : 'No insert found an existing value';
  return { name, met: false, text: `${never}, so insert was not fully tested. Run longer, or use fewer keys.` };
}

/**
 * Needs a transaction that overwrites a value of another one: without it, transactions were not tested against each
 * other.
 */
function transactionsCommitted(operations: readonly Operation[]): CoverageItem {
  const name = 'transactions committed';
  const written = new Set<string>();
  let [committed, refused, over] = [0, 0, 0];
  for (const operation of operations) {
    if (operation.f !== 'txn' || operation.type !== 'ok') continue;
    const keys = writtenBy(operation).map(({ key }) => placeOf(key, null));
    if (keys.length > 0) committed++;
    if (isRefused(operation)) refused++;
    if (keys.some((key) => written.has(key))) over++;
    for (const key of keys) written.add(key);
  }
  if (over > 0)
    return {
      name,
      met: true,
      text: `Write transactions committed ${times(committed)} and were rejected ${times(refused)}.`,
    };
  const text =
    committed === 0
      ? 'No write transaction committed, so transactions were not tested. Run longer.'
      : 'No two committed transactions wrote the same key, so conflicts were not tested. Run longer.';
  return { name, met: false, text };
}

function readsObservedWrites({ functions, operations }: CoverageInput): CoverageItem {
  const name = 'reads observed writes';
  let observed = 0;
  // A transaction is about several keys. Otherwise, the writes of one key at a time are enough.
  const parts = functions.includes('txn') ? [operations] : operationsByKey(operations);
  for (const part of parts) observed += observationsIn(part);
  if (observed > 0) return { name, met: true, text: `Reads saw another process's write ${times(observed)}.` };
  if (functions.every((f) => f === 'read'))
    return { name, met: false, text: 'Nothing was written. Check that the client has a function named "write".' };
  return { name, met: false, text: "No read saw another process's write. Run longer, or use fewer keys." };
}

/** A place that several processes wrote to. */
const several = -1;

/** The number of operations that saw what another process wrote. */
function observationsIn(operations: readonly Operation[]): number {
  const writers = new Map<string, number>();
  for (const operation of operations) {
    if (operation.type === 'fail') continue;
    for (const { key, value } of writtenBy(operation)) {
      const place = placeOf(key, value);
      const { process } = operation;
      writers.set(place, (writers.get(place) ?? process) === process ? process : several);
    }
  }
  let observed = 0;
  for (const operation of operations) {
    const isObserved = seenBy(operation).some(
      ({ key, value }) => (writers.get(placeOf(key, value)) ?? operation.process) !== operation.process,
    );
    if (isObserved) observed++;
  }
  return observed;
}

function countsGrew({ aboveZero: grown }: FunctionTally): CoverageItem {
  const name = 'counts grew';
  if (grown > 0) return { name, met: true, text: `Reads saw increments ${times(grown)}.` };
  return { name, met: false, text: 'No read saw an increment. Run longer, or use fewer keys.' };
}

/** Needs a refused acquire, too: without one, no two owners ever wanted the same lock. */
function locksChanged(acquire: FunctionTally, release: FunctionTally): CoverageItem {
  const name = 'locks changed owners';
  const [acquired, refused, released] = [acquire.accepted, acquire.ok - acquire.accepted, release.accepted];
  if (acquired > 0 && refused > 0 && released > 0) {
    const text = `Locks were acquired ${times(acquired)}, refused ${times(refused)} and released ${times(released)}.`;
    return { name, met: true, text };
  }
  const never = acquired === 0 ? 'lock was acquired' : released === 0 ? 'lock was released' : 'acquire was refused';
  return { name, met: false, text: `No ${never}, so locks were not fully tested. Run longer, or use fewer keys.` };
}

/** Equal for equal keys and values. Most keys are strings, and most values numbers. */
const placeOf = (key: Value, value: Value): string =>
  typeof key === 'string' && typeof value === 'number'
    ? `${value} ${key}`
    : JSON.stringify([key, value], (_, part: unknown) => (typeof part === 'bigint' ? `${part}n` : part));

const times = (count: number): string => (count === 1 ? 'once' : `${formatCount(count)} times`);
