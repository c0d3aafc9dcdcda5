/** The JSON form of a script, and the checks that a script read from a file must pass. */
import * as v from 'valibot';
import type { NodeId } from '../../core/ids.ts';
import type { Instant } from '../../core/time.ts';
import { affectedNodes } from '../../environments/faults.ts';
import type { RunPlan } from '../plan/plan.ts';
import { fault, json } from '../results/marks.ts';
import { type Script, type ScriptedDisturbance, faultsIn } from './script.ts';

/** One day, the longest time limit of a run, in nanoseconds. */
const maxTime = 86_400e9;

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const time = v.pipe(count, v.maxValue(maxTime, 'expected at most one day in nanoseconds'));
const instant = v.pipe(
  time,
  v.transform((at) => at as Instant),
);
const node = v.custom<NodeId>((value) => typeof value === 'string', 'expected a node name');
const position = { at: instant, order: v.optional(count) };
const message = { from: v.string(), to: v.string(), type: v.string(), at: time, index: v.optional(count) };

export const disturbanceSchema: v.GenericSchema<unknown, ScriptedDisturbance> = v.variant('kind', [
  v.strictObject({ kind: v.literal('clock-offset'), node, by: v.pipe(v.number(), v.safeInteger()) }),
  v.strictObject({ kind: v.literal('lost'), ...message }),
  v.strictObject({ kind: v.picklist(['delayed', 'duplicated', 'replayed']), ...message, delay: time }),
]);

const description = { nemesis: v.string(), variant: v.string(), targets: v.string(), nodes: v.array(node) };

const isStream = (entries: number[]): boolean =>
  entries.length % 2 === 0 && entries.every((at, index) => index % 2 === 1 || at >= (entries[index - 2] ?? 0));

export const scriptSchema: v.GenericSchema<unknown, Script> = v.strictObject({
  seed: count,
  quickChecks: v.boolean(),
  actions: v.array(
    v.variant('type', [
      v.strictObject({
        ...position,
        type: v.literal('call'),
        client: count,
        f: v.string(),
        key: v.string(),
        value: json,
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
    }),
  ]),
  disturbances: v.array(disturbanceSchema),
  draws: v.record(v.string(), v.pipe(v.array(count), v.check(isStream, 'expected times and values, sorted by time'))),
});

/** Formats a script with one action, disturbance or stream per line, indented as a field of the top-level object. */
export function formatScript(script: Script): string {
  const { seed, quickChecks, actions, end, ending, disturbances, draws } = script;
  const block = (open: string, lines: readonly string[], close: string): string =>
    `${open}${lines.map((line) => `\n      ${line}`).join(',')}${lines.length === 0 ? '' : '\n    '}${close}`;
  const list = (items: readonly unknown[]): string =>
    block(
      '[',
      items.map((item) => JSON.stringify(item)),
      ']',
    );
  const streams = Object.entries(draws).map(([name, entries]) => `${JSON.stringify(name)}: ${JSON.stringify(entries)}`);
  const fields = [
    `"seed": ${seed}`,
    `"quickChecks": ${quickChecks}`,
    `"actions": ${list(actions)}`,
    `"end": ${JSON.stringify(end)}`,
    `"ending": ${JSON.stringify(ending)}`,
    `"disturbances": ${list(disturbances)}`,
    `"draws": ${block('{', streams, '}')}`,
  ];
  return `{\n${fields.map((field) => `    ${field}`).join(',\n')}\n  }`;
}

/** Returns the first reason why a well-formed script cannot be performed with this plan, or null. */
export function findScriptProblem(script: Script, plan: Pick<RunPlan, 'nodes' | 'concurrency'>): string | null {
  const { actions, end, ending } = script;
  const [injected, active] = [new Set<number>(), new Set<number>()];
  for (const [index, action] of actions.entries()) {
    const name = `script.actions.${index}`;
    if (action.at < (actions[index - 1]?.at ?? 0)) return `${name} is earlier than the action before it`;
    if (action.at > end.at && (action.type !== 'call' || ending.kind !== 'liveness'))
      return `${name} comes after script.end`;
    if (action.type === 'call' && action.client >= plan.concurrency)
      return `${name} uses client ${action.client}, but plan.concurrency is ${plan.concurrency}`;
    if (action.type === 'heal' && !active.delete(action.id))
      return `${name} heals fault ${action.id}, which is not active`;
    if (action.type !== 'inject') continue;
    if (injected.has(action.id)) return `${name} reuses the fault id ${action.id}`;
    injected.add(action.id);
    active.add(action.id);
  }
  const unknown = namedNodes(script).find((name) => !plan.nodes.includes(name as NodeId));
  return unknown === undefined ? null : `it names the node ${unknown}, which is not in plan.nodes`;
}

function namedNodes(script: Script): readonly string[] {
  const { ending, disturbances } = script;
  const liveness = ending.kind === 'liveness' ? ending : { healthy: [], faults: [] };
  return [
    ...[...faultsIn(script), ...liveness.faults].flatMap((one) => affectedNodes(one.fault)),
    ...liveness.healthy,
    ...disturbances.flatMap((one) => (one.kind === 'clock-offset' ? one.node : one.to)),
  ];
}
