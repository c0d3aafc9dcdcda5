/** What Maelstrom's eventually consistent workloads share: one object, updates mixed with reads, and one final read. */
import type { Operation } from 'knossos-ts';
import { noKey } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import type { Random } from '../../src/core/random.ts';
import { type Instant, plus, seconds } from '../../src/core/time.ts';
import { readEverywhere } from '../../src/generators/final-reads.ts';
import type { Generator } from '../../src/generators/generator.ts';
import { integerInput } from '../../src/generators/inputs.ts';
import type { ProgramWorkload, PropertyResult } from '../../src/generators/workload.ts';
import type { Call } from '../../src/protocol/client.ts';

const read: Call = { f: 'read', key: noKey, value: null };

export interface Mix {
  /** The function that updates the object. */
  readonly f: string;
  /** The fraction of the calls that are updates. The others are reads. */
  readonly fraction: number;
  /** Returns the input of an update. `count` is the number of earlier updates. */
  readonly input: (count: number, random: Random) => Json;
}

export const updatesAndReads = (mix: Mix, count: number = 0): Generator => ({
  next({ free, random }) {
    const { process } = random.pick(free);
    if (!random.chance(mix.fraction)) return { kind: 'call', process, call: read, rest: updatesAndReads(mix, count) };
    const call = { f: mix.f, key: noKey, value: mix.input(count, random) };
    return { kind: 'call', process, call, rest: updatesAndReads(mix, count + 1) };
  },
});

/**
 * How long the nodes have to converge after the last operation and the last fault. Reading sooner would also change the
 * messages per operation, which include the gossip of this period.
 */
const convergenceTime = seconds(10);

/** Waits for the nodes to converge, and then reads at each node. */
export const readAfterConvergence: Generator = {
  next: (context) => readAt(plus(context.now, convergenceTime)).next(context),
};

const readAt = (time: Instant): Generator => ({
  next: (context) =>
    context.now < time ? { kind: 'wait', until: time, rest: readAt(time) } : readEverywhere([read], 0).next(context),
});

/** Reads Maelstrom's histories. `update` is the function that updates, and `field` holds the result of a read. */
export const recordedUpdatesAndReads = (update: string, field: string): ProgramWorkload['recorded'] => ({
  hasFinalPhase: true,
  converter: () => ({
    call: ({ f, value }) =>
      f === 'read' ? read : f === update && integerInput(value) ? { f, key: noKey, value } : null,
    reply: ({ f, value }) => (f === 'read' ? { [field]: value } : {}),
  }),
});

export const successfulReads = (history: readonly Operation[]): readonly Operation[] =>
  history.filter(({ f, type }) => f === 'read' && type === 'ok');

export const finalReadsIn = (history: readonly Operation[], finalFrom: number | null): readonly Operation[] =>
  successfulReads(history).filter(({ called }) => called > (finalFrom ?? Infinity));

export const noFinalRead: PropertyResult = { valid: 'unknown', summary: 'there is no successful final read' };
