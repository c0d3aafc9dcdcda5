import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from 'knossos-ts';
import { instant, seconds } from '../../core/time.ts';
import type { Claim } from '../../protocol/claim.ts';
import { drive } from './driver.ts';
import { guard } from './guard.ts';
import { Journal } from '../history/journal.ts';
import { type Mark, marksOf, observationsIn } from '../history/marks.ts';
import { type FakeBehaviour, FakeCluster, serve } from '../testing/fake-cluster.ts';
import { fakeTest } from '../testing/fake-test.ts';
import type { Test } from '../plan/plan.ts';
import type { Progress } from './progress.ts';

const never = new AbortController().signal;

async function driveTest(test: Test, behaviour: FakeBehaviour = {}, signal = never) {
  const journal = new Journal(null);
  const cluster = new FakeCluster(behaviour);
  await drive({ test, cluster, journal, signal });
  return { events: journal.events, marks: marksOf(journal.events).map(({ mark }) => mark), cluster };
}

const peeking = (): Test => {
  const test = fakeTest();
  return { ...test, workload: { ...test.workload, peeks: true } };
};

const phases = (marks: readonly Mark[]): readonly string[] =>
  marks.flatMap((mark) => (mark.mark === 'phase' ? [mark.phase] : []));

const during = (events: readonly HistoryEvent[], phase: string): readonly HistoryEvent[] => {
  const starts = marksOf(events).filter(({ mark }) => mark.mark === 'phase');
  const position = starts.findIndex(({ mark }) => mark.mark === 'phase' && mark.phase === phase);
  const from = starts[position]?.index ?? Infinity;
  const to = starts[position + 1]?.index ?? Infinity;
  return events.filter(({ index, process }) => process !== 'nemesis' && index > from && index < to);
};

describe('a run', () => {
  it('goes through its phases in order, with operations in the main and final phases', async () => {
    const { events, marks, cluster } = await driveTest(fakeTest());
    // A leftover timer would keep a real process alive and fire after the run.
    expect(cluster.waiting).toBe(0);
    expect(phases(marks)).toEqual(['main', 'heal', 'quiesce', 'final', 'converge', 'end']);
    expect(marks.at(-1)).toEqual({
      mark: 'phase',
      phase: 'end',
      interrupted: false,
      trace: null,
      rulings: [
        { check: 'readiness', mode: 'noted', why: 'real-time' },
        { check: 'stabilization', mode: 'noted', why: 'undeclared' },
        { check: 'final-reads', mode: 'noted', why: 'real-time' },
        { check: 'convergence', mode: 'noted', why: 'undeclared' },
      ],
    });
    const main = during(events, 'main').filter(({ type }) => type === 'invoke').length;
    expect(main).toBeGreaterThan(200);
    expect(main).toBeLessThan(300);
    expect(
      during(events, 'final')
        .map(({ type, f }) => `${type} ${f}`)
        .toSorted(),
    ).toEqual([...Array.from({ length: 3 }, () => 'invoke read'), ...Array.from({ length: 3 }, () => 'ok read')]);
    expect(during(events, 'quiesce')).toEqual([]);
  });

  it('reads every replica after the final reads until all agree twice, if the workload requests it', async () => {
    const { marks, cluster } = await driveTest(peeking());
    expect(phases(marks)).toEqual(['main', 'heal', 'quiesce', 'final', 'converge', 'end']);
    const peeks = marks.flatMap((mark) => (mark.mark === 'peek' ? [`${mark.round} ${mark.node}`] : []));
    expect(peeks).toEqual(['1 n1', '1 n2', '1 n3', '2 n1', '2 n2', '2 n3']);
    expect(cluster.waiting).toBe(0);
  });

  it('reports only the half-open connections of a node that differs', async () => {
    const journal = new Journal(null);
    const cluster = new FakeCluster({ peek: (node) => ({ ok: true, value: node === 'n3' ? 1 : 2 }) });
    const halfOpen = ['n2', 'n3'].map((node) => ({ kind: 'half-open', node, peer: 'n1' }));
    const simulation = { listHalfOpen: () => halfOpen, counters: () => undefined, roleChanges: () => [] };
    await drive({ test: peeking(), cluster: Object.assign(cluster, { simulation } as object), journal, signal: never });
    expect(observationsIn(marksOf(journal.events))).toEqual([halfOpen[1]]);
  });

  it('stops polling at the deadline if the nodes never agree', async () => {
    const { events, marks, cluster } = await driveTest(peeking(), {
      peek: (node) => ({ ok: true, value: node === 'n2' ? 1 : 2 }),
    });
    const from = events.find(({ f, value }) => f === 'phase' && (value as { phase: string }).phase === 'converge');
    const took = ((events.at(-1)?.time ?? 0) - (from?.time ?? 0)) / 1e9;
    expect(took).toBeGreaterThan(179);
    expect(took).toBeLessThan(181);
    expect(marks.filter(({ mark }) => mark === 'peek').length).toBeGreaterThan(300);
    expect(cluster.waiting).toBe(0);
  });

  it('stops at the first violation only if the plan requests it', async () => {
    /** After the 60th request, reads return null. */
    const wrong = (): FakeBehaviour => {
      let requests = 0;
      return { serve: (body, state) => (++requests > 60 && body.type === 'read' ? [null] : serve(body, state)) };
    };
    const runs = await Promise.all([
      driveTest(fakeTest({ stopsEarly: true, timeLimit: 60 }), wrong()),
      driveTest(fakeTest({ timeLimit: 10 }), wrong()),
      driveTest(fakeTest({ stopsEarly: true, timeLimit: 10 })),
    ]);
    const healed = runs.map(({ events }) =>
      marksOf(events).find(({ mark }) => 'phase' in mark && mark.phase === 'heal'),
    );
    expect(healed.map((found) => Math.round((found?.at ?? 0) / 1e9))).toEqual([
      expect.toSatisfy((at) => at < 6),
      10,
      10,
    ]);
    expect(healed.map((found) => found?.mark)).toMatchObject([
      { violated: true },
      { phase: 'heal' },
      { phase: 'heal' },
    ]);
    expect(healed[1]?.mark).not.toHaveProperty('violated', true);
    expect(phases(runs[0].marks)).toEqual(['main', 'heal', 'quiesce', 'final', 'converge', 'end']);
  });

  it('never reports a negative remaining time, even after a stall', async () => {
    const cluster = new FakeCluster({ stall: { from: instant(3e9), to: instant(9e9) } });
    const left: number[] = [];
    const onProgress = (progress: Progress): void => void left.push(progress.left);
    await drive({ test: fakeTest(), cluster, journal: new Journal(null), signal: never, onProgress });
    expect(Math.max(...left)).toBeGreaterThan(4);
    expect(Math.min(...left)).toBe(0);
  });

  it('produces the same history for the same seed, and a different one for another seed', async () => {
    const test = fakeTest({ nemesis: ['cut'], nemesisInterval: 1 });
    const text = JSON.stringify((await driveTest(test)).events);
    expect(JSON.stringify((await driveTest(test)).events)).toBe(text);
    expect(
      JSON.stringify((await driveTest(fakeTest({ nemesis: ['cut'], nemesisInterval: 1, seed: 8 }))).events),
    ).not.toBe(text);
  });

  it('records four marks for each fault and heals every fault', async () => {
    const { marks, cluster } = await driveTest(fakeTest({ nemesis: ['cut'], nemesisInterval: 1 }));
    const ids = marks.flatMap((mark) => (mark.mark === 'begin' ? [mark.id] : []));
    expect(ids.length).toBeGreaterThan(1);
    for (const id of ids) {
      const changes = marks.filter((mark) => 'id' in mark && mark.id === id);
      expect(changes.map(({ mark }) => mark)).toEqual(['begin', 'begun', 'end', 'ended']);
      expect(changes[1]).toMatchObject({ held: true, text: 'it is broken' });
      expect(changes[3]).toMatchObject({ held: true, text: 'it is whole again' });
    }
    expect(cluster.active.size).toBe(0);
  });

  it('completes the operation of a hung client as info, retires the process, and records a finding', async () => {
    let stuck = false;
    const { events, marks, cluster } = await driveTest(fakeTest({ timeLimit: 12, concurrency: '2' }), {
      serve: (body, state) => {
        if (stuck || body.type !== 'write') return serve(body, state);
        stuck = true;
        return null;
      },
    });
    const [info, ...others] = events.filter(({ type, process }) => type === 'info' && process !== 'nemesis');
    expect(others).toEqual([]);
    expect(info?.error?.text).toBe(
      `The client of process ${info?.process} did not complete its write within the 5000 ms timeout.`,
    );
    const successor = Number(info?.process) + 2;
    expect(events.some(({ process }) => process === successor)).toBe(true);
    expect(events.filter(({ process }) => process === info?.process).at(-1)).toBe(info);
    expect(cluster.maxConnected).toBe(2);
    expect(marks.filter(({ mark }) => mark === 'finding')).toMatchObject([{ kind: 'client', text: info?.error?.text }]);
  });

  it('waits for an agreed leader, and starts without one at the deadline, with a note', async () => {
    const { marks, events } = await driveTest(fakeTest({ timeLimit: 1 }), {
      inspect: (node) => ({ ok: true, value: { role: 'follower', term: node === 'n2' ? 3 : 2 } }),
    });
    const notes = marks.flatMap((mark) => (mark.mark === 'note' ? [mark.text] : []));
    expect(notes).toMatchInlineSnapshot(`
      [
        "The cluster was not ready when the run started: term 3 has no leader.",
        "The cluster did not recover in time: term 3 has no leader.",
      ]
    `);
    const main = events.find(({ f }) => f === 'phase');
    expect(main?.time).toBe(15e9);
  });

  it('reports a simulated cluster that does not recover, unless a fault failed to heal', async () => {
    const test = fakeTest({ timeLimit: 3, nemesis: ['cut'], nemesisInterval: 1 });
    const claims = (...given: Parameters<typeof test.system.claims>): readonly Claim[] =>
      test.system.claims(...given).map((claim) => ({ ...claim, recoversWithin: seconds(9) }));
    const claiming = { ...test, system: { ...test.system, claims } };
    const leaderless: FakeBehaviour = {
      trace: { events: 0, hash: '' },
      inspect: (node, now) => ({
        ok: true,
        value: { role: now < 3e9 && node === 'n1' ? 'leader' : 'follower', term: 1 },
      }),
    };
    const findings = async (behaviour: FakeBehaviour): Promise<readonly Mark[]> =>
      (await driveTest(claiming, behaviour)).marks.filter(({ mark }) => mark === 'finding');
    expect(await findings(leaderless)).toMatchObject([{ kind: 'liveness' }]);
    expect(await findings({ ...leaderless, heal: () => ({ ok: false, error: 'still cut' }) })).toEqual([]);
  });

  it('does not blame a cluster whose leader may be a node that gets only faults', async () => {
    const test = fakeTest({ timeLimit: 3, nemesis: ['cut'], nemesisInterval: 1 });
    const claims = (...given: Parameters<typeof test.system.claims>): readonly Claim[] =>
      test.system.claims(...given).map((claim) => ({ ...claim, recoversWithin: seconds(9) }));
    const { marks } = await driveTest(
      { ...test, system: { ...test.system, claims } },
      {
        trace: { events: 0, hash: '' },
        inspect: (node) => ({
          ok: true,
          value: node === 'n3' ? { role: 'node', groups: [], unasked: true } : { role: 'follower', term: 2 },
        }),
      },
    );
    expect(marks.filter(({ mark }) => mark === 'finding')).toEqual([]);
    expect(marks.flatMap((mark) => (mark.mark === 'note' ? [mark.text] : []))).toEqual([
      'The cluster did not recover in time: no node that reports its status leads term 2. The leader may be n3, which gets only faults and is not polled. Give operations to every node that can lead.',
    ]);
  });

  it('starts as soon as all nodes respond if the system has no terms', async () => {
    const { marks } = await driveTest(fakeTest({ timeLimit: 1 }), {
      inspect: () => ({ ok: true, value: { role: 'replica' } }),
    });
    expect(marks.filter(({ mark }) => mark === 'note')).toEqual([]);
  });

  it('delays the final reads until inspections made after healing show that the cluster has recovered', async () => {
    const { events } = await driveTest(fakeTest({ timeLimit: 5 }), {
      inspect: (node, now) => ({
        ok: true,
        value: { role: node === 'n1' && (now < 5.1e9 || now > 9e9) ? 'leader' : 'follower', term: 1 },
      }),
    });
    const phaseAt = (index: number): number => events.filter(({ f }) => f === 'phase')[index]?.time ?? 0;
    expect(phaseAt(2)).toBeGreaterThan(5e9);
    expect(phaseAt(2)).toBeLessThan(5.3e9);
    expect(phaseAt(3)).toBeGreaterThan(9e9);
  });

  it('records each leader of a higher term once', async () => {
    const { marks } = await driveTest(fakeTest({ timeLimit: 3 }), {
      inspect: (node, now) => {
        const term = now < 2e9 ? 1 : 2;
        return { ok: true, value: { role: node === `n${term}` ? 'leader' : 'follower', term } };
      },
    });
    expect(marks.filter(({ mark }) => mark === 'leader')).toEqual([
      { mark: 'leader', node: 'n1', term: 1 },
      { mark: 'leader', node: 'n2', term: 2 },
    ]);
  });

  it('heals, skips the final reads and records the interruption when it is aborted', async () => {
    const controller = new AbortController();
    const { marks, cluster } = await driveTest(
      fakeTest({ nemesis: ['cut'], nemesisInterval: 1, timeLimit: 60 }),
      {
        inject: () => {
          controller.abort();
          return { ok: true, value: 'it is broken' };
        },
      },
      controller.signal,
    );
    expect(phases(marks)).toEqual(['main', 'heal', 'quiesce', 'end']);
    expect(marks.at(-1)).toMatchObject({ interrupted: true });
    expect(marks.filter(({ mark }) => mark === 'ended')).toHaveLength(1);
    expect(cluster.active.size).toBe(0);
    expect(cluster.waiting).toBe(0);
  });

  it('records each finding of the cluster once', async () => {
    const finding = { kind: 'crash', node: 'n2', at: 5, text: 'boom' } as const;
    const { marks } = await driveTest(fakeTest({ timeLimit: 1 }), { findings: [finding as never] });
    expect(marks.filter(({ mark }) => mark === 'finding')).toEqual([{ mark: 'finding', ...finding }]);
  });

  it('records findings that the cluster detects only while stopping', async () => {
    const journal = new Journal(null);
    const cluster = new FakeCluster();
    const run = cluster.run.bind(cluster);
    cluster.run = async (start) => {
      await run(start);
      cluster.findings = () => [{ kind: 'exit', node: 'n2', at: 5, text: 'gone' } as never];
    };
    await drive({ test: fakeTest({ timeLimit: 1 }), cluster, journal, signal: never });
    const marks = marksOf(journal.events).map(({ mark }) => mark);
    expect(marks.slice(-2)).toMatchObject([
      { mark: 'finding', kind: 'exit', node: 'n2', text: 'gone' },
      { phase: 'end' },
    ]);
  });

  it('rejects when a callback of the harness throws', async () => {
    const broken: Test = {
      ...fakeTest(),
      workload: {
        ...fakeTest().workload,
        generator: () => ({
          next: () => {
            throw new Error('no idea');
          },
        }),
      },
    };
    await expect(driveTest(broken)).rejects.toThrow('no idea');
  });
});

describe('the guard', () => {
  it('catches an error, reports it once, and calls nothing afterwards', () => {
    const failures: unknown[] = [];
    const calls: number[] = [];
    const safe = guard((error) => void failures.push(error));
    const callback = safe((number: number) => {
      calls.push(number);
      if (number === 2) throw new Error('two');
    });
    for (const number of [1, 2, 3]) callback(number);
    expect(calls).toEqual([1, 2]);
    expect(failures).toEqual([new Error('two')]);
  });
});
