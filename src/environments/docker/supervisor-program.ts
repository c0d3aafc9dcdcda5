/**
 * Cleans up after harness, which it outlives for a moment. When the pipe from harness is closed, even by a crash, it
 * removes the containers (including paused ones), networks and volumes of its runs and the temporary files, and exits.
 */
import { rmSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { ignoreTerminationSignals } from '../real/termination-signals.ts';
import type { EnginePlace } from './engine-place.ts';

type Message =
  /** `place`: the engine of the run, because a new search might find another one. */
  | { readonly kind: 'run'; readonly run: string; readonly place: EnginePlace }
  | { readonly kind: 'gone'; readonly run: string }
  /** A file or folder to remove at the end. */
  | { readonly kind: 'remove'; readonly path: string };

ignoreTerminationSignals();

const runs = new Map<string, EnginePlace>();
const paths: string[] = [];

for await (const line of createInterface({ input: process.stdin })) {
  const message = JSON.parse(line) as Message;
  if (message.kind === 'remove') paths.push(message.path);
  else if (message.kind === 'run') runs.set(message.run, message.place);
  else runs.delete(message.run);
}

for (const path of paths) rmSync(path, { recursive: true, force: true });
await Promise.all([...runs].map(([run, place]) => remove(run, place)));

async function remove(run: string, place: EnginePlace): Promise<void> {
  // Only now: loading them costs half a second of processor, just while a cluster starts.
  const { probeEngine } = await import('./engine.ts');
  const { removeRun } = await import('./leftovers.ts');
  const engine = await probeEngine({ places: [place] });
  if (!engine.available) return;
  // What the engine was just making when the harness died comes to light a little later.
  for (let round = 0; round < 4; round++) {
    await removeRun(engine.docker, run).catch(() => null);
    await sleep(500);
  }
}
