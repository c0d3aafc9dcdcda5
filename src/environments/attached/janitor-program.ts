/**
 * The janitor that heals the active faults if the harness dies. It tracks them from messages on a pipe. When the
 * pipe closes, even because the harness crashed, it calls the fault script for each remaining fault and exits.
 */
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { ignoreTerminationSignals } from '../real/termination-signals.ts';
import { identify } from '../real/process-table.ts';
import { poll } from '../real/timeouts.ts';

export type JanitorMessage =
  | {
      readonly kind: 'injected';
      readonly name: string;
      readonly script: string;
      /** The script arguments that heal the fault. */
      readonly args: readonly string[];
      /** The pid of the call that injects the fault, which may still be running. */
      readonly pid: number | null;
    }
  | { readonly kind: 'healed'; readonly name: string };

type ActiveFault = Extract<JanitorMessage, { kind: 'injected' }>;

/** The timeout for one call, and for waiting on a call that the harness left running. */
const timeoutMs = 60_000;

ignoreTerminationSignals();

const left = new Map<string, ActiveFault>();
for await (const line of createInterface({ input: process.stdin })) {
  const message = JSON.parse(line) as JanitorMessage;
  if (message.kind === 'injected') left.set(message.name, message);
  else left.delete(message.name);
}

// Heal partitions last, because a node that is down or paused may be unable to restore its links.
const isCut = ({ args }: ActiveFault): boolean => args[1] === 'partition';
await Promise.all([...left.values()].filter((injected) => !isCut(injected)).map(undo));
await Promise.all([...left.values()].filter(isCut).map(undo));

async function undo({ script, args, pid }: ActiveFault): Promise<void> {
  if (pid !== null) await poll(timeoutMs, () => (identify(pid) === null ? true : null));
  await execa(script, args, { stdio: 'ignore', reject: false, timeout: timeoutMs });
}
