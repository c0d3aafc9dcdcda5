/** Puts what was found in transactions over registers into words, and confirms it. */
import { describeTransaction } from '../../../data-types/cells.ts';
import type { Operation, Value } from '../../../history/operation.ts';
import { showKey, showValue } from '../../../history/value.ts';
import { isCycle, nameOfCycle } from '../../cycle-name.ts';
import { sentence } from '../../words.ts';
import type { IsolationAnomaly } from '../isolation-analysis.ts';
import { formsOf, weakestRuledOut } from '../judge-levels.ts';
import type { KnownHistory } from '../known-history.ts';
import { impliesLevel, levelAt, rankOf } from '../levels.ts';
import { nameOf } from '../list-findings.ts';
import { stepsSentence } from '../cycle-sentence.ts';
import { Dependency } from '../version-graph.ts';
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

/** The most transactions among which a cycle is looked for. */
const longest = 50;

/** By form of a level: the rule that it adds, and how it is said. */
const forms = [
  { premises: [], why: '' },
  { premises: ['process'], why: ' and the order of each process' },
  { premises: ['realtime'], why: ' and when they ran' },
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

  /** The most serious first, without those that explain no more than a weaker level that is ruled out as well. */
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
    // A transaction whose value was read happened, and its place decides whether that value was there.
    const related = this.#sources.withWriters(transactions).map((one) => this.#operation(one));
    const verified = [operations, related].some((some) => hasNoOrder(this.#initial, some, precedes));
    const cycles = new RegisterCycles(this.#sources, orders, this.#operation);
    const candidates = sorted.length > longest ? [] : sorted;
    const certain =
      steps === undefined ? cycles.shortest(candidates, level) : cycles.through(steps.map(({ from }) => from));
    const cases = certain === undefined ? cycles.byFirstWriter(candidates, level) : [certain];
    const [first, second] = cases;
    if (first === undefined) {
      const text = `no order of these ${operations.length} transactions fits what they read${why}: ${operations.map(told).join('; ')}`;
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
    return `no order fits: ${said(first)}${second === undefined ? '' : `; and with the two writers in the other order, ${said(second)}`}`;
  }
}

/** `process 3's transaction #12 read 3 from x and wrote 4 to y` */
function told(operation: Operation): string {
  const [part] = partsOf(operation);
  if (operation.f === 'txn') return `${nameOf(operation)} ${describeTransaction(operation)}`;
  return `${nameOf(operation)} ${part?.f === 'r' ? 'read' : 'wrote'} ${showValue(part?.value ?? null)} (${showKey(operation.key)})`;
}
