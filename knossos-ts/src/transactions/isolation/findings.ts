/** Direct anomalies, which involve one or two transactions and need no cycle. */
import type { Value } from '../../history/operation.ts';

/** Direct anomalies, ordered by the weakest level that each rules out. */
export type FindingName =
  | 'garbage'
  | 'duplicate'
  | 'reordered'
  | 'G1a'
  | 'G1b'
  | 'future-read'
  | 'incompatible-order'
  | 'internal'
  | 'lost-update';

export interface Finding {
  readonly anomaly: FindingName;
  /** The index of the key in `TransactionColumns.keys`. */
  readonly key: number;
  /** The transactions involved. The observer comes last. */
  readonly transactions: readonly number[];
  /** The offending element or value, if there is a single one. */
  readonly element?: Value;
}

/** The maximum number of findings kept per anomaly. */
const mostOfAKind = 10;

export class Findings {
  readonly all: Finding[] = [];
  readonly #counts = new Map<FindingName, number>();

  add(finding: Finding): void {
    const count = this.#counts.get(finding.anomaly) ?? 0;
    this.#counts.set(finding.anomaly, count + 1);
    if (count < mostOfAKind) this.all.push(finding);
  }

  has(anomaly: FindingName): boolean {
    return this.#counts.has(anomaly);
  }
}
