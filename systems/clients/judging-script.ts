/**
 * Assembles the shell script of a bug report, which starts its own servers, repeats the failing steps and checks the
 * data. It exits with 1 if it reproduces the bug, with 0 if it does not, and with 125 if it cannot tell. `git bisect run`
 * expects those codes.
 */
import type { CommandFailure, CommandRule, CommandStep } from '../../src/core/command-steps.ts';
import { readScript } from './read-script.ts';
import { quoteText } from './shell-text.ts';

export type ActiveStep<Command> = Exclude<CommandStep<Command>, { readonly type: 'dump' }>;

export interface ScriptedStore<Command> {
  /**
   * Defines the variables `programs` (the server, then the other tools that it needs) and `error` (an extended regular
   * expression for the reply to a rejected command), and these shell functions:
   * - `launch NODE` replaces the shell with a server.
   * - `is_listening NODE` succeeds if anything answers at the node's address.
   * - `is_ready NODE` succeeds if the node serves requests.
   * - `data NODE` prints the node's data, or fails if the node has not caught up.
   * It may also replace the defaults at the end of `scripts/preamble.sh`.
   */
  readonly definitions: string;
  /** The shell lines that join the started nodes into a cluster, for example by setting up replication. */
  readonly setup: readonly string[];
  /** A shell line to run after each comparison of the data, such as an integrity check. */
  readonly check?: string | undefined;
  /** A shell line to run after the last step. It may set the variable `doubt`, which turns a pass into exit code 125. */
  readonly lastCheck?: string | undefined;
  /**
   * The kinds of failure that the script can detect besides differing data, such as `verify`. To detect `unanswered`, a
   * command must exit with 124 when it times out, as `timeout` does.
   */
  readonly rules: readonly CommandRule[];
  /**
   * Matches the server that the script starts, such as `/etcd/i`. If the original nodes' start commands, files and images
   * do not match, the run tested other software, and the script never exits with 0. Omit it if the script reuses the
   * original start commands.
   */
  readonly software?: RegExp | undefined;
  /** Why the script may miss this failure, such as `it does not read the library`. It then never exits with 0. */
  readonly doubt: string | undefined;
  /**
   * Returns the shell lines for a step, or undefined for a fault that a script cannot inject. For a command, the last
   * line must be a simple shell command (no pipeline or list) that prints the reply.
   */
  formatStep(step: ActiveStep<Command>): readonly string[] | undefined;
}

/** The signal for each fault. A script cannot cut the power, so it sends SIGKILL, which does not lose unsynced writes. */
const signals: ReadonlyMap<string, string> = new Map(Object.entries({ stop: 'TERM', kill: 'KILL', power: 'KILL' }));

function formatActiveStep<Command>(
  step: ActiveStep<Command>,
  store: ScriptedStore<Command>,
  awaitsReply: boolean,
): readonly string[] | undefined {
  if (step.type === 'command') {
    const lines = store.formatStep(step) ?? [];
    const expected = step.keepsDump === 'rejected' && step.isOffending !== true ? 'rejected' : step.reply;
    const check = awaitsReply && step.isOffending === true ? 'answered' : expected;
    return check === undefined ? lines : [...lines.slice(0, -1), `${check} ${lines.at(-1)}`];
  }
  const signal = signals.get(step.nemesis);
  if (signal !== undefined) return [`${step.type === 'inject' ? `stop ${signal}` : 'start'} ${step.nodes.join(' ')}`];
  return step.nemesis === 'admin' && step.type === 'heal' ? [] : store.formatStep(step);
}

/** Returns the lines of the steps, and the reasons why the script may miss the bug. */
function formatSteps<Command>(
  steps: readonly CommandStep<Command>[],
  store: ScriptedStore<Command>,
  awaitsReply: boolean,
) {
  const lines: string[] = [];
  const doubts: string[] = [];
  let hasWritten = false;
  for (const step of steps) {
    if (step.type === 'dump')
      lines.push(hasWritten ? 'compare' : 'compare unchanged', ...(store.check === undefined ? [] : [store.check]));
    else {
      const own = formatActiveStep(step, store, awaitsReply);
      const isOmitted = step.type !== 'command' && (own === undefined || step.nemesis === 'power');
      if (isOmitted) doubts.push(`it cannot inject the fault ${step.nemesis}:${step.variant}`);
      lines.push(...(own ?? []));
    }
    // The offending command counts as a write: it got an internal error in the run, but a correct store may accept it.
    const mayWrite = step.type === 'command' && (step.keepsDump === undefined || step.isOffending === true);
    hasWritten = step.type !== 'dump' && (hasWritten || mayWrite);
  }
  return { lines, doubts };
}

/**
 * Returns the nodes' start commands, files and images as one text, to search for a name such as `valkey`. Empty if
 * unknown.
 */
export const describeSoftware = ({ starts = [] }: Pick<CommandFailure, 'starts'>): string =>
  starts.map((start) => JSON.stringify(start)).join('\n');

function findDoubt<Command>(failure: CommandFailure<Command>, store: ScriptedStore<Command>): string | undefined {
  const { object, hasCrashed, rule } = failure;
  const isChecked = object !== undefined || hasCrashed || (rule !== undefined && store.rules.includes(rule));
  if (!isChecked) return 'it does not check for this kind of failure, so read its output';
  const software = describeSoftware(failure);
  const isOther = software !== '' && store.software?.test(software) === false;
  return isOther ? 'the original run seems to have tested another server' : store.doubt;
}

export function writeJudgingScript<Command>(failure: CommandFailure<Command>, store: ScriptedStore<Command>): string {
  const { nodes, hasCrashed, rule } = failure;
  const awaitsReply = rule === 'unanswered' && store.rules.includes(rule);
  const { lines, doubts } = formatSteps(failure.steps, store, awaitsReply);
  const [doubt = findDoubt(failure, store)] = doubts;
  return [
    '#!/bin/sh',
    '# Exits with 1 if the bug shows, with 0 if it does not, and with 125 if it cannot tell, as "git bisect run" expects.',
    '# It works in a temporary folder. The steps are at the end, and run one after another, without their timing.',
    '# WAIT is how many seconds to wait for a node.',
    `nodes='${nodes.join(' ')}' first=${nodes[0] ?? ''} WAIT=\${WAIT:-30} PORT=\${PORT:-7700}`,
    readScript('preamble.sh'),
    '',
    store.definitions,
    '',
    readScript('steps.sh'),
    ...(awaitsReply ? [readScript('answered.sh')] : []),
    '',
    ...(nodes.length === 0 ? [] : ['start $nodes', ...store.setup, 'compare']),
    ...(hasCrashed ? ['on_exit=found'] : []),
    '',
    '# The steps:',
    ...lines,
    '',
    ...(store.lastCheck === undefined ? [] : [store.lastCheck]),
    hasCrashed ? readScript('await-crash.sh') : 'check_running',
    doubt === undefined ? readScript('pass.sh') : `undecided ${quoteText(`${doubt}.`)}`,
  ].join('\n');
}
