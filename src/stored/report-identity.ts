/** Reconstructs the field `identity` of an old report by parsing the command line that repeats its run. */
import type { PlanIdentity, RunReport } from '../report/run-report.ts';
import { upgradeCommand } from './names.ts';

export function parseIdentity({
  plan,
  command,
  planCommand = command,
}: Pick<RunReport, 'plan' | 'command' | 'planCommand'>): PlanIdentity {
  const own = (plan.bugDefaults ?? []).reduce((rest, flag) => rest.replace(` ${flag} `, ' '), planCommand);
  const current = upgradeCommand(own, plan);
  return { plan: extractPlan(current), set: extractSettings(current) };
}

/** Matches `--set` and its value, which is either a plain word or a single-quoted string that may contain `'\''`. */
const settings = /(?<= )--set ('(?:[^']|'\\'')*'|\S+)/g;

/**
 * Returns the `--set` options of a repeat command, such as `reads=local, keys=10`. The command includes only options
 * that differ from the defaults.
 */
const extractSettings = (command: string): string =>
  [...command.matchAll(settings)].map(([, word = '']) => unquote(word).replace(/^system\./, '')).join(', ');

/** Strips the program, seed and results folder from a repeat command. The result is the same for all runs of a plan. */
const extractPlan = (command: string): string =>
  command.replace(/^.*? test (?=--)/s, '').replace(/ --seed \d+(?: --store (?:'(?:[^']|'\\'')*'|\S+))?$/, '');

const unquote = (word: string): string =>
  word.startsWith("'") ? word.slice(1, -1).replaceAll(String.raw`'\''`, "'") : word;
