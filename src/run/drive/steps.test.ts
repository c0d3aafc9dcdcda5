import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../core/ids.ts';
import { readAt } from '../../generators/final-reads.ts';
import { Journal } from '../history/journal.ts';
import { findFinalPhase, marksOf, observationsIn } from '../history/marks.ts';
import { formatSchedule } from '../results/schedule-file.ts';
import { ScriptRecorder } from '../script/recorder.ts';
import { type FakeBehaviour, FakeCluster } from '../testing/fake-cluster.ts';
import { fakeTest } from '../testing/fake-test.ts';
import { drive } from './driver.ts';

async function run({ kind = 'all', isRepeatable = true, behaviour = {}, assumes = {}, workload = {} } = {}) {
  const base = fakeTest({ timeLimit: 1 });
  const claims = (...args: Parameters<typeof base.system.claims>) =>
    base.system.claims(...args).map((claim) => ({ ...claim, assumes }));
  const test = {
    ...base,
    system: { ...base.system, claims },
    plan: { ...base.plan, secondRecovery: kind as 'all' },
    workload: { ...base.workload, ...(isRepeatable && { hasRepeatableFinal: true as const }), ...workload },
  };
  const journal = new Journal(null);
  const cluster = new FakeCluster(behaviour);
  const recorder = new ScriptRecorder(test.plan);
  await drive({ test, cluster, journal, recorder, signal: new AbortController().signal });
  const marks = marksOf(journal.events);
  const steps = marks.flatMap(({ mark }) =>
    mark.mark === 'phase' ? mark.phase : mark.mark === 'begin' ? `(${mark.fault.kind})` : [],
  );
  return { marks, cluster, recorder, events: journal.events, steps: steps.slice(3).join(' ') };
}

describe('a second recovery', () => {
  it.each([
    [{}, 'final converge resume (kill) quiesce resume (kill) quiesce final converge end'],
    [{ kind: 'restart' }, 'final converge resume (kill) quiesce final converge end'],
    [{ kind: 'restart', isRepeatable: false }, 'resume (kill) quiesce final converge end'],
  ])('with %o has the steps %s', async (options, expected) => {
    const { steps, cluster } = await run(options);
    expect(steps).toBe(expected);
    expect([cluster.waiting, cluster.active.size]).toEqual([0, 0]);
  });

  it('continues the workload, so that no value is written twice', async () => {
    const { events } = await run();
    const written = events.flatMap(({ f, type, value }) => (f === 'write' && type === 'ok' ? value : []));
    expect(new Set(written).size).toBe(written.length);
  });

  it('counts only its last reads as final', async () => {
    const { marks, events } = await run();
    const later = events.slice(findFinalPhase(marks)?.index).filter(({ type }) => type === 'invoke');
    expect(later.map(({ f }) => f)).toEqual(['read', 'read', 'read']);
  });

  it('is a part of the script, but not of the schedule', async () => {
    const { marks, recorder } = await run();
    expect(JSON.parse(formatSchedule(marks)).faults).toEqual([]);
    expect(recorder.script().actions.filter(({ type }) => type === 'inject')).toHaveLength(2);
  });

  it('is left out if a claim assumes that some nodes stay up', async () => {
    const { steps, marks } = await run({ assumes: { maxDown: 1 } });
    expect(steps).toBe('final converge end');
    expect(observationsIn(marks)).toMatchObject([{ why: 'the claims do not cover a crash of all nodes' }]);
  });

  it('is left out after a finding', async () => {
    const findings = [{ kind: 'exit', node: 'n1', at: 5e8, text: 'n1 exited.' }];
    expect((await run({ behaviour: { findings } })).steps).toBe('final converge end');
  });

  it('is left out if the final reads have missed an update, which a restart might repair', async () => {
    const { steps } = await run({ workload: { settlement: () => ({ valid: false, summary: 'one is missing' }) } });
    expect(steps).toBe('final converge end');
  });

  it("makes the workload's own calls before each restart, if it has some", async () => {
    const call = { f: 'write', key: 'own', value: 1 };
    const { events } = await run({
      isRepeatable: false,
      workload: { beforeRestart: () => readAt([{ node: 'n1' as NodeId, call }]) },
    });
    expect(events.filter(({ key, type }) => key === 'own' && type === 'ok')).toHaveLength(2);
  });

  it('stops, and leaves the run incomplete, if no write succeeds', async () => {
    const refuses: FakeBehaviour['refuses'] = (_node, now, _active, { type }) => now > 1e9 && type !== 'read';
    const { steps, marks } = await run({ behaviour: { refuses } });
    expect(steps).toBe('final converge resume (kill) quiesce final converge end');
    expect(observationsIn(marks)).toMatchObject([{ kind: 'no-more-writes' }, { kind: 'skipped-second-recovery' }]);
  });
});
