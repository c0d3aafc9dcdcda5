import { CatchingUp } from 'knossos-ts';
import type { NodeId } from '../../core/ids.ts';
import { type Json, sameJson } from '../../core/json.ts';
import { type Cancel, type Duration, type Instant, milliseconds, nanoseconds, plus } from '../../core/time.ts';
import type { World } from '../../environments/environment.ts';
import type { Faults } from '../../environments/faults.ts';
import type { Mark, MarkOf } from '../results/marks.ts';

/** The pause between two rounds of polling. */
const pause = milliseconds(200);
const slowdown = 1.3;
const slowest = 10;
/** The number of keys that are requested concurrently. */
const batch = 200;

export interface ConvergingPlan {
  readonly nodes: readonly NodeId[];
  readonly keys: readonly string[];
  readonly world: Pick<World, 'after'>;
  readonly faults: Pick<Faults, 'peek'>;
  /** Whether to increase the pause after every round. */
  readonly slowing?: boolean;
  /** The hard deadline, which applies even if replicas are still catching up. */
  readonly until: Instant;
  /** Appends a mark to the history and returns its time. */
  readonly mark: (mark: Mark) => Instant;
  /** Called when all nodes agree twice in a row. That may never happen, so the caller needs a deadline. */
  readonly done: () => void;
}

type Values = MarkOf<'peek'>['values'];

export interface Converging {
  /** Stops polling. No callback is called after this. */
  readonly stop: Cancel;
  /** Whether to keep waiting: some node has recently received a new value, and `until` has not passed. */
  readonly goesOn: (now: Instant) => boolean;
  /** Describes a difference found in the last round. Null if there was none, or if a node did not respond. */
  readonly difference: () => string | null;
  /** Extends the deadline by the time for which the harness was stalled. */
  readonly extend: (by: Duration) => void;
}

/**
 * Reads every key from every node, in rounds, until all nodes agree twice in a row. One round is not enough, because an
 * indeterminate operation may still take effect. The values are written to the history and checked from there. A node that
 * does not return every key is left out of that round.
 */
export function beginConverging(plan: ConvergingPlan): Converging {
  const { nodes, world, mark, done, slowing = false } = plan;
  const catchingUp = new CatchingUp();
  let stopped = false;
  let cancel: Cancel | null = null;
  let latest: ReadonlyMap<NodeId, Values> = new Map();
  const ask = (round: number, before: Values | null): void =>
    askAll(plan, (answers) => {
      if (stopped) return;
      latest = answers;
      for (const [node, values] of answers) {
        const time = mark({ mark: 'peek', round, node, values });
        for (const [key, value] of Object.entries(values)) catchingUp.note({ replica: node, key, value, time });
      }
      const [first, ...others] = answers.values();
      const agreed =
        first !== undefined && answers.size === nodes.length && others.every((one) => sameJson(first, one));
      if (agreed && before !== null && sameJson(first, before)) return done();
      const longer = slowing ? Math.min(slowest, slowdown ** (round - 1)) : 1;
      cancel = world.after(nanoseconds(Math.round(pause * longer)), () => ask(round + 1, agreed ? first : null));
    });
  ask(1, null);
  const stop = (): void => {
    stopped = true;
    cancel?.();
  };
  let { until } = plan;
  return {
    stop,
    difference: () => (latest.size === nodes.length ? differenceOf(latest) : null),
    goesOn: (now) => now < until && catchingUp.goesOn(),
    extend: (by) => void (until = plus(until, by)),
  };
}

function differenceOf(answers: ReadonlyMap<NodeId, Values>): string | null {
  const [first, ...others] = answers;
  if (first === undefined) return null;
  const [one, held] = first;
  for (const [other, values] of others)
    for (const [key, value] of Object.entries(values))
      if (!sameJson(held[key] ?? null, value))
        return `for ${key}, ${one} holds ${JSON.stringify(held[key] ?? null)} but ${other} holds ${JSON.stringify(value)}`;
  return null;
}

/** Reads every key from every node. Passes on the values, in node order, of the nodes that returned every key. */
function askAll(plan: ConvergingPlan, answered: (answers: ReadonlyMap<NodeId, Values>) => void): void {
  const { nodes, keys, faults } = plan;
  const found = new Map(nodes.map((node) => [node, new Map<string, Json>()]));
  const whole = (): ReadonlyMap<NodeId, Values> =>
    new Map(
      [...found].flatMap(([node, values]) => (values.size === keys.length ? [[node, inOrder(keys, values)]] : [])),
    );
  const askFrom = (start: number): void => {
    const some = keys.slice(start, start + batch);
    let left = nodes.length * some.length;
    if (left === 0) return answered(whole());
    for (const node of nodes)
      for (const key of some)
        faults.peek(node, key, (answer) => {
          if (answer.ok) found.get(node)?.set(key, answer.value);
          if (--left > 0) return;
          if (start + batch < keys.length) askFrom(start + batch);
          else answered(whole());
        });
  };
  askFrom(0);
}

const inOrder = (keys: readonly string[], values: ReadonlyMap<string, Json>): Values =>
  Object.fromEntries(keys.map((key) => [key, values.get(key) ?? null]));
