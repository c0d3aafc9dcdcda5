/** Generates random list-append transactions and checks their history with knossos-ts. */
import { type HistoryEvent, type TransactionModel, type Value, checkTransactions } from 'knossos-ts';
import { noKey } from '../../../src/core/ids.ts';
import type { Random } from '../../../src/core/random.ts';
import type { Call } from '../../../src/protocol/client.ts';
import type { Event } from './chaos-client.ts';

/** Generates a transaction. `element` must be unique. The two keys rotate so that the lists stay short. */
export function transaction(random: Random, element: number): Call {
  const keys = ['a', 'b'].map((name) => `${name}${Math.floor(element / 50)}`);
  const append = ['append', random.pick(keys), element] as const;
  const reads = keys.filter(() => random.chance(0.5)).map((key) => ['read', key, null] as const);
  return { f: 'txn', key: noKey, value: random.chance(0.3) && reads.length > 0 ? reads : [...reads, append] };
}

/** Returns an anomaly that violates the model, or null. */
export function findAnomaly(events: readonly Event[], model: TransactionModel): string | null {
  const verdict = checkTransactions(toHistory(events), { ties: 'ordered' }).verdicts.get(model);
  if (verdict?.valid === true) return null;
  return verdict?.valid === false ? verdict.counterexample.sentence : (verdict?.detail ?? 'no verdict');
}

/** Converts the operations to a history. On ties, invocations come first, so the operations are concurrent. */
function toHistory(events: readonly Event[]): readonly HistoryEvent[] {
  const marks = events.flatMap(({ process, call, invoked, returned, outcome }) => {
    const of = { process, f: call.f, key: null };
    const invocation = { ...of, time: invoked, type: 'invoke' as const, value: call.value as Value };
    if (outcome === null || returned === null) return [invocation];
    const value = outcome.type === 'ok' ? partsIn(outcome.value) : invocation.value;
    return [invocation, { ...of, time: returned, type: outcome.type, value }];
  });
  return marks
    .toSorted((one, other) => one.time - other.time || Number(other.type === 'invoke') - Number(one.type === 'invoke'))
    .map((mark, index) => ({ ...mark, index }));
}

const partsIn = (value: Value): Value => (value as { readonly parts: Value }).parts;
