/** The thread that measures how long a store's client blocks another thread; see `client-watch.ts`. */
import { readFileSync, writeSync } from 'node:fs';
import { Session } from 'node:inspector';
import { setTimeout as sleep } from 'node:timers/promises';
import { workerData } from 'node:worker_threads';
import { ignoreErrors } from '../../core/errors.ts';
import { inspectThread } from '../os/inspect-thread.ts';
import { readProcStat } from '../os/proc-stat.ts';
import { BlockMeter, type ThreadSample, blockingError, sampleIntervalMs } from '../stores/blocking-client.ts';
import type { WatchSettings } from './client-watch.ts';
import { findDescendants, identify, killProcess } from './process-table.ts';

const { shared, threadId, task, end } = workerData as WatchSettings;

/** The positions of the fields that `readProcStat` returns. */
const fields = { state: 0, group: 2, userTime: 11, systemTime: 12 };

/** The unit of CPU times in /proc. */
const clockTickMs = 10;

function sample(): ThreadSample {
  const stat = task === null ? null : readProcStat(task);
  return {
    beats: Atomics.load(shared.beats, 0),
    isInClient: Atomics.load(shared.isInClient, 0) === 1,
    // Without /proc, a thread that waits for a CPU cannot be told from one that sleeps.
    isAsleep: stat === null || stat[fields.state] === 'S',
    cpuMs: stat === null ? 0 : clockTickMs * (Number(stat[fields.userTime]) + Number(stat[fields.systemTime])),
  };
}

/** Returns the limit once the client has blocked for that long. */
async function awaitBlock(limitOf: () => number): Promise<number> {
  const meter = new BlockMeter();
  for (;;) {
    await sleep(sampleIntervalMs);
    const blockedMs = meter.add(sample());
    const limitMs = limitOf();
    if (limitMs > 0 && blockedMs >= limitMs) return limitMs;
  }
}

const groupOf = (name: string): string | undefined => readProcStat(name)?.[fields.group];

/**
 * Kills the programs that the blocked thread may be waiting for, as in `execSync`. The nodes and the janitor have process
 * groups of their own, and are spared.
 */
function killChildren(): void {
  if (task?.startsWith(`${process.pid}/`) !== true) return;
  const children = (ignoreErrors(() => readFileSync(`/proc/${task}/children`, 'utf8')) ?? '').match(/\d+/g) ?? [];
  for (const pid of children.filter((one) => groupOf(one) === groupOf(task))) {
    const child = identify(Number(pid));
    if (child !== null) for (const one of [child, ...findDescendants(child)]) killProcess(one);
  }
}

const limitMs = await awaitBlock(() => Atomics.load(shared.limitMs, 0));

// The inspector interrupts JavaScript and `Atomics.wait`. During a native call, the request waits until the call returns.
const session = new Session();
// Waiting for the inspector does not keep this thread alive.
setInterval(() => {}, 60_000);
const send = await inspectThread(session, threadId);
const ending = send('Runtime.evaluate', { expression: `globalThis['${end}'](${limitMs})` });
// The main thread cannot exit while a session is connected. In a worker, the exit ends only the evaluation.
if (threadId === 0) session.disconnect();
else void ending.then(() => send('Runtime.terminateExecution'));
killChildren();

// The end of the watched thread also ends this one, unless the client is in a native call that never returns.
await awaitBlock(() => limitMs);
writeSync(2, `${blockingError(limitMs).message}\n`);
process.kill(process.pid, 'SIGKILL');
