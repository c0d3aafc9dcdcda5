import { expect, test } from 'vitest';
import type { Incident } from '../../../report/incident.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { findFocus, fitFocus } from './focus.ts';
import { crashFocus } from './testing/focus.ts';

const fault = (id: number, begunAt: number): LoggedFault =>
  ({ begin: { id, fault: { kind: 'kill' } }, effects: [], begunAt }) as unknown as LoggedFault;

test('the trace of a stall ends before the first fault after its onset', () => {
  const crash: Incident = { ...crashFocus().incident, onset: 3e8, faults: [{ id: 1, state: 'active' }] };
  const stall = { ...crash, evidence: { kind: 'progress' } } as Incident;
  const faults = [fault(1, 2e8), fault(2, 5e8), fault(3, 7e8)];
  expect(findFocus(stall, { roles: [] }, [], faults).window.to).toBe(5e8 - 1);
  expect(findFocus(stall, { roles: [] }, [], faults.slice(0, 1)).window.to).toBe(1e9);
  expect(findFocus(crash, { roles: [] }, [], faults).window.to).toBe(1e9);
});

test('messages that were captured for another window are used if they cover the onset', () => {
  const focus = crashFocus({ incident: { ...crashFocus().incident, onset: 3e8 } });
  const ends = [2e9, 5e8, 2e8].map((to) => fitFocus(focus, { from: 0, to })?.window.to);
  expect(ends).toEqual([1e9, 5e8, undefined]);
  expect(fitFocus(focus, { from: 4e8, to: 2e9 })).toBeNull();
});
