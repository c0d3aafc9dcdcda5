import { expect, test } from 'vitest';
import { recordOf } from '../report/testing/rows.ts';
import { upgradeCommand, upgradeFlags, upgradeTitle } from './names.ts';
import { upgradeRecord } from './record.ts';

test('a stored command gets the current names of flags, network keys and options', () => {
  const stored =
    'harness test --system quorum --workload counter --strikes 1 --shifts 4 --weather slow=0.1,slowest=80,echo=0.5,echoing=9 ' +
    "--liveness --promise sequential --set patience=300 --set workload.most=2 --store 'a --weather b' --test-count 3";
  expect(upgradeCommand(stored, { system: 'quorum', workload: 'counter' })).toBe(
    'harness test --system quorum --workload counter --fault-pattern churn,timeout=1,changes=4 --network slow=0.1,slow-max=80,replay=0.5,replay-max-age=9 ' +
      "--liveness --claim sequential --set timeout=300 --set workload.max-increment=2 --store 'a --weather b' --test-count 3",
  );
});

test.each([
  ['harness explore --bin ./set --sweep --seed 1 --no-liveness', 'harness sweep disk --bin ./set --seed 1'],
  [
    "npx harness explore --sweep --nemesis packets --site 'a --sweep b' --time-limit 2",
    "npx harness sweep network --site 'a --sweep b' --rare-message-wait 2",
  ],
  ['harness sweep disk --system etcd --time-limit 2', 'harness sweep disk --system etcd --extra-load-time 2'],
  ['harness explore --bin ./set --bin-arg=-x --sweep', 'harness sweep disk --bin ./set --bin-arg=-x'],
  ['harness explore --set a="$HARNESS_A"\',b=c d\' --sweep', 'harness sweep disk --set a="$HARNESS_A"\',b=c d\''],
  ['harness explore --bin ./set --bin-arg=--sweep', 'harness explore --bin ./set --bin-arg=--sweep'],
  ['harness explore --system raft --strikes 1', 'harness explore --system raft --fault-pattern timeout=1'],
  ['harness matrix --systems raft --nemeses kill', 'harness matrix --system raft --nemesis kill'],
])('the stored command %s is shown as %s', (stored, shown) => {
  expect(upgradeCommand(stored, { system: 'mykv', workload: 'register' })).toBe(shown);
});

test('an option of another system keeps its name', () => {
  const stored = '--system mykv --set patience=300';
  expect(upgradeCommand(stored, { system: 'mykv', workload: 'register' })).toBe(stored);
});

test('the title of a cell gets the current option names', () => {
  expect(upgradeTitle('craq (beat=50, most=2) × kill,pause, counter')).toBe(
    'craq (heartbeat=50, max-increment=2) × kill,pause, counter',
  );
  expect(upgradeTitle('raft (hot-key-share=1) × no faults')).toBe('raft (hot-key-fraction=1) × no faults');
});

test('the stored flags of a matrix keep their plural names', () => {
  expect(upgradeFlags({ systems: 'raft', weather: 'loss=0.1' })).toEqual({ systems: 'raft', network: 'loss=0.1' });
});

test('stored flags that have become settings are added to those, and options get their current names', () => {
  const stored = {
    systems: 'raft,craq',
    set: ['beat=50'],
    weather: 'slowest=8',
    latency: '5',
    strikes: '1',
    shifts: '4',
  };
  expect(upgradeFlags(stored)).toEqual({
    systems: 'raft,craq',
    set: ['heartbeat=50'],
    network: 'slow-max=8,delay=5-5',
    'fault-pattern': 'timeout=1,changes=4',
  });
});

test('the stored flags of explore --sweep become those of harness sweep', () => {
  const stored = { sweep: true, nemesis: 'packets', system: 'shop', 'time-limit': '2', liveness: true };
  expect(upgradeFlags(stored)).toEqual({ sweep: 'network', system: 'shop', 'rare-message-wait': '2' });
});

test('the record of an earlier release names the same test as a new run', () => {
  const named = (network: string, set: string) => ({
    system: 'quorum',
    set,
    title: `quorum (${set}) × kill`,
    plan: `--system quorum ${network} --set ${set} --env sim`,
  });
  const stored = recordOf(1, [named('--weather slowest=80', 'patience=300')]);
  expect(upgradeRecord(stored).rows).toMatchObject([named('--network slow-max=80', 'timeout=300')]);
});
