import type { Operation } from '../history/operation.ts';
import type { Anomaly, TransactionEdge, TransactionEdgeRule } from './anomalies.ts';
import { nameOfCycle } from './cycle-name.ts';
import type { VersionedGraph } from './graph.ts';
import type { Step } from './isolation/closest-cycle.ts';
import { stepsSentence } from './isolation/cycle-sentence.ts';
import { reasonInTime } from './isolation/cycle-sentence.ts';
import { Dependency } from './isolation/dependency-graph.ts';
import type { Sources, Version } from './sources.ts';
import type { Transaction } from './transaction.ts';
import { between, sentence } from './isolation/cycle-sentence.ts';
import { called, nameOf, nameOfKey } from './words.ts';

export interface ExplainedCycle {
  readonly anomaly: Anomaly;
  readonly sentence: string;
  readonly cycle: readonly TransactionEdge[];
  readonly operations: readonly Operation[];
}

/** A dependency edge with its transactions and the version behind it. `version` is null for process and real time. */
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
    const [first, second] = [transactions[step.from]!, transactions[step.to]!];
    const ordered = reasonInTime(step.kind, first.operation, second.operation);
    if (ordered !== undefined) return { ...ordered, first, second, version: null };
    const version = graph.versions[step.version]!;
    const ends = { from: first.operation.id, to: second.operation.id };
    return { ...ends, ...describeDependency(step.kind, version), first, second, version };
  });
  return {
    anomaly: nameOfCycle(links.map(({ rule }) => rule)),
    sentence: sentence(shortSentence(links) ?? `dependency cycle: ${stepsSentence(links, steps, operation)}`),
    cycle: links.map(({ from, to, rule, why }) => ({ from, to, rule, why })),
    operations: withWitnesses(steps, sources).map(operation),
  };
}

function describeDependency(kind: number, version: Version): { rule: TransactionEdgeRule; why: string } {
  const name = called(version);
  if (kind === Dependency.ww) return { rule: 'ww', why: `the second overwrote ${name}, which the first wrote` };
  if (kind === Dependency.wr) return { rule: 'wr', why: `the second saw ${name}, which the first wrote` };
  return { rule: 'rw', why: `the first saw ${name}, which the second overwrote` };
}

/** Describes stale reads and fractured reads in plain terms. Returns null for other cycles. */
function shortSentence(links: readonly Link[]): string | null {
  if (links.length === 3) return goneBack(links);
  if (links.length !== 2) return null;
  const missed = links.find(({ rule }) => rule === 'rw');
  const other = links.find((link) => link !== missed);
  if (missed?.version == null || other === undefined) return null;
  const { first: reader, second: writer, version } = missed;
  if (other.rule === 'realtime') {
    const when = between(writer.operation, reader.operation);
    return `${nameOf(reader)} saw ${called(version)}, although ${nameOf(writer)} had overwritten it and completed ${when} earlier`;
  }
  if (other.rule === 'process')
    return `${nameOf(reader)} saw ${called(version)}, although the same process had already overwritten it in ${nameOf(writer)}`;
  if (other.rule === 'rw' || other.version === null || other.version.key === version.key) return null;
  const seen = other.rule === 'wr' ? 'saw' : 'overwrote';
  return (
    `${nameOf(reader)} ${seen} the write to ${nameOfKey(other.version.key)} by ${nameOf(writer)}, ` +
    `but missed its write to ${nameOfKey(version.key)}`
  );
}

/** Describes a non-monotonic read: one transaction observed a version, and a later one observed an older version. */
function goneBack(links: readonly Link[]): string | null {
  const [missed, newer, then] = (['rw', 'wr', 'ww'] as const).map((rule) => links.find((link) => link.rule === rule));
  const learned = newer ?? then;
  const order = links.find(({ rule }) => rule === 'process' || rule === 'realtime');
  if (missed?.version == null || learned?.version == null || order === undefined) return null;
  if (learned.second !== order.first || order.second !== missed.first) return null;
  const before =
    order.rule === 'process'
      ? `the same process had already seen ${called(learned.version)} in ${nameOf(order.first)}`
      : `${nameOf(order.first)} had seen ${called(learned.version)} and completed ${between(order.first.operation, order.second.operation)} earlier`;
  const at = learned.version.key === missed.version.key ? '' : `, which ${nameOf(missed.second)} also overwrote`;
  return `${nameOf(missed.first)} saw ${called(missed.version)}${at}, although ${before}`;
}

/**
 * Returns the transactions of the cycle, plus an observer for each unacknowledged transaction to show that it
 * committed. An observer that is unacknowledged itself gets an observer too.
 */
function withWitnesses(cycle: readonly Step[], { transactions, seen }: Sources): readonly number[] {
  const shown = new Set(cycle.map(({ from }) => from));
  for (const number of shown) {
    if (!transactions[number]!.open) continue;
    const witnesses = witnessesOf(number, seen);
    const witness = witnesses.find((one) => !transactions[one]!.open) ?? witnesses[0];
    if (witness !== undefined && !witnesses.some((one) => shown.has(one) && !transactions[one]!.open))
      shown.add(witness);
  }
  return [...shown].toSorted((one, other) => one - other);
}

const witnessesOf = (number: number, seen: Sources['seen']): readonly number[] =>
  [...seen.keys()].filter((one) => seen[one]!.some(({ version }) => version.maker === number));
