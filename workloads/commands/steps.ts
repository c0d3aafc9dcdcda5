/** Lists the steps of a short run, so that a person can repeat it without harness. */
import type { Operation } from 'knossos-ts';
import type { Json } from '../../src/core/json.ts';
import type { PastFault, RunContext } from '../../src/generators/workload.ts';
import { formatCommand } from '../../src/core/command-syntax.ts';
import type { CommandStep, CommandSteps } from '../../src/core/command-steps.ts';
import { type CommandSyntax, isRejected, keepsDump, readDump, runCommand } from '../../src/core/store-commands.ts';
import { resultOf } from './rules.ts';

/** A longer run must be shrunk first. */
const maxCommands = 100;

interface TimedStep {
  readonly at: number;
  readonly step: CommandStep;
  /** Missing for a step that needs no mention. */
  readonly line?: string;
}

/** `object` is the object in which the dumps differed. Returns undefined if the run has too many commands. */
export function listSteps(
  syntax: CommandSyntax,
  operations: readonly Operation[],
  { nodes, faults, options, crashedAt }: RunContext,
  object: string | undefined,
): CommandSteps | undefined {
  const commands = operations.filter(({ f, type }) => f === runCommand && type !== 'fail');
  if (commands.length > maxCommands) return undefined;
  const dumps = operations.filter(({ f }) => f === readDump).slice(1);
  const timed = [
    ...commands.map((one) => fromCommand(syntax, one, nodes.length > 1)),
    // A quiet point waits for a fault to heal, so its end says when the dumps were taken.
    ...dumps.map(({ completedAt }): TimedStep => ({ at: completedAt, step: { type: 'dump' }, line: '(take dumps)' })),
    ...faults.flatMap(fromFault),
  ].toSorted((one, other) => one.at - other.at);
  const distinct = timed.filter(({ step }, index) => step.type !== 'dump' || timed[index - 1]?.step.type !== 'dump');
  const script = syntax.script?.({
    nodes,
    options,
    steps: distinct.map(({ step }) => step),
    object,
    hasCrashed: crashedAt < Infinity,
  });
  return { lines: distinct.flatMap(({ line }) => line ?? []), ...(script !== undefined && { script }) };
}

function fromCommand(syntax: CommandSyntax, operation: Operation, namesNode: boolean): TimedStep {
  const { node, invokedAt, type } = operation;
  const command = operation.input as Json;
  const result = type === 'ok' ? resultOf(operation) : undefined;
  const remark = result === undefined ? ' (no reply)' : isRejected(result) ? ` (rejected: ${result.rejected})` : '';
  const prompt = namesNode && node !== undefined ? `${node}> ` : '';
  const line = `${prompt}${formatCommand(syntax, command)}${remark}`;
  const kept =
    result !== undefined && keepsDump(result) && ({ keepsDump: isRejected(result) ? 'rejected' : 'neutral' } as const);
  return { at: invokedAt, step: { type: 'command', command, node, ...kept }, line };
}

function fromFault({ label, nemesis, variant, nodes, begunAt, healingAt, restarted }: PastFault): TimedStep[] {
  const fault = { nemesis, variant, nodes };
  const start: TimedStep = { at: begunAt, step: { type: 'inject', ...fault }, line: `(${label})` };
  if (healingAt === Infinity) return [start];
  const line = restarted.length > 0 ? `(start ${restarted.join(', ')})` : `(heal ${label})`;
  return [start, { at: healingAt, step: { type: 'heal', ...fault }, ...(nemesis !== 'admin' && { line }) }];
}
