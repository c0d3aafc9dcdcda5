/**
 * Reads GitHub's workflow files and evaluates their expressions. The schemas are strict, so that a key which the
 * stand-in for a runner does not implement is an error instead of being ignored.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Evaluator, Lexer, Parser, data } from '@actions/expressions';
import * as v from 'valibot';
import { parse } from 'yaml';

export const checkout = join(import.meta.dirname, '../../..');

const scalar = v.pipe(v.union([v.string(), v.number(), v.boolean()]), v.transform(String));
const strings = v.optional(v.record(v.string(), scalar), {});
const stepKeys = { id: v.optional(v.string()), name: v.optional(v.string()), if: v.optional(v.string()), env: strings };

const stepSchema = v.union([
  v.strictObject({ ...stepKeys, run: v.string() }),
  v.strictObject({ ...stepKeys, uses: v.string(), with: strings }),
]);

const jobSchema = v.strictObject({
  name: v.optional(v.string()),
  needs: v.optional(v.string()),
  if: v.optional(v.string()),
  'runs-on': v.picklist(['ubuntu-24.04', 'ubuntu-24.04-arm']),
  'timeout-minutes': scalar,
  strategy: v.optional(
    v.strictObject({ 'fail-fast': v.boolean(), matrix: v.record(v.string(), v.union([v.string(), v.array(scalar)])) }),
  ),
  env: strings,
  outputs: strings,
  steps: v.array(stepSchema),
});

const workflowSchema = v.strictObject({
  name: v.string(),
  on: v.unknown(),
  permissions: v.unknown(),
  concurrency: v.optional(v.unknown()),
  env: strings,
  jobs: v.record(v.string(), jobSchema),
});

export type Step = v.InferOutput<typeof stepSchema>;
export type Job = v.InferOutput<typeof jobSchema>;
export type Workflow = v.InferOutput<typeof workflowSchema>;
export type Strings = { readonly [name: string]: string };

/** `file` is relative to the checkout. */
export const readWorkflow = (file: string): Workflow =>
  v.parse(workflowSchema, parse(readFileSync(join(checkout, file), 'utf8')));

/** Returns the step's name, or else its command or action. */
export const formatStep = (step: Step): string => step.name ?? ('run' in step ? step.run.trim() : step.uses);

/** The values that expressions can read, such as `github` and `matrix`. */
export type Contexts = { readonly [name: string]: unknown };

/** `hasFailed` says whether an earlier step has failed, which determines the results of the status functions. */
function evaluate(expression: string, contexts: Contexts, hasFailed = false): data.ExpressionData {
  const statuses = { success: !hasFailed, always: true, failure: hasFailed, cancelled: false };
  const statusFunctions = Object.entries(statuses).map(([name, result]) => ({
    name,
    minArgs: 0,
    maxArgs: 0,
    call: () => new data.BooleanData(result),
  }));
  const tree = new Parser(new Lexer(expression).lex().tokens, Object.keys(contexts), statusFunctions).parse();
  const values = JSON.parse(JSON.stringify(contexts), data.reviver) as data.Dictionary;
  return new Evaluator(tree, values, new Map(statusFunctions.map((one) => [one.name, one]))).evaluate();
}

const unwrap = (text: string): string => text.replace(/^\$\{\{(.*)\}\}$/s, '$1');

/** Replaces each `${{ }}` in the text with its value. */
export const expand = (text: string, contexts: Contexts): string =>
  text.replaceAll(/\$\{\{(.*?)\}\}/gs, (_, expression: string) => evaluate(expression, contexts).coerceString());

export const expandAll = (values: Strings, contexts: Contexts): Strings =>
  Object.fromEntries(Object.entries(values).map(([name, text]) => [name, expand(text, contexts)]));

/** Evaluates the `if` of a job or step. As on GitHub, a condition without a status function implies `success()`. */
export function isEnabled({ if: condition = 'true' }: Job | Step, contexts: Contexts, hasFailed = false): boolean {
  if (hasFailed && !/\b(?:success|always|failure|cancelled)\(/.test(condition)) return false;
  return evaluate(`!!(${unwrap(condition)})`, contexts, hasFailed).coerceString() === 'true';
}

/** Returns the values of each axis of the job's matrix. */
export function expandMatrix({ strategy }: Job, contexts: Contexts): { readonly [axis: string]: unknown } {
  const axes = Object.entries(strategy?.matrix ?? {}).map(([axis, values]) => [
    axis,
    typeof values === 'string' ? JSON.parse(JSON.stringify(evaluate(unwrap(values), contexts), data.replacer)) : values,
  ]);
  return Object.fromEntries(axes);
}
