/** Writes the cycle of a counterexample as a proof: numbered steps, each of which cites only earlier steps. */
import { phrase } from '../../data-types/phrase.ts';
import { observedValue } from '../../data-types/register-values.ts';
import type { Operation } from '../../history/operation.ts';
import { showValue } from '../../history/value.ts';
import { capitalize, listed } from '../../wording.ts';
import type { Edge, EdgeRule, ModelCounterexample } from './edges.ts';
import { describeOperation } from './explainer.ts';
import { exposeInferences, isInferred, turnAround } from './inferences.ts';
import { writtenBy } from './verify.ts';

/** A step of a proof, which shows that one operation must precede another. */
export interface ProofStep {
  /** The id of the operation that must come first. */
  readonly from: number;
  /** The id of the operation that must come second. */
  readonly to: number;
  readonly rule: EdgeRule;
  /** The step in words. It cites other steps by their positions in the proof, which start at 1. */
  readonly sentence: string;
  /** Whether the step is part of the cycle. Every other step is the reason for a later step. */
  readonly isInCycle: boolean;
}

export interface Proof {
  readonly steps: readonly ProofStep[];
  /** A sentence that names the steps that contradict each other. */
  readonly conclusion: string;
}

/** Returns the proof of a counterexample, or undefined if the counterexample has no cycle. */
export function writeProof(counterexample: Pick<ModelCounterexample, 'cycle' | 'operations'>): Proof | undefined {
  if (counterexample.cycle.length === 0) return undefined;
  const cycle = throughRead(exposeInferences(counterexample.cycle));
  const byId = new Map(counterexample.operations.map((operation) => [operation.id, operation]));
  const inCycle = new Set(cycle.map(pairOf));
  const numbers = new Map<string, number>();
  const steps: ProofStep[] = [];
  const add = (edge: Edge): number => {
    const known = numbers.get(pairOf(edge));
    if (known !== undefined) return known;
    const sentence = describeStep(edge, edge.because.map(add), byId);
    const { from, to, rule } = edge;
    steps.push({ from: Number(from), to: Number(to), rule, sentence, isInCycle: inCycle.has(pairOf(edge)) });
    numbers.set(pairOf(edge), steps.length);
    return steps.length;
  };
  // The premises come first, so that the steps of the cycle follow each other.
  for (const edge of cycle) edge.because.forEach(add);
  const cited = citeSteps(cycle.map(add).toSorted((one, other) => one - other));
  const conflict = cycle.length === 2 ? 'contradict each other' : 'form a cycle';
  return {
    steps,
    conclusion: `${capitalize(cited)} ${conflict}, so no order of these operations explains their results.`,
  };
}

const pairOf = ({ from, to }: Edge): string => `${from} ${to}`;

/**
 * If a single read closes the cycle, restates the cycle so that it runs through that read. The checker's cycle has only
 * the two writes, which are not at fault, and one of them may be the initial value, which is no operation.
 */
function throughRead(cycle: readonly Edge[]): readonly Edge[] {
  const [edge, other] = cycle.filter(isInferred);
  return edge?.rule === 'seen-before-source' && other === undefined ? turnAround(edge, cycle) : cycle;
}

/** The maximum number of steps that a sentence lists. */
const maxCited = 12;

function citeSteps(numbers: readonly number[]): string {
  const cited = numbers.slice(0, maxCited).map(String);
  if (numbers.length > maxCited) cited.push(`${numbers.length - maxCited} more`);
  return `${numbers.length === 1 ? 'step' : 'steps'} ${listed(cited)}`;
}

function describeStep(edge: Edge, premises: readonly number[], byId: ReadonlyMap<number, Operation>): string {
  const first = byId.get(Number(edge.from)) as Operation;
  const second = byId.get(Number(edge.to)) as Operation;
  const order = `${capitalize(describeOperation(first))} precedes ${describeOperation(second)}`;
  const { rule } = edge;
  if (rule === 'session')
    return `Process ${first.process} ran its ${phrase(first, 'keyed')} before its ${phrase(second, 'keyed')}.`;
  if (rule === 'reads-from' || rule === 'in-list') return `${order}, which saw it.`;
  if (rule === 'seen-before-source') {
    const reader = describeOperation(byId.get(edge.read as number) as Operation);
    return `${order}, because ${reader} comes after the former (${citeSteps(premises)}), but saw the latter.`;
  }
  if (rule !== 'read-before-overwrite') return `${order}: ${edge.why}.`;
  if (premises.length === 0) return `${order}, because it still saw the initial value.`;
  const written = writtenBy(second) ?? null;
  const newer = written === null ? `that ${second.f}` : showValue(written);
  return `${order}, because it still saw ${showValue(observedValue(first) ?? null)}, which is older than ${newer} (${citeSteps(premises)}).`;
}
