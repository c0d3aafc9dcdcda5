/** Describes a shortage of writes (see write-shortage.ts) as a counterexample. */
import type { DataType } from '../../data-types/data-type.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { showValue } from '../../history/value.ts';
import { capitalize, count, pluralize } from '../../wording.ts';
import type { Counterexample, WriteShortage } from '../../verdict.ts';
import { phrase } from '../../data-types/phrase.ts';
import { nameWithProcess } from '../phrases.ts';
import { verifyShortage } from './verify.ts';
import { lastObserver, type Shortage } from './write-shortage.ts';

/** `history` holds all operations on the key, sorted by invocation. */
export function explainShortage(
  dataType: DataType<unknown>,
  key: Value,
  found: Shortage,
  history: readonly Operation[],
): Counterexample {
  const { value, changes, writers } = found;
  const shortage: WriteShortage = {
    value,
    changes: changes.map(({ before, after }) => ({ before: before.id, after: after.id })),
    writers: writers.map(({ id }) => id),
  };
  const involved = new Set([...changes.flatMap(({ before, after }) => [before, after]), ...writers]);
  const last = lastObserver(found);
  const shown = showValue(value);
  const why =
    writers.length === 0
      ? `the value must have changed to ${shown}, but no operation can have written it in that interval`
      : `the value must have changed to ${shown} in ${count(changes.length)} separate intervals, but only ${pluralize(writers.length, 'operation')} can have written it in any of them`;
  const indeterminate = writers.some(({ type }) => type === 'info')
    ? ', even if every indeterminate write took effect'
    : '';
  return {
    key,
    kind: 'write-shortage',
    sentence: `By the time process ${last.process} ${phrase(last, 'past')}, ${why}${indeterminate}.`,
    operations: history.filter((operation) => involved.has(operation)),
    impossible: last.id,
    order: [],
    rejected: { operation: last.id, why },
    forced: changes.map(({ before, after }) => ({
      before: before.id,
      after: after.id,
      rule: 'real-time',
      why: `${capitalize(nameWithProcess(before))} finished before ${nameWithProcess(after)} started, so ${shown} was written between them.`,
    })),
    alternatives: [],
    verified: verifyShortage(dataType, shortage, history),
    shortage,
  };
}
