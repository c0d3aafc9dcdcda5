/** Explains anomalies of versioned transactions: direct anomalies, which need no cycle, and dependency cycles. */
import type { Operation } from '../history/operation.ts';
import { sameValue } from '../history/value.ts';
import type { DirectAnomaly } from './anomalies.ts';
import { type Sources, type Unexplained, type Version } from './sources.ts';
import type { Transaction, Write } from './transaction.ts';
import { sentence } from './isolation/cycle-sentence.ts';
import { called, nameOf, sight } from './words.ts';

export interface Direct {
  readonly anomaly: DirectAnomaly;
  readonly sentence: string;
  readonly operations: readonly Operation[];
}

/** Returns the first direct anomaly, or null. */
export function directAnomaly(sources: Sources): Direct | null {
  const { transactions, happened } = sources;
  const flawed = transactions.find(({ flaw }, number) => happened[number] === 1 && flaw !== undefined);
  if (flawed !== undefined)
    return {
      anomaly: 'internal',
      sentence: sentence(`${nameOf(flawed)} is internally inconsistent: ${flawed.flaw}`),
      operations: [flawed.operation],
    };
  const [first] = sources.unexplained;
  return first === undefined ? doubleOf(sources) : explained(first, sources);
}

/** Finds two committed transactions that overwrote the same version. */
function doubleOf({ transactions, seen, happened }: Sources): Direct | null {
  for (const [number, sights] of seen.entries()) {
    if (happened[number] === 0) continue;
    for (const { version } of sights) {
      const [one, other] = version.replacedBy.map((place) => transactions[place]!);
      if (one === undefined || other === undefined) continue;
      return lostUpdate(version, one, other, transactions);
    }
  }
  return null;
}

function lostUpdate(version: Version, one: Transaction, other: Transaction, all: readonly Transaction[]): Direct {
  const made = version.maker < 0 ? [] : [all[version.maker]!.operation];
  const open = [one, other].find((candidate) => candidate.open);
  const seen = open === undefined ? '' : ` (#${open.operation.id} was not acknowledged, but its writes were observed)`;
  return {
    anomaly: open === undefined ? 'lost-update' : 'duplicate-version',
    sentence: sentence(
      `${nameOf(one)} and ${nameOf(other)} both overwrote ${called(version)}${seen}, so one of the writes was lost`,
    ),
    operations: [...made, one.operation, other.operation],
  };
}

/** Classifies an observation that no write explains. */
function explained({ transaction, observation }: Unexplained, { transactions, index }: Sources): Direct {
  const observer = transactions[transaction]!;
  const saw = `${nameOf(observer)} saw ${sight(observation)}`;
  const anomalyOf = (anomaly: DirectAnomaly, why: string, others: readonly Transaction[] = []): Direct => ({
    anomaly,
    sentence: sentence(`${saw}${why}`),
    operations: [...others, observer].map(({ operation }) => operation),
  });
  const { key, value } = observation;
  if (value === undefined) return anomalyOf('garbage', ', which no transaction can have written');
  const wrote = ({ key: of, value: what }: Write): boolean => of === key && sameValue(what, value);
  const [maker] = index.writesOf({ key, value }).filter(({ maker: number }) => number !== transaction);
  if (maker !== undefined) {
    const by = transactions[maker.maker]!;
    return anomalyOf('incompatible-version', `, which ${nameOf(by)} wrote as version ${maker.number}`, [by]);
  }
  const own = observer.writes.some(wrote);
  if (own) return anomalyOf('internal', ', but that is its own write, which its reads must not see');
  const before = transactions.find(({ intermediate }) => intermediate.some(wrote));
  if (before !== undefined) return anomalyOf('G1b', `, an intermediate write of ${nameOf(before)}`, [before]);
  const aborted = transactions.find(({ unwritten }) => unwritten.some(wrote));
  if (aborted !== undefined)
    return anomalyOf('G1a', `, but its writer, ${nameOf(aborted)}, ${fate(aborted)}`, [aborted]);
  return anomalyOf('garbage', ', which was never written');
}

const fate = ({ operation }: Transaction): string => (operation.type === 'fail' ? 'failed' : 'was rejected');
