/** Builds small histories for the report tests from handwritten operations. */
import { type HistoryEvent, type Operation, type Value, pairOperations } from 'knossos-ts';
import { seeded } from '../../src/core/random.ts';

export interface WrittenOperation {
  readonly process: number;
  readonly f: string;
  readonly key: Value;
  readonly input?: Value;
  readonly output?: Value;
  /** The invocation time in seconds. */
  readonly from: number;
  /**
   * The completion time in seconds. For an indeterminate operation, it is the time of the timeout, or null if the
   * operation never timed out.
   */
  readonly to: number | null;
  readonly type?: 'ok' | 'fail' | 'info';
  readonly node?: string;
}

export interface WrittenHistory {
  readonly events: readonly HistoryEvent[];
  /** The operations in the order of the input. */
  readonly operations: readonly Operation[];
}

export function writtenHistory(written: readonly WrittenOperation[]): WrittenHistory {
  const moments = written.flatMap((one, which) => [
    { at: one.from, which, starts: true },
    ...(one.to === null ? [] : [{ at: one.to, which, starts: false }]),
  ]);
  moments.sort((one, other) => one.at - other.at || Number(other.starts) - Number(one.starts));
  const events = moments.map(({ at, which, starts }, index) =>
    event(written[which] as WrittenOperation, index, at, starts),
  );
  const operations = pairOperations(events);
  const called = written.map((_, which) => moments.findIndex((one) => one.which === which && one.starts));
  return { events, operations: called.map((id) => operations.find((one) => one.id === id) as Operation) };
}

function event(operation: WrittenOperation, index: number, at: number, starts: boolean): HistoryEvent {
  const { process, f, key, input = null, output = null, type = 'ok', node } = operation;
  const base = { index, time: Math.round(at * 1e9), process, f, key };
  if (starts) return { ...base, type: 'invoke', value: input };
  const answered = node === undefined ? {} : { node };
  if (type === 'ok') return { ...base, type, value: f === 'write' ? input : output, ...answered };
  return { ...base, type, value: input, error: { code: type === 'fail' ? 11 : 0, text: 'no leader' }, ...answered };
}

/** Generates correct reads of a key, so that the key has other operations besides those of the counterexample. */
export function bystanders(
  key: Value,
  valueAt: (seconds: number) => Value,
  count: number,
): readonly WrittenOperation[] {
  const random = seeded(`bystanders ${count}`);
  return Array.from({ length: count }, (_, index): WrittenOperation => {
    const process = [5, 9, 0, 4, 8, 2, 6][index % 7] as number;
    const from = 17.96 + (index + random.unit()) * (0.95 / count);
    const to = from + 0.002 + random.unit() * 0.006;
    return { process, f: 'read', key, output: valueAt(from), from, to, node: `n${(process % 5) + 1}` };
  });
}
