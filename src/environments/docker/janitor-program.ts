/**
 * Cleans up after the harness exits. When the pipe from the harness closes, even through a crash, this program removes
 * the temporary files and the containers (including paused ones), networks and volumes of its runs, and then exits.
 */
import { rmSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { ignoreTerminationSignals } from '../real/termination-signals.ts';
import type { EngineLocation } from './engine-location.ts';

type Message =
  /** Includes the run's engine, because searching again might find a different one. */
  | { readonly kind: 'run'; readonly run: string; readonly location: EngineLocation }
  | { readonly kind: 'gone'; readonly run: string }
  /** A file or folder to remove at the end. */
  | { readonly kind: 'remove'; readonly path: string };

ignoreTerminationSignals();

const runs = new Map<string, EngineLocation>();
const paths: string[] = [];

for await (const line of createInterface({ input: process.stdin })) {
  const message = JSON.parse(line) as Message;
  if (message.kind === 'remove') paths.push(message.path);
  else if (message.kind === 'run') runs.set(message.run, message.location);
  else runs.delete(message.run);
}

for (const path of paths) rmSync(path, { recursive: true, force: true });
await Promise.all([...runs].map(([run, location]) => remove(run, location)));

async function remove(run: string, location: EngineLocation): Promise<void> {
  // Import lazily: loading these modules takes half a second of CPU time, which would slow down the cluster's start.
  const { probeEngine } = await import('./engine.ts');
  const { removeRun } = await import('./leftovers.ts');
  const engine = await probeEngine({ locations: [location] });
  if (!engine.available) return;
  // Resources that the engine was still creating when the harness died appear a little later.
  for (let round = 0; round < 4; round++) {
    await removeRun(engine.docker, run).catch(() => null);
    await sleep(500);
  }
}
