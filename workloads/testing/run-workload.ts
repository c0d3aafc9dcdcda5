/** Runs a workload against an in-memory store and checks the history as a real run would. */
import { type HistoryEvent, type Operation, type DataTypeName, checkSync, pairOperations } from 'knossos-ts';
import type { Json } from '../../src/core/json.ts';
import type { Random } from '../../src/core/random.ts';
import { microseconds, nanoseconds, seconds } from '../../src/core/time.ts';
import { type PlayedEvent, info, play } from '../../src/generators/testing/play.ts';
import type { OptionValues, Settlement, Workload } from '../../src/generators/workload.ts';
import type { Call } from '../../src/protocol/client.ts';

export interface WorkloadRun {
  readonly played: readonly PlayedEvent[];
  readonly operations: readonly Operation[];
  readonly valid: boolean | 'unknown';
  readonly remarks: readonly string[];
  readonly settlement: Settlement | undefined;
}

/** Applies a call immediately and returns its result. `home` is the index of the client's node. */
export type Store = (call: Call, home: number, random: Random) => Json;

export interface RunOptions {
  readonly seed: number;
  readonly values?: OptionValues;
  /** Fraction of the operations whose responses are lost. Half of those operations take effect. */
  readonly lost?: number;
  readonly calls?: number;
}

const nodeCount = 3;
const concurrency = 9;

export function runWorkload(workload: Workload, store: Store, options: RunOptions): WorkloadRun {
  const { seed, values = {}, lost = 0, calls = 600 } = options;
  const fallbacks = Object.fromEntries(workload.options.map(({ name, fallback }) => [name, fallback]));
  const plan = { values: { ...fallbacks, ...values }, rate: 100, timeLimit: seconds(1), nodeCount, concurrency };
  const played = play({
    main: workload.generator(plan),
    final: workload.final(plan),
    nodeCount,
    concurrency,
    maxCalls: calls,
    seed,
    answer: (call, process, random) => {
      const isLost = random.chance(lost);
      if (isLost && random.chance(0.5)) return info;
      const value = store(call, process % nodeCount, random);
      return isLost ? info : { type: 'ok', value };
    },
    latency: (_call, random) => nanoseconds(microseconds(100) + random.below(microseconds(900))),
  });
  const events = played.map(toHistoryEvent);
  const operations = pairOperations(events);
  const finalFrom = played.findIndex(({ phase }) => phase === 'final') - 1;
  const [decider] = workload.decides;
  const model = decider?.dataModel as DataTypeName;
  return {
    played,
    operations,
    valid: checkSync(events, { model, ties: 'ordered' }).verdict.valid,
    remarks: workload.remarks?.(operations, plan.values, finalFrom) ?? [],
    settlement: workload.settlement?.(operations, finalFrom),
  };
}

export function toHistoryEvent({ at, kind, process, call, outcome }: PlayedEvent, index: number): HistoryEvent {
  const common = { index, time: at, process, f: call.f, key: call.key };
  if (kind === 'invoke' || outcome === null) return { ...common, type: 'invoke', value: call.value };
  return { ...common, type: outcome.type, value: outcome.type === 'ok' ? outcome.value : call.value };
}
