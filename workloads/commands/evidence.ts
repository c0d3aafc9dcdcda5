/** Chooses what a report shows of a failure: the dumps that differ, and the few commands that may have caused it. */
import type { Operation } from 'knossos-ts';
import type {
  CommandEvidence,
  CommandEvidences,
  DumpComparison,
  EvidenceStep,
  ShownCommand,
} from '../../src/core/command-evidence.ts';
import { formatCommand } from '../../src/core/command-syntax.ts';
import { groupBy } from '../../src/core/group-by.ts';
import type { Json } from '../../src/core/json.ts';
import {
  type CommandSyntax,
  type Difference,
  type FacetRow,
  findRejection,
  findReply,
  readDump,
  runCommand,
  withoutRepeats,
} from '../../src/core/store-commands.ts';
import type { RunContext } from '../../src/generators/workload.ts';
import { type Breach, pointOf } from './rules.ts';
import { nameHealing } from './steps.ts';
import { type Suspects, findSuspects } from './suspects.ts';

/**
 * The report of a failure lists all commands if the run has at most this many. Otherwise it lists `maxChosen` of them.
 */
const maxComplete = 10;
const maxChosen = 7;
const maxFaults = 3;
const maxCommandLength = 2000;

/**
 * Collects the dumps and commands that the report shows for a failure. A run may have two failures: a violation
 * (`breach`), and a finding such as a crash. Returns undefined if it has neither.
 */
export function collectEvidence(
  syntax: CommandSyntax,
  operations: readonly Operation[],
  run: RunContext,
  breach: Breach | undefined,
): CommandEvidences | undefined {
  const { findingAt } = run;
  if (breach === undefined && findingAt === undefined) return undefined;
  const collect = (end: number, shown: Breach | undefined): CommandEvidence => {
    const earlier = operations.filter(({ invokedAt }) => invokedAt <= end);
    const commands = withoutRepeats(earlier.filter(({ f }) => f === runCommand));
    const sent = commands.filter(({ type }) => type !== 'fail');
    const suspects = findSuspects(syntax, earlier, sent, run, shown);
    const isComplete = sent.length <= maxComplete;
    const chosen = isComplete ? [...new Set([...sent, ...suspects.reasons.keys()])] : chooseCommands(suspects);
    return {
      ...compare(shown),
      ...(shown !== undefined && 'text' in shown && { error: shown.text }),
      commandCount: commands.length,
      ...(!isComplete && suspects.object !== undefined && { object: suspects.object }),
      steps: orderSteps(
        chosen.map((one) => [one.invokedAt, toShown(syntax, one, run, suspects.reasons.get(one))]),
        run,
        shown,
        shown?.offending.completedAt ?? end,
      ),
    };
  };
  return {
    ...(breach !== undefined && { breach: collect(breach.offending.invokedAt, breach) }),
    ...(findingAt !== undefined && { finding: collect(findingAt, undefined) }),
  };
}

function chooseCommands({ candidates, reasons }: Suspects): readonly Operation[] {
  const preferred = new Set([...reasons.keys(), ...candidates.toReversed()]);
  return [...preferred].slice(0, maxChosen);
}

function toShown(
  syntax: CommandSyntax,
  command: Operation,
  { nodes }: RunContext,
  suspicion: string | undefined,
): ShownCommand {
  const { id, node, type, input } = command;
  const text = formatCommand(syntax, input as Json);
  const error = findRejection(command);
  const answer = error ?? findReply(command);
  return {
    type: 'command',
    id,
    text: text.length > maxCommandLength ? `${text.slice(0, maxCommandLength - 1)}…` : text,
    ...(nodes.length > 1 && node !== undefined && { node }),
    outcome: type !== 'ok' ? 'unanswered' : error === undefined ? 'accepted' : 'rejected',
    ...(answer !== undefined && { answer }),
    ...(suspicion !== undefined && { suspicion }),
  };
}

type TimedStep = readonly [at: number, step: EvidenceStep];

/**
 * Builds a timeline, sorted by time, from three sources: the commands, the dumps that show the violation, and the last
 * few faults between the first command and `end`. A fault's healing is listed if it came before `end`.
 */
function orderSteps(
  commands: readonly TimedStep[],
  run: RunContext,
  breach: Breach | undefined,
  end: number,
): readonly EvidenceStep[] {
  const start = commands.length === 0 ? 0 : Math.min(...commands.map(([at]) => at));
  // A fault can start at the very instant at which the failing dump completes. It came after the failure, so leave it
  // out.
  const isEarlier = (begunAt: number): boolean => (breach === undefined ? begunAt <= end : begunAt < end);
  const faults = run.faults.filter(({ begunAt, endedAt }) => isEarlier(begunAt) && endedAt > start).slice(-maxFaults);
  const dumps = breach === undefined ? [] : [...('previous' in breach ? [breach.previous] : []), breach.offending];
  const timed: readonly TimedStep[] = [
    ...commands,
    ...dumps
      .filter(({ f }) => f === readDump)
      .map((dump): TimedStep => [dump.completedAt, { type: 'dump', id: dump.id, showsFailure: dump === dumps.at(-1) }]),
    ...faults.map(({ begunAt, label }): TimedStep => [begunAt, { type: 'fault', label }]),
    ...faults.flatMap((fault): TimedStep[] => {
      const label = nameHealing(fault);
      return label !== undefined && isEarlier(fault.healingAt) ? [[fault.healingAt, { type: 'healing', label }]] : [];
    }),
  ];
  return timed.toSorted(([one], [other]) => one - other).map(([, step]) => step);
}

/**
 * Lists the differences between the dumps that show a violation. The checker uses only the first few differences, but
 * the report also shows further ones.
 */
function compare(breach: Breach | undefined): Pick<CommandEvidence, 'comparisons' | 'hasMoreDifferences'> {
  if (breach === undefined || !('difference' in breach)) return { comparisons: [] };
  const { differences, changes, further = [], hasMoreDifferences } = pointOf(breach.offending);
  const all: typeof further = [...differences, ...changes, ...further];
  const pairs = [...groupBy(all, ({ nodes }) => nodes?.join()).values()].map((group) => ({
    nodes: group[0].nodes,
    objects: group.map(toObject),
  }));
  // If n2 and n3 differ from n1 in the same way, show them in one comparison.
  const alike = groupBy(pairs, ({ nodes, objects }) => JSON.stringify([nodes?.[0], objects]));
  const comparisons = [...alike.values()].map((group): DumpComparison => {
    const [{ nodes, objects }] = group;
    const others = group.flatMap((pair) => pair.nodes?.[1] ?? []);
    return { ...(nodes && { replicas: { first: nodes[0], others } }), objects };
  });
  return { comparisons, ...(hasMoreDifferences && { hasMoreDifferences }) };
}

function toObject({ object, type, facet = '', values, rows }: Difference): DumpComparison['objects'][number] {
  const [one, other] = values.map((text) => (text === null ? null : ['', text]));
  const whole: FacetRow = { facet, values: [one ?? null, other ?? null] };
  return { name: object, ...(type !== undefined && { type }), rows: rows ?? [whole] };
}
