import { expect, test } from 'vitest';
import type { Incident } from '../src/report/incident.ts';
import type { StorySentence } from '../src/report/message-trace.ts';
import { describeAffectedCall, describeFailure, findCause } from './failure-summary.ts';
import { violated } from './testing/runs.ts';

const { run } = violated();
const incident = run.incidents[0]!;
const { window } = incident;
const step = { text: 'n1 voted twice.', at: 0, during: window, actors: [], messages: [], operations: [], faults: [] };

function explain(more: Partial<Incident>, story: readonly StorySentence[] = []): unknown {
  const own = { ...incident, ...more };
  return findCause(own, { ...run, incidents: [own], messageTrace: { window, messages: [], leftOut: 0, story } });
}

test('states the failure without its circumstances', () => {
  expect(describeFailure(incident)).toMatchInlineSnapshot(
    `"Process 7 read 41 from key 17 at node n1, 431 ms after process 3’s write of 42 was acknowledged."`,
  );
});

test('prefers the decisive step to the needed faults', () => {
  const cause = 'The failure needs a kill of n1.';
  expect(explain({ cause }, [{ ...step, isDecisive: true }])).toEqual({ label: 'key step', text: step.text });
  expect(explain({ cause }, [step])).toEqual({ label: 'cause', text: cause });
});

test('does not call a fault the cause merely because it was active', () => {
  expect(explain({})).toMatchInlineSnapshot(`
    {
      "label": "context",
      "text": "The fault “partition n1 (primary) n2 | n3 n4 n5” was active.",
    }
  `);
  expect(explain({ faults: [] })).toBeNull();
});

test('names no disk call that failed after a node had first failed to start', () => {
  const findings = [{ kind: 'no-restart', node: 'n1', at: window.to, text: '' }];
  const name = (begunAt: number) => {
    const fault = { ...run.faults[0]!, begunAt, affectsCall: true as const, proof: { held: true, text: 'EIO' } };
    return describeAffectedCall({ ...run, findings, faults: [fault] });
  };
  expect([name(window.from), name(window.from + 1)]).toEqual(['EIO', undefined]);
});

test('names a disk call beside other faults only if shrinking has shown that the failure needs it', () => {
  const other = run.faults[0]!;
  const faults = [other, { ...other, id: 99, affectsCall: true as const, proof: { held: true, text: 'EIO' } }];
  const name = (neededFaults?: number[]) =>
    describeAffectedCall({ ...run, faults, ...(neededFaults && { shrunk: { ...run.shrunk!, neededFaults } }) });
  expect([name(), name([other.id]), name([99])]).toEqual([undefined, undefined, 'EIO']);
});
