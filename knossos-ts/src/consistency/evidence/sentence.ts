/**
 * Explains a cycle in one sentence. Common patterns have their own wording. For any other cycle, the sentence lists the
 * edges.
 */
import { formatKey, phrase } from '../../data-types/phrase.ts';
import { expectedValue } from '../../data-types/register-values.ts';
import type { Operation } from '../../history/operation.ts';
import { sameValue, showValue } from '../../history/value.ts';
import { formatGap } from '../../transactions/graph/describe.ts';
import type { Edge } from './edges.ts';
import { describeOperation } from './explainer.ts';
import { writtenBy } from './verify.ts';
import type { Statement } from '../../evidence.ts';
import { capitalize } from '../../wording.ts';

type OperationsById = ReadonlyMap<number, Operation>;

export function explainCycle(cycle: readonly Edge[], byId: OperationsById): Statement {
  const derived = cycle.filter(({ read }) => read !== undefined);
  const [single] = derived;
  const tailored =
    cycle.some(({ rule }) => rule === 'real-time') || single?.because[0]?.rule === 'real-time'
      ? realTimeSentence(cycle, byId)
      : derived.length === 1 && single !== undefined
        ? explainStaleRead(single, cycle, byId)
        : swapSentence(cycle, byId);
  return (
    tailored ?? {
      kind: 'cycle',
      sentence: `The required order has a cycle: ${cycle.map((edge) => describeEdge(edge, byId)).join('; ')}.`,
    }
  );
}

const describeWrite = (write: Operation | undefined): string =>
  write === undefined ? 'the initial value' : describeOperation(write);

const describeEndpoint = (end: number | 'initial', byId: OperationsById): string =>
  describeWrite(byId.get(Number(end)));

const describeEdge = ({ from, to, why }: Edge, byId: OperationsById): string =>
  `${describeEndpoint(from, byId)} must precede ${describeEndpoint(to, byId)}, because ${why}`;

/** Explains a read that misses a completed write, or that returns the value of a later write. */
function realTimeSentence([first, second, third]: readonly Edge[], byId: OperationsById): Statement | undefined {
  if (first === undefined || second === undefined || third !== undefined || first.rule === 'list-order')
    return undefined;
  const isFuture = first.read === undefined;
  const read = byId.get(Number(first.read ?? first.to));
  const write = byId.get(Number(first.rule === 'not-in-list' ? first.to : first.from));
  if (read === undefined || write === undefined) return undefined;
  if (isFuture)
    return {
      kind: 'future-read',
      sentence: `${describe(read)}, but ${describeOperation(write)} started only after that had completed.`,
    };
  const stale = `${describe(read)}, although ${describeOperation(write)} had been acknowledged ${formatGap(write, read)} before the ${read.f} started`;
  return second.rule === 'real-time' && first.rule === 'seen-before-source'
    ? {
        kind: first.to === 'initial' ? 'stale-read' : 'cycle',
        sentence: `${stale}, and had itself started after ${describeEndpoint(first.to, byId)} was acknowledged.`,
      }
    : { kind: 'stale-read', sentence: `${stale}.` };
}

/** Explains a stale read, including why its process should have seen a newer value. */
function explainStaleRead(edge: Edge, cycle: readonly Edge[], byId: OperationsById): Statement | undefined {
  const sentence = staleSentence(edge, cycle, byId, (edges) => formatRoute(edges, byId));
  const brief = staleSentence(edge, cycle, byId, () => '');
  if (sentence === undefined || brief === undefined) return undefined;
  const isDirect = edge.rule === 'not-in-list' || edge.to === 'initial' || isSessionOrder(throughSwaps(edge).because);
  return { kind: isDirect ? 'stale-read' : 'cycle', sentence, ...(brief !== sentence && { brief }) };
}

type Route = (edges: readonly Edge[]) => string;

const isSessionOrder = (path: readonly Edge[]): boolean => path.length === 1 && path[0]?.rule === 'session';

function staleSentence(edge: Edge, cycle: readonly Edge[], byId: OperationsById, route: Route): string | undefined {
  const read = byId.get(edge.read ?? -1);
  if (read === undefined) return undefined;
  const rest = cycle.filter((other) => other !== edge);
  if (edge.rule === 'seen-before-source') {
    const newer = byId.get(Number(edge.from));
    const last = throughSwaps(edge);
    const reader = byId.get(last.read ?? -1);
    if (last !== edge && reader !== undefined) {
      const origin = `${describeEndpoint(edge.to, byId)}, which is older${route(rest)}`;
      return `${describe(reader)}, although ${explainPrecedence(reader, last.because, newer, route)}, and the value derives through cas operations alone from ${origin}.`;
    }
    const reason = explainPrecedence(read, edge.because, newer, route);
    return `${describe(read)}, although ${reason}, which is newer than ${describeEndpoint(edge.to, byId)}${route(rest)}.`;
  }
  if (edge.rule === 'not-in-list') {
    const missing = describeEndpoint(edge.to, byId);
    return `${describe(read)}, which is missing ${missing}${route(rest)}.`;
  }
  return undefined;
}

/**
 * Follows nested `seen-before-source` edges while each depends on just one other such edge, and returns the innermost.
 * Cas operations cause this nesting: a write is ordered before a cas only because the write precedes a read of the
 * value that the cas wrote.
 */
function throughSwaps(edge: Edge): Edge {
  let last = edge;
  while (last.because.length === 1 && last.because[0]?.rule === 'seen-before-source') last = last.because[0];
  return last;
}

/** Explains a successful cas that conflicts with another cas or a write. */
function swapSentence(cycle: readonly Edge[], byId: OperationsById): Statement | undefined {
  const edge = cycle.find(({ rule }) => rule === 'read-before-overwrite');
  const back = cycle.find((other) => other !== edge);
  if (cycle.length !== 2 || edge === undefined || back === undefined) return undefined;
  const [swap, rival] = [byId.get(Number(edge.from)), byId.get(Number(edge.to))];
  const expected = swap && writtenBy(swap) !== undefined ? expectedValue(swap) : undefined;
  if (swap === undefined || rival === undefined || expected === undefined) return undefined;
  const old = showValue(expected);
  const alsoExpected = expectedValue(rival);
  if (alsoExpected !== undefined && sameValue(expected, alsoExpected)) {
    const both = [swap, rival]
      .toSorted((one, other) => one.returned - other.returned)
      .map((one) => `process ${one.process} wrote ${showValue(writtenBy(one) ?? null)}${formatNode(one)}`);
    const sentence = `Two cas operations both replaced ${old}${formatKey(swap, 'on')}, although the register held that value only once: ${both.join(', and ')}.`;
    return { kind: 'lost-update', sentence };
  }
  if (back.rule !== 'seen-before-source') return undefined;
  // Any of the three operations (the cas, the other write or the read) may be the wrong one, so the sentence blames
  // none of them.
  const read = describeEndpoint(back.read ?? 'initial', byId);
  const sentence = `${capitalize(describeOperation(rival))} cannot be ordered before or after ${describeOperation(swap)}: if it came first, it would have overwritten the ${old} that the cas saw; if it came second, it would have overwritten the ${showValue(writtenBy(swap) ?? null)} that ${read} saw later.`;
  return { kind: 'cycle', sentence };
}

const formatNode = ({ node }: Operation): string => (node === undefined ? '' : ` at node ${node}`);

const describe = (operation: Operation): string => `Process ${operation.process} ${phrase(operation, 'past')}`;

/**
 * Returns a clause that explains why `write` precedes a read. The first parameter is the operation that reads. `write`
 * is undefined for the initial value.
 */
function explainPrecedence(
  { f }: Operation,
  because: readonly Edge[],
  write: Operation | undefined,
  route: Route,
): string {
  if (write !== undefined && isSessionOrder(because))
    return `it had already completed its own ${phrase(write, 'keyed')}`;
  const newer = describeWrite(write);
  const [first, second] = because;
  if (because.length === 2 && first?.rule === 'reads-from' && second?.rule === 'session')
    return `it had already observed ${newer}`;
  const came = because.some(({ read }) => read !== undefined) ? 'must have come' : 'came';
  return `the ${f} ${came} after ${newer}${route(because)}`;
}

/** Lists the intermediate operations of a path. */
function formatRoute(edges: readonly Edge[], byId: OperationsById): string {
  const hops = edges.slice(1).map(({ from }) => describeEndpoint(from, byId));
  return hops.length === 0 ? '' : ` (via ${hops.join(', then ')})`;
}
