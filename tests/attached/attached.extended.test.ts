/** End-to-end tests against a cluster that is already running. */
import { readFileSync, writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { program } from '../integration/temp-project.ts';
import { RunningStore } from './running-store.ts';

let running: RunningStore;
beforeEach(async () => {
  running = await RunningStore.start();
});
afterEach(() => running[Symbol.asyncDispose]());

const testArgs = (...more: readonly string[]): readonly string[] => [
  'test',
  '--system',
  './store.mjs',
  '--nodes',
  running.nodes,
  '--seed',
  '1',
  ...more,
];

test('a correct store passes under kills and pauses, and all faults are healed at the end', async () => {
  const { code, out } = await running.place.harness(
    ...testArgs('--fault-script', './faults.sh', '--nemesis', 'all', '--time-limit', '8', '--nemesis-interval', '1'),
    '--verbose',
  );
  expect(out).toContain('kill, pause. Skipped: clock');
  expect(out).toMatch(
    /faults +(\d+) injected, (?:all )?confirmed and healed: kill (?:once|\d+ times), pause (?:once|\d+ times)/,
  );
  // On a busy machine, the store measures as slow, and the command repeats those times.
  expect(out).toMatch(
    /repeat .* --nodes 127\.0\.0\.1:\d+,\S+ --fault-script \.\/faults\.sh (--timing \S+ )?--seed 1$/m,
  );
  expect({ code, states: running.states().includes('T') }).toEqual({ code: 0, states: false });
  const calls = readFileSync(running.place.path('calls'), 'utf8').trim().split('\n');
  expect(calls.filter((call) => call.startsWith('begin'))).toHaveLength(calls.length / 2);
});

test('a cluster that never becomes ready is not a failure of the harness', async () => {
  const path = running.place.path('store.mjs');
  writeFileSync(path, readFileSync(path, 'utf8').replace('claim:', 'startWithin: 1, ready: async () => false, claim:'));
  expect(await running.place.harness(...testArgs())).toMatchObject({
    code: 254,
    err: expect.stringMatching(/^n\d \(127\S+\) is not ready after 1 s: .*Check the node/m),
  });
});

test('a failing script makes the run inconclusive, and its output is shown', async () => {
  running.script(
    'broken.sh',
    '#!/bin/sh\n[ $1 = list ] && echo kill && exit\n[ $1 = end ] || { echo no key for $3; exit 5; }\n',
  );
  const { code, out } = await running.place.harness(
    ...testArgs(
      '--fault-script',
      './broken.sh',
      '--nemesis',
      'kill:one',
      '--time-limit',
      '3',
      '--nemesis-interval',
      '0.5',
    ),
  );
  expect(out).toMatch(/broken\.sh begin kill (127\S+)".* 5: no key for \1/);
  expect(code).toBe(2);
});

test('a pause is not confirmed if the script has no effect', async () => {
  running.script('idle.sh', '#!/bin/sh\necho pause\n');
  const { code, out } = await running.place.harness(
    ...testArgs(
      '--fault-script',
      './idle.sh',
      '--nemesis',
      'pause:one',
      '--time-limit',
      '3',
      '--nemesis-interval',
      '0.5',
    ),
  );
  expect(out).toMatch(/still responds.*output: pause/);
  expect(code).toBe(2);
});

test('faults are healed even if harness is killed', async () => {
  // The pause starts early and lasts long, so that it is still active when the harness is killed.
  const pause = { fault: { kind: 'pause', nodes: ['n1'] }, begunAt: 0.5e9, endAt: 600e9 };
  writeFileSync(running.place.path('pause.json'), JSON.stringify({ timesFrom: 'main-phase', faults: [pause] }));
  const args = testArgs('--fault-script', './faults.sh', '--schedule', 'pause.json');
  const harness = execa(process.execPath, [program, ...args], { cwd: running.place.folder, reject: false });
  await expect.poll(() => running.states().includes('T')).toBe(true);
  harness.kill('SIGKILL');
  await harness;
  await expect.poll(() => running.states().includes('T')).toBe(false);
});
