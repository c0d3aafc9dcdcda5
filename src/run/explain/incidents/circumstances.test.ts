import { describe, expect, it } from 'vitest';
import { nodeNames } from '../../../core/ids.ts';
import { between, majoritiesRing, oneWay } from '../../../nemesis/grudge.ts';
import type { Fault } from '../../../environments/faults.ts';
import { describeFault } from '../../facts/fault-clauses.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { withCircumstances, withLateReturn } from './circumstances.ts';

const all = nodeNames(5);

const logged = (fault: unknown, targets: string, nodes: readonly string[], endedAt: number | null): LoggedFault => ({
  begin: { mark: 'begin', id: 1, nemesis: 'x', variant: 'x', targets, nodes, fault: fault as Fault },
  requested: 0,
  confirmed: 1,
  healRequested: 2,
  healConfirmed: 3,
  begunAt: 10,
  endedAt,
  active: { from: 11, to: 19 },
  proof: { held: true, text: '' },
  healed: { held: true, text: '' },
  effects: [],
});

describe('the circumstances of a failure', () => {
  it.each([
    [
      { kind: 'partition', cut: between([all.slice(0, 2), all.slice(2)]) },
      'n1 (primary) n2 | n3 n4 n5',
      'while n1 (primary) and n2 were cut off from n3, n4 and n5',
    ],
    [{ kind: 'partition', cut: [['n1', 'n2']] }, 'n1 -/-> n2', 'while n1 could not reach n2'],
    [
      { kind: 'partition', cut: oneWay(all.slice(1, 3), all.slice(0, 1)) },
      'n1 <-/- n2 n3',
      'while n2 and n3 could not reach n1',
    ],
    [{ kind: 'partition', cut: majoritiesRing(all) }, 'ring n2 n1 n3', 'during the partition ring n2 n1 n3'],
    [
      { kind: 'partition', cut: between([all.slice(0, 1), all.slice(1, 2)]) },
      'my own label',
      'while n1 was cut off from n2',
    ],
    [{ kind: 'kill' }, 'n2', 'while n2 was down after a kill'],
    [{ kind: 'pause' }, 'n1 n2', 'while n1 and n2 were paused'],
    [{ kind: 'clock' }, 'n2: 1 s back', 'while the clock of n2 was wrong'],
    [{ kind: 'packets', weather: { type: 'hold' } }, 'x', 'while packets were held back'],
    [{ kind: 'disk' }, 'n2', 'while the disk of n2 was failing'],
    [{ kind: 'membership' }, 'n2', 'while n2 was removed from the cluster'],
  ])('%j of %s', (fault, targets, clause) => {
    const nodes = fault.kind === 'pause' ? ['n1', 'n2'] : ['n2'];
    expect(describeFault(logged(fault, targets, nodes, 20), 15)).toBe(clause);
  });

  it('name up to two active faults, and no fault that has ended', () => {
    const kill = logged({ kind: 'kill' }, 'n2', ['n2'], null);
    const pause = logged({ kind: 'pause' }, 'n1', ['n1'], 20);
    const disk = logged({ kind: 'disk' }, 'n1', ['n1'], 20);
    const packets = logged({ kind: 'packets', weather: { type: 'hold' } }, 'n1', ['n1'], null);
    const describeAt = (faults: readonly LoggedFault[], at: number) =>
      withCircumstances('Process 1 read 2.', faults, at);
    expect(describeAt([kill, kill, pause, disk], 15)).toMatchInlineSnapshot(
      `"While n2 was down after a kill, process 1 read 2."`,
    );
    expect(describeAt([kill, pause], 15)).toMatchInlineSnapshot(
      `"While n2 was down after a kill and while n1 was paused, process 1 read 2."`,
    );
    expect(describeAt([pause, kill, disk], 25)).toMatchInlineSnapshot(
      `"While n2 was down after a kill, process 1 read 2."`,
    );
    expect(describeAt([pause], 25)).toBe('Process 1 read 2.');
    expect(describeAt([packets], 25)).toMatchInlineSnapshot(`"Process 1 read 2, while packets were held back."`);
    expect(describeAt([], 25)).toBe('Process 1 read 2.');
  });

  it('do not change the case of node names', () => {
    const pause = logged({ kind: 'pause' }, 'n1', ['n1'], null);
    expect(withCircumstances('n2 crashed.', [pause], 15)).toBe('While n1 was paused, n2 crashed.');
  });
});

it('names the process of a slow read that the sentence does not mention', () => {
  const read = { f: 'read', process: 7, invokedAt: 0, completedAt: 5e8 } as Parameters<typeof withLateReturn>[1];
  expect(withLateReturn('Two calls of cas replaced 16.', read, [])).toBe(
    'Two calls of cas replaced 16. The read of process 7 returned 500 ms after it was invoked.',
  );
});

it.each(['readDump', 'runCommand'])('says nothing about the duration of %s, which the user has not called', (f) => {
  const call = { f, process: 0, invokedAt: 0, completedAt: 5e9 } as Parameters<typeof withLateReturn>[1];
  expect(withLateReturn('The replicas differ.', call, [])).toBe('The replicas differ.');
});
