/**
 * Judges a history of commands and quiet points. The rules refer only to the order of the operations and the faults, and
 * never to the plan of rounds, so any subsequence of a run is a valid test.
 *
 * 1. The data stays the same while no command is sent, or only commands that the definition calls neutral.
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
import { minIdleChanges } from './calls.ts';
import { type Silence, judgeSilence } from './hangs.ts';
import { findLikelyCommand } from './refusals.ts';

export type Breach = { readonly offending: Operation } & (
  | {
      readonly rule: 'stable' | 'rejected';
      readonly difference: Difference;
      readonly previous: Operation;
      /** The faults, and the rejected or neutral commands, between the two quiet points. */
      readonly faults: readonly PastFault[];
      readonly commands: readonly Operation[];
    }
  | { readonly rule: 'replicas'; readonly difference: QuietPoint['differences'][number] }
  | { readonly rule: 'verify' | 'internal'; readonly node: string; readonly text: string }
  /** `command` is set if the node has refused its dump after some commands, and without a fault. It is the likely cause. */
  | { readonly rule: 'absent'; readonly node: string; readonly text: string; readonly command: Operation | undefined }
  | { readonly rule: 'unanswered'; readonly isHang: boolean }
);

export interface Ruling {
  /** In the order of the history. */
  readonly breaches: readonly Breach[];
  readonly counts: Comparisons;
  /** The first quiet point at which the cluster did not settle, although no rule blames the store for that. */
  readonly unsettled: Operation | undefined;
  /** The command of a user's file that is the likely cause, if the nodes refuse their dumps at that quiet point. */
  readonly breakingCommand: Operation | undefined;
  /** One of the changes, if the data has kept changing without a command or a fault. No change is a breach then. */
  readonly foreignChange: Difference | undefined;
  /** The commands that a healthy store did not answer in time, whether or not that is a breach. */
  readonly silences: readonly Silence[];
}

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
  /** One change for each pair of different dumps between which there was neither a command nor a fault. */
  readonly idleChanges: Difference[] = [];
  breakingCommand: Operation | undefined;
  readonly counts = { stable: 0, idle: 0, replicas: 0, rejected: 0, verify: 0, skipped: 0 };
  unsettled: Operation | undefined;
  readonly silences: Silence[] = [];
  readonly #run: RunContext;
  readonly #syntax: CommandSyntax;
  /** The last quiet point at which all nodes agreed. */
  #previous: Operation | undefined;
  /** The commands since then that reached a node. */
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
      // A race reports its commands with an unknown outcome in its result. They may have gone to any node.
      const { record } = command.output as Partial<RaceOutput>;
      if (record?.interruption === undefined) return;
      const { node: _, ...anywhere } = command;
      this.#lingering.push({ ...anywhere, invokedAt: findLastSend(command, record, this.#run.nodes.length) });
      return;
    }
    this.#lingering.push(command);
    // A store may still be recovering after a fault has healed, so only a quiet point shows that it is healthy again.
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
    // A result at the deadline counts only if the cluster had all of that time without a fault.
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

  /** Returns whether the error counts. It does not during a fault, or after one that may have damaged the store. */
  #judgeInternalError(offending: Operation, node: string, text: string): boolean {
    const counts =
      this.#mustServe(offending) && this.#faultsIn(offending.invokedAt, offending.completedAt).length === 0;
    if (counts) this.breaches.push({ rule: 'internal', offending, node, text });
    return counts;
  }

  /** Blames a node that gave the previous dump but refuses this one, unless some absent node may stay down. */
  #judgeAbsence(dump: Operation): void {
    const { absent } = pointOf(dump);
    const served = this.#previous === undefined ? [] : pointOf(this.#previous).nodes;
    const refusing = absent.find(({ node, isRefused }) => isRefused && served.includes(node));
    // The other nodes may be unable to serve without a node that is allowed to stay down.
    if (refusing === undefined || absent.some(({ node }) => this.#run.mayStayDown(node)))
      return void (this.unsettled ??= dump);
    const hadFault = this.#faultsIn(this.#previous?.completedAt ?? 0, dump.completedAt).length > 0;
    const command = findLikelyCommand(refusing.hasAnswered && !hadFault ? this.#commands : [], refusing.error);
    // A user's file may rightly drop what the dump reads. It then does so on every node.
    if (command === undefined || !isFileCommand(command.input) || pointOf(dump).nodes.length > 0)
      this.breaches.push({ rule: 'absent', offending: dump, node: refusing.node, text: refusing.error, command });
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
    // If the client had no previous dump to compare with, it did not wait for that data, so the difference may be transient.
    const isUnconfirmed = changes.length === 0 && !haveSameDigests(pointOf(previous).digests, digests);
    if (this.#lingering.length > 0 || isUnconfirmed) return void this.counts.skipped++;
    const rule = faults.length === 0 && commands.length > 0 ? 'rejected' : 'stable';
    this.counts[faults.length + commands.length === 0 ? 'idle' : rule]++;
    if (faults.length + commands.length === 0) this.idleChanges.push(...changes.slice(0, 1));
    for (const difference of changes)
      this.breaches.push({ rule, offending: dump, difference, previous, faults, commands });
  }

  /**
   * Whether a command with an unknown outcome can no longer take effect after this quiet point. This holds if every node
   * has restarted since. It also holds if the receiving node has restarted and a later write has reached all nodes, which
   * shows that no forwarded copy is pending.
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
   * Whether the store must have been responsive during an operation. Some faults may slow down even a correct store. It
   * returns false after a node has crashed, because the crash is reported separately with its own symptom. An operation
   * that was still open when the run ended proves nothing, and its `completedAt` is Infinity.
   */
  #mustServe({ completedAt }: Operation): boolean {
    if (completedAt >= this.#run.crashedAt) return false;
    return this.#faultsIn(0, completedAt).every(({ isCovered, mayDelay }) => isCovered && !mayDelay);
  }

  #faultsIn(from: number, to: number): readonly PastFault[] {
    return this.#run.faults.filter(({ begunAt, endedAt }) => begunAt < to && endedAt > from);
  }
}

/** Ignores the objects that may expire. */
export function haveSameDigests(one: QuietPoint['digests'], other: QuietPoint['digests']): boolean {
  return Object.keys({ ...one, ...other }).every(
    (name) => one[name] === null || other[name] === null || JSON.stringify(one[name]) === JSON.stringify(other[name]),
  );
}
