/** Lists the commands, dumps and faults of a run in order, so that a person can repeat it without harness. */
import type { Operation } from 'knossos-ts';
import type { Json } from '../../src/core/json.ts';
import type { PastFault, RunContext } from '../../src/generators/workload.ts';
import { formatCommand } from '../../src/core/command-syntax.ts';
import type { CommandStep, CommandSteps } from '../../src/core/command-steps.ts';
import { type CommandSyntax, isRejected, keepsDump, readDump, runCommand } from '../../src/core/store-commands.ts';
import { type Breach, resultOf } from './rules.ts';

interface TimedStep {
  readonly at: number;
  readonly step: CommandStep;
  /**
   * The step as a line of text, such as `(read all data)`. Missing for the end of an `admin` fault, which has nothing
   * to undo.
   */
  readonly line?: string;
}

/**
 * Returns the run's commands, dumps and faults as lines of text. Also returns a shell script that repeats them, if the
 * store's definition can generate one. `breach` is the run's first violation, if any.
 */
export function listSteps(
  syntax: CommandSyntax,
  operations: readonly Operation[],
  { nodes, faults, options, crashedAt, describeSetup, listStarts, hideInScript }: RunContext,
  breach: Breach | undefined,
): CommandSteps {
  const commands = operations.filter(({ f, type }) => f === runCommand && type !== 'fail');
  const dumps = operations.filter(({ f }) => f === readDump).slice(1);
  const timed = [
    ...commands.map((one) => fromCommand(syntax, one, nodes.length > 1, one === breach?.offending)),
    // Use the time at which a dump completed, because the client may first have waited for a fault to heal.
    ...dumps.map(({ completedAt }): TimedStep => ({
      at: completedAt,
      step: { type: 'dump' },
      line: '(read all data)',
    })),
    ...faults.flatMap(fromFault),
  ].toSorted((one, other) => one.at - other.at);
  const distinct = timed.filter(({ step }, index) => step.type !== 'dump' || timed[index - 1]?.step.type !== 'dump');
  const difference = breach !== undefined && 'difference' in breach ? breach.difference : undefined;
  const setup = describeSetup?.();
  const script = syntax.script?.({
    nodes,
    options,
    steps: distinct.map(({ step }) => step),
    object: difference?.object,
    hasCrashed: crashedAt < Infinity,
    rule: breach?.rule,
    facet: difference?.facet,
    objectType: difference?.type,
    error: breach !== undefined && 'text' in breach ? breach.text : undefined,
    starts: listStarts?.(),
  });
  const lines = distinct.flatMap(({ line }) => line ?? []);
  return {
    lines,
    ...(syntax.notation !== undefined && { notation: syntax.notation }),
    ...(script !== undefined && {
      script: hideInScript?.(script, lines) ?? script,
      ...(syntax.scriptJudges === true && { scriptJudges: true }),
    }),
    ...(breach && { rule: breach.rule }),
    ...(setup && { setup }),
  };
}

function fromCommand(syntax: CommandSyntax, operation: Operation, namesNode: boolean, isOffending: boolean): TimedStep {
  const { node, invokedAt: at, type } = operation;
  const command = operation.input as Json;
  const line = `${namesNode && node !== undefined ? `${node}> ` : ''}${formatCommand(syntax, command)}`;
  const step = { type: 'command', command, node, ...(isOffending && { isOffending }) } as const;
  if (type !== 'ok') return { at, step, line: `${line} (no reply)` };
  const result = resultOf(operation);
  if (!isRejected(result))
    return { at, step: { ...step, reply: 'accepted', ...(keepsDump(result) && { keepsDump: 'neutral' }) }, line };
  return {
    at,
    step: {
      ...step,
      ...(result.isInternal !== true && { reply: 'rejected' }),
      ...(keepsDump(result) && { keepsDump: 'rejected' }),
    },
    line: `${line} (rejected: ${result.rejected})`,
  };
}

/**
 * Says how a fault was healed, as in `start n2`. Returns undefined for an `admin` fault, which has nothing to undo.
 */
export function nameHealing({ label, nemesis, restarted }: PastFault): string | undefined {
  if (nemesis === 'admin') return undefined;
  return restarted.length > 0 ? `start ${restarted.join(', ')}` : `heal ${label}`;
}

function fromFault(past: PastFault): TimedStep[] {
  const { label, nemesis, variant, nodes, begunAt, healingAt } = past;
  const fault = { nemesis, variant, nodes };
  const start: TimedStep = { at: begunAt, step: { type: 'inject', ...fault }, line: `(${label})` };
  if (healingAt === Infinity) return [start];
  const healing = nameHealing(past);
  return [
    start,
    { at: healingAt, step: { type: 'heal', ...fault }, ...(healing !== undefined && { line: `(${healing})` }) },
  ];
}
