/** No workload writes a secret to the console or to a file. */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, vi } from 'vitest';
import { workloads } from '../../workloads/index.ts';
import { ApiProject } from '../integration/api-project.ts';

const secret = 'marked-0123456789-secret';
const store = readFileSync(new URL('../fixtures/leaky-store.mjs.txt', import.meta.url), 'utf8');

beforeAll(() => void vi.stubEnv('HARNESS_PASSWORD', secret));

// No store's client has the transactions that txn-bank needs.
it.concurrent.each(Object.keys(workloads).filter((name) => name !== 'txn-bank'))(
  'the workload %s',
  async (workload) => {
    using project = new ApiProject({ 'store.mjs': store });
    const flags = `test --system ./store.mjs --workload ${workload} --env local --nemesis none --seed 1`;
    const sizes: Record<string, string> = {
      commands: '--set burst=300,rounds=5,deadline=0',
      races: '--set deadline=0',
    };
    const limits = `--recovery-time 1 ${sizes[workload] ?? '--time-limit 1'}`;
    const deadline = ['jobs', 'invariants'].includes(workload) ? ' --set deadline=1' : '';
    const { out, err } = await project.harness(...`${flags} ${limits}${deadline}`.split(' '));
    const files = readdirSync(project.path('store'), { recursive: true, withFileTypes: true }).filter((one) =>
      one.isFile(),
    );
    const texts = Object.fromEntries(
      files.map(({ parentPath, name }) => [name, readFileSync(join(parentPath, name), 'utf8')]),
    );
    expect(texts['history.jsonl']).toContain('[redacted]');
    expect(texts['server.conf']).toBe(`password ${'*'.repeat(secret.length)}`);
    const leaking = Object.entries({ ...texts, out, err }).filter(([, text]) => text.includes(secret.slice(0, 8)));
    expect(leaking.map(([name]) => name)).toEqual([]);
  },
);
