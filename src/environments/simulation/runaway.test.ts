import { expect, it } from 'vitest';
import type { NodeId } from '../../core/ids.ts';
import { instant } from '../../core/time.ts';
import { setStepOwner } from '../../protocol/current-step.ts';
import { RunawayDetector } from './runaway.ts';

const stepLimitMs = 60;
const createDetector = (): RunawayDetector =>
  new RunawayDetector({ now: () => instant(7), events: 1 }, ['n1' as NodeId], stepLimitMs);

const stepOf = (owner: string | null, work: () => void) => (): void => {
  setStepOwner(owner);
  work();
  setStepOwner(null);
};

function spin(): void {
  for (;;);
}

function compute(milliseconds: number): void {
  for (const start = process.cpuUsage(); process.cpuUsage(start).user < 1000 * milliseconds;);
}

it('stops an endless step, names its node and its place, and can do so again', () => {
  const findings = ['n1', 'a client'].map((owner) => createDetector().run(stepOf(owner, spin)));
  expect(findings).toEqual([
    {
      kind: 'runaway',
      node: 'n1',
      at: 7,
      text: expect.stringMatching(/^a step did not end.*\n.*CPU time.\n +at spin/),
    },
    { kind: 'runaway', node: '', at: 7, text: expect.stringMatching(/^a step of a client did not end/) },
  ]);
});

it('lets a step finish that gets no CPU time, as on a busy machine', () => {
  const stalled = (): void => {
    for (let count = 0; count < 10; count++) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stepLimitMs);
  };
  expect(createDetector().run(stepOf('n1', stalled))).toBeNull();
});

it('does not limit the work of the harness, and allows a step as much time as the run before it', () => {
  const detector = createDetector();
  expect(detector.run(stepOf(null, () => compute(600)))).toBeNull();
  expect(detector.run(stepOf('n1', () => compute(200)))).toBeNull();
});

it('stops slow steps that never let virtual time advance', () => {
  const detector = createDetector();
  let finding = null;
  for (let task = 0; task < 10_000 && finding === null; task++)
    finding = detector.run(() => {
      while (!detector.shouldReturn) stepOf('n1', () => compute(1))();
    });
  expect(finding?.text).toMatch(/^the nodes used \d+ s of CPU time within 100 ms of virtual time/);
});

it('passes on the errors of a task', () => {
  expect(() => createDetector().run(() => JSON.parse('{'))).toThrow(SyntaxError);
});
