/** Explains anomalies of versioned transactions: direct anomalies, which need no cycle, and dependency cycles. */
import type { Operation } from '../../history/operation.ts';
import { sameValue, showValue, type ValueKey } from '../../history/value.ts';
import { listed } from '../../wording.ts';
import {
  type DirectAnomaly,
  type Anomaly,
  type TransactionEdge,
  type TransactionEdgeRule,
  nameCycle,
} from '../anomalies.ts';
import type { VersionedGraph } from './graph.ts';
import type { Step } from '../graph/cycles.ts';
import { sentence, describeCycle, describeOrderEdge, formatGap, the } from '../graph/describe.ts';
import { Dependency } from '../graph/dependency-graph.ts';
import type { Sources, Unexplained, Version } from './sources.ts';
import type { Transaction, Write, ObservedState } from './transaction.ts';

export interface Direct {
  readonly anomaly: DirectAnomaly;
  readonly sentence: string;
  readonly operations: readonly Operation[];
}

/** Returns the first direct anomaly, or null. */
export function findDirectAnomaly(sources: Sources): Direct | null {
  const { transactions, happened } = sources;
  const inconsistent = transactions.find(
    ({ inconsistency }, number) => happened[number] === 1 && inconsistency !== undefined,
  );
  if (inconsistent !== undefined)
    return {
      anomaly: 'internal',
      sentence: sentence(`${formatAccess(inconsistent)} is internally inconsistent: ${inconsistent.inconsistency}`),
      operations: [inconsistent.operation],
    };
  const [first] = sources.unexplained;
  return first === undefined ? findLostUpdate(sources) : classifyUnexplained(first, sources);
}

/** Finds two committed transactions that overwrote the same version. */
function findLostUpdate({ transactions, seen, happened }: Sources): Direct | null {
  for (const [number, reads] of seen.entries()) {
    if (happened[number] === 0) continue;
    for (const { version } of reads) {
      const [one, other] = version.replacedBy.map((position) => transactions[position]!);
      if (one === undefined || other === undefined) continue;
      return lostUpdate(version, one, other, transactions);
    }
  }
  return null;
}

function lostUpdate(version: Version, one: Transaction, other: Transaction, all: readonly Transaction[]): Direct {
  const made = version.writer < 0 ? [] : [all[version.writer]!.operation];
  const isIndeterminate = [one, other].find((candidate) => candidate.isIndeterminate);
  const seen =
    isIndeterminate === undefined
      ? ''
      : ` (#${isIndeterminate.operation.id} was not acknowledged, but its writes were observed)`;
  return {
    anomaly: isIndeterminate === undefined ? 'lost-update' : 'duplicate-version',
    sentence: sentence(
      `${formatAccess(one)} and ${formatAccess(other)} both overwrote ${formatVersion(version)}${seen}, so one of the writes was lost`,
    ),
    operations: [...made, one.operation, other.operation],
  };
}

/** Classifies an observation that no write explains. */
function classifyUnexplained({ transaction, observation }: Unexplained, { transactions, index }: Sources): Direct {
  const observer = transactions[transaction]!;
  const saw = `${formatAccess(observer)} saw ${formatObservation(observation)}`;
  const build = (anomaly: DirectAnomaly, why: string, others: readonly Transaction[] = []): Direct => ({
    anomaly,
    sentence: sentence(`${saw}${why}`),
    operations: [...others, observer].map(({ operation }) => operation),
  });
  const { key, value } = observation;
  if (value === undefined) return build('garbage', ', which no transaction can have written');
  const wrote = ({ key: of, value: what }: Write): boolean => of === key && sameValue(what, value);
  const [writer] = index.writesOf({ key, value }).filter(({ writer: number }) => number !== transaction);
  if (writer !== undefined) {
    const by = transactions[writer.writer]!;
    return build('incompatible-version', `, which ${formatAccess(by)} wrote as version ${writer.number}`, [by]);
  }
  const own = observer.writes.some(wrote);
  if (own) return build('internal', ', but that is its own write, which its reads must not see');
  const before = transactions.find(({ intermediate }) => intermediate.some(wrote));
  if (before !== undefined) return build('G1b', `, an intermediate write of ${formatAccess(before)}`, [before]);
  const aborted = transactions.find(({ abortedWrites }) => abortedWrites.some(wrote));
  if (aborted !== undefined)
    return build('G1a', `, but its writer, ${formatAccess(aborted)}, ${describeOutcome(aborted)}`, [aborted]);
  return build('garbage', ', which was never written');
}

const describeOutcome = ({ operation }: Transaction): string => (operation.type === 'fail' ? 'failed' : 'was rejected');

export interface ExplainedCycle {
  readonly anomaly: Anomaly;
  readonly sentence: string;
  readonly brief?: string;
  readonly cycle: readonly TransactionEdge[];
  readonly operations: readonly Operation[];
}

/**
 * A dependency edge, with its two transactions and the version that causes the edge. `version` is null for process and
 * real-time edges.
 */
interface Link extends TransactionEdge {
  readonly first: Transaction;
  readonly second: Transaction;
  readonly version: Version | null;
}

/** Names a cycle, and describes it starting from the transaction that was invoked first. */
export function explainCycle(found: readonly Step[], graph: VersionedGraph, sources: Sources): ExplainedCycle {
  const { transactions } = sources;
  const start = found.reduce((best, { from }, at) => (from < found[best]!.from ? at : best), 0);
  const steps = [...found.slice(start), ...found.slice(0, start)];
  const operation = (transaction: number): Operation => transactions[transaction]!.operation;
  const links = steps.map((step): Link => {
    const first = transactions[step.from]!;
    const second = transactions[step.to]!;
    const ordered = describeOrderEdge(step.kind, first.operation, second.operation);
    if (ordered !== undefined) return { ...ordered, first, second, version: null };
    const version = graph.causes[step.version]!;
    const ends = { from: first.operation.id, to: second.operation.id };
    return { ...ends, ...describeDependency(step.kind, version), first, second, version };
  });
  const short = describeShortCycle(links);
  return {
    anomaly: nameCycle(links.map(({ rule }) => rule)),
    ...(short === null ? describeCycle(links, steps, operation) : { sentence: sentence(short) }),
    cycle: links.map(({ from, to, rule, why }) => ({ from, to, rule, why })),
    operations: withObservers(steps, sources).map(operation),
  };
}

function describeDependency(kind: number, version: Version): { rule: TransactionEdgeRule; why: string } {
  const name = formatVersion(version);
  if (kind === Dependency.ww) return { rule: 'ww', why: `${the.second} overwrote ${name}, which ${the.first} wrote` };
  if (kind === Dependency.wr) return { rule: 'wr', why: `${the.second} saw ${name}, which ${the.first} wrote` };
  return { rule: 'rw', why: `${the.first} saw ${name}, which ${the.second} overwrote` };
}

/** Describes stale reads and fractured reads in plain terms. Returns null for other cycles. */
function describeShortCycle(links: readonly Link[]): string | null {
  if (links.length === 3) return describeNonMonotonicRead(links);
  if (links.length !== 2) return null;
  const missed = links.find(({ rule }) => rule === 'rw');
  const other = links.find((link) => link !== missed);
  if (missed?.version == null || other === undefined) return null;
  const { first: reader, second: writer, version } = missed;
  if (other.rule === 'realtime') {
    const when = formatGap(writer.operation, reader.operation);
    return `${formatAccess(reader)} saw ${formatVersion(version)}, although ${formatAccess(writer)} had overwritten it and completed ${when} earlier`;
  }
  if (other.rule === 'process')
    return `${formatAccess(reader)} saw ${formatVersion(version)}, although the same process had already overwritten it in ${formatAccess(writer)}`;
  if (other.rule === 'rw' || other.version === null || other.version.key === version.key) return null;
  const seen = other.rule === 'wr' ? 'saw' : 'overwrote';
  return (
    `${formatAccess(reader)} ${seen} the write to ${formatKey(other.version.key)} by ${formatAccess(writer)}, ` +
    `but missed its write to ${formatKey(version.key)}`
  );
}

/**
 * Describes a non-monotonic read: one transaction observed a version, and a later transaction observed an older
 * version.
 */
function describeNonMonotonicRead(links: readonly Link[]): string | null {
  const [missed, newer, then] = (['rw', 'wr', 'ww'] as const).map((rule) => links.find((link) => link.rule === rule));
  const observed = newer ?? then;
  const order = links.find(({ rule }) => rule === 'process' || rule === 'realtime');
  if (missed?.version == null || observed?.version == null || order === undefined) return null;
  if (observed.second !== order.first || order.second !== missed.first) return null;
  const before =
    order.rule === 'process'
      ? `the same process had already seen ${formatVersion(observed.version)} in ${formatAccess(order.first)}`
      : `${formatAccess(order.first)} had seen ${formatVersion(observed.version)} and completed ${formatGap(order.first.operation, order.second.operation)} earlier`;
  const at = observed.version.key === missed.version.key ? '' : `, which ${formatAccess(missed.second)} also overwrote`;
  return `${formatAccess(missed.first)} saw ${formatVersion(missed.version)}${at}, although ${before}`;
}

/**
 * Returns the transactions of the cycle, plus evidence that the unacknowledged ones committed. The evidence for each is
 * an observer, a transaction that saw its writes. If the observer is itself unacknowledged, it needs an observer too.
 */
function withObservers(cycle: readonly Step[], { transactions, seen }: Sources): readonly number[] {
  const shown = new Set(cycle.map(({ from }) => from));
  for (const number of shown) {
    if (!transactions[number]!.isIndeterminate) continue;
    const observers = findObservers(number, seen);
    const observer = observers.find((one) => !transactions[one]!.isIndeterminate) ?? observers[0];
    if (observer !== undefined && !observers.some((one) => shown.has(one) && !transactions[one]!.isIndeterminate))
      shown.add(observer);
  }
  return [...shown].toSorted((one, other) => one - other);
}

const findObservers = (number: number, seen: Sources['seen']): readonly number[] =>
  [...seen.keys()].filter((one) => seen[one]!.some(({ version }) => version.writer === number));

/** Formats a key. Strings are shown without quotes. */
const formatKey = (key: ValueKey): string => (typeof key === 'string' && key.startsWith('"') ? key.slice(1) : `${key}`);

/** Formats a transaction as `process 3's transaction #12 (which writes alice and bob)`. */
function formatAccess({ operation, writes, observed }: Transaction): string {
  const { process, f, id } = operation;
  if (f === 'read') return `process ${process}'s read #${id} of ${listed(observed.map(({ key }) => formatKey(key)))}`;
  return writes.length === 0
    ? `process ${process}'s transaction #${id}`
    : `process ${process}'s transaction #${id} (which writes ${listed(writes.map(({ key }) => formatKey(key)))})`;
}

const formatVersion = (version: Version): string => {
  const what = version.number === null ? showValue(version.value) : `version ${version.number}`;
  return `${what} of ${formatKey(version.key)}`;
};

function formatObservation({ key, value, version }: ObservedState): string {
  const number = version === undefined ? '' : `version ${version}`;
  if (value === undefined) return `${number} of ${formatKey(key)}`;
  return `${showValue(value)}${number === '' ? '' : ` (${number})`} in ${formatKey(key)}`;
}
