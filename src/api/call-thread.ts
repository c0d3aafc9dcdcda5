/**
 * Runs a command in a worker thread of its own (`src/api/thread/call-program.ts`). A thread has its own modules, heap,
 * timers, environment variables, output and handlers for uncaught errors. Concurrent calls therefore share no state,
 * and a test runner's sandbox and fake timers cannot affect a verdict. Ending the thread closes the sockets and timers
 * that a client library left open.
 */
import { createInterface } from 'node:readline';
import { finished } from 'node:stream/promises';
import { Worker, getEnvironmentData } from 'node:worker_threads';
import type { SweepKind } from '../campaigns/options.ts';
import { HarnessError, UnsupportedError, UsageError, messageOf } from '../core/errors.ts';
import { MachineError } from '../core/machine-error.ts';
import type { CallOptions } from './options.ts';
import { type Result, interruptedResult } from '../frontend/result.ts';

export interface CallRequest {
  readonly command: 'test' | 'explore' | `sweep ${SweepKind}` | 'replay' | 'check';
  readonly path: string | undefined;
  /** Set if the option `system` was a definition. `files` are the modules that may export it. */
  readonly definition: { readonly name: string; readonly files: readonly string[] } | undefined;
  readonly options: { readonly [name: string]: unknown };
}

const errorClasses = {
  usage: UsageError,
  unsupported: UnsupportedError,
  machine: MachineError,
  internal: HarnessError,
};

export type CallReply =
  | { readonly kind: 'result'; readonly result: Result }
  | { readonly kind: 'usage' | 'unsupported' | 'machine'; readonly message: string }
  | { readonly kind: 'internal'; readonly message: string; readonly stack: string };

/**
 * How long a thread may take to end after an abort. It is then terminated, and the janitor removes its nodes. A check
 * has no nodes to stop, and may be too busy to notice the abort.
 */
const abortGraceMs = (command: CallRequest['command']): number => (command === 'check' ? 1_000 : 120_000);

/** The key of the environment data that marks the thread of a call, and the threads that it starts. */
export const insideCall = 'harness-ts call';

export async function runInThread(
  request: CallRequest,
  log: CallOptions['log'],
  signal: AbortSignal | undefined,
): Promise<Result> {
  // Such a call would load the same file again, and start threads without end.
  if (getEnvironmentData(insideCall) === true)
    throw new UsageError(`A file that harness loads must not call ${request.command}. Move the call to a test file.`);
  const worker = new Worker(new URL('../../program/call-program.js', import.meta.url), {
    workerData: request,
    // Do not inherit the loaders and conditions of a test runner.
    execArgv: [],
    // Jest replaces process.env with a copy, whose changes a thread would not inherit.
    env: process.env,
    stdout: true,
    stderr: true,
  });
  const state: { reply?: CallReply; deadline?: AbortSignal; errors: unknown[] } = { errors: [] };
  const terminate = (): void => void worker.terminate();
  const abort = (): void => {
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a worker thread has no origin
    worker.postMessage('abort');
    // Unlike setTimeout, this timer is not replaced by fake timers.
    state.deadline ??= AbortSignal.timeout(abortGraceMs(request.command));
    state.deadline.addEventListener('abort', terminate);
  };
  for (const input of [worker.stdout, worker.stderr])
    createInterface({ input }).on('line', (line) => {
      try {
        if (state.errors.length === 0) log?.(line);
      } catch (error) {
        state.errors.push(error);
        abort();
      }
    });
  worker.on('message', (reply: CallReply) => (state.reply ??= reply));
  worker.on('error', (cause) =>
    state.errors.push(new HarnessError(`The harness itself failed: ${messageOf(cause)}`, { cause })),
  );
  signal?.addEventListener('abort', abort);
  const exited = new Promise<number>((resolve) => worker.once('exit', resolve));
  const [code] = await Promise.all([exited, finished(worker.stdout), finished(worker.stderr)]);
  signal?.removeEventListener('abort', abort);
  state.deadline?.removeEventListener('abort', terminate);
  if (state.errors.length > 0) throw state.errors[0];
  if (state.reply !== undefined) return unwrap(state.reply);
  if (signal?.aborted === true) return interruptedResult();
  throw new HarnessError(
    `${request.command} ended with code ${code} before it had a result. Check whether your definition calls process.exit, or awaits a promise that never settles.`,
  );
}

function unwrap(reply: CallReply): Result {
  if (reply.kind === 'result') return reply.result;
  throw new errorClasses[reply.kind](reply.message, reply.kind === 'internal' ? { cause: reply.stack } : {});
}
