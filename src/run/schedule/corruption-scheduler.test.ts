import { expect, it } from 'vitest';
import { instant, seconds } from '../../core/time.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';
import { nemesis, nodes, run } from './testing/schedule-run.ts';

const last = nodes.slice(-1);
const disk: Nemesis = {
  name: 'disk',
  summary: '',
  needs: ['corrupt'],
  variants: [
    {
      name: 'corrupt',
      kind: 'corrupt',
      summary: '',
      minimumNodes: 3,
      plan: () => ({ fault: { kind: 'corrupt', nodes: last, damage: 'flip', draw: 1 }, targets: 'n3', nodes: last }),
    },
  ],
};
const write = { f: 'write', key: 'a', result: 'write-ok', wroteAfter: instant(seconds(19)), at: seconds(20) } as const;

it.each([
  ['has happened', [write], ['kill', 'corrupt', 'pause']],
  ['has waited for a write without success', [], ['kill', 'pause']],
])('other faults wait until the first corruption %s', (_, completed, kinds) => {
  const { faults } = run({ nemeses: [nemesis('pause', ['one']), disk], completed, stopAt: seconds(60) });
  expect(faults.slice(0, kinds.length).map(({ fault }) => fault.kind)).toEqual(kinds);
});
