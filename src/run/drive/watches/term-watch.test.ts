import { expect, test } from 'vitest';
import { nodeId, nodeNames } from '../../../core/ids.ts';
import { instant } from '../../../core/time.ts';
import type { Fault } from '../../../environments/faults.ts';
import { leader, member } from '../../../nemesis/testing/view.ts';
import type { System } from '../../../protocol/system.ts';
import { TermWatch } from './term-watch.ts';

/** Plays one step per second: `L2` leads term 2, `F2` follows, and `L2a` leads group a. n3 is Byzantine. */
function warnings(script: string, kind: System['kind'] = 'store'): readonly string[] {
  const watch = new TermWatch(kind, nodeNames(2));
  let node = nodeId('n1');
  for (const [id, step] of script.split(' ').entries()) {
    const [, role, term, group] = /^([LF])(-?\d)(\w)?$/.exec(step) ?? [];
    if (role !== undefined) {
      const plain = { role: role === 'L' ? 'leader' : 'follower', term: Number(term) };
      watch.inspected(instant(id * 1e9), node, group === undefined ? plain : member(group, role === 'L', plain.term));
    } else if (step.startsWith('n')) node = nodeId(step);
    else {
      const fault: Fault = step === 'kill' ? { kind: 'kill', nodes: [node] } : { kind: 'membership', node };
      watch.marked({ mark: 'begin', id, nemesis: step, variant: '', targets: '', nodes: [node], fault });
      watch.marked({ mark: 'end', id, kind: fault.kind });
    }
  }
  return watch.warnings.map(({ text }) => text);
}

test.each([
  [
    'L1 L1 n2 L1 L1',
    'n1 and n2 both led term 1. If each shard has its own leader, return its name as `group` from `status`.',
  ],
  ['L1 L1 kill n2 L1 L1 L1', 'n1 and n2 both led term 1.'],
  ['L1a L1a n2 L1a L1a', 'n1 and n2 both led term 1 of a.'],
  ['L3 L3 kill F0 L1 L1', 'n1 restarted in term 0 after leading term 3.'],
  ['F3a F3a F3a kill F2a F2a F2a', 'n1 restarted in term 2 of a after following in term 3.'],
  ['F7 L8 kill F1 L2 F3', 'n1 went back to term 2 after leading term 8.'],
  ['F7 L8 F1 L2 L2 L2', 'n1 went back to term 2 after leading term 8.'],
  ['F7 L8 kill F1 F1 F1', 'n1 restarted in term 1 after leading term 8.'],
  ['F7 F7 F7 kill L2 F3', 'n1 went back to term 2 after following in term 7.'],
])('warns of %s', (script, text) => {
  expect(warnings(script)).toEqual([text]);
});

test.each<[string, string, System['kind']?]>([
  ['a non-atomic status', 'L1 L1 L2 F2 n2 L2 L2'],
  ['an old role with a new term that was not yet durable', 'L3 L3 L6 kill F3 L4 L4'],
  ['a term that was read while the node was loading, before its role', 'L3 L3 kill L1 L4 L4'],
  ['a rejoining node that leads a cluster of its own', 'L3 L3 rejoin L3 L3 L1 L1'],
  ['leaders of different groups', 'L1a L1a n2 L1b L1b'],
  ['a move to another group', 'L3a L3a kill L1b L1b'],
  ['a loading node', 'L3 L3 kill F-1 F-1 F-1 F0 F0 F0 F1 F1 F3 F3 F3'],
  ['a term that was not yet durable', 'F2 F2 F2 F3 F3 kill F2 F2 F2'],
  ['a rejoin with an empty folder', 'L3 L3 kill rejoin F1 F1 F1'],
  ['a lower term without a restart', 'L3 L3 F1 F1 F1'],
  ['a Byzantine node', 'L1 L1 n3 L1 L1'],
  ['a follower of a protocol', 'L3 L3 kill F1 F1 F1', 'protocol'],
  ['inferred roles', 'L1 L1 n2 L1 L1', 'program'],
])('does not warn of %s', (_, script, kind) => {
  expect(warnings(script, kind)).toEqual([]);
});

test('a cached response counts once', () => {
  const watch = new TermWatch('store', nodeNames(2));
  const cached = leader(1);
  for (const node of [...nodeNames(2), ...nodeNames(2)]) watch.inspected(instant(0), node, cached);

  expect(watch.warnings).toEqual([]);
});
