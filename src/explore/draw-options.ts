/** Draws the options that the user did not set: the number of nodes, and options of the system and the workload. */
import { UsageError } from '../core/errors.ts';
import { nodeNames } from '../core/ids.ts';
import type { Random } from '../core/random.ts';
import { areClaimsDecidable } from '../harness/judge/model-reports.ts';
import { originalOptionName } from '../harness/plan/aliases.ts';
import type { PlanRequest } from '../harness/plan/expand.ts';
import { parseSettings } from '../harness/plan/options.ts';
import { timesIn } from '../harness/plan/pace.ts';
import { type Test, defaultsOf, systemOptionsOf } from '../harness/plan/plan.ts';

/**
 * The numbers of nodes that the options allow. Claims may depend on the number: R=1 and W=5 are linearizable on five nodes
 * and only eventual on six. If the workload can decide the claims for the default number of nodes, it must also be able to
 * for those that are drawn.
 */
export function nodeCountsFor(widest: Test, counts: readonly number[]): readonly number[] {
  const possible = counts.filter((count) => accepts(widest, count));
  const ordinary = defaultsOf(widest.plan.environment).nodeCount;
  const [usual = ordinary] = possible.toSorted((one, other) => Math.abs(one - ordinary) - Math.abs(other - ordinary));
  const isDecidable = (count: number): boolean =>
    areClaimsDecidable({ ...widest, plan: { ...widest.plan, nodes: nodeNames(count) } });
  return isDecidable(usual) ? possible.filter(isDecidable) : possible;
}

/** Whether the system accepts these options, besides those of the plan, with this many nodes: a quorum of five needs five. */
function accepts({ system, plan }: Test, nodeCount: number, options: Test['plan']['systemOptions'] = {}): boolean {
  const systemOptions = { ...plan.systemOptions, ...options };
  try {
    system.claims(systemOptionsOf({ ...plan, systemOptions }), nodeNames(nodeCount));
    return true;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}

/** The options that the user set, by owner. */
export const settingsOf = ({ set = [] }: PlanRequest, { system, workload }: Test): ReturnType<typeof parseSettings> =>
  parseSettings(set, [
    { owner: 'system', name: system.name, definitions: system.options },
    { owner: 'workload', name: workload.name, definitions: workload.options },
  ]);

/** Whether an option of the system must keep its value: the user set it, or a planted bug needs it. */
const isGiven = (set: Test['plan']['systemOptions'], { bug }: Pick<Test, 'bug'>, name: string): boolean =>
  Object.hasOwn(set, name) || Object.hasOwn(bug?.options ?? {}, name);

/**
 * Draws only from the values in `explored`, because the options of a system decide what it claims. Options that a planted bug
 * needs are left alone, because other values may hide it.
 */
export const drawSystem = (
  set: Test['plan']['systemOptions'],
  test: Pick<Test, 'system' | 'bug'>,
  random: Random,
): readonly string[] =>
  test.system.options.flatMap(({ name, explored }) => {
    const own = random.fork(originalOptionName('system', test.system, name));
    if (explored === undefined || isGiven(set, test, name) || own.chance(0.5)) return [];
    return [`system.${name}=${own.pick(explored)}`];
  });

export interface Scaling {
  readonly nodeCount: number;
  /** Maps the default of a time to its new value, in milliseconds. */
  readonly scaled: (time: number) => number;
  /** Each time is then longer or shorter by up to this factor. */
  readonly spread: number;
}

/** Draws the times of the system that are not given. Empty if the system accepts none of the draws. */
export function drawTimes(
  widest: Test,
  set: Test['plan']['systemOptions'],
  { nodeCount, scaled, spread }: Scaling,
  random: Random,
): { readonly [name: string]: number } {
  const free = timesIn(widest.system.options).filter(({ name }) => !isGiven(set, widest, name));
  for (const factor of [spread, spread, spread, spread, 1]) {
    const times = Object.fromEntries(
      free.map(({ name, fallback, range: [least, most] = [1, Infinity] }) => {
        const drawn = Math.round(scaled(Number(fallback)) * factor ** (2 * random.unit() - 1));
        return [name, Math.min(most, Math.max(least, drawn))];
      }),
    );
    if (accepts(widest, nodeCount, times)) return times;
  }
  return {};
}

/** Takes the values in `drawn` for the options of these names, within their ranges, and draws the others with `drawKnobs`. */
export function drawWorkload(
  set: Test['plan']['workloadOptions'],
  widest: Test,
  drawn: ReadonlyMap<string, number>,
  random: Random,
): readonly string[] {
  const own = widest.workload.options.flatMap(({ name, range, shareOf }) => {
    const value = Object.hasOwn(set, name) ? undefined : drawn.get(name);
    if (value === undefined || range === undefined) return [];
    // A function that is switched off stays so, because the system or the checker may not know it.
    if (shareOf !== undefined && widest.plan.workloadOptions[name] === 0) return [];
    return [`workload.${name}=${Math.min(range[1], Math.max(range[0], value))}`];
  });
  return [...drawKnobs({ ...set, ...Object.fromEntries(drawn) }, widest, random), ...own];
}

/** Draws numbers of the workload between a quarter and four times their defaults. Most that are 0 stay 0. */
export function drawKnobs(
  set: Test['plan']['workloadOptions'],
  { system, workload }: Test,
  random: Random,
): readonly string[] {
  return workload.options.flatMap(({ name, fallback, range, shareOf }) => {
    const own = random.fork(originalOptionName('workload', workload, name));
    if (shareOf !== undefined && !system.operations.includes(shareOf)) return [];
    if (Object.hasOwn(set, name) || typeof fallback !== 'number' || range === undefined || own.chance(0.5)) return [];
    const [least, most] = range;
    const drawn = fallback === 0 ? (own.chance(0.4) ? most * own.unit() : 0) : fallback * 4 ** (2 * own.unit() - 1);
    const whole = Number.isInteger(fallback) && most > 1 ? Math.round(drawn) : rounded(drawn);
    const value = Math.min(most, Math.max(least, whole));
    return value === fallback ? [] : [`workload.${name}=${value}`];
  });
}

/** Every order of magnitude is equally likely. */
export const between = (least: number, most: number, random: Random): number => least * (most / least) ** random.unit();

/** Two digits, so that commands stay readable. */
export const rounded = (number: number): number => Number(number.toPrecision(2));
