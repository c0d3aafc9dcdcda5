import { expect, test } from 'vitest';
import { formatCommand, singleSeedCommand } from './work-flags.ts';

test('formatCommand repeats the flags and applies the overrides', () => {
  const asked = { system: 'raft', seeds: '20', set: ['reads=lease', 'note=a b'], liveness: true, 'keep-going': true };
  expect(formatCommand('explore', asked, { shard: '2/3' }).replace(/^.* explore/, 'explore')).toBe(
    "explore --system raft --seeds 20 --set reads=lease --set 'note=a b' --keep-going --shard 2/3",
  );
  expect(formatCommand('explore', { ...asked, liveness: false }, { set: undefined, seeds: 7 })).toMatch(
    / explore --system raft --seeds 7 --no-liveness --keep-going$/,
  );
});

test('the command that repeats one seed keeps --no-shrink', () => {
  const shrinking = singleSeedCommand({ system: 'raft' }, 3);
  expect(singleSeedCommand({ system: 'raft' }, 3, { shrink: false })).toBe(`${shrinking} --no-shrink`);
});
