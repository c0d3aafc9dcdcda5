/**
 * Checks that a run actually exercised the system, because a pass that tested nothing is misleading. If any coverage
 * item is not met, the run is inconclusive. Only the functions that the workload generates are required.
 */
import { type HistoryEvent, type Operation, type Value, operationsByKey, effectsOf } from 'knossos-ts';
import { formatCount, joinNames } from '../../../core/format.ts';
import { nameFunction } from '../../../core/store-commands.ts';
import { processId } from '../../../core/ids.ts';
import { inSeconds } from '../../../core/time.ts';
import { type Advice, runLonger, toAdvice } from '../../../report/reasons.ts';
import { homeOf } from '../../../generators/interpreter.ts';
import type { ProgramWorkload } from '../../../generators/workload.ts';
import { codes } from '../../../protocol/outcomes.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { MarkOf } from '../../history/marks.ts';
import { type Coverage, finalReadsItem, unmet } from './coverage-item.ts';
import { type FaultCoverageInput, checkFaultCoverage, isMembershipChange } from './fault-coverage.ts';
import { overlapsAnyFault } from '../../facts/fault-log.ts';
import { quoteCommonError } from '../../facts/operation-errors.ts';
import { GroupHistory } from '../../facts/group-history.ts';
import { deadlinesOf } from '../../../protocol/store-timing.ts';
import { finalReadId } from '../../facts/final-read-ids.ts';

export interface CoverageInput extends FaultCoverageInput {
  /** The history. It provides the errors of `operations`. */
  readonly events: readonly HistoryEvent[];
  readonly clients: Pick<RunPlan, 'nodes' | 'concurrency'>;
  /** The nodes that clients connect to. Default: all nodes. */
  readonly servers?: readonly string[];
  /** The functions that the workload generates. */
  readonly functions: readonly string[];
  /**
   * Whether the workload checks a property of its own. If so, that check decides whether the operations' results were
   * sufficient to test it.
   */
  readonly hasProperty?: boolean;
  /** See `Workload.mayFailOften`. */
  readonly mayFailOften?: boolean;
  /**
   * Set if another tool recorded the history. Such a history shows neither missed deadlines nor which node served an
   * operation.
   */
  readonly imported?: Pick<ProgramWorkload['recorded'], 'hasFinalPhase' | 'functions'> | undefined;
  /** The nodes whose data was corrupted. Default: none. */
  readonly corrupted?: readonly string[];
  /** Whether the history records the end of the run. False if the history was cut short. */
  readonly ended: boolean;
  readonly interrupted: boolean;
  /** The run's missed deadlines, and the failures of its environment. */
  readonly missedDeadlines: readonly MarkOf<'note'>[];
  /** The history index at which the final reads started. */
  readonly finalFrom: number;
  /** The history index from which calls probe whether the cluster has recovered. Default: `finalFrom`. */
  readonly recoveryFrom?: number | undefined;
  /**
   * When quorum churn ended, in nanoseconds. Quorum churn is the fault pattern that keeps changing which nodes form the
   * working majority. Undefined if the run used another pattern.
   */
  readonly churnEnd?: number | undefined;
  /** Whether the main phase lasted until the time limit. Default: false. */
  readonly reachedTimeLimit?: boolean;
  /** Whether the system has the function `write`, even if the workload does not use it. Default: false. */
  readonly supportsWrites?: boolean;
}

/**
 * The minimum fraction of operations that must succeed while no fault is active. A store that rejects most operations
 * has barely been tested, even if all its responses are correct.
 */
const minOkFraction = 0.5;

/**
 * The minimum number of successful calls, of all functions together, for a workload in which even a correct store may
 * fail most calls (`mayFailOften`). It applies instead of `minOkFraction`.
 */
const minOkCount = 20;

/** The time that a cluster gets to recover. It allows for a few elections with Maelstrom's timeouts of 2 to 4 s. */
const recoveryTime = deadlinesOf({}).outage;

type OperationsInput = Pick<
  CoverageInput,
  | 'corrupted'
  | 'events'
  | 'operations'
  | 'faults'
  | 'functions'
  | 'hasProperty'
  | 'mayFailOften'
  | 'mayRefuseMembership'
  | 'finalFrom'
  | 'recoveryFrom'
  | 'schedule'
  | 'advice'
  | 'supportsWrites'
> &
  Partial<Pick<CoverageInput, 'clients'>>;

/** Checks that each function succeeded often enough, and that its results were not trivial. */
export function checkOperationCoverage(input: OperationsInput): readonly Coverage[] {
  const { functions } = input;
  const tallyFor = tallyOperations(input);
  const hasEnough =
    input.mayFailOften === true && functions.reduce((sum, f) => sum + tallyFor(f).okInMainPhase, 0) >= minOkCount;
  return [
    ...functions.map((f) => {
      const item = succeededOutsideFaults(f, tallyFor(f), hasEnough, input);
      return item.met ? item : { ...item, f };
    }),
    ...(input.hasProperty === true ? [] : checkResults(input, tallyFor)),
  ];
}

export function checkCoverage(input: CoverageInput): readonly Coverage[] {
  const { operations, finalFrom } = input;
  const results = checkOperationCoverage({ ...input, functions: input.imported?.functions ?? input.functions });
  if (input.imported !== undefined)
    return input.imported.hasFinalPhase ? [...results, importedFinalReadsServed(operations, finalFrom)] : results;
  return [
    // These come first, because the first unmet item should explain why a run ended early.
    phasesOnTime(input),
    runCompleted(input),
    ...results,
    finalReadsServed(input),
    ...checkFaultCoverage(input),
    ...(input.churnEnd === undefined ? [] : [wroteDuringChurn(input, input.churnEnd)]),
  ];
}

/**
 * Requires that a Byzantine node misbehaved, according to the nodes' summed counters. Returns no coverage items if all
 * nodes are honest.
 */
export function checkByzantineCoverage(
  byzantine: readonly string[],
  { withheld = 0, altered = 0, contradicted = 0 }: { readonly [name: string]: number } = {},
): readonly Coverage[] {
  if (byzantine.length === 0) return [];
  const met = withheld + altered + contradicted > 0;
  const name = 'Byzantine behavior';
  if (!met)
    return [
      unmet(name, 'No Byzantine node withheld, altered or contradicted a message.', runLonger('try another seed')),
    ];
  const text = `Messages of ${byzantine.join(', ')}: ${formatCount(withheld)} withheld, ${formatCount(altered)} altered, ${formatCount(contradicted)} contradicted.`;
  return [{ name, met, text }];
}

/**
 * Requires nontrivial results, such as reads that observe writes. Without them, a consistency model would hold
 * vacuously.
 */
function checkResults(input: OperationsInput, tallyFor: (f: string) => FunctionTally): readonly Coverage[] {
  const { functions, operations } = input;
  return [
    ...(functions.includes('cas') ? [casSwapped(tallyFor('cas'))] : []),
    ...(functions.includes('insert') ? [insertsConflicted(tallyFor('insert'))] : []),
    ...(functions.includes('txn') ? [transactionsCommitted(operations)] : []),
    ...(functions.every((f) => f === 'txn') ? [readsFoundValues(operations)] : []),
    ...(mustObserveWrites(functions) ? [readsObservedWrites(input)] : []),
    ...(functions.includes('count') ? [incrementsObserved(tallyFor('count'))] : []),
    ...(functions.includes('acquire') ? [locksChanged(tallyFor('acquire'), tallyFor('release'))] : []),
  ];
}

function runCompleted({ ended, interrupted, missedDeadlines: shortcomings }: CoverageInput): Coverage {
  const name = 'whole run';
  if (!ended) return { name, met: false, text: 'The run was cut short: its history has no end mark. Run it again.' };
  if (interrupted && shortcomings.length > 0)
    return { name, met: false, text: 'The run was stopped before its time limit.' };
  if (interrupted) return { name, met: false, text: 'The run was interrupted before its time limit. Run it again.' };
  return { name, met: true, text: 'The run completed.' };
}

const raiseChanges: Advice = {
  flag: 'fault-pattern',
  text: 'If this many messages are expected, raise the changes of --fault-pattern.',
};

function phasesOnTime({ missedDeadlines: shortcomings }: CoverageInput): Coverage {
  const name = 'every phase';
  if (shortcomings.length === 0) return { name, met: true, text: 'Setup, recovery and final reads finished in time.' };
  const observations = shortcomings.flatMap((note) => note.observations ?? []);
  const advice = observations.some(({ kind }) => kind === 'step-budget') ? [raiseChanges] : [];
  return { ...unmet(name, shortcomings.map(({ text }) => text).join(' '), ...advice), observations };
}

function succeededOutsideFaults(
  f: string,
  tally: FunctionTally,
  hasEnough: boolean,
  { schedule, faults, mayFailOften, advice, events, operations }: OperationsInput,
): Coverage {
  const { outside, okOutside: ok, ok: total } = tally;
  const name = `${f} ok`;
  const shown = nameFunction(f);
  // A node answers an echo by itself, so in a run without faults, every echo must succeed.
  const required = f === 'echo' && faults.length === 0 ? outside : minOkFraction * outside;
  if (ok > 0 && (hasEnough || ok >= required))
    return { name, met: true, text: `${shown} succeeded ${times(ok)} while no fault was active.` };
  if (tally.invoked === 0) return unmet(name, `${shown} was never invoked.`, runLonger('raise --rate'));
  if (ok > 0) {
    const ratio = `${formatCount(ok)} of ${formatCount(outside)}`;
    const redirect = tally.refusedOutside > ok ? toAdvice(advice?.redirect) : [];
    const remedy = [...quoteCommonError(tally.failedOutside, events), ...(mayFailOften === true ? [runLonger()] : [])];
    return unmet(name, `${shown} succeeded only ${ratio} times while no fault was active.`, ...remedy, ...redirect);
  }
  if (total === 0) {
    const calls = operations.filter((one) => one.f === f);
    return unmet(name, `${shown} never succeeded.`, ...quoteCommonError(calls, events));
  }
  const moreTime: Advice =
    schedule === undefined
      ? { flag: 'nemesis-interval', text: 'Leave more time between faults (--nemesis-interval).' }
      : { flag: 'time-limit', text: 'Leave a gap without faults in the schedule, or raise --time-limit.' };
  return unmet(name, `${shown} succeeded ${times(total)}, but only during faults.`, moreTime);
}

/**
 * Requires a successful write during quorum churn, while the faults keep changing which nodes form the majority.
 * Otherwise, a run could pass with only the operations before the first change and after the last one.
 */
export function wroteDuringChurn(
  { operations, faults: [first], reachedTimeLimit }: Pick<CoverageInput, 'operations' | 'faults' | 'reachedTimeLimit'>,
  until: number,
): Coverage {
  const name = 'writes during shifts';
  const from = first?.active.from ?? until;
  let ok = 0;
  for (const operation of operations) {
    const { type, completedAt } = operation;
    if (type === 'ok' && completedAt > from && completedAt < until && !effectsOf(operation).readOnly) ok++;
  }
  if (ok > 0) return { name, met: true, text: `Writes succeeded ${times(ok)} during quorum churn.` };
  const moreChanges: Advice = { flag: 'fault-pattern', text: 'Raise the changes of --fault-pattern.' };
  return unmet(name, 'No write succeeded during quorum churn.', reachedTimeLimit === true ? runLonger() : moreChanges);
}

function casSwapped({ accepted: swapped }: FunctionTally): Coverage {
  const name = 'cas swapped';
  if (swapped > 0) return { name, met: true, text: `cas swapped ${times(swapped)}.` };
  return unmet(name, 'No cas swapped a value, so cas was not tested.', runLonger('use fewer keys'));
}

/**
 * Requires both a successful and a rejected insert. With only one kind, an insert is indistinguishable from a write or
 * a read.
 */
function insertsConflicted({ ok, accepted: added }: FunctionTally): Coverage {
  const name = 'inserts met';
  const refused = ok - added;
  if (added > 0 && refused > 0)
    return {
      name,
      met: true,
      text: `insert added a key ${times(added)} and found an existing value ${times(refused)}.`,
    };
  const never = added === 0 ? 'No insert added a key' : 'No insert found an existing value';
  return unmet(name, `${never}, so insert was not fully tested.`, runLonger('use fewer keys'));
}

/**
 * Requires two committed transactions that write the same key. Otherwise, conflicts between transactions were not
 * tested.
 */
function transactionsCommitted(operations: readonly Operation[]): Coverage {
  const name = 'transactions committed';
  const written = new Set<string>();
  let committed = 0;
  let refused = 0;
  let overwrites = 0;
  for (const operation of operations) {
    if (effectsOf(operation).target !== 'transaction' || operation.type !== 'ok') continue;
    const keys = effectsOf(operation).writes.map(({ key }) => pairId(key, null));
    if (keys.length > 0) committed++;
    if (effectsOf(operation).refused) refused++;
    if (keys.some((key) => written.has(key))) overwrites++;
    for (const key of keys) written.add(key);
  }
  if (overwrites > 0)
    return {
      name,
      met: true,
      text: `Write transactions committed ${times(committed)} and were rejected ${times(refused)}.`,
    };
  const text =
    committed === 0
      ? 'No write transaction committed, so transactions were not tested.'
      : 'No two committed transactions wrote the same key, so conflicts were not tested.';
  return unmet(name, text, runLonger());
}

function readsOtherWrite(operation: Operation): boolean {
  const own = new Set(effectsOf(operation).writes.map(({ key, value }) => pairId(key, value)));
  return effectsOf(operation).elementsRead.some(({ key, value }) => value !== null && !own.has(pairId(key, value)));
}

/**
 * Requires a transaction that read another transaction's write. Otherwise, the weak isolation levels hold trivially.
 */
function readsFoundValues(operations: readonly Operation[]): Coverage {
  const name = 'reads observed writes';
  if (operations.some(readsOtherWrite))
    return { name, met: true, text: "A transaction read another transaction's write." };
  const text =
    "No transaction read another transaction's write, so isolation was not tested. Check that writes are stored.";
  return { name, met: false, text };
}

/** Whether a run with these functions needs a read that saw another process's write. */
export const mustObserveWrites = (functions: readonly string[]): boolean =>
  functions.some((f) => ['read', 'elements', 'dequeue'].includes(f));

export const moreClients: Advice = { text: 'Raise --concurrency to 2 or more.' };

export const adviseWrites = (supportsWrites = false): Advice => ({
  text: supportsWrites ? 'Set the weight of write above 0.' : 'Check that the client has a function named "write".',
});

function readsObservedWrites({ functions, operations, clients, supportsWrites }: OperationsInput): Coverage {
  const name = 'reads observed writes';
  let observed = 0;
  // A transaction spans several keys. Other workloads can be scanned one key at a time.
  const parts = functions.includes('txn') ? [operations] : operationsByKey(operations);
  for (const part of parts) observed += countObservedWrites(part);
  if (observed > 0) return { name, met: true, text: `Reads saw another process's write ${times(observed)}.` };
  if (functions.every((f) => f === 'read')) return unmet(name, 'Nothing was written.', adviseWrites(supportsWrites));
  const advice = clients?.concurrency === 1 ? moreClients : runLonger('use fewer keys');
  return unmet(name, "No read saw another process's write.", advice);
}

/** Marks a key-value pair that more than one process wrote. */
const multipleWriters = -1;

/** Counts the operations that observed another process's write. */
function countObservedWrites(operations: readonly Operation[]): number {
  const writers = new Map<string, number>();
  for (const operation of operations) {
    for (const { key, value } of effectsOf(operation).writes) {
      const id = pairId(key, value);
      const { process } = operation;
      writers.set(id, (writers.get(id) ?? process) === process ? process : multipleWriters);
    }
  }
  let observed = 0;
  for (const operation of operations) {
    const effects = effectsOf(operation);
    // Skip register updates: a cas observes a value, but that does not show that reads work.
    // The check below also ignores reads of null, which may be the initial value rather than a write.
    if (effects.target === 'register') continue;
    const isObserved = effects.elementsRead.some(
      ({ key, value }) =>
        value !== null && (writers.get(pairId(key, value)) ?? operation.process) !== operation.process,
    );
    if (isObserved) observed++;
  }
  return observed;
}

function incrementsObserved({ aboveZero: grown }: FunctionTally): Coverage {
  const name = 'counts grew';
  if (grown > 0) return { name, met: true, text: `Reads saw increments ${times(grown)}.` };
  return unmet(name, 'No read saw an increment.', runLonger('use fewer keys'));
}

/**
 * Requires that locks were acquired and released, and that some acquire was refused. Without a refusal, no two clients
 * ever contended for a lock.
 */
function locksChanged(acquire: FunctionTally, release: FunctionTally): Coverage {
  const name = 'locks changed owners';
  const acquired = acquire.accepted;
  const refused = acquire.ok - acquire.accepted;
  const released = release.accepted;
  if (acquired > 0 && refused > 0 && released > 0) {
    const text = `Locks were acquired ${times(acquired)}, refused ${times(refused)} and released ${times(released)}.`;
    return { name, met: true, text };
  }
  const never = acquired === 0 ? 'lock was acquired' : released === 0 ? 'lock was released' : 'acquire was refused';
  return unmet(name, `No ${never}, so locks were not fully tested.`, runLonger('use fewer keys'));
}

/** Returns a map key for a key-value pair, with a fast path for string keys and numeric values. */
const pairId = (key: Value, value: Value): string =>
  typeof key === 'string' && typeof value === 'number'
    ? `${value} ${key}`
    : JSON.stringify([key, value], (_, part: unknown) => (typeof part === 'bigint' ? `${part}n` : part));

const times = (count: number): string => (count === 1 ? 'once' : `${formatCount(count)} times`);

export interface FunctionTally {
  readonly invoked: number;
  readonly ok: number;
  readonly okInMainPhase: number;
  /** Successful operations that were not rejected because of the current value. */
  readonly accepted: number;
  /** Successful operations with a result other than 0. */
  readonly aboveZero: number;
  /** Operations that overlap no fault (`outside`), and how many of them succeeded (`okOutside`). */
  readonly outside: number;
  readonly okOutside: number;
  /** Operations that overlap no fault and for which the client threw `Refused`. */
  readonly refusedOutside: number;
  readonly failedOutside: readonly Operation[];
}

/**
 * Whether a store's client threw `Refused` for a reason other than a failed connection. `Refused` is recorded with the
 * error code `abort`. Redirects have a different code, so they do not count.
 */
const threwRefused = (completion: HistoryEvent | undefined): boolean =>
  completion?.error?.code === codes.abort && !/fetch failed|ECONNREFUSED/i.test(completion.error.text);

const emptyTally = () => ({
  invoked: 0,
  ok: 0,
  okInMainPhase: 0,
  accepted: 0,
  aboveZero: 0,
  outside: 0,
  okOutside: 0,
  refusedOutside: 0,
  failedOutside: [] as Operation[],
});

/** Counts the operations of each function in a single pass. */
function tallyOperations({
  operations,
  events,
  faults,
  finalFrom,
  recoveryFrom = finalFrom,
  corrupted = [],
  mayRefuseMembership = false,
}: OperationsInput): (f: string) => FunctionTally {
  const overlaps = overlapsAnyFault(faults);
  // If the store refuses a membership change, that fault may stay active for the rest of the run. Count the successes
  // during such a fault as if no fault were active.
  const discountsSuccess = overlapsAnyFault(
    faults.filter((one) => !mayRefuseMembership || !isMembershipChange(one) || (one.proof.held && one.healed.held)),
  );
  // Treat every failure on a corrupted node as overlapping a fault, because harness never repairs the corruption.
  const overlapsFault = (one: Operation): boolean =>
    one.type === 'ok' ? discountsSuccess(one) : overlaps(one) || corrupted.includes(one.node ?? '');
  const functions = new Map<string, ReturnType<typeof emptyTally>>();
  for (const operation of operations) {
    const { f, type, called, output } = operation;
    let tally = functions.get(f);
    if (tally === undefined) functions.set(f, (tally = emptyTally()));
    tally.invoked++;
    const isOk = type === 'ok';
    // Failed probes and final reads do not count, because they are retried while the cluster recovers.
    if (called > recoveryFrom && !isOk) continue;
    const isOutside = !overlapsFault(operation);
    if (isOutside) tally.outside++;
    if (isOutside && type === 'fail' && threwRefused(events.at(operation.returned))) tally.refusedOutside++;
    if (isOutside && !isOk) tally.failedOutside.push(operation);
    if (!isOk) continue;
    tally.ok++;
    if (called < recoveryFrom) tally.okInMainPhase++;
    if (isOutside) tally.okOutside++;
    if (!effectsOf(operation).refused) tally.accepted++;
    if (output !== 0) tally.aboveZero++;
  }
  return (f) => functions.get(f) ?? emptyTally();
}

export type FinalReadsInput = Pick<
  CoverageInput,
  'operations' | 'finalFrom' | 'clients' | 'servers' | 'mayFailOften' | 'corrupted'
>;

/**
 * Counts the planned final reads, and how many of them eventually succeeded. `nodes` lists the nodes on which the
 * remaining reads kept failing.
 */
export function tallyFinalReads({
  operations,
  finalFrom,
  clients,
  servers = clients.nodes,
  corrupted = [],
}: FinalReadsInput): {
  readonly planned: number;
  readonly ok: number;
  readonly nodes: string;
  readonly failed: readonly Operation[];
} {
  const homeOfOperation = ({ process }: Operation): string => homeOf(processId(process), clients.nodes);
  /** Maps each planned read to its first failed attempt, or to null once an attempt has succeeded. */
  const reads = new Map<string, Operation | null>();
  for (const operation of operations) {
    if (operation.called <= finalFrom) continue;
    const id = finalReadId(clients, { ...operation, home: homeOfOperation(operation) });
    if (operation.type === 'ok') reads.set(id, null);
    else if (!reads.has(id)) reads.set(id, operation);
  }
  // A corrupted node need not serve a read, provided that another node has served it.
  const anywhere = (read: Operation): string => finalReadId(clients, { ...read, home: '' });
  const served = new Set(
    corrupted.length === 0
      ? []
      : operations.filter(({ called, type }) => called > finalFrom && type === 'ok').map(anywhere),
  );
  for (const [id, read] of reads)
    if (read !== null && corrupted.includes(read.node ?? homeOfOperation(read)) && served.has(anywhere(read)))
      reads.delete(id);
  const failed = [...reads.values()].filter((read) => read !== null);
  // Each client is assigned to a node, its home node. If that node takes no client requests, the client contacts one of
  // `servers` instead.
  const contacted = failed.flatMap((read) =>
    servers.includes(homeOfOperation(read)) ? homeOfOperation(read) : (read.node ?? servers),
  );
  const nodes = [...new Set(contacted)].toSorted().join(', ');
  return { planned: reads.size, ok: reads.size - failed.length, nodes, failed };
}

/**
 * Returns a starved final read, if there is one. A failed read is starved if both have held for `recoveryTime`:
 * - No node has served the read's key.
 * - The read's node has been serving other reads. This rules out a follower that simply refuses all reads.
 */
function findStarvedRead({ operations, finalFrom, clients }: FinalReadsInput): Operation | undefined {
  const servingSince = new Map<string, number>();
  /** When each key was first tried. Infinity once it has been served. */
  const waitingSince = new Map<string, number>();
  return operations.find((operation) => {
    const { called, type, process, invokedAt } = operation;
    if (called <= finalFrom) return false;
    const home = homeOf(processId(process), clients.nodes);
    const key = finalReadId(clients, { ...operation, home: '' });
    if (type === 'ok' && !servingSince.has(home)) servingSince.set(home, invokedAt);
    const since = type === 'ok' ? Infinity : (waitingSince.get(key) ?? invokedAt);
    waitingSince.set(key, since);
    return invokedAt - Math.max(since, servingSince.get(home) ?? Infinity) >= recoveryTime;
  });
}

/**
 * Requires every planned final read to succeed. If even a correct store may fail most calls (`mayFailOften`), for
 * example on its followers, it is enough that one node serves its final reads.
 */
export function finalReadsServed(input: FinalReadsInput & Pick<CoverageInput, 'events'>): Coverage {
  const name = finalReadsItem;
  const { planned, ok, nodes, failed } = tallyFinalReads(input);
  if (planned === 0)
    return { name, met: false, text: 'The run ended before the final reads.', advice: [{ text: 'Run it again.' }] };
  const count = `${formatCount(ok)} of ${formatCount(planned)} final reads succeeded.`;
  const starved = input.mayFailOften === true ? findStarvedRead(input) : undefined;
  if (starved !== undefined) {
    const node = homeOf(processId(starved.process), input.clients.nodes);
    const text = `With no fault active, ${node} served some final reads but kept failing others for ${inSeconds(recoveryTime)} s.`;
    return unmet(name, text, ...quoteCommonError([starved], input.events));
  }
  if (ok === planned || (ok > 0 && input.mayFailOften === true)) return { name, met: true, text: count };
  return unmet(name, `Only ${count} The others kept failing on ${nodes}.`, ...quoteCommonError(failed, input.events));
}

/**
 * Returns a remark if only some of the final reads succeeded. Applies only to workloads with `mayFailOften`. For other
 * workloads, the coverage check reports the problem.
 */
export function finalReadRemarks(input: FinalReadsInput): readonly string[] {
  if (input.mayFailOften !== true) return [];
  const { planned, ok, nodes } = tallyFinalReads(input);
  if (ok === 0 || ok === planned) return [];
  return [
    `${formatCount(planned - ok)} of ${formatCount(planned)} final reads kept failing on ${nodes}, although no fault was active.`,
  ];
}

/**
 * Returns a remark that names the replication groups without a successful operation. Omits the remark if the group of
 * any successful operation is unknown, as happens behind a router.
 */
export function idleGroupRemarks(
  { operations, marks }: Pick<CoverageInput, 'operations' | 'marks'>,
  servers: readonly string[],
): readonly string[] {
  const history = new GroupHistory(marks);
  const groups = history.report(servers, []);
  if (groups.length < 2) return [];
  const used = new Set(operations.filter(({ type }) => type === 'ok').map((one) => history.groupServing([one])));
  const idle = groups.map(({ name }) => name).filter((name) => !used.has(name));
  if (idle.length === 0 || used.size === 0 || used.has(undefined)) return [];
  return [
    `No operation succeeded in the ${idle.length === 1 ? 'group' : 'groups'} ${joinNames(idle)}. To test every group, use more keys, such as --set keys=20.`,
  ];
}

/** Checks that each process that took part in Maelstrom's final phase got a result. */
function importedFinalReadsServed(operations: readonly Operation[], finalFrom: number): Coverage {
  const name = finalReadsItem;
  const served = new Map<number, boolean>();
  for (const { called, process, type } of operations)
    if (called > finalFrom) served.set(process, served.get(process) === true || type === 'ok');
  if (served.size === 0) return { name, met: false, text: 'The history ends before the final reads.' };
  const ok = [...served.values()].filter(Boolean).length;
  const text = `The final reads succeeded for ${formatCount(ok)} of ${formatCount(served.size)} clients.`;
  return { name, met: ok === served.size, text };
}
