/** Computes the verdict of the workload `commands`: a violation, a pass, or the reason why the run is inconclusive. */
import type { Operation } from 'knossos-ts';
import { UsageError } from '../../src/core/errors.ts';
import { pluralize } from '../../src/core/format.ts';
import type { Json } from '../../src/core/json.ts';
import { formatElapsed } from '../../src/core/time-format.ts';
import type { PropertyResult, RunContext } from '../../src/generators/workload.ts';
import {
  type CommandSupport,
  describeCommands,
  isFileCommand,
  readDump,
  runCommand,
} from '../../src/core/store-commands.ts';
import { formatCommand } from '../../src/core/command-syntax.ts';
import { describeCommandCounts } from '../../src/core/command-tally.ts';
import { describeBreach, describeChange, describeDivergence, shorten } from './breach-text.ts';
import { collectEvidence } from './evidence.ts';
import { accountForFile } from './file-account.ts';
import { skipKnownChanges } from './known-changes.ts';
import { describeOmissions, findUnreadFacet } from './omissions.ts';
import { listSteps } from './steps.ts';
import { tallyCommands } from './tally.ts';
import { type Ruling, applyRules, haveSameDigests, pointOf } from './rules.ts';

/**
 * The store must accept this many commands, or the run is inconclusive. A replayed script and `--set file` are exempt.
 */
const minAccepted = 20;
const maxSlowListed = 3;

const otherWriterAdvice =
  "Another writer may be at work, such as a background job. Stop it, or leave its data out of the store's dump, for example with mayDiffer";

/**
 * Checks a history of the workload `commands`. If `needsComparisons` is false, as in the workload `races`, a run can
 * pass even with few commands or dumps.
 * @throws UsageError if a hook of the store's definition has a bug.
 */
export function judgeCommands(
  support: CommandSupport,
  operations: readonly Operation[],
  run: RunContext,
  { needsComparisons = true }: { readonly needsComparisons?: boolean } = {},
): PropertyResult {
  const dumps = operations.filter(({ f, type }) => f === readDump && type === 'ok');
  const commands = operations.filter(({ f }) => f === runCommand);
  rejectBadHooks(dumps, commands, run);
  const { ruling, knownObjects, isKnown } = skipKnownChanges(
    applyRules(operations, run, support.syntax),
    support,
    run.findingAt !== undefined,
  );
  const tally = {
    ...tallyCommands(support.syntax, operations, ruling),
    ...(knownObjects.length > 0 && { knownObjects }),
  };
  const accepted = Object.values(tally.counts.accepted).reduce((sum, count) => sum + count, 0);
  const file = run.isScript ? undefined : accountForFile(support.syntax, operations, hasChanged(dumps), run.faults);
  const figures = {
    values: tally.counts,
    lines: [
      ...describeCommandCounts(tally.counts),
      ...(file?.lines ?? []),
      ...ruling.silences
        .filter(({ kind }) => kind === 'slow' || kind === 'possible-hang')
        .slice(0, maxSlowListed)
        .map(({ command }) => describeSlow(support.syntax, command)),
      ...describeOmissions(support, operations, dumps),
    ],
  };
  const [breach, ...others] = ruling.breaches;
  const evidence = collectEvidence(support.syntax, operations, run, breach);
  const steps = run.isScript ? listSteps(support.syntax, operations, run, breach) : undefined;
  if (breach !== undefined) {
    const violation = describeBreach(breach, support);
    const otherNames = [...new Set(others.map((one) => describeBreach(one, support).name))].filter(
      (name) => name !== violation.name,
    );
    // The data may have changed without a command or a fault. Such a violation is provisional, and the run goes on. If
    // it happens again, the checker withdraws the violation and blames another writer, such as a background job.
    const isIdle = breach.rule === 'stable' && breach.faults.length + breach.commands.length === 0;
    const details = { ...violation, otherNames, ...((isIdle || isKnown) && { isProvisional: true as const }) };
    return { valid: false, summary: violation.name, violation: details, figures, steps, tally, evidence };
  }
  const possibleHang = findPossibleHang(support.syntax, ruling, commands, run);
  const gap =
    findFailedDescribe(operations) ??
    possibleHang ??
    findBrokenDump(support.syntax, ruling) ??
    findDisorder(ruling, dumps) ??
    (needsComparisons
      ? findGap(ruling, file === undefined ? findLowCount(accepted) : file.gap, dumps, run)
      : undefined);
  const summary = gap ?? `no difference in the dumps after ${pluralize(accepted, 'accepted command')}`;
  const isShort = gap !== undefined && [findLowCount(accepted), findNoComparison(ruling, run)].includes(gap);
  const isSilent = hasSilentNode(ruling, commands, run);
  const own = { ...tally, ...(isShort && { isShort }), ...(isSilent && { unexplained: [silentNode] }) };
  return { valid: gap === undefined ? true : 'unknown', summary, figures, steps, tally: own, evidence };
}

/**
 * Throws a UsageError if the store's definition is unusable, so that a mistake in it is not reported as a bug of the
 * store. That is the case if:
 * - The client has found a mistake in a hook, such as a dump that is too large.
 * - The result of the `dump` hook keeps changing before the first fault.
 * - That result differs between the nodes before any command or fault.
 */
function rejectBadHooks(dumps: readonly Operation[], commands: readonly Operation[], { faults }: RunContext): void {
  const { mistake, isTooLarge } = dumps.map(pointOf).find((point) => point.mistake !== undefined) ?? {};
  const remedy = commands.some(({ input }) => isFileCommand(input)) ? ' Shorten the file.' : ' Draw fewer names.';
  if (mistake !== undefined) throw new UsageError(`The store's ${mistake}.${isTooLarge ? remedy : ''}`);
  const advice = "Leave the facet out of the store's dump, or list it in mayDiffer.";
  for (const dump of dumps.filter(({ completedAt }) => faults.every(({ begunAt }) => begunAt >= completedAt))) {
    const { changing, differences } = pointOf(dump);
    if (changing !== undefined)
      throw new UsageError(
        `The store's dump never settled, although no command was in flight and no fault had been injected: ${describeChange(changing)}. ${otherWriterAdvice}.`,
      );
    if (differences[0] !== undefined && dump.called < (commands[0]?.called ?? -1))
      throw new UsageError(
        `The dumps differ before the first command: ${describeDivergence(differences[0])}. ${advice}`,
      );
  }
}

const describeSlow = (syntax: CommandSupport['syntax'], command: Operation): string =>
  `The command “${shorten(formatCommand(syntax, command.input as Json))}” had no reply within ${formatElapsed(command.completedAt - command.invokedAt)}. This is not a violation, because it may only be slow.`;

/**
 * Returns why the run is inconclusive if a node timed out on a command and then gave no dump either. The node may hang,
 * or the command may only be slow.
 */
function findPossibleHang(
  syntax: CommandSupport['syntax'],
  { silences, unsettled }: Ruling,
  commands: readonly Operation[],
  run: RunContext,
): string | undefined {
  if (unsettled === undefined) return undefined;
  const earlier = commands.filter(({ called }) => called < unsettled.called);
  // If several commands in a row timed out, blame the first. The others were only waiting for it.
  const command = earlier
    .slice(earlier.findLastIndex(({ type }) => type === 'ok') + 1)
    .find((one) => hasTimedOut(one, run));
  if (command === undefined || !pointOf(unsettled).absent.some(({ node }) => node === command.node)) return undefined;
  const isExempt = silences.some((one) => one.command === command && one.kind === 'slow');
  const time = formatElapsed(unsettled.completedAt - command.invokedAt);
  const advice = isExempt
    ? 'To see whether that command is only slow, raise --attempt-timeout and --operation-timeout'
    : 'To tell a hang from slow work, run harness explore without --env sim';
  return `${command.node} may hang: for ${time}, it gave neither a dump nor a reply to “${shorten(formatCommand(syntax, command.input as Json))}”. ${advice}`;
}

const silentNode = { kind: 'silent-node' } as const;

/**
 * Whether a node neither returned a dump nor refused the request until the deadline, and nothing excuses that. A fault
 * may, and so may a command that has timed out, because any node may still be executing it or waiting for its lock.
 */
function hasSilentNode({ unsettled }: Ruling, commands: readonly Operation[], run: RunContext): boolean {
  const absent = unsettled === undefined ? [] : pointOf(unsettled).absent;
  const isExcused =
    absent.some(({ node }) => run.mayStayDown(node)) ||
    run.faults.some(({ mayDelay }) => mayDelay) ||
    commands.some((command) => hasTimedOut(command, run));
  return !isExcused && absent.some(({ isRefused }) => !isRefused);
}

const hasTimedOut = ({ type, invokedAt, completedAt }: Operation, { timeout }: RunContext): boolean =>
  type === 'info' && completedAt - invokedAt >= timeout;

function findBrokenDump(syntax: CommandSupport['syntax'], { breakingCommand, unsettled }: Ruling): string | undefined {
  const absence = unsettled && pointOf(unsettled).absent.find(({ hasAnswered }) => hasAnswered);
  if (breakingCommand === undefined || absence === undefined) return undefined;
  const command = shorten(formatCommand(syntax, breakingCommand.input as Json));
  return `the store answers, but has refused every dump, probably because of “${command}”. The error is “${shorten(absence.error)}”. Remove that command from the file, or let dump handle the error`;
}

/**
 * At its start, a run asks the store which commands it supports. If that has failed, the run sends no commands, and
 * this returns the reason for the inconclusive verdict. The report shows the store's error elsewhere.
 */
function findFailedDescribe(operations: readonly Operation[]): string | undefined {
  const last = operations.findLast(({ f }) => f === describeCommands);
  return last === undefined || last.type === 'ok' ? undefined : 'the store could not be asked which commands it has';
}

const hasChanged = (dumps: readonly Operation[]): boolean =>
  dumps.some((dump) => !haveSameDigests(pointOf(dumps[0]!).digests, pointOf(dump).digests));

const findLowCount = (accepted: number): string | undefined =>
  accepted < minAccepted
    ? `the store accepted only ${pluralize(accepted, 'command')}, and ${minAccepted} are needed. Raise --time-limit or --set rounds, or generate more valid commands`
    : undefined;

/**
 * Returns why the dumps do not support a verdict, for example because another writer kept changing the data. Returns
 * undefined if they do.
 */
function findDisorder({ unsettled, foreignChange }: Ruling, dumps: readonly Operation[]): string | undefined {
  if (foreignChange !== undefined)
    return `the data kept changing without a command or a fault: ${describeChange(foreignChange)}. ${otherWriterAdvice}`;
  if (unsettled !== undefined) return describeUnsettled(unsettled);
  if (dumps.length === 0) return 'the run took no dump';
  const verifyError = dumps.map(pointOf).findLast(({ verified }) => verified !== undefined)?.verifyError;
  if (verifyError !== undefined) return `the last integrity check could not run: ${shorten(verifyError)}`;
  return findUnreadFacet(dumps);
}

/**
 * Returns why the run has tested too little to pass, for example because no command changed the data. `commandGap` is a
 * reason that the caller has already found, such as too few accepted commands.
 */
function findGap(
  { counts }: Ruling,
  commandGap: string | undefined,
  dumps: readonly Operation[],
  run: RunContext,
): string | undefined {
  if (run.isScript)
    return counts.stable + counts.idle + counts.replicas + counts.rejected + counts.verify > 0
      ? undefined
      : 'no dumps were compared';
  if (commandGap !== undefined) return commandGap;
  if (!hasChanged(dumps))
    return "no command changed the dump. Check that the store's dump returns the data that its commands write";
  if (run.faults.length + counts.replicas + counts.rejected === 0)
    return 'the dumps of a single node without faults have nothing to be compared with. Add --nemesis stop';
  return findNoComparison({ counts }, run);
}

function findNoComparison({ counts }: Pick<Ruling, 'counts'>, { faults }: RunContext): string | undefined {
  if (faults.length === 0 || counts.stable > 0) return undefined;
  const uncovered = faults.find(({ isCovered }) => !isCovered);
  if (uncovered !== undefined)
    return `no dump was compared after “${uncovered.label}”, because the store need not keep its data through that fault. Run without that fault`;
  return counts.skipped > 0
    ? 'every comparison across a fault was skipped, after a command with an unknown outcome. Throw Refused for a rejected command, or raise --set rounds'
    : 'no dump could be compared with one from before a fault. Raise --set rounds';
}

function describeUnsettled(dump: Operation): string {
  const { absent, changing, differences, internal } = pointOf(dump);
  const time = formatElapsed(dump.completedAt - dump.invokedAt);
  if (internal !== undefined) return `${internal.node} gave no dump after a fault: ${shorten(internal.error)}`;
  if (absent[0] !== undefined) return `${absent[0].node} gave no dump for ${time}: ${shorten(absent[0].error)}`;
  if (changing !== undefined)
    return `the data was still changing after ${time}: ${describeChange(changing)}. ${otherWriterAdvice}`;
  if (differences[0] !== undefined)
    return `the replicas may only need more than ${time} to catch up: ${describeDivergence(differences[0])}`;
  return `the replicas had not caught up with each other after ${time}`;
}
