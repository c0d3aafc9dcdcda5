/** Measures the generator, the clients and the file journal against nodes that reply instantly. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nemeses } from '../nemeses/index.ts';
import type { NodeId } from '../src/core/ids.ts';
import type { Cluster } from '../src/environments/environment.ts';
import { drive } from '../src/run/drive/driver.ts';
import { expand } from '../src/run/plan/expand.ts';
import type { Test } from '../src/run/plan/plan.ts';
import { Journal, fileSink } from '../src/run/history/journal.ts';
import type { System } from '../src/protocol/system.ts';
import { workloads } from '../workloads/index.ts';
import { type Figure, measure } from './figure.ts';
import { InstantCluster, instantStore, instantStoreCluster, instantSystem } from './instant-cluster.ts';

const secondsOfLoad = 5;

export const driverFigure = (): Promise<Figure> =>
  measureSystem('driver', instantSystem, async (nodes) => new InstantCluster(nodes));

export const clientFigure = (): Promise<Figure> => measureSystem('client', instantStore, instantStoreCluster);

async function measureSystem(
  name: string,
  system: System,
  deploy: (nodes: readonly NodeId[]) => Promise<Cluster>,
): Promise<Figure> {
  const catalogue = { systems: { instant: system }, workloads, nemeses };
  const request = { system: 'instant', workload: 'register', seed: 1, timeLimit: secondsOfLoad };
  const { plan, ...names } = expand(request, { name: 'local', reason: '', faults: new Set() }, catalogue);
  const test: Test = { plan: { ...plan, rate: Infinity }, ...names };
  const folder = mkdtempSync(join(tmpdir(), 'harness-bench-'));
  try {
    await using cluster = await deploy(plan.nodes);
    using journal = new Journal(
      fileSink(join(folder, 'history.jsonl'), { path: folder, alternative: 'set TMPDIR to another folder' }),
    );
    return await measure(name, 'operations', async () => {
      await drive({ test, cluster, journal, signal: new AbortController().signal });
      return journal.events.filter(({ type }) => type === 'ok').length;
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}
