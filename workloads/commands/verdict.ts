/** Turns the ruling on a history of commands into a verdict: the first breach in words, or what a pass has covered. */
import type { Operation } from 'knossos-ts';
import { UsageError } from '../../src/core/errors.ts';
import { joinNames, pluralize } from '../../src/core/format.ts';
import { groupBy } from '../../src/core/group-by.ts';
import type { Json } from '../../src/core/json.ts';
import { formatElapsed } from '../../src/core/time-format.ts';
import type { PropertyResult, PropertyViolation, RunContext } from '../../src/generators/workload.ts';
import {
  type CommandSupport,
  type Difference,
  type QuietPoint,
  describeCommands,
  isFileCommand,
  isRejected,
  readDump,
  runCommand,
} from '../../src/core/store-commands.ts';
import { formatCommand, kindOfCommand } from '../../src/core/command-syntax.ts';
import { describeCommandCounts } from '../../src/core/command-tally.ts';
import { generalizeLine } from '../../src/core/observed/thread-stalls.ts';
import { accountForFile } from './file-account.ts';
import { listSteps } from './steps.ts';
import { tallyCommands } from './tally.ts';
import { type Breach, type Ruling, applyRules, haveSameDigests, isAccepted, pointOf, resultOf } from './rules.ts';

/** A run with fewer accepted commands is inconclusive, unless it follows a script or sends a user's file. */
const minAccepted = 20;
const maxTextLength = 200;
const maxErrorWords = 12;
const maxSlowListed = 3;

/** @throws UsageError if a hook of the definition has a bug. */
export function judgeCommands(
  support: CommandSupport,
  operations: readonly Operation[],
  run: RunContext,
): PropertyResult {
  const dumps = operations.filter(({ f, type }) => f === readDump && type === 'ok');
  const commands = operations.filter(({ f }) => f === runCommand);
  rejectBadHooks(dumps, commands, run);
  const ruling = applyRules(operations, run, support.syntax);
  const tally = tallyCommands(support.syntax, operations, ruling);
  const accepted = Object.values(tally.counts.accepted).reduce((sum, count) => sum + count, 0);
  const file = run.isScript ? undefined : accountForFile(support.syntax, operations, hasChanged(dumps));
  const figures = {
    values: tally.counts,
    lines: [
      ...describeCommandCounts(tally.counts),
      ...(file?.lines ?? []),
      ...ruling.slow.slice(0, maxSlowListed).map((command) => describeSlow(support.syntax, command)),
      ...describeOmissions(support, operations, dumps),
    ],
  };
  const [breach, ...others] = ruling.breaches;
  const object = breach !== undefined && 'difference' in breach ? breach.difference.object : undefined;
  const steps = run.isScript ? listSteps(support.syntax, operations, run, object) : undefined;
  if (breach !== undefined) {
    const violation = describeBreach(breach, support);
    const otherNames = [...new Set(others.map((one) => describeBreach(one, support).name))].filter(
      (name) => name !== violation.name,
    );
    return { valid: false, summary: violation.name, violation: { ...violation, otherNames }, figures, steps, tally };
  }
  const gap =
    findFailedDescribe(operations) ??
    findPossibleHang(support.syntax, ruling) ??
    findGap(ruling, file === undefined ? findLowCount(accepted) : file.gap, dumps, run);
  const summary = gap ?? `no difference in the dumps after ${pluralize(accepted, 'accepted command')}`;
  return { valid: gap === undefined ? true : 'unknown', summary, figures, steps, tally };
}

const shorten = (text: string): string => (text.length > maxTextLength ? `${text.slice(0, maxTextLength)}...` : text);

/**
 * Reports a mistake in the definition if a dump keeps changing before the first fault, or if the nodes' dumps differ
 * before any command or fault.
 */
function rejectBadHooks(dumps: readonly Operation[], commands: readonly Operation[], { faults }: RunContext): void {
  const mistake = dumps.map(pointOf).find((point) => point.mistake !== undefined)?.mistake;
  if (mistake !== undefined) throw new UsageError(`The store's ${mistake}.`);
  const advice = "Leave the facet out of the store's dump, or list it in mayDiffer.";
  for (const dump of dumps.filter(({ completedAt }) => faults.every(({ begunAt }) => begunAt >= completedAt))) {
    const { changing, differences } = pointOf(dump);
    if (changing !== undefined)
      throw new UsageError(
        `The store's dump never settled, although no command was in flight and no fault had been injected: ${describeChange(changing)}. ${advice}`,
      );
    if (differences[0] !== undefined && dump.called < (commands[0]?.called ?? -1))
      throw new UsageError(
        `The dumps differ before the first command: ${describeDivergence(differences[0])}. ${advice}`,
      );
  }
}

/** With fewer calls, a kind of command may have been rejected by chance. */
const minRejections = 10;

/** Returns the kinds of command that the store has never accepted, each with its last reason. */
function listAlwaysRejected(syntax: CommandSupport['syntax'], operations: readonly Operation[]): readonly string[] {
  const answered = operations.filter(({ f, type }) => f === runCommand && type === 'ok');
  return [...groupBy(answered, ({ input }) => kindOfCommand(syntax, input as Json))].flatMap(([kind, calls]) => {
    const reasons = calls.map(resultOf).flatMap((result) => (isRejected(result) ? result.rejected : []));
    return reasons.length === calls.length && calls.length >= minRejections ? `${kind} (${reasons.at(-1)})` : [];
  });
}

/** Adds the objects of the last dump to a name of the form `type.facet`. A user will want to know which of their own those are. */
function withObjects(name: string, dumps: readonly Operation[]): string {
  const type = JSON.stringify(name.split('.', 1)[0]);
  const objects = dumps.slice(-1).flatMap((dump) => Object.entries(pointOf(dump).digests));
  const names = objects.flatMap(([object, facets]) => (facets?.['type'] === type ? object : []));
  return names.length === 0 ? name : `${name} (of ${shorten(joinNames(names))})`;
}

function describeOmissions(
  { syntax, mayDiffer }: CommandSupport,
  operations: readonly Operation[],
  dumps: readonly Operation[],
): string[] {
  const description = operations.find(({ f, type }) => f === describeCommands && type === 'ok');
  const objects = dumps.flatMap((dump) => Object.values(pointOf(dump).digests));
  const isFile = operations.some(({ input }) => isFileCommand(input));
  const lists = {
    'Commands that are never sent': (description?.output as { readonly omitted?: string[] } | undefined)?.omitted ?? [],
    'Commands that were always rejected': listAlwaysRejected(syntax, operations),
    'Types whose contents the dump does not read': objects.flatMap((facets) =>
      facets?.['type']?.startsWith('"') === true && Object.keys(facets).length === 1 ? facets['type'].slice(1, -1) : [],
    ),
    'Facets that are not compared': Object.keys(mayDiffer).map((name) => (isFile ? withObjects(name, dumps) : name)),
    'Nodes that give no dump': dumps.flatMap((dump) => pointOf(dump).abstained),
  };
  return Object.entries(lists).flatMap(([title, items]) =>
    items.length === 0 ? [] : `${title}: ${[...new Set(items)].join(', ')}.`,
  );
}

const describeSlow = (syntax: CommandSupport['syntax'], command: Operation): string =>
  `The command “${shorten(formatCommand(syntax, command.input as Json))}” had no reply within ${formatElapsed(command.completedAt - command.invokedAt)}. This is not a violation, because it may only be slow.`;

/** Names the command after which its node gave neither a reply nor a dump. Only more time can tell a hang from slow work. */
function findPossibleHang(syntax: CommandSupport['syntax'], { slow, unsettled }: Ruling): string | undefined {
  if (unsettled === undefined) return undefined;
  const command = slow.findLast(({ called }) => called < unsettled.called);
  if (command === undefined || !pointOf(unsettled).absent.some(({ node }) => node === command.node)) return undefined;
  const time = formatElapsed(unsettled.completedAt - command.invokedAt);
  return `${command.node} may hang: for ${time}, it gave neither a dump nor a reply to “${shorten(formatCommand(syntax, command.input as Json))}”. To see whether that command is only slow, raise --attempt-timeout and --operation-timeout`;
}

/** Without a description, the run sends no command. The report lists the error of the calls. */
function findFailedDescribe(operations: readonly Operation[]): string | undefined {
  const last = operations.findLast(({ f }) => f === describeCommands);
  return last === undefined || last.type === 'ok' ? undefined : 'the store could not be asked which commands it has';
}

const hasChanged = (dumps: readonly Operation[]): boolean =>
  dumps.some((dump) => !haveSameDigests(pointOf(dumps[0]!).digests, pointOf(dump).digests));

const findLowCount = (accepted: number): string | undefined =>
  accepted < minAccepted
    ? `the store accepted only ${pluralize(accepted, 'command')}, and ${minAccepted} are needed`
    : undefined;

/** Returns a clause that says why the run has tested too little, if it has. `commandGap` is such a clause about its commands. */
function findGap(
  { counts, unsettled }: Ruling,
  commandGap: string | undefined,
  dumps: readonly Operation[],
  run: RunContext,
): string | undefined {
  if (unsettled !== undefined) return describeUnsettled(unsettled);
  if (dumps.length === 0) return 'the run took no dump';
  const verifyError = dumps.map(pointOf).findLast(({ verified }) => verified !== undefined)?.verifyError;
  if (verifyError !== undefined) return `the last integrity check could not run: ${shorten(verifyError)}`;
  if (run.isScript)
    return counts.stable + counts.idle + counts.replicas + counts.rejected + counts.verify > 0
      ? undefined
      : 'no dumps were compared';
  if (commandGap !== undefined) return commandGap;
  if (!hasChanged(dumps))
    return "no command changed the dump. Check that the store's dump returns the data that its commands write";
  if (run.faults.length > 0 && counts.stable === 0)
    return counts.skipped > 0
      ? 'every comparison across a fault was skipped, after a command with an unknown outcome or a fault that the claims do not cover. Throw Refused for a rejected command, or raise --set rounds'
      : 'no dump could be compared with one from before a fault. Raise --set rounds';
  if (run.faults.length + counts.replicas + counts.rejected === 0)
    return 'the dumps of a single node without faults have nothing to be compared with. Add --nemesis stop';
  return undefined;
}

function describeUnsettled(dump: Operation): string {
  const { absent, changing, differences, internal } = pointOf(dump);
  const time = formatElapsed(dump.completedAt - dump.invokedAt);
  if (internal !== undefined) return `${internal.node} gave no dump after a fault: ${shorten(internal.error)}`;
  if (absent[0] !== undefined) return `${absent[0].node} gave no dump for ${time}: ${shorten(absent[0].error)}`;
  if (changing !== undefined) return `the data was still changing after ${time}: ${describeChange(changing)}`;
  if (differences[0] !== undefined)
    return `the replicas may only need more than ${time} to catch up: ${describeDivergence(differences[0])}`;
  return `the replicas had not caught up with each other after ${time}`;
}

const nameObject = ({ object, type }: Difference): string => `the ${type ?? 'object'} ${shorten(object)}`;

function describeChange(difference: Difference): string {
  const { facet, values } = difference;
  if (facet !== undefined)
    return `the facet ${facet} of ${nameObject(difference)} changed from ${values[0] ?? 'nothing'} to ${values[1] ?? 'nothing'}`;
  return values[1] === null
    ? `${nameObject(difference)} disappeared. It was ${values[0]}`
    : `${nameObject(difference)} appeared as ${values[1]}`;
}

function describeDivergence(difference: QuietPoint['differences'][number]): string {
  const { facet, values, nodes } = difference;
  const subject = `${facet === undefined ? '' : `the facet ${facet} of `}${nameObject(difference)}`;
  return `${subject} is ${values[0] ?? 'missing'} on ${nodes[0]} and ${values[1] ?? 'missing'} on ${nodes[1]}`;
}

/** Names a difference without the name of its object, so that the same bug gets the same name in every run. */
const nameFacet = ({ type = 'object', facet, values }: Difference): string =>
  facet === undefined ? `${values[1] === null ? 'missing' : 'extra'} ${type}` : `${type} ${facet}`;

/** Names an error by its first words. Quoted names are left out, because they differ between runs with the same bug. */
const nameError = (text: string): string =>
  generalizeLine(text.replaceAll(/"[^"]*"|'[^']*'/g, ''))
    .split(' ')
    .slice(0, maxErrorWords)
    .join(' ');

function describeBreach(breach: Breach, { syntax }: CommandSupport): PropertyViolation {
  const { offending } = breach;
  const time = formatElapsed(offending.completedAt - offending.invokedAt);
  const quote = ({ input }: Operation): string => shorten(formatCommand(syntax, input as Json));
  const base = { offending, others: [] };
  switch (breach.rule) {
    case 'stable': {
      const faults = [...new Set(breach.faults.map(({ label }) => `“${label}”`))];
      const sentence = `No command ${breach.commands.some(isAccepted) ? 'that may change the data ' : ''}was accepted ${faults.length === 0 ? 'between two dumps' : `between the dumps before and after ${joinNames(faults)}`}, but ${describeChange(breach.difference)}.`;
      return { ...base, name: `data changed (${nameFacet(breach.difference)})`, sentence, others: [breach.previous] };
    }
    case 'rejected': {
      const commands = breach.commands.slice(-3);
      const quoted = joinNames(commands.map((one) => `“${quote(one)}”`));
      const [name, clause] = breach.commands.some(isAccepted)
        ? ['data changed without a write', `${quoted} must not change the data`]
        : ['rejected command took effect', `The store rejected ${quoted}`];
      const sentence = `${clause}, but ${describeChange(breach.difference)}.`;
      return {
        ...base,
        name: `${name} (${nameFacet(breach.difference)})`,
        sentence,
        others: [breach.previous, ...commands],
      };
    }
    case 'internal': {
      const request = offending.f === runCommand ? `“${quote(offending)}”` : 'the request for its dump';
      const sentence = `${breach.node} answered ${request} with an internal error: ${shorten(breach.text.split('\n', 1).join())}`;
      const hint =
        "If the store uses this error for an ordinary refusal, exclude it in the definition's commands.isInternalError.";
      return { ...base, name: `internal error (${nameError(breach.text)})`, sentence, hint };
    }
    case 'replicas': {
      const when =
        pointOf(offending).end === 'caught-up' ? 'The replicas had caught up' : `No command had been sent for ${time}`;
      const sentence = `${when}, but ${describeDivergence(breach.difference)}.`;
      return { ...base, name: `replicas differ (${nameFacet(breach.difference)})`, sentence };
    }
    case 'verify':
      return {
        ...base,
        name: 'failed integrity check',
        sentence: `The integrity check failed on ${breach.node}: ${shorten(breach.text)}`,
      };
    case 'absent': {
      const sentence = `${breach.node} gave no dump for ${time}, although all faults had healed: ${shorten(breach.text)}`;
      return { ...base, name: 'node stopped serving', sentence };
    }
    case 'unanswered':
  }
  const sentence = `${offending.node ?? 'The store'} did not answer within ${time}, although no fault was active. The command was “${quote(offending)}”.`;
  const name = `unanswered command (${kindOfCommand(syntax, offending.input as Json)})`;
  return { ...base, name, sentence, isOverdue: true };
}
