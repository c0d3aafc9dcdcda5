/** The contract of node logs, which look the same in every environment. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { NodeId } from '../../src/core/ids.ts';
import { nodeNames } from '../../src/core/ids.ts';
import { logReader } from '../../src/core/logs/log-lines.ts';
import type { Environment } from '../../src/environments/environment.ts';
import { clusterFixture } from './test-cluster.ts';

const [n1] = nodeNames(1) as [NodeId];

export function logContract(name: string, environment: () => Environment): void {
  const { deploy, run } = clusterFixture(environment);
  let directory = '';
  beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'logs-'))));
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  test(`a node log in the ${name} environment records restarts, roles and the protocol's own events`, async () => {
    const cluster = await deploy({ directory });
    await run(cluster, async (driver) => {
      const pause = await driver.inject({ kind: 'pause', nodes: [n1] });
      await driver.heal(pause.id);
      const kill = await driver.inject({ kind: 'kill', nodes: [n1] });
      await driver.heal(kill.id);
      await driver.request(n1, { type: 'enter', key: 'k', value: 7 });
    });
    await cluster[Symbol.asyncDispose]();
    const lines = readFileSync(join(directory, 'n1/node.log'), 'utf8').trimEnd().split('\n').map(logReader(n1, 0));
    expect(lines.map(({ text }) => text.replace(/, process \d+/, ''))).toEqual([
      'incarnation 1 of ledger',
      '0 records survived',
      '[ledger]',
      'ready',
      'was paused',
      'was resumed',
      'was killed',
      '[down]',
      'incarnation 2 of ledger',
      '0 records survived',
      '[ledger]',
      'ready',
      'enters k',
      'was killed with its cluster',
      '[down]',
    ]);
    const times = lines.map(({ at }) => at);
    expect(times).toEqual(times.toSorted((one, other) => one - other));
    expect(times[0]).toBeGreaterThanOrEqual(0);
    expect(times.at(-1)).toBeLessThanOrEqual(cluster.world.now());
  });
}
