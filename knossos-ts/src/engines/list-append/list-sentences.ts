/** Describes flaws of lists. Lists can be long, so only the place where they differ is shown. */
import { describeGap, nameWithProcess } from '../../explain/phrases.ts';
import { capital, count, counted, instant } from '../../text/format.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { isList, sameValue, showKey, showValue } from '../../history/value.ts';
import type { ForcedOrder } from '../../verdict.ts';
import type { ListAccusation } from './accusation.ts';

/** Longer lists are described by their length. */
const few = 8;

export function sentenceOf(accusation: ListAccusation, key: Value): string {
  const { flaw, accused, other } = accusation;
  const from = key === null ? '' : ` from key ${showKey(key)}`;
  const who = `Process ${accused.process} read ${listOf(accused)}${from}${accused.node === undefined ? '' : ` at node ${accused.node}`}`;
  switch (flaw.kind) {
    case 'thin-air':
      return `${who} with ${elementAt(accused, flaw.at)} in it, but nothing that can have appended ${elementAt(accused, flaw.at)} took effect.`;
    case 'lost-beginning':
      return `${who}, which does not begin with what was there at the beginning.`;
    case 'duplicate':
      return `${who} with ${elementAt(accused, flaw.at)} in it twice, although that was appended once.`;
    case 'incompatible': {
      const rival = other as Operation;
      return `${who} and process ${rival.process} read ${listOf(rival)}: neither continues the other, as element ${count(flaw.at + 1)} is ${elementAt(accused, flaw.at)} in the one and ${elementAt(rival, flaw.at)} in the other.`;
    }
    case 'order':
    default:
      return outOfOrder(accusation, key, who);
  }
}

function outOfOrder({ accused, other, longest, words }: ListAccusation, key: Value, who: string): string {
  const rival = other as Operation;
  const named = key === null ? '' : ` on key ${showKey(key)}`;
  if (accused.f === 'read' && rival.returned < accused.called) {
    const knower = rival.process === accused.process ? 'it' : `process ${rival.process}`;
    const owner = rival.process === accused.process ? 'its own' : `process ${rival.process}'s`;
    const earlier =
      rival.f === 'read'
        ? `${knower} had read ${listOf(rival)}`
        : `${owner} append of ${showValue(rival.input)} was acknowledged`;
    return `${who}, ${describeGap(rival.completedAt, accused.invokedAt, 'after')} ${earlier}.`;
  }
  const [early, late] = rival.returned < accused.called ? [rival, accused] : [accused, rival];
  if (early.f === 'read') {
    const began = describeGap(early.completedAt, late.invokedAt, 'before');
    return `${capital(whoRead(early))}${named}, ${began} ${nameWithProcess(late, words)} began.`;
  }
  const order = longest === undefined ? 'the list' : `the list that process ${longest.process} read`;
  return `${capital(nameWithProcess(early, words))}${named} was over ${describeGap(early.completedAt, late.invokedAt, 'before')} ${nameWithProcess(late, words)} began, but in ${order} it does not come before it.`;
}

const whoRead = (read: Operation): string => `process ${read.process} read ${listOf(read)}`;

/** Which append each read had to follow. */
export function* readsFrom(operations: readonly Operation[]): Generator<ForcedOrder> {
  const appends = operations.filter(({ f }) => f === 'append');
  for (const read of operations.filter(({ f, type }) => f === 'read' && type === 'ok')) {
    for (const append of appends) {
      if (!isList(read.output) || !read.output.some((element) => sameValue(element, append.input))) continue;
      const shown = showValue(append.input);
      const why = `Only the append of ${shown}, invoked at ${instant(append.invokedAt)}, puts ${shown} there; the read of ${listOf(read)} saw it by ${instant(read.completedAt)}.`;
      yield { before: append.id, after: read.id, rule: 'reads-from', why };
    }
  }
}

function listOf({ output }: Operation): string {
  if (!isList(output) || output.length <= few) return showValue(output ?? []);
  return `a list of ${counted(output.length, 'element')} up to ${showValue(output.at(-1) ?? null)}`;
}

const elementAt = ({ output }: Operation, at: number): string =>
  isList(output) && at < output.length ? showValue(output[at] ?? null) : 'missing';
