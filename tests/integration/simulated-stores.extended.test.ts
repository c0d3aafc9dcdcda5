/** Checks that stores repeat under all faults. Set STORE_SEEDS to change the number of seeds. */
import { mkdtempSync, rmSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { findServerLimitation } from '../../src/runtimes/server/server-support.ts';
import { doctor, otherProject, projectWith, replaceText, simulate } from './simulated-stores.ts';

const limitation = findServerLimitation();
beforeEach(({ skip }) => skip(limitation !== null, limitation ?? ''));

const seeds = Array.from({ length: Number(process.env['STORE_SEEDS'] ?? 20) }, (_, index) => index + 1);

describe.each(['etcd', 'redis', 'nats', 'Node', 'Python'] as const)('%s', (store) => {
  it.each(seeds)('repeats seed %d byte for byte from another folder and environment', async (seed) => {
    using one = await projectWith(store);
    using other = await projectWith(store, otherProject());
    const flags = `--nemesis all --node-count 3 --rate 25 --time-limit 10 --seed ${seed}`;
    const [second, first] = await Promise.all([simulate(other, flags, 'harness'), simulate(one, flags)]);
    expect(second.repeatable).toEqual(first.repeatable);
    // Two runs that the simulation has ended early would be equal too.
    expect(first.report.coverage.filter(({ name }) => name === 'whole run')).toMatchObject([{ met: true }]);
    expect(first.report.counts.ok).toBeGreaterThan(0);
    expect(first.report.faults.filter(({ proof }) => proof.held)).not.toEqual([]);
  });
});

it('doctor reports that a store repeats, with its version', async () => {
  using project = await projectWith('Python');
  expect(await doctor(project)).toMatchObject({ result: 'repeats', exitCode: 0, run: { version: '1.0.0' } });
});

it('doctor shows the first step that differs if a server keeps state between runs', async ({ onTestFinished }) => {
  // A server has its own /tmp.
  const shared = mkdtempSync('/var/tmp/harness-');
  onTestFinished(() => rmSync(shared, { recursive: true }));
  using project = await projectWith('Python');
  const count = `import os\nstarts = len(os.listdir("${shared}"))\nos.mkdir(f"${shared}/{starts}")\nprint("start", starts, flush=True)`;
  replaceText(project, 'store.py', '\nrecover()', `\n${count}\nrecover()`);
  const reason = expect.stringMatching(/first run: .* n1, output: start 0.*second run: .* n1, output: start [1-9]/s);
  expect(await doctor(project)).toMatchObject({ result: 'differs', exitCode: 2, reason });
});
