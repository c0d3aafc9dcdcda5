/** Finds the steps in which a protocol's node lost the write that the failure misses. */
import { effectsOf } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import type { ValueChange } from '../../../report/message-trace.ts';
import { valueId } from '../../facts/value-id.ts';
import { findMissed, findOffending } from '../incidents/summary.ts';
import type { StorySources } from './story-event.ts';

export interface Reversion extends ValueChange {
  /** The value that the node had applied earlier, and never applied again. */
  readonly lost: string;
}

export function findReversions({ focus: { incident }, changes }: StorySources): readonly Reversion[] {
  const { evidence } = incident;
  const offending = findOffending(evidence);
  const missed = findMissed(evidence);
  const held = evidence.kind === 'replicas' ? evidence.held : [];
  const expected = missed === undefined ? held : [...effectsOf(missed).writes, ...effectsOf(missed).reads].slice(0, 1);
  const found = offending === undefined ? held : effectsOf(offending).reads;
  const [newer, older] = [expected, found].map((values) => new Set(values.map(({ value }) => valueId(value ?? null))));
  return [...groupBy(changes, ({ node, key }) => `${node} ${key}`).values()].flatMap((own) => {
    const last = own.findLastIndex(({ value }) => older?.has(value));
    const change = own[last];
    const lost = own.slice(0, Math.max(0, last)).findLast(({ value }) => newer?.has(value) && value !== change?.value);
    // A node that replays its log, or that lags, passes through the same values in the same order.
    const isRegained = own.slice(last + 1).some(({ value }) => value === lost?.value);
    const isOlder = missed !== undefined || own.findIndex(({ value }) => value === change?.value) < last;
    return change === undefined || lost === undefined || isRegained || !isOlder
      ? []
      : [{ ...change, lost: lost.value }];
  });
}
