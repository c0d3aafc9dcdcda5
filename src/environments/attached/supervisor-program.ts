/**
 * Ends the faults that harness has begun, if harness dies. It reads from a pipe which faults there are. When the pipe is
 * closed, even by a crash of harness, it calls the fault script for each that is left, and exits.
 */
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { ignoreTerminationSignals } from '../real/outlive.ts';
import { identify } from '../real/process-table.ts';
import { poll } from '../real/waiting.ts';

export type SupervisorMessage =
  | {
      readonly kind: 'begun';
      readonly name: string;
      readonly script: string;
      /** The arguments that end the fault. */
      readonly words: readonly string[];
      /** The call that begins the fault, which may still be running. */
      readonly pid: number | null;
    }
  | { readonly kind: 'ended'; readonly name: string };

type Begun = Extract<SupervisorMessage, { kind: 'begun' }>;

/** Milliseconds for one call, and for the end of a call that harness has left running. */
const timeoutMs = 60_000;

ignoreTerminationSignals();

const left = new Map<string, Begun>();
for await (const line of createInterface({ input: process.stdin })) {
  const message = JSON.parse(line) as SupervisorMessage;
  if (message.kind === 'begun') left.set(message.name, message);
  else left.delete(message.name);
}

// Nodes that do not run may not be able to restore their links.
const isCut = ({ words }: Begun): boolean => words[1] === 'partition';
await Promise.all([...left.values()].filter((begun) => !isCut(begun)).map(undo));
await Promise.all([...left.values()].filter(isCut).map(undo));

async function undo({ script, words, pid }: Begun): Promise<void> {
  if (pid !== null) await poll(timeoutMs, () => (identify(pid) === null ? true : null));
  await execa(script, words, { stdio: 'ignore', reject: false, timeout: timeoutMs });
}
