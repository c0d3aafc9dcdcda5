/** The JSON form of a script. */
import * as v from 'valibot';
import { plannedRepeats } from '../../protocol/client.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Instant, nanoseconds } from '../../core/time.ts';
import type { Fault } from '../../environments/faults.ts';
import { fault as anyFault, json } from '../history/marks.ts';
import { type Script, type ScriptedDisturbance, maxTime } from '../plan/script.ts';
import { scenariosByName } from '../schedule/failovers/scenarios.ts';

/** Limits the nesting of values, because validation takes one stack frame per level. */
const maxDepth = 32;

const isShallow = (given: unknown, depth: number): boolean =>
  typeof given !== 'object' ||
  given === null ||
  (depth > 0 && Object.values(given).every((one) => isShallow(one, depth - 1)));

const value = v.pipe(
  v.unknown(),
  v.check((given) => isShallow(given, maxDepth), `expected at most ${maxDepth} levels of nesting`),
  json,
);
const fault = v.custom<Fault>(
  (given) => v.is(anyFault, given),
  'expected a fault, such as {"kind": "kill", "nodes": ["n1"]}',
);
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const time = v.pipe(count, v.maxValue(maxTime, 'expected at most one day in nanoseconds'));
const offset = v.pipe(
  v.number(),
  v.safeInteger(),
  v.check((by) => Math.abs(by) <= maxTime, 'expected at most one day in nanoseconds'),
);
const instant = v.pipe(
  time,
  v.transform((at) => at as Instant),
);
const node = v.custom<NodeId>((given) => typeof given === 'string', 'expected a node name');
const position = { at: instant, order: v.optional(count) };
const message = { from: v.string(), to: v.string(), type: v.string(), at: time, index: v.optional(count) };

export const disturbanceSchema: v.GenericSchema<unknown, ScriptedDisturbance> = v.variant('kind', [
  v.strictObject({ kind: v.literal('clock-offset'), node, by: offset }),
  v.strictObject({ kind: v.literal('lost'), ...message }),
  v.strictObject({ kind: v.picklist(['delayed', 'duplicated', 'replayed']), ...message, delay: time }),
]);

const description = { nemesis: v.string(), variant: v.string(), targets: v.string(), nodes: v.array(node) };

const isStream = (entries: number[]): boolean =>
  entries.length % 2 === 0 && entries.every((at, index) => index % 2 === 1 || at >= (entries[index - 2] ?? 0));

const recipe = v.strictObject({
  failure: v.variant('kind', [
    v.strictObject({ kind: v.literal('violation'), claim: v.string() }),
    v.strictObject({ kind: v.literal('finding'), finding: v.string(), error: v.exactOptional(v.string()) }),
  ]),
  plan: v.strictObject({
    nemeses: v.array(v.string()),
    concurrency: v.pipe(count, v.minValue(1), v.maxValue(10_000)),
    timeLimit: v.pipe(time, v.transform(nanoseconds)),
    liveness: v.boolean(),
  }),
  scenarios: v.array(
    v.strictObject({
      name: v.picklist([...scenariosByName.keys()]),
      startedAt: instant,
      draws: v.record(v.string(), v.array(v.pipe(v.number(), v.minValue(0), v.ltValue(1)))),
      stalls: v.array(
        v.object({ call: v.picklist(['log', 'sync']), text: v.string(), functions: v.array(v.string()) }),
      ),
    }),
  ),
  rate: v.optional(
    v.pipe(
      v.strictObject({ seeds: count, failures: count }),
      v.check(({ seeds, failures }) => failures <= seeds, 'expected no more failures than seeds'),
    ),
  ),
});

export const scriptSchema: v.GenericSchema<unknown, Script> = v.strictObject({
  seed: count,
  quickChecks: v.boolean(),
  isSequential: v.optional(v.literal(true)),
  rate: v.optional(
    v.pipe(
      v.strictObject({ runs: v.pipe(count, v.maxValue(1_000)), failures: v.pipe(count, v.minValue(1)) }),
      v.check(({ runs, failures }) => failures <= runs, 'expected no more failures than runs'),
    ),
  ),
  needsSuccess: v.optional(v.literal(true)),
  failed: v.optional(v.literal(true)),
  needsFailover: v.optional(v.literal(true)),
  needsTakeover: v.optional(v.array(v.string())),
  failedWith: v.optional(v.array(v.strictTuple([v.string(), v.number()]))),
  firstTarget: v.optional(v.picklist(['leader', 'follower'])),
  elections: v.optional(v.array(v.strictObject({ node, at: time }))),
  recipe: v.optional(recipe),
  actions: v.array(
    v.variant('type', [
      v.strictObject({
        ...position,
        type: v.literal('call'),
        client: count,
        f: v.string(),
        key: v.string(),
        value,
        repeat: v.optional(v.picklist(plannedRepeats)),
      }),
      v.strictObject({ ...position, type: v.literal('inject'), id: count, ...description, fault }),
      v.strictObject({ ...position, type: v.literal('heal'), id: count }),
    ]),
  ),
  end: v.strictObject(position),
  ending: v.variant('kind', [
    v.strictObject({ kind: v.picklist(['stop', 'recover']) }),
    v.strictObject({
      kind: v.literal('liveness'),
      healthy: v.array(node),
      required: v.array(v.strictObject({ node: v.nullable(node), f: v.string() })),
      faults: v.array(v.strictObject({ fault, nodes: v.array(node) })),
      groups: v.optional(v.literal(true)),
      tour: v.optional(v.literal(true)),
    }),
  ]),
  disturbances: v.array(disturbanceSchema),
  draws: v.record(v.string(), v.pipe(v.array(count), v.check(isStream, 'expected times and values, sorted by time'))),
});

const block = (open: string, lines: readonly string[], close: string): string =>
  `${open}${lines.map((line) => `\n      ${line}`).join(',')}${lines.length === 0 ? '' : '\n    '}${close}`;

const list = (items: readonly unknown[]): string =>
  block(
    '[',
    items.map((item) => JSON.stringify(item)),
    ']',
  );

/** Formats a script with one action, disturbance or stream per line, indented as a field of the top-level object. */
export function formatScript(script: Script): string {
  const { seed, quickChecks, actions, end, ending, disturbances, draws } = script;
  const streams = Object.entries(draws).map(([name, entries]) => `${JSON.stringify(name)}: ${JSON.stringify(entries)}`);
  const fields = [
    `"seed": ${seed}`,
    `"quickChecks": ${quickChecks}`,
    ...(
      [
        'isSequential',
        'rate',
        'needsSuccess',
        'failed',
        'needsFailover',
        'needsTakeover',
        'failedWith',
        'firstTarget',
        'elections',
        'recipe',
      ] as const
    ).flatMap((name) => (script[name] === undefined ? [] : [`"${name}": ${JSON.stringify(script[name])}`])),
    `"actions": ${list(actions)}`,
    `"end": ${JSON.stringify(end)}`,
    `"ending": ${JSON.stringify(ending)}`,
    `"disturbances": ${list(disturbances)}`,
    `"draws": ${block('{', streams, '}')}`,
  ];
  return `{\n${fields.map((field) => `    ${field}`).join(',\n')}\n  }`;
}
