import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import type { FindingReport } from '../../../report/run-report.ts';
import type { Test } from '../../plan/plan.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { excuseRefusedStarts } from './refused-starts.ts';

const atStart = { kind: 'disk', nodes: ['n1'], trouble: { type: 'call', effect: 'kill', atStart: true } };
const kill = { kind: 'kill', nodes: ['n1'] };

interface Case {
  readonly finding: readonly [kind: FindingReport['kind'], node: string];
  /** The node that has acknowledged an operation. */
  readonly server?: string;
  readonly later?: object;
  readonly kind?: 'program';
}

test.for<[string, Case, boolean]>([
  ['the killed node', { finding: ['no-restart', 'n1'] }, true],
  ['a node program', { finding: ['exit', 'n1'], kind: 'program' }, true],
  ['a peer of the killed node', { finding: ['no-restart', 'n2'], later: atStart }, true],
  ['the killed node, while its peer serves', { finding: ['no-restart', 'n1'], server: 'n2' }, true],
  ['a peer, after an acknowledgment', { finding: ['exit', 'n2'], server: 'n1' }, false],
  ['the killed node, after it has served', { finding: ['exit', 'n1'], server: 'n1' }, false],
  ['the killed node, after another kill', { finding: ['no-restart', 'n1'], server: 'n2', later: kill }, false],
  ['a stall of nodes that have all started', { finding: ['liveness', ''], server: 'n1' }, false],
])('whether a kill at the first start excuses %s', ([, { finding, server, later, kind = 'store' }, isExcused]) => {
  const plan = { nodes: ['n1', 'n2'], pattern: { kind: 'schedule', schedule: { faults: [{ fault: atStart }] } } };
  const faults = later === undefined ? [] : [{ begin: { fault: later }, active: { from: 3, to: 4 } }];
  const operations = server === undefined ? [] : [{ type: 'ok', node: server, invokedAt: 1, completedAt: 2 }];
  const { findings, hasFailedFirstStart } = excuseRefusedStarts(
    { plan, system: { kind } } as unknown as Test,
    { faults: faults as unknown as LoggedFault[], operations: operations as unknown as Operation[] },
    [{ kind: finding[0], node: finding[1], at: 9, text: 'It is down.' }],
  );
  expect([findings.length, hasFailedFirstStart]).toEqual([isExcused ? 0 : 1, isExcused]);
});
