/** Calls the user's fault script, which is described in docs/guides/running-clusters.md. */
import { constants, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { execa } from 'execa';
import { ignoreErrors, UsageError, HarnessError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import type { FaultKind } from '../faults.ts';
import { canAccess } from '../os/file-access.ts';
import { Janitor } from '../janitor/janitor.ts';

export type ScriptedKind = Extract<FaultKind, 'kill' | 'pause' | 'partition'>;

export const scriptedKinds: readonly ScriptedKind[] = ['kill', 'pause', 'partition'];

/**
 * The timeout for one call. It is shorter than the deadline of a fault, so that the failed call can still be reported.
 */
const callTimeoutMs = 15_000;

/** How long to wait for the output to close after the script has exited. */
const outputTimeoutMs = 2_000;

export interface CallResult {
  readonly ok: boolean;
  /** The script's complete output, joined into one line. */
  readonly output: string;
  /** How the call ended. Completes the sentence "faults.sh begin kill 10.0.0.1:8080 ...". */
  readonly how: string;
}

export class FaultScript {
  /** The path as the user wrote it. */
  readonly name: string;
  readonly path: string;

  /** Throws a UsageError if the file cannot be run. */
  constructor(name: string) {
    this.name = name;
    this.path = resolve(name);
    const stat = statSync(this.path, { throwIfNoEntry: false });
    if (stat?.isFile() !== true)
      throw new UsageError(
        `The fault script ${name} does not exist. Copy one from examples/faults, or correct --fault-script.`,
      );
    if (!canAccess(this.path, constants.X_OK))
      throw new UsageError(`The fault script ${name} is not executable. Run: chmod +x ${name}`);
  }

  /** Calls the script with `list` and returns the fault kinds that it prints. */
  async kinds(): Promise<readonly ScriptedKind[]> {
    const { ok, output, how } = await this.call(['list']);
    if (!ok)
      throw new UsageError(
        `"${this.name} list" ${how}. It must print the faults that it supports, for example: kill pause.`,
      );
    const args = output.split(/[\s,;]+/).filter((word) => word !== '');
    const unknownKind = args.find((word) => !(scriptedKinds as readonly string[]).includes(word));
    if (unknownKind !== undefined)
      throw unknownName(`fault in the output of "${this.name} list"`, unknownKind, scriptedKinds);
    if (args.length > 0) return scriptedKinds.filter((kind) => args.includes(kind));
    throw new UsageError(
      `"${this.name} list" printed nothing. It must print the faults that it supports, for example: kill pause.`,
    );
  }

  /** Runs the script with these arguments. `onStart` receives its pid. */
  async call(args: readonly string[], onStart?: (pid: number) => void): Promise<CallResult> {
    // Use a separate process group, so that Ctrl-C in a terminal does not interrupt the script halfway.
    const child = execa(this.path, args, {
      stdin: 'ignore',
      all: true,
      detached: true,
      cleanup: false,
      reject: false,
    });
    if (child.pid !== undefined) onStart?.(child.pid);
    let problem: string | null = null;
    const giveUp = (why: string): void => {
      problem = why;
      killGroup(child.pid);
    };
    const timers = [setTimeout(() => giveUp(`timed out after ${callTimeoutMs / 1000} s`), callTimeoutMs)];
    // The error for a script whose background program has inherited its output. Waiting longer would not help, and
    // closing the output would kill that program at its next write.
    const held = 'started a program that keeps its output open. Redirect it: >/dev/null 2>&1 </dev/null &';
    child.nodeChildProcess.once('exit', () => timers.push(setTimeout(() => giveUp(held), outputTimeoutMs)));
    const { exitCode, signal, all, shortMessage } = await child;
    for (const timer of timers) clearTimeout(timer);
    const output = all.trim().replaceAll(/\s*\n\s*/g, '; ');
    const printed = output === '' ? ' and printed nothing' : `: ${output}`;
    if (problem !== null) return { ok: false, output, how: problem };
    if (exitCode === 0) return { ok: true, output, how: 'succeeded' };
    if (exitCode === undefined && signal === undefined)
      return { ok: false, output, how: `cannot be run: ${shortMessage}` };
    return { ok: false, output, how: `failed with ${signal ?? `exit code ${exitCode}`}${printed}` };
  }
}

function killGroup(pid: number | undefined): void {
  if (pid === undefined) return;
  // The process group may have exited already.
  ignoreErrors(() => process.kill(-pid, 'SIGKILL'));
}

/**
 * Injects and heals faults through the fault script. Each injected fault is registered with a janitor process, which
 * heals the fault if the harness dies.
 */
export class ScriptedFaults {
  readonly #script: FaultScript;
  readonly #janitor: Janitor = new Janitor();

  constructor(script: FaultScript) {
    this.#script = script;
  }

  /**
   * Resolves to the script's output, which is the evidence of the fault. Rejects if the script fails or prints nothing.
   * For a partition, `peers` lists all nodes to cut off and replaces the list of any earlier call.
   */
  async inject(kind: ScriptedKind, node: string, peers: readonly string[]): Promise<string> {
    const args = ['begin', kind, node, ...peers];
    // Register before the call, because the harness may die after the script has injected the fault.
    this.#register(kind, node, null);
    const called = await this.#script.call(args, (pid) => this.#register(kind, node, pid));
    const output = this.#requireSuccess(args, called);
    if (output !== '') return output;
    throw new HarnessError(
      `"${this.#script.name} ${args.join(' ')}" printed nothing. It must print evidence that the fault took effect.`,
    );
  }

  /** Resolves to the output of the script, which may be empty. Rejects if the script fails. */
  async heal(kind: ScriptedKind, node: string): Promise<string> {
    const args = ['end', kind, node];
    const output = this.#requireSuccess(args, await this.#script.call(args));
    this.#janitor.forget(faultKey(kind, node));
    return output;
  }

  /** Stops the janitor. Before it exits, the janitor tries again to heal any remaining fault. */
  async close(): Promise<void> {
    await this.#janitor.close();
  }

  #register(kind: ScriptedKind, node: string, pid: number | null): void {
    this.#janitor.register(faultKey(kind, node), {
      kind: 'fault',
      script: this.#script.path,
      args: ['end', kind, node],
      pid,
    });
  }

  #requireSuccess(args: readonly string[], { ok, output, how }: CallResult): string {
    if (ok) return output;
    throw new HarnessError(`"${this.#script.name} ${args.join(' ')}" ${how}`);
  }
}

const faultKey = (kind: ScriptedKind, node: string): string => `${kind} ${node}`;
