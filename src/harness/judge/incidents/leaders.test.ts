import { expect, test } from 'vitest';
import { instant } from '../../../core/time.ts';
import { markEvent, marksOf } from '../../store/marks.ts';
import { withLeaders } from './leaders.ts';

const logged = (at: number, node: string, role: string) => ({ at, node, role, term: null, leads: role === 'primary' });

function roles(logs: readonly ReturnType<typeof logged>[], ...seen: (readonly [number, string])[]): readonly string[] {
  const events = seen.map(([at, node], index) => ({
    index,
    ...markEvent(instant(at), { mark: 'leader', node, term: null }),
  }));
  return withLeaders(logs, marksOf(events)).map(({ at, node, role }) => `${at} ${node} ${role || 'down'}`);
}

test('a failover ends the lead of the former leader', () => {
  expect(roles([logged(0, 'n1', 'up')], [1, 'n1'], [5, 'n2'])).toEqual([
    '0 n1 up',
    '1 n1 leader',
    '5 n1 former leader',
    '5 n2 leader',
  ]);
});

test('a node that is down stays down', () => {
  expect(roles([logged(2, 'n1', '')], [1, 'n1'], [3, 'n1'], [5, 'n2'])).toEqual([
    '1 n1 leader',
    '2 n1 down',
    '5 n2 leader',
  ]);
});

test('logs that name leaders are left as they are', () => {
  expect(roles([logged(0, 'n1', 'primary')], [5, 'n2'])).toEqual(['0 n1 primary']);
});
