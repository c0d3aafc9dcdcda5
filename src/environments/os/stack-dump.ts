/** Makes the processes of a node print the stacks of their threads. Needs /proc, so it does nothing outside Linux. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { ignoreErrors } from '../../core/errors.ts';

export interface StackSource {
  /** The node's processes, parents first. harness must have started all of them. */
  readonly pids: readonly number[];
  send(pid: number, signal: number): void;
  /** Lets the processes run for `readIntervalMs`, and returns their output since the last call. */
  read(): string | Promise<string>;
}

export const readIntervalMs = 10;
const maxReads = 1000;
/** The JVM keeps running after its dump, in which this line follows the last thread. */
const jvmDumpEnd = /^JNI global ref/m;

/** Returns the output of the processes, or '' if none can print stacks. Go and Python exit afterward. */
export async function dumpStacks(source: StackSource): Promise<string> {
  let dumps = '';
  // Children come first, because the exit of a wrapper ends the node.
  for (const pid of source.pids.toReversed()) {
    const signal = ignoreErrors(() => findStackSignal(pid));
    if (signal === null || !disableCoreDump(pid)) continue;
    await source.read();
    source.send(pid, signal);
    let dump = '';
    for (let reads = 0; reads < maxReads && existsSync(`/proc/${pid}/exe`) && !jvmDumpEnd.test(dump); reads++)
      dump += await source.read();
    dumps += dump + (await source.read());
  }
  return dumps;
}

const readProc = (pid: number, name: string): string => readFileSync(`/proc/${pid}/${name}`, 'utf8');

/** Identifies the runtime by the process's code. It must also handle the signal, which Python does only on request. */
function findStackSignal(pid: number): number | null {
  const { SIGABRT, SIGQUIT } = constants.signals;
  const handled = BigInt(`0x${/^SigCgt:\s*(\w+)/m.exec(readProc(pid, 'status'))?.[1]}`);
  const handles = (signal: number): boolean => ((handled >> BigInt(signal - 1)) & 1n) === 1n;
  const libraries = readProc(pid, 'maps');
  if (libraries.includes('/libjvm.so')) return handles(SIGQUIT) ? SIGQUIT : null;
  if (!handles(SIGABRT)) return null;
  const executable = readFileSync(`/proc/${pid}/exe`);
  // Go treats SIGABRT like SIGQUIT, which many servers use for a graceful shutdown instead.
  const isGo = executable.includes('\u00FF Go buildinf:', 0, 'latin1');
  const isPython = executable.includes('Py_BytesMain') || executable.includes('PYTHONFAULTHANDLER');
  return isGo || isPython ? SIGABRT : null;
}

/** Returns whether it succeeded. A limit of one byte also stops a core that Linux would pipe to a crash reporter. */
function disableCoreDump(pid: number): boolean {
  spawnSync('prlimit', ['--pid', String(pid), '--core=1:'], { timeout: 10_000 });
  return /^Max core file size +[01] /m.test(ignoreErrors(() => readProc(pid, 'limits')) ?? '');
}

/** Makes Python print its stacks on SIGABRT. */
export const stackVariables = { PYTHONFAULTHANDLER: '1' } as const;
