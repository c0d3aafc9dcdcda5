/** Failures of a model that is checked over the whole history: operations or transactions that contradict each other. */
import type { Operation } from 'knossos-ts';
import type { ModelReport, Refutation } from '../../../report/run-report.ts';
import { reasonsOf } from './cycle-reasons.ts';
import { keysOf, nameOf } from './keys.ts';
import type { Sighting } from './sighting.ts';

/** Null if the model has no refutation by operations. */
export function cycleSighting(
  { model, refutation }: ModelReport,
  promised: boolean,
  all: readonly Operation[],
): Sighting | null {
  const at = refutation === undefined ? undefined : firstImpossible(refutation);
  if (refutation === undefined || at === undefined) return null;
  const { operations, verified, sentence } = refutation;
  const keys = keysOf(at);
  const names = new Set(keys.map(nameOf));
  return {
    sentence,
    models: [model],
    promised,
    window: { from: lastSuccess(at, names, all), to: at.completedAt },
    keys,
    nodes: at.node === undefined ? [] : [at.node],
    evidence: {
      kind: 'cycle',
      operations,
      impossible: at.id,
      alsoImpossible: [],
      reasons: reasonsOf(refutation),
      verified,
    },
    at,
  };
}

/** Without the checker's answer, the operation that completed last: without its result there is no contradiction. */
const firstImpossible = ({ impossible, operations }: Refutation): Operation | undefined =>
  operations.find(({ id }) => id === impossible) ??
  operations.filter(({ type }) => type === 'ok').toSorted((one, other) => other.returned - one.returned)[0];

/** When an operation on some of the keys succeeded for the last time before, in nanoseconds. */
function lastSuccess(wrong: Operation, keys: ReadonlySet<string>, all: readonly Operation[]): number {
  let latest: number | null = null;
  for (const operation of all) {
    if (operation.called >= wrong.called) break;
    const { type, returned, completedAt } = operation;
    if (type === 'ok' && returned < wrong.called && keysOf(operation).some((key) => keys.has(nameOf(key))))
      latest = Math.max(latest ?? 0, completedAt);
  }
  return latest ?? wrong.invokedAt;
}
