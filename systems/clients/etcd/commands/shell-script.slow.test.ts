import { rmSync } from 'node:fs';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { CommandStep } from '../../../../src/core/command-steps.ts';
import { races } from './races.ts';
import type { EtcdCommand } from './requests.ts';
import { writeScript } from './shell-script.ts';

/** The members need four fixed ports, so these lie below the range from which the kernel picks free ones. */
const env = { PORT: String(20_000 + (process.pid % 50) * 200) };

const put = { type: 'command', command: { type: 'kv/put', body: { key: 'k', value: 'v' } }, node: 'n1' } as const;
const dump = { type: 'dump' } as const;
const restart = (['inject', 'heal'] as const).map((type) => ({
  type,
  nemesis: 'stop',
  variant: 'all',
  nodes: ['n1', 'n2'],
}));

test.each<[string, readonly CommandStep<EtcdCommand>[], number, RegExp]>([
  ['data that survives a restart', [put, dump, ...restart, dump], 0, /does not show/],
  [
    'a change by a command that must change nothing',
    [{ ...put, keepsDump: 'neutral' }, dump],
    1,
    /"aw==".*has changed/s,
  ],
])('the script judges %s', async (_, steps, code, output) => {
  const script = writeScript({ nodes: ['n1', 'n2'], options: {}, object: 'k', hasCrashed: false, steps });
  const { exitCode, stdout } = await execa('sh', ['-c', script], { env, reject: false });
  rmSync(/The logs are in (\S+)\.$/.exec(stdout)![1]!, { recursive: true });
  expect([exitCode, stdout]).toEqual([code, expect.stringMatching(output)]);
});

test.each([
  ['passes a correct store', 'k0', 0],
  // The version of this key rises with each run, which stands in for a server with a race.
  ['finds a result that no serial run gives', 'reset', 1],
])("a race's script %s", async (_, key, code) => {
  const compare = [{ key: 'k0', target: 2, result: 0, mod_revision: '<revision+1>' }];
  const swap = { type: 'kv/txn', body: { compare, success: [{ request_put: { key: 'k0', value: 'w' } }] } } as const;
  const race = {
    setup: [{ type: 'kv/put', body: { key: 'k0', value: 'v' } }] as const,
    sessions: [[swap], [{ type: 'kv/range', body: { key } }]] as const,
  };
  const orders = [
    [0, 1],
    [1, 0],
  ];
  const result = { replies: [], spans: [] };
  const script = races.script!({
    nodes: ['n1', 'n2', 'n3'],
    options: {},
    race,
    orders,
    objects: [],
    model: 'linearizable',
    result,
  });
  const { exitCode, stdout } = await execa('sh', ['-c', script], {
    env: { ...env, RUNS: '20' },
    reject: false,
  });
  rmSync(/The logs are in (\S+)\.$/.exec(stdout)![1]!, { recursive: true });
  expect(exitCode).toBe(code);
});
