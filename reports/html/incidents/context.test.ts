import { expect, it } from 'vitest';
import type { Incident } from '../../../src/report/incident.ts';
import { describeLastChange } from './context.ts';
import { formatRecovery } from '../../../src/core/logs/log-lines.ts';

const incident = (log: Incident['log'], keys: Incident['keys'] = []): Incident =>
  ({ window: { from: 0, to: 9e9 }, nodes: ['n3'], keys, log, evidence: { kind: 'key' } }) as unknown as Incident;

it('prefers records lost by the offending node to role changes', () => {
  const log = [
    { at: 3e9, node: 'n1', text: '0 of 30 records survived' },
    { at: 3e9, node: 'n3', text: '2 of 33 records survived' },
    { at: 4e9, node: 'n3', text: 'ready' },
  ];
  const leader = { at: 5e9, node: 'n3', role: 'leader', term: 2, leads: true };
  expect(describeLastChange(incident(log), [leader])).toBe('n3 at 3.00 s: 2 of 33 records survived');
  expect(describeLastChange(incident(log.slice(2)), [leader])).toBe('n3: leader, term 2, since 5.00 s');
  expect(describeLastChange(incident(log.slice(2)), [])).toBe('n3 at 4.00 s: ready');
});

it.each([
  [804, 1204, '804 of 1,204 records survived'],
  [0, 1, '0 of 1 record survived'],
])('reports that only %d of %d records survived', (survived, written, text) => {
  const log = [formatRecovery(survived, 0, written), 'ready'].map((one) => ({ at: 3e9, node: 'n3', text: one }));
  expect(describeLastChange(incident(log), [])).toBe(`n3 at 3.00 s: ${text}`);
});

it('quotes a line about the key, or none', () => {
  const log = ['stored k23 = 4', 'stored k12 = 1'].map((text) => ({ at: 3e9, node: 'n3', text }));
  const quoted = ['k23', 'k2'].map((key) => describeLastChange(incident(log, [key]), []));
  expect(quoted).toEqual(['n3 at 3.00 s: stored k23 = 4', null]);
});
