/**
 * Finds the mistakes that manual editing can introduce into a well-formed script. Each message names the position in
 * the script file. Without these checks, an absurd call or fault would be reported as a failure of the system.
 */
import { traitsOf } from '../../core/environment-traits.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import { milliseconds, seconds } from '../../core/time.ts';
import { type Fault, affectedNodes } from '../../environments/faults.ts';
import { keyNumber } from '../../generators/key-rotation.ts';
import { type RunPlan, durationLimits } from '../plan/plan.ts';
import { type CallAction, type Script, type ScriptedDisturbance, maxTime } from '../plan/script.ts';

type Plan = Pick<RunPlan, 'environment' | 'nodes' | 'concurrency' | 'attemptTimeout' | 'operationTimeout'>;

/** The limits of `--node-count` and `--concurrency`. */
const maxNodes = 99;
const maxClients = 10_000;
const minStrobePeriod = milliseconds(1);
/** Limits slow syncs, because a sync that is still in progress when its fault is healed delays the recovery. */
const maxSync = seconds(1);
/** Limits key numbers, because the final phase reads every key up to the highest one. */
const maxKeyNumber = 100_000;
const maxIncrement = 1_000_000;
/** Limits concurrent faults, because each step of the schedule visits every active fault. */
const maxActiveFaults = 1_000;

/** Returns the first reason why the script cannot be performed with this plan, or null. */
export function findScriptProblem(script: Script, plan: Plan): string | null {
  const { ending, disturbances } = script;
  const { nodes } = plan;
  const { healthy = [], required = [], faults = [] } = ending.kind === 'liveness' ? ending : {};
  return (
    findEnvironmentProblem(script, plan) ??
    findPlanProblem(plan) ??
    findActionProblem(script, plan) ??
    findIn('ending.healthy', healthy, (node) => findUnknownNode([node], nodes)) ??
    findIn('ending.required', required, ({ node }) => findUnknownNode(node === null ? [] : [node], nodes)) ??
    findIn('ending.faults', faults, (one) => findFaultProblem(one, nodes)) ??
    findIn('disturbances', disturbances, (one) => findDisturbanceProblem(one, nodes))
  );
}

function findEnvironmentProblem({ isSequential }: Script, { environment }: Plan): string | null {
  const { isDeterministic, startsCluster } = traitsOf(environment);
  if (isSequential !== true) return isDeterministic ? null : 'plan.environment is not sim';
  return startsCluster ? null : 'plan.environment must be sim, local or docker';
}

function findIn<Item>(
  path: string,
  items: readonly Item[],
  findProblem: (item: Item, index: number) => string | null,
): string | null {
  for (const [index, item] of items.entries()) {
    const problem = findProblem(item, index);
    if (problem !== null) return `script.${path}.${index} ${problem}`;
  }
  return null;
}

/**
 * A node's name appears in file names and in the names of random streams. Names such as `c1` are reserved for clients.
 */
const isNodeName = (name: string): boolean => /^(?!c\d)[a-z]\w{0,31}$/i.test(name);

function findPlanProblem({ nodes, concurrency, attemptTimeout, operationTimeout }: Plan): string | null {
  if (nodes.length > maxNodes || new Set(nodes).size < nodes.length || !nodes.every(isNodeName))
    return `plan.nodes must be at most ${maxNodes} distinct node names, such as n1 and n2`;
  if (concurrency > maxClients) return `plan.concurrency must be at most ${maxClients}`;
  const [min] = durationLimits['attempt-timeout'];
  const [, max] = durationLimits['operation-timeout'];
  if (seconds(min) <= attemptTimeout && attemptTimeout <= operationTimeout && operationTimeout <= seconds(max))
    return null;
  return `plan.attemptTimeout and plan.operationTimeout must be from ${min} s to ${max} s in nanoseconds, and in that order`;
}

function findActionProblem({ actions, end, ending }: Script, { nodes, concurrency }: Plan): string | null {
  const injected = new Set<number>();
  const active = new Set<number>();
  const added = new Set<string>();
  return findIn('actions', actions, (action, index) => {
    if (action.at < (actions[index - 1]?.at ?? 0)) return 'is earlier than the action before it';
    if (action.at > end.at && (action.type !== 'call' || ending.kind !== 'liveness')) return 'comes after script.end';
    if (action.type === 'call')
      return action.client < concurrency
        ? findCallProblem(action, added)
        : `uses client ${action.client}, but plan.concurrency is ${concurrency}`;
    if (action.type === 'heal')
      return active.delete(action.id) ? null : `heals fault ${action.id}, which is not active`;
    if (injected.has(action.id)) return `reuses the fault id ${action.id}`;
    injected.add(action.id);
    if (active.add(action.id).size > maxActiveFaults) return `makes more than ${maxActiveFaults} faults active at once`;
    return findFaultProblem(action, nodes);
  });
}

/**
 * Finds the problems in a call that `Workload.accepts` misses. `added` collects the elements that calls add to sets.
 * Adding one twice is an error in the script, because the set checker would report the duplicate as a violation.
 */
function findCallProblem({ f, key, value }: CallAction, added: Set<string>): string | null {
  if (f === 'increment' && typeof value === 'number' && value > maxIncrement)
    return `increments by more than ${maxIncrement}`;
  if (f === 'add') {
    const element = JSON.stringify([key, value]);
    if (added.has(element)) return 'adds an element to the same set a second time';
    added.add(element);
  }
  const parts: readonly Json[] = f === 'txn' && Array.isArray(value) ? value : [];
  const keys = [key, ...parts.map((part) => (Array.isArray(part) ? (part[1] as Json) : null))];
  const isTooHigh = keys.some((name) => typeof name === 'string' && keyNumber(name) > maxKeyNumber);
  return isTooHigh ? `uses a key whose number is above ${maxKeyNumber}` : null;
}

function findFaultProblem(
  { fault, nodes: named }: { readonly fault: Fault; readonly nodes: readonly NodeId[] },
  nodes: readonly NodeId[],
): string | null {
  const affected = affectedNodes(fault);
  if (affected.length === 0) return 'affects no node';
  return findUnknownNode([...affected, ...named], nodes) ?? findRangeProblem(fault);
}

const outside = (name: string, given: number, min: number, max = maxTime): string | null =>
  given >= min && given <= max ? null : `has ${name} ${given}, but it must be from ${min} to ${max}`;

function findRangeProblem(fault: Fault): string | null {
  if (fault.kind === 'disk' && fault.trouble.type === 'slow') return outside('sync', fault.trouble.sync, 0, maxSync);
  if (fault.kind === 'packets' && fault.weather.type === 'reorder') return outside('within', fault.weather.within, 0);
  if (fault.kind === 'packets' && fault.weather.type === 'delay')
    return outside('delay', fault.weather.delay, 0) ?? outside('jitter', fault.weather.jitter, 0);
  if (fault.kind !== 'clock') return null;
  const { skew } = fault;
  if (skew.type === 'drift') return outside('rate', skew.rate, -0.99, 1);
  const by = outside('by', skew.by, -maxTime);
  return skew.type === 'bump' ? by : (by ?? outside('period', skew.period, minStrobePeriod));
}

function findDisturbanceProblem(one: ScriptedDisturbance, nodes: readonly NodeId[]): string | null {
  if (one.kind === 'clock-offset') return findUnknownNode([one.node], nodes);
  if (!/^c\d+$/.test(one.from)) return findUnknownNode([one.from, one.to], nodes);
  return one.kind === 'delayed' ? findUnknownNode([one.to], nodes) : 'concerns a request, which can only be delayed';
}

function findUnknownNode(names: readonly string[], nodes: readonly NodeId[]): string | null {
  const unknown = names.find((name) => !nodes.includes(name as NodeId));
  return unknown === undefined ? null : `names the node ${unknown}, which is not in plan.nodes`;
}
