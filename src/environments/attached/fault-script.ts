/** Calls the user's fault script, which is described in docs/running-clusters.md. */
import { accessSync, constants, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { execa } from 'execa';
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import type { FaultKind } from '../faults.ts';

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
  /** Completes the sentence "faults.sh begin kill 10.0.0.1:8080 ...". */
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
    try {
      accessSync(this.path, constants.X_OK);
    } catch {
      throw new UsageError(`The fault script ${name} is not executable. Run: chmod +x ${name}`);
    }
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
    // Waiting longer would not help, and closing the output would kill the background program at its next write.
    const held = 'started a program that keeps its output open. Redirect it: >/dev/null 2>&1 </dev/null &';
    child.once('exit', () => timers.push(setTimeout(() => giveUp(held), outputTimeoutMs)));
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
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // The process group has already exited.
  }
}
