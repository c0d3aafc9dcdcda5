import { expect, it } from 'vitest';
import { upgradeSweepCommand } from './aliases.ts';

it.each([
  ['harness explore --bin ./set --sweep --seed 1 --no-liveness', 'harness sweep disk --bin ./set --seed 1'],
  [
    "npx harness explore --sweep --nemesis packets --site 'a --sweep b' --shard 1/2",
    "npx harness sweep network --site 'a --sweep b' --shard 1/2",
  ],
  ['harness explore --bin ./set --bin-arg=-x --sweep', 'harness sweep disk --bin ./set --bin-arg=-x'],
  ['harness explore --set a="$HARNESS_A"\',b=c d\' --sweep', 'harness sweep disk --set a="$HARNESS_A"\',b=c d\''],
  ['harness explore --bin ./set --bin-arg=--sweep', 'harness explore --bin ./set --bin-arg=--sweep'],
])('the stored command %s is shown as %s', (stored, shown) => {
  expect(upgradeSweepCommand(stored)).toBe(shown);
});
