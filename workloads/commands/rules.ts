/**
 * Checks a history of the workload `commands`. It consists of commands and quiet points, at which every node's data is
 * dumped while no command is in flight. The rules refer only to the order of the operations and the faults, and never
 * to the planned rounds. Any subsequence of a run is therefore a valid test, which shrinking needs.
 *
 * 1. The data stays the same while no command is sent, or only commands that the store's definition calls neutral, such
 *    as a transaction that is rolled back.
 * 2. The replicas agree at a quiet point.
 * 3. A rejected command changes nothing, if the definition calls it atomic.
 * 4. The store's own integrity check passes.
 * 5. The store keeps serving, and reports no internal error.
 */
import type { Operation } from 'knossos-ts';
import type { Comparisons } from '../../src/core/command-tally.ts';
import { type RaceOutput, findLastSend } from '../../src/core/race.ts';
import type { PastFault, RunContext } from '../../src/generators/workload.ts';
import {
  type CommandOutput,
  type CommandResult,
  type CommandSyntax,
  type Difference,
  type QuietPoint,
  isFileCommand,
  isRejected,
  keepsDump,
  readDump,
  runCommand,
  withoutReply,
} from '../../src/core/store-commands.ts';
import { type Silence, judgeSilence } from './hangs.ts';
import { findLikelyCommand } from './refusals.ts';

export type Breach = { readonly offending: Operation } & (
  | {
      readonly rule: 'stable' | 'rejected';
      readonly difference: Difference;
      readonly previous: Operation;
      /** The faults that were active between the dumps `previous` and `offending`. */
      readonly faults: readonly PastFault[];
      /**
       * The commands between the two dumps. They should not have changed the data, because the store rejected them or
       * they only read.
       */
      readonly commands: readonly Operation[];
    }
  | { readonly rule: 'replicas'; readonly difference: QuietPoint['differences'][number] }
  | { readonly rule: 'verify' | 'internal'; readonly node: string; readonly text: string }
  /**
   * A node has stopped returning its data. `hasAnswered` is true if it replied with an error, such as "no such table".
   * `command` is set if a command is the likely cause.
   */
  | {
      readonly rule: 'absent';
      readonly node: string;
      readonly text: string;
      readonly hasAnswered: boolean;
      readonly command: Operation | undefined;
    }
  | { readonly rule: 'unanswered'; readonly isHang: boolean }
);

export interface Ruling {
  /** The violations, in the order in which they occurred. */
  readonly breaches: readonly Breach[];
  readonly counts: Comparisons;
  /**
   * The first dump that was inconclusive, for example because the replicas were still catching up when it timed out.
   */
  readonly unsettled: Operation | undefined;
  /**
   * Set if every node answers the request for a dump with an error, and a command in `--set file` is the likely cause.
   * For example, the command dropped a table that the dump reads.
   */
  readonly breakingCommand: Operation | undefined;
  /**
   * An example of a change, if the data has kept changing without a command or a fault. That points to another writer,
   * such as a background job, so no change in this run counts as a violation.
   */
  readonly foreignChange: Difference | undefined;
  /** The commands that timed out although the store was healthy. This includes those that may only have been slow. */
  readonly silences: readonly Silence[];
}

/** After this many changes without a command or a fault, the checker blames another writer, such as a background job. */
export const minIdleChanges = 2;

export const pointOf = (dump: Operation): QuietPoint => dump.output as unknown as QuietPoint;

export const resultOf = (command: Operation): CommandResult => withoutReply(command.output as unknown as CommandOutput);

export const isAccepted = (command: Operation): boolean => command.type === 'ok' && !isRejected(resultOf(command));

export function applyRules(operations: readonly Operation[], run: RunContext, syntax: CommandSyntax): Ruling {
  const judge = new Judge(run, syntax);
  let busyUntil = -1;
  for (const [index, operation] of operations.entries()) {
    const isAlone = busyUntil < operation.called && (operations[index + 1]?.called ?? Infinity) > operation.returned;
    if (operation.f === runCommand) judge.addCommand(operation, () => operations.slice(0, index));
    else if (operation.f === readDump && operation.type === 'ok' && isAlone) judge.addDump(operation);
    if (operation.type !== 'info') busyUntil = Math.max(busyUntil, operation.returned);
  }
  const { breaches, counts, unsettled, breakingCommand, silences, idleChanges } = judge;
  const foreignChange = idleChanges.length >= minIdleChanges ? idleChanges.at(-1) : undefined;
  const ownBreaches = breaches.filter(
    ({ rule }) => foreignChange === undefined || (rule !== 'stable' && rule !== 'rejected'),
  );
  return { breaches: ownBreaches, counts, unsettled, breakingCommand, foreignChange, silences };
}

class Judge {
  readonly breaches: Breach[] = [];
  /** The changes of the data that happened without a command or a fault. Each dump contributes at most one. */
  readonly idleChanges: Difference[] = [];
  breakingCommand: Operation | undefined;
  readonly counts = { stable: 0, idle: 0, replicas: 0, rejected: 0, verify: 0, skipped: 0 };
  unsettled: Operation | undefined;
  readonly silences: Silence[] = [];
  readonly #run: RunContext;
  readonly #syntax: CommandSyntax;
  /** The last dump on which all nodes agreed. The next dump is compared with it. */
  #previous: Operation | undefined;
  /** The commands that have reached a node since the dump `#previous`. */
  #commands: Operation[] = [];
  /** The commands with an unknown outcome that may still take effect. */
  #lingering: Operation[] = [];

  constructor(run: RunContext, syntax: CommandSyntax) {
    this.#run = run;
    this.#syntax = syntax;
  }

  addCommand(command: Operation, listEarlier: () => readonly Operation[]): void {
    if (command.type === 'fail') return;
    this.#commands.push(command);
    if (command.type === 'ok') {
      const result = resultOf(command);
      if (isRejected(result) && result.isInternal === true)
        this.#judgeInternalError(command, command.node ?? 'The store', result.rejected);
      // In the workload `races`, one operation sends several commands. Even if the operation is `ok`, one of them may
      // have gone unanswered. That command may still take effect, on any node.
      const { record } = command.output as Partial<RaceOutput>;
      if (record?.interruption === undefined) return;
      const { node: _, ...anywhere } = command;
      this.#lingering.push({ ...anywhere, invokedAt: findLastSend(command, record, this.#run.nodes.length) });
      return;
    }
    this.#lingering.push(command);
    // A store may still be recovering after a fault has healed. It counts as healthy again only once all nodes have
    // given equal dumps.
    const healthySince = this.#previous && pointOf(this.#previous).since;
    const isHealthy = healthySince !== undefined && this.#faultsIn(healthySince, command.completedAt).length === 0;
    if (!isHealthy || command.completedAt - command.invokedAt < this.#run.timeout || !this.#mustServe(command)) return;
    const silence = judgeSilence(command, listEarlier(), this.#run, this.#syntax);
    this.silences.push(silence);
    if (silence.kind === 'overdue' || silence.kind === 'hang')
      this.breaches.push({ rule: 'unanswered', offending: command, isHang: silence.kind === 'hang' });
  }

  addDump(dump: Operation): void {
    const point = pointOf(dump);
    if (point.internal !== undefined && this.#judgeInternalError(dump, point.internal.node, point.internal.error))
      return;
    // Ignore a dump that overlaps a fault. To take a dump, the client polls the nodes until their data stops changing.
    // If the polling finished in time, only the period since the last change must be free of faults. If it timed out,
    // the whole period of polling must be.
    const quietSince = point.end === 'agreed' || point.end === 'caught-up' ? point.since : dump.invokedAt;
    if (this.#faultsIn(quietSince, dump.completedAt).length > 0) return;
    if (this.#faultsIn(0, dump.completedAt).some(({ isCovered }) => !isCovered)) return void this.counts.skipped++;
    if (point.end === 'unsettled' || (point.end === 'deadline' && !this.#mustServe(dump)))
      return void (this.unsettled ??= dump);
    if (point.absent.length > 0) return this.#judgeAbsence(dump);
    if (point.groups > 0) this.counts.replicas++;
    for (const difference of point.differences) this.breaches.push({ rule: 'replicas', offending: dump, difference });
    if (point.differences.length > 0) return;
    this.#compareWithPrevious(dump);
    for (const [node, text] of Object.entries(point.verified ?? {})) {
      this.counts.verify++;
      if (text !== null) this.breaches.push({ rule: 'verify', offending: dump, node, text });
    }
    this.#lingering = this.#lingering.filter((command) => !this.#hasEnded(command, dump));
    this.#previous = dump;
    this.#commands = [];
  }

  /**
   * Records an internal error of the store as a violation, and returns true. Returns false instead during a fault, or
   * after a fault that may have damaged the store.
   */
  #judgeInternalError(offending: Operation, node: string, text: string): boolean {
    const counts =
      this.#mustServe(offending) && this.#faultsIn(offending.invokedAt, offending.completedAt).length === 0;
    if (counts) this.breaches.push({ rule: 'internal', offending, node, text });
    return counts;
  }

  /**
   * Handles a dump in which some nodes are missing. It is a violation if a node returned its data for the previous
   * dump, but refuses the request now.
   */
  #judgeAbsence(dump: Operation): void {
    const { absent } = pointOf(dump);
    const served = this.#previous === undefined ? [] : pointOf(this.#previous).nodes;
    const refusing = absent.find(({ node, isRefused }) => isRefused && served.includes(node));
    // A node may stay down after some faults, such as a disk error. The other nodes may be unable to serve without it.
    if (refusing === undefined || absent.some(({ node }) => this.#run.mayStayDown(node)))
      return void (this.unsettled ??= dump);
    const hadFault = this.#faultsIn(this.#previous?.completedAt ?? 0, dump.completedAt).length > 0;
    const { node, error: text, hasAnswered = false } = refusing;
    const command = findLikelyCommand(hasAnswered && !hadFault ? this.#commands : [], text);
    // A command in `--set file` may legitimately drop a table that the dump reads. Every node then refuses its dump.
    if (command === undefined || !isFileCommand(command.input) || pointOf(dump).nodes.length > 0)
      this.breaches.push({ rule: 'absent', offending: dump, node, text, hasAnswered, command });
    else if (this.unsettled === undefined) {
      this.unsettled = dump;
      this.breakingCommand = command;
    }
  }

  #compareWithPrevious(dump: Operation): void {
    const previous = this.#previous;
    const commands = this.#commands;
    if (previous === undefined || !commands.every((one) => one.type === 'ok' && keepsDump(resultOf(one)))) return;
    const faults = this.#faultsIn(previous.completedAt, dump.completedAt);
    const { changes, digests } = pointOf(dump);
    // When the data differs from the previous dump, the client first waits for the old data to come back, for example
    // while a node is still loading. Only then does it list the difference in `changes`. A difference that is not
    // listed there may be temporary, so it does not count.
    const isUnconfirmed = changes.length === 0 && !haveSameDigests(pointOf(previous).digests, digests);
    if (this.#lingering.length > 0 || isUnconfirmed) return void this.counts.skipped++;
    const rule = faults.length === 0 && commands.length > 0 ? 'rejected' : 'stable';
    this.counts[faults.length + commands.length === 0 ? 'idle' : rule]++;
    if (faults.length + commands.length === 0) this.idleChanges.push(...changes.slice(0, 1));
    for (const difference of changes)
      this.breaches.push({ rule, offending: dump, difference, previous, faults, commands });
  }

  /**
   * Whether a command with an unknown outcome, such as a timeout, can no longer take effect after `dump`. That is true
   * in two cases:
   * - Every node has restarted since the command was sent.
   * - The node that received the command has restarted, and a later write has reached all nodes. That write shows that
   *   no forwarded copy of the command is still pending.
   */
  #hasEnded(command: Operation, dump: Operation): boolean {
    const crashes = this.#faultsIn(command.invokedAt, dump.completedAt).filter(
      ({ healingAt }) => healingAt > command.invokedAt,
    );
    const restartOf = (node: string | undefined): PastFault | undefined =>
      crashes.find(({ restarted }) => restarted.some((one) => one === node));
    if (this.#run.nodes.every(restartOf)) return true;
    const previous = this.#previous;
    if (previous === undefined || (restartOf(command.node)?.endedAt ?? Infinity) > previous.completedAt) return false;
    const hasWritten = this.#commands.some((one) => one.type === 'ok' && resultOf(one) === 'accepted');
    return hasWritten && !haveSameDigests(pointOf(previous).digests, pointOf(dump).digests);
  }

  /**
   * Whether the store was obliged to answer this operation. The store is excused in these cases:
   * - An earlier fault, such as a clock jump or a disk error, may have slowed down even a correct store.
   * - A node had crashed. The crash is reported separately.
   * - The operation was still open when the run ended, so it proves nothing. Its `completedAt` is Infinity.
   */
  #mustServe({ completedAt }: Operation): boolean {
    if (completedAt >= this.#run.crashedAt) return false;
    return this.#faultsIn(0, completedAt).every(({ isCovered, mayDelay }) => isCovered && !mayDelay);
  }

  #faultsIn(from: number, to: number): readonly PastFault[] {
    return this.#run.faults.filter(({ begunAt, endedAt }) => begunAt < to && endedAt > from);
  }
}

/** Whether two dumps have the same data. Ignores the objects that may expire, such as a key with a TTL. */
export function haveSameDigests(one: QuietPoint['digests'], other: QuietPoint['digests']): boolean {
  return Object.keys({ ...one, ...other }).every(
    (name) => one[name] === null || other[name] === null || JSON.stringify(one[name]) === JSON.stringify(other[name]),
  );
}
