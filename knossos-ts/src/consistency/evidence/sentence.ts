/** Says in one sentence what a cycle shows. The common shapes get a story, and the others a list of their edges. */
import { expectedValue } from '../../data-types/register-values.ts';
import type { Operation } from '../../history/operation.ts';
import { isList, sameValue, showKey, showValue } from '../../history/value.ts';
import type { Edge } from './edges.ts';
import { nameOf } from './explainer.ts';
import { writtenBy } from './sources.ts';

type Names = ReadonlyMap<number, Operation>;

export function sentenceOf(cycle: readonly Edge[], byId: Names): string {
  const only = cycle.filter(({ read }) => read !== undefined);
  const [single] = only;
  const story =
    only.length === 1 && single !== undefined ? staleSentence(single, cycle, byId) : swapSentence(cycle, byId);
  return story ?? `No order fits: ${cycle.map((edge) => clause(edge, byId)).join('; ')}.`;
}

const named = (end: number | 'initial', byId: Names): string => {
  const operation = end === 'initial' ? undefined : byId.get(end);
  return operation === undefined ? 'the initial value' : nameOf(operation);
};

const clause = ({ from, to, why }: Edge, byId: Names): string =>
  `${named(from, byId)} comes before ${named(to, byId)}, because ${why}`;

/** The sentence for a read that returned an old value, including how its process should have known a newer one. */
function staleSentence(edge: Edge, cycle: readonly Edge[], byId: Names): string | undefined {
  const read = byId.get(edge.read ?? -1);
  if (read === undefined) return undefined;
  const rest = cycle.filter((other) => other !== edge);
  if (edge.rule === 'seen-before-source') {
    const newer = named(edge.from, byId);
    const last = throughSwaps(edge);
    const reader = byId.get(last.read ?? -1);
    if (last !== edge && reader !== undefined) {
      const origin = `${named(edge.to, byId)}, which is older${route(rest, byId)}`;
      return `${describe(reader)}, although ${knowledge(reader, last.because, byId)(newer)}, and only cas operations lead to that value from ${origin}.`;
    }
    const knew = knowledge(read, edge.because, byId);
    const older = edge.to === 'initial' ? 'was there' : 'came';
    return `${describe(read)}, although ${knew(newer)}, and ${named(edge.to, byId)} ${older} before that${route(rest, byId)}.`;
  }
  if (edge.rule === 'not-in-list') {
    const missing = named(edge.to, byId);
    return `${describe(read)}, without what ${missing} had put there${route(rest, byId)}.`;
  }
  return undefined;
}

/** A write may be known to precede a cas only because it precedes a read of what that cas wrote. Returns the last such edge. */
function throughSwaps(edge: Edge): Edge {
  let last = edge;
  while (last.because.length === 1 && last.because[0]?.rule === 'seen-before-source') last = last.because[0];
  return last;
}

/** The sentence for a cas that swapped, and another cas or a write for which it leaves no place. */
function swapSentence(cycle: readonly Edge[], byId: Names): string | undefined {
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
      .map((one) => `process ${one.process} for ${showValue(writtenBy(one) ?? null)}${nodeOf(one)}`);
    return `Two cas operations both swapped ${old}${keyOf(swap, 'on')}, which held it only once: ${both.join(', and ')}.`;
  }
  if (back.rule !== 'seen-before-source') return undefined;
  // Any of the three may be the one that is wrong.
  const read = named(back.read ?? 'initial', byId);
  return `${nameOf(rival).replace(/^p/, 'P')} fits neither before nor after ${nameOf(swap)}: before, it would have replaced the ${old} that the cas found; after, it would have replaced the ${showValue(writtenBy(swap) ?? null)} that ${read} found later.`;
}

const nodeOf = ({ node }: Operation): string => (node === undefined ? '' : ` at node ${node}`);

const keyOf = ({ key }: Operation, preposition: string): string =>
  key === null ? '' : ` ${preposition} key ${showKey(key)}`;

function describe(operation: Operation): string {
  const { process, f, input, output } = operation;
  if (f === 'read')
    return `Process ${process} read ${showValue(output)}${keyOf(operation, 'from')}${nodeOf(operation)}`;
  const what = isList(input) ? input.map(showValue).join(' to ') : showValue(input);
  return `Process ${process} did a ${f} of ${what}${keyOf(operation, 'on')}${nodeOf(operation)}`;
}

/** How the reader had learned of a write before it read. */
function knowledge({ f }: Operation, because: readonly Edge[], byId: Names): (newer: string) => string {
  const [first] = because;
  if (because.length === 1 && first?.rule === 'session') {
    return (newer) => `the same process had already done ${newer.replace(/^process -?\d+'s /, 'its ')}`;
  }
  const second = because[1];
  if (because.length === 2 && first?.rule === 'reads-from' && second?.rule === 'session') {
    return (newer) => `it had already observed what ${newer} left`;
  }
  const came = because.some(({ read }) => read !== undefined) ? 'must have come' : 'came';
  return (newer) => `${newer} ${came} before that ${f}${route(because, byId)}`;
}

/** The intermediate operations of a path. */
function route(edges: readonly Edge[], byId: Names): string {
  const stations = edges.slice(1).map(({ from }) => named(from, byId));
  return stations.length === 0 ? '' : ` (by way of ${stations.join(', then ')})`;
}
