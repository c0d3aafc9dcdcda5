/** Explains the anomalies of register transactions, and has them verified. */
import { describeTransaction } from '../../../data-types/cells.ts';
import type { Operation, Value } from '../../../history/operation.ts';
import { showKey, showValue } from '../../../history/value.ts';
import { isCycle, nameOfCycle } from '../../cycle-name.ts';
import type { IsolationAnomaly } from '../isolation-analysis.ts';
import { formsOf, weakestRuledOut } from '../judge-levels.ts';
import type { KnownHistory } from '../known-history.ts';
import { impliesLevel, levelAt, rankOf } from '../levels.ts';
import { formatTransaction, sentence, stepsSentence } from '../cycle-sentence.ts';
import { Dependency } from '../dependency-graph.ts';
import type { RegisterProof } from './judge-registers.ts';
import { RegisterCycles, rulesOf, type Precedence, type RegisterCycle } from './register-cycle.ts';
import { hasNoOrder, isDependency, isShown, partsOf, type Precedes } from './register-evidence.ts';
import { sentenceOf } from './register-findings.ts';
import type { RegisterSources } from './register-sources.ts';

const inProcess: Precedence = {
  kind: Dependency.process,
  precedes: (one, other) => one.process === other.process && one.type === 'ok' && one.called < other.called,
};
const inTime: Precedence = { kind: Dependency.realtime, precedes: (one, other) => one.returned < other.called };

/** The maximum number of transactions to search for a cycle. */
const longest = 50;

/** The extra ordering rule of each form of a level, and its wording. */
const forms = [
  { premises: [], why: '' },
  { premises: ['process'], why: ' while respecting process order' },
  { premises: ['realtime'], why: ' while respecting real time' },
] as const;

export class RegisterAnomalies {
  readonly #sources: RegisterSources;
  readonly #known: KnownHistory;
  readonly #initial: Value;
  readonly #operation: (transaction: number) => Operation;

  constructor(
    sources: RegisterSources,
    known: KnownHistory,
    initial: Value,
    operation: (transaction: number) => Operation,
  ) {
    this.#sources = sources;
    this.#known = known;
    this.#initial = initial;
    this.#operation = operation;
  }

  /** Returns the anomalies, most severe first. A proof is omitted if another anomaly already rules out its level. */
  all(proofs: readonly RegisterProof[]): readonly IsolationAnomaly[] {
    const found = this.#findings();
    const isCovered = ({ level }: RegisterProof, place: number): boolean =>
      found.some((one) => impliesLevel(level, one.level)) ||
      proofs.some(
        (one, other) => other !== place && impliesLevel(level, one.level) && (one.level !== level || other < place),
      );
    return [...found, ...proofs.filter((one, place) => !isCovered(one, place)).map((one) => this.#explained(one))];
  }

  #findings(): readonly IsolationAnomaly[] {
    const { columns } = this.#sources.registers;
    return this.#sources.findings.all.map((finding) => {
      const { anomaly, key, transactions } = finding;
      const operations = transactions.map((one) => this.#operation(one));
      return {
        anomaly,
        level: levelAt({ form: 0, base: weakestRuledOut[anomaly] }),
        sentence: sentence(sentenceOf(finding, columns, this.#operation)),
        operations: operations.toSorted((one, other) => one.called - other.called),
        cycle: [],
        verified: isShown(finding, columns.keys[key]!, operations, this.#everything()),
      };
    });
  }

  *#everything(): Generator<Operation> {
    for (let one = 0; one < this.#sources.registers.columns.size; one++) yield this.#operation(one);
  }

  #explained({ level, transactions, steps }: RegisterProof): IsolationAnomaly {
    const sorted = transactions.toSorted((one, other) => one - other);
    const operations = sorted.map((one) => this.#operation(one));
    const { form } = rankOf.get(level)!;
    const { premises, why } = forms[form]!;
    const orders = [inTime, inProcess].filter(({ kind }) => (formsOf(this.#known)[form]! & kind) !== 0);
    const precedes: Precedes = (one, other) => orders.some((order) => order.precedes(one, other));
    // Include the writers of the values read: they committed, and their position decides whether each read is legal.
    const related = this.#sources.withWriters(transactions).map((one) => this.#operation(one));
    const verified = [operations, related].some((some) => hasNoOrder(this.#initial, some, precedes));
    const cycles = new RegisterCycles(this.#sources, orders, this.#operation);
    const candidates = sorted.length > longest ? [] : sorted;
    const certain =
      steps === undefined ? cycles.shortest(candidates, level) : cycles.through(steps.map(({ from }) => from));
    const cases = certain === undefined ? cycles.byFirstWriter(candidates, level) : [certain];
    const [first, second] = cases;
    if (first === undefined) {
      const text = `no order of these ${operations.length} transactions explains their reads${why}: ${operations.map(told).join('; ')}`;
      return { anomaly: 'no-order', level, sentence: sentence(text), operations, cycle: [], verified };
    }
    const isConfirmed = ({ edges, assumed }: RegisterCycle): boolean => {
      const isAssumed: Precedes = (one, other) => one.id === assumed?.first.id && other.id === assumed.second.id;
      const isBefore: Precedes = (one, other) => isAssumed(one, other) || precedes(one, other);
      return isCycle(edges) && edges.every((edge) => isDependency(edge, this.#initial, related, isBefore));
    };
    return {
      anomaly: nameOfCycle(rulesOf(first), premises),
      level,
      sentence: sentence(this.#sentence(first, second)),
      operations,
      cycle: first.edges,
      ...(second === undefined ? {} : { otherwise: second.edges }),
      verified: verified && cases.every(isConfirmed),
    };
  }

  #sentence(first: RegisterCycle, second: RegisterCycle | undefined): string {
    const said = ({ edges, steps }: RegisterCycle): string => stepsSentence(edges, steps, this.#operation);
    return `dependency cycle: ${said(first)}${second === undefined ? '' : `; if the two writers are ordered the other way, ${said(second)}`}`;
  }
}

/** Formats a transaction as `process 3's transaction #12 read 3 from x and wrote 4 to y`. */
function told(operation: Operation): string {
  const [part] = partsOf(operation);
  if (operation.f === 'txn') return `${formatTransaction(operation)} ${describeTransaction(operation)}`;
  return `${formatTransaction(operation)} ${part?.f === 'r' ? 'read' : 'wrote'} ${showValue(part?.value ?? null)} (${showKey(operation.key)})`;
}
