import { describe, expect, it } from 'vitest';
import type { Fault } from '../../../environments/faults.ts';
import type { LoggedFault } from '../fault-log.ts';
import { describeFault, withCircumstances } from './circumstances.ts';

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
});

describe('the circumstances of a failure', () => {
  it.each([
    [
      { kind: 'partition', cut: [] },
      'n1 (primary) n2 | n3 n4 n5',
      'while n1 (primary) and n2 were cut off from n3, n4 and n5',
      'after n1 (primary) and n2 had been cut off from n3, n4 and n5',
    ],
    [
      { kind: 'partition', cut: [] },
      'n1 -/-> n2',
      'while n1 could not reach n2',
      'after n1 had been unable to reach n2',
    ],
    [
      { kind: 'partition', cut: [] },
      'ring n2 n1 n3',
      'during the partition ring n2 n1 n3',
      'after the partition ring n2 n1 n3',
    ],
    [{ kind: 'kill' }, 'n2', 'while n2 was down after a kill', 'after n2 had been killed and restarted'],
    [{ kind: 'pause' }, 'n1 n2', 'while n1 and n2 were paused', 'after n1 and n2 had been paused'],
    [{ kind: 'clock' }, 'n2: 1 s back', 'while the clock of n2 was wrong', 'after the clock of n2 had been wrong'],
    [
      { kind: 'packets', weather: { type: 'hold' } },
      'x',
      'while packets were held back',
      'after packets had been held back',
    ],
    [{ kind: 'disk' }, 'n2', 'while the disk of n2 was failing', 'after the disk of n2 had failed'],
    [
      { kind: 'membership' },
      'n2',
      'while n2 was removed from the cluster',
      'after n2 had been removed and added again',
    ],
  ])('%j of %s', (fault, targets, meanwhile, afterwards) => {
    const nodes = fault.kind === 'pause' ? ['n1', 'n2'] : ['n2'];
    expect(describeFault(logged(fault, targets, nodes, 20), 15)).toBe(meanwhile);
    expect(describeFault(logged(fault, targets, nodes, 20), 25)).toBe(afterwards);
    expect(describeFault(logged(fault, targets, nodes, null), 25)).toBe(meanwhile);
  });

  it('name up to two active faults, or else the most likely fault that has ended', () => {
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
    expect(describeAt([pause, kill, disk], 25)).toMatchInlineSnapshot(`"After n1 had been paused, process 1 read 2."`);
    expect(describeAt([packets, pause], 25)).toMatchInlineSnapshot(`"After n1 had been paused, process 1 read 2."`);
    expect(describeAt([packets], 25)).toMatchInlineSnapshot(`"Process 1 read 2, while packets were held back."`);
    expect(describeAt([], 25)).toBe('Process 1 read 2.');
  });

  it('do not change the case of node names', () => {
    const pause = logged({ kind: 'pause' }, 'n1', ['n1'], null);
    expect(withCircumstances('n2 crashed.', [pause], 15)).toBe('While n1 was paused, n2 crashed.');
  });
});
