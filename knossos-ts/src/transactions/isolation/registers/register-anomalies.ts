/** Puts what was found in transactions over registers into words, and confirms it. */
import { deedsOf } from '../../../data-types/cells.ts';
import type { Operation, Value } from '../../../history/operation.ts';
import { showKey, showValue } from '../../../history/value.ts';
import { sentence } from '../../words.ts';
import { isCycle, nameOfCycle } from '../cycle-name.ts';
import type { IsolationAnomaly } from '../isolation-analysis.ts';
import { weakestRuledOut } from '../judge-levels.ts';
import { impliesLevel, isSerializable, levelAt, rankOf } from '../levels.ts';
import { nameOf } from '../list-findings.ts';
import { cycleSentence } from '../cycle-sentence.ts';
import { Dependency } from '../version-graph.ts';
import type { RegisterProof } from './judge-registers.ts';
import { RegisterCycles, type Form } from './register-cycle.ts';
import { hasNoOrder, isDependency, isShown, partsOf } from './register-evidence.ts';
import { sentenceOf } from './register-findings.ts';
import type { RegisterSources } from './register-sources.ts';

/** By form of a level: what must come first, and how it is said. */
const forms: readonly (Form & { readonly why: string })[] = [
  { precedes: () => false, kind: 0, why: '' },
  {
    precedes: (one, other) => one.process === other.process && one.returned < other.called,
    kind: Dependency.process,
    why: ' and the order of each process',
  },
  { precedes: (one, other) => one.returned < other.called, kind: Dependency.realtime, why: ' and when they ran' },
];

/** The most transactions among which a cycle is looked for. */
const longest = 50;

const suffixes = ['', '-process', '-realtime'] as const;

export class RegisterAnomalies {
  readonly #sources: RegisterSources;
  readonly #initial: Value;
  readonly #operation: (transaction: number) => Operation;

  constructor(sources: RegisterSources, initial: Value, operation: (transaction: number) => Operation) {
    this.#sources = sources;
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
    const operations = [...transactions].toSorted((one, other) => one - other).map((one) => this.#operation(one));
    const { form } = rankOf.get(level)!;
    const { precedes, why } = forms[form]!;
    const related = this.#withSources(transactions);
    const verified = hasNoOrder(this.#initial, related, precedes);
    const cycles = new RegisterCycles(this.#sources, forms[form]!, this.#operation);
    const members =
      steps?.map(({ from }) => from) ?? (transactions.length > longest ? [] : cycles.shortest(transactions));
    const pairs = members.map((from, place) => ({ from, to: members[(place + 1) % members.length]! }));
    const cycle = pairs.flatMap(({ from, to }) => cycles.edge(from, to) ?? []);
    const name = nameOfCycle(
      cycle.map(({ rule }) => rule === 'rw'),
      true,
    );
    // Such a cycle does not show why a weaker level than serializable is ruled out.
    if (!isCycle(cycle) || (name === 'G2-item' && !isSerializable(level))) {
      const text = `no order of these ${operations.length} transactions fits what they read${why}: ${operations.map(told).join('; ')}`;
      return { anomaly: 'no-order', level, sentence: sentence(text), operations, cycle: [], verified };
    }
    return {
      anomaly: `${name}${suffixes[form]!}`,
      level,
      sentence: sentence(cycleSentence(cycle, pairs, this.#operation)),
      operations,
      cycle,
      verified: verified && cycle.every((edge) => isDependency(edge, this.#initial, related, precedes)),
    };
  }

  /** A transaction whose value was read happened, and its place decides whether that value was there. */
  #withSources(transactions: readonly number[]): readonly Operation[] {
    const { columns } = this.#sources.registers;
    const all = new Set(transactions);
    for (const one of transactions)
      this.#sources.eachRead(one, (_key, source) => {
        if (source >= 0) all.add(columns.owner.cells[source]!);
      });
    return [...all].map((one) => this.#operation(one));
  }
}

/** `process 3's transaction #12 read 3 from x and wrote 4 to y` */
function told(operation: Operation): string {
  const [part] = partsOf(operation);
  if (operation.f === 'txn') return `${nameOf(operation)} ${deedsOf(operation)}`;
  return `${nameOf(operation)} ${part?.f === 'r' ? 'read' : 'wrote'} ${showValue(part?.value ?? null)} (${showKey(operation.key)})`;
}
