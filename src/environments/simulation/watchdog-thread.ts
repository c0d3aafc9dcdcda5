/**
 * The watchdog's thread (see `watchdog.ts`). At each tick it sets a flag, which the watched thread clears between
 * events. If the flag stays set, the watchdog uses the inspector to run a check in the watched thread, and terminates
 * the current task if the check requests that.
 */
import { Session } from 'node:inspector';
import { workerData } from 'node:worker_threads';
import { inspectThread } from '../os/inspect-thread.ts';
import type { WatchdogSettings } from './watchdog.ts';

const { flags, tickMs, threadId, check } = workerData as WatchdogSettings;

/** Waits for the next tick. Returns true if a task is running and has not cleared the flag since the previous tick. */
async function isStuckAfterTick(): Promise<boolean> {
  await new Promise((resume) => setTimeout(resume, tickMs));
  return Atomics.exchange(flags.tick, 0, 1) === 1 && Atomics.load(flags.busy, 0) === 1;
}

async function examine(): Promise<void> {
  const session = new Session();
  // Keep this thread alive with a timer, because waiting for the inspector's reply does not.
  const keepAlive = setInterval(() => {}, 60_000);
  const send = await inspectThread(session, threadId);
  do {
    const reply = (await send('Runtime.evaluate', { expression: check })) as
      | { result?: { value?: unknown } }
      | undefined;
    if (reply?.result?.value === true) await send('Runtime.terminateExecution');
  } while (await isStuckAfterTick());
  session.disconnect();
  clearInterval(keepAlive);
}

for (;;) if (await isStuckAfterTick()) await examine();
