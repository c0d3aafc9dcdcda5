/**
 * Builds the command that repeats a run: its seed, its environment, and every option that differs from the defaults.
 */
import { relative } from 'node:path';
import { inSeconds } from '../../core/time.ts';
import type { OptionValues } from '../../generators/workload.ts';
import { currentFlagName } from './aliases.ts';
import { type Test, defaultsOf } from './plan.ts';
import { withFallbacks, workloadFallbacks } from './options.ts';
import { formatWeather } from './weather.ts';

/** `program` is how the user invokes the harness, such as `./bin/harness`. */
export function repeatCommand({ plan, system, bug, workload }: Test, program: string, store?: string): string {
  const defaults = defaultsOf(plan.environment);
  const words = [program, 'test', ...systemWords(plan)];
  const differs = (flag: string, value: string, fallback: string): void => {
    if (value !== fallback || plan.source?.defaults.map(currentFlagName).includes(flag.slice(2)) === true)
      words.push(flag, quote(value));
  };
  if (plan.bug !== null) words.push('--bug', quote(plan.bug));
  differs('--workload', plan.workload, bug?.workload ?? defaults.workload);
  differs('--nemesis', plan.nemeses.join(','), defaults.nemesis);
  if (plan.cluster === undefined)
    differs('--node-count', String(plan.nodes.length), String(bug?.nodeCount ?? defaults.nodeCount));
  differs('--concurrency', concurrencyWord(plan.concurrency, plan.nodes.length), defaults.concurrency);
  differs('--rate', String(plan.rate), String(defaults.rate));
  // With a schedule the default depends on the file, so always include the time limit.
  differs('--time-limit', String(inSeconds(plan.timeLimit)), plan.schedule ? '' : String(defaults.timeLimit));
  const interval = bug?.nemesisInterval ?? defaults.nemesisInterval;
  differs('--nemesis-interval', String(inSeconds(plan.nemesisInterval)), String(interval));
  if (plan.strikes !== undefined) words.push('--fault-bursts', String(inSeconds(plan.strikes)));
  if (plan.shifts !== undefined) words.push('--quorum-churn', String(plan.shifts));
  if (plan.schedule !== undefined) words.push('--schedule', quote(plan.schedule.file));
  differs('--attempt-timeout', String(inSeconds(plan.attemptTimeout)), String(defaults.attemptTimeout));
  differs('--operation-timeout', String(inSeconds(plan.operationTimeout)), String(defaults.operationTimeout));
  differs('--network', formatWeather(plan.weather), '');
  const { memory, cpus } = plan.nodeLimits;
  if (memory !== null) words.push('--node-memory', memoryWord(memory));
  if (cpus !== null) words.push('--node-cpus', String(cpus));
  if (plan.liveness) words.push('--liveness');
  if (plan.stopsEarly === true) words.push('--stop-early');
  if (plan.promise !== undefined) words.push('--claim', plan.promise);
  const unset = {
    system: withFallbacks(system.options, bug?.options ?? {}),
    workload: workloadFallbacks(workload, system),
  };
  const names = [...system.options, ...workload.options].map(({ name }) => name);
  const settings = (owner: 'system' | 'workload', values: OptionValues): void => {
    for (const [name, value] of Object.entries(values)) {
      if (value === unset[owner][name]) continue;
      const ambiguous = names.filter((other) => other === name).length > 1;
      words.push('--set', quote(`${ambiguous ? `${owner}.` : ''}${name}=${value}`));
    }
  };
  settings('system', plan.systemOptions);
  settings('workload', plan.workloadOptions);
  if (plan.cluster === undefined) words.push('--env', plan.environment);
  else words.push('--nodes', quote(plan.cluster.nodes));
  const script = plan.cluster?.faults ?? null;
  if (script !== null) words.push('--fault-script', quote(script));
  words.push('--seed', String(plan.seed));
  if (store !== undefined) words.push('--store', quote(store));
  return words.join(' ');
}

/**
 * Returns the arguments that select the system. Omits `--config` for a file that harness finds in the working
 * directory.
 */
function systemWords({ system, source }: Test['plan']): readonly string[] {
  if (source === null) return ['--system', system];
  const path = relative('.', source.path);
  if (source.flag === 'system') return ['--system', quote(path.startsWith('..') ? path : `./${path}`)];
  return [...(path.startsWith('harness.config.') ? [] : ['--config', quote(path)]), '--system', system];
}

/** Formats a multiple of the node count as `2n`, the way most users would type it. */
const concurrencyWord = (concurrency: number, nodeCount: number): string =>
  concurrency % nodeCount === 0 ? `${concurrency / nodeCount}n` : String(concurrency);

const memoryWord = (bytes: number): string => (bytes % 2 ** 20 === 0 ? `${bytes / 2 ** 20}m` : String(bytes));

/** Quotes an argument for the shell, if necessary. */
export const quote = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
