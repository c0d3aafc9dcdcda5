import { describe, expect, it } from 'vitest';
import { noKey, nodeId, nodeNames } from '../../../core/ids.ts';
import type { Json } from '../../../core/json.ts';
import { seeded } from '../../../core/random.ts';
import { instant, plus, seconds } from '../../../core/time.ts';
import type { Result, Fault, FaultKind, Faults } from '../../../environments/faults.ts';
import { keyName } from '../../../generators/key-rotation.ts';
import type { Claim } from '../../../protocol/claim.ts';
import type { Outcome } from '../../../protocol/outcomes.ts';
import type { PlanRequest } from '../../plan/expand.ts';
import { type Test, scriptIn } from '../../plan/plan.ts';
import { Journal } from '../../history/journal.ts';
import { type Mark, type MarkEvent, marksOf } from '../../history/marks.ts';
import { type FakeBehaviour, FakeCluster, serve } from '../../testing/fake-cluster.ts';
import { fakeTest } from '../../testing/fake-test.ts';
import { kill, scriptOf } from '../../testing/scripts.ts';
import { drive } from '../driver.ts';
import { Rulings } from '../rulings.ts';
import { calmCluster } from '../../testing/calm-cluster.ts';
import { createLiveness } from './create-liveness.ts';
import { type Candidates, pickFaults, pickHealthySet } from './healthy-nodes.ts';

const functions = ['read', 'write', 'cas'];
const majority: Claim = {
  model: 'linearizable',
  operations: functions,
  assumes: {},
  recoversWithin: seconds(30),
  live: (healthy, nodes) => (2 * healthy.length > nodes.length ? functions : []),
};
const seeds = Array.from({ length: 50 }, (_, index) => index);
const nodes = nodeNames(5);
const candidates = (more: Partial<Candidates> = {}): Candidates => ({
  claims: [majority],
  functions,
  nodes,
  kinds: new Set(['kill', 'pause', 'partition']),
  ...more,
});
const sizes = (given: Candidates): ReadonlySet<number> =>
  new Set(seeds.map((seed) => pickHealthySet(given, seeded(seed))?.nodes.length ?? 0));

describe('the healthy set', () => {
  it('is usually a bare majority if the claim requires one, sometimes larger, and never smaller', () => {
    const drawn = seeds.map((seed) => pickHealthySet(candidates(), seeded(seed)));
    expect(drawn.filter((set) => set?.nodes.length === 3).length).toBeGreaterThan(25);
    expect(sizes(candidates())).toEqual(new Set([3, 4, 5]));
    expect(new Set(drawn.map((set) => set?.nodes.join())).size).toBeGreaterThan(5);
    for (const set of drawn) expect(set?.required).toEqual(functions);
  });

  it('respects the limit of a claim on the number of nodes that are down', () => {
    expect(sizes(candidates({ claims: [{ ...majority, assumes: { maxDown: 1 } }] }))).toEqual(new Set([4, 5]));
  });

  it('is the whole cluster if no nemesis of the run can disable nodes', () => {
    expect(sizes(candidates({ kinds: new Set<FaultKind>(['clock']) }))).toEqual(new Set([5]));
  });

  it('requires only functions that are both guaranteed and used by the workload', () => {
    const claims = [{ ...majority, live: () => ['read', 'scan'] }];
    expect(pickHealthySet(candidates({ claims }), seeded(1))?.required).toEqual(['read']);
    expect(pickHealthySet(candidates({ claims: [{ ...majority, live: () => [] }] }), seeded(1))).toBeNull();
  });
});

describe('the nodes outside the healthy set', () => {
  it('each get one fault, of a kind that the run uses', () => {
    const healthy = nodes.slice(0, 2);
    const ways = new Set<string>();
    for (const seed of seeds) {
      const broken = pickFaults(candidates(), healthy, seeded(seed));
      expect(broken.flatMap((one) => one.nodes).toSorted()).toEqual(nodes.slice(2));
      for (const { fault } of broken) ways.add(fault.kind);
    }
    expect(ways).toEqual(new Set(['kill', 'pause', 'partition']));
    const cut = pickFaults(candidates({ kinds: new Set(['partition']) }), healthy, seeded(3));
    expect(cut.map(({ fault }) => fault.kind)).toEqual(['partition']);
  });

  it('have no link to or from a healthy node when partitioned', () => {
    const healthy = nodes.slice(0, 3);
    for (const seed of seeds) {
      const [one] = pickFaults(candidates({ kinds: new Set(['partition']) }), healthy, seeded(seed));
      const cut = one?.fault.kind === 'partition' ? one.fault.cut.map(([from, to]) => `${from}>${to}`) : [];
      for (const up of healthy)
        for (const lost of nodes.slice(3))
          expect(cut).toEqual(expect.arrayContaining([`${up}>${lost}`, `${lost}>${up}`]));
    }
  });
});

const live = (request: Partial<PlanRequest> = {}): Test => {
  const test = fakeTest({ nemesis: ['cut'], nemesisInterval: 1, concurrency: '2n', liveness: true, ...request });
  return { ...test, system: { ...test.system, claims: () => [majority] } };
};

async function driveTest(test: Test, behaviour: FakeBehaviour = {}) {
  const journal = new Journal(null);
  const cluster = new FakeCluster(behaviour);
  await drive({ test, cluster, journal, signal: new AbortController().signal });
  return { events: journal.events, marks: marksOf(journal.events), cluster };
}

/** Starts only the liveness phase, at 10 ns, with one of three nodes disabled. */
function startPhase(test: Test) {
  const marks: Mark[] = [];
  const clock = { now: instant(10) };
  const world = { now: () => clock.now, after: () => () => {} };
  const healed: Result<string> = { ok: true, value: '' };
  const faults: Pick<Faults, 'inject' | 'heal'> = {
    inject: (_id, _fault, done) => done(healed),
    heal: (_id, done) => done(healed),
  };
  const breaking = { active: [], unhealed: 0, removals: [], stop: (done: () => void) => done() };
  const names = nodeNames(3);
  const phase = createLiveness(
    {
      test,
      nodes: names,
      faults,
      injector: breaking,
      cluster: { findings: () => [] },
      clients: { pauseClients: () => {}, sendCall: () => {} },
      rulings: new Rulings(test, () => calmCluster),
      events: [],
      world,
      mark: (mark) => void marks.push(mark),
    },
    scriptIn(test.plan)?.ending,
  );
  if (phase === null) throw new Error('no phase');
  phase.start();
  const [lost] = marks.flatMap((mark) => (mark.mark === 'begin' ? mark.nodes : []));
  if (lost === undefined) throw new Error('nothing was broken');
  /** Completes one operation of every function for a client at `home`. */
  const answer = (home: string | undefined, invokedAt: number, type: 'ok' | 'fail' | 'info' = 'ok'): void => {
    const outcome: Outcome = type === 'ok' ? { type, value: null } : { type, error: { code: 11, text: 'No' } };
    for (const f of functions) {
      const call = { f, key: keyName(1), value: null };
      phase.ended({ home: nodeId(home ?? ''), call, invokedAt: instant(invokedAt), outcome });
    }
  };
  return {
    phase,
    marks,
    lost,
    healthyNodes: names.filter((node) => node !== lost),
    answer,
    wait: (count: number) => void (clock.now = plus(clock.now, seconds(count))),
    findings: () => marks.flatMap((mark) => (mark.mark === 'finding' ? [mark.text] : [])),
  };
}

const at = (marks: readonly MarkEvent[], phase: string): number =>
  marks.find(({ mark }) => mark.mark === 'phase' && mark.phase === phase)?.at ?? Number.NaN;

const shortTimeouts = { operationTimeout: 1, attemptTimeout: 1 };

/** Writes get no response once the liveness faults are injected. */
function withoutWrites(): FakeBehaviour {
  const state = { main: true };
  return {
    inject: (fault: Fault) => {
      if (fault.kind === 'partition' && fault.cut.length > 1) state.main = false;
      return { ok: true, value: 'it is broken' };
    },
    serve: (body, map) => (state.main || body.type !== 'write' ? serve(body, map) : null),
  };
}

describe('the liveness phase', () => {
  it('disables the other nodes, heals earlier faults, and ends when every requirement is met', async () => {
    const { marks, cluster, events } = await driveTest(live());
    const phases = marks.flatMap(({ mark }) => (mark.mark === 'phase' ? [mark.phase] : []));
    expect(phases).toEqual(['main', 'liveness', 'heal', 'quiesce', 'final', 'converge', 'end']);
    expect(at(marks, 'heal') - at(marks, 'liveness')).toBeLessThan(10e9);
    const mine = marks.flatMap(({ mark }) => (mark.mark === 'begin' && mark.nemesis === 'liveness' ? [mark] : []));
    expect(mine).toMatchObject([{ id: 1_000_001, variant: 'partition' }]);
    const changes = marks.flatMap(({ mark }) => ('id' in mark && mark.id === 1_000_001 ? [mark.mark] : []));
    expect(changes).toEqual(['begin', 'begun', 'end', 'ended']);
    expect(cluster.active.size).toBe(0);
    expect(events.filter(({ f }) => f === 'finding')).toEqual([]);
  });

  it('records a finding if a function does not succeed within the claimed time', async () => {
    const { marks, events } = await driveTest(live(shortTimeouts), withoutWrites());
    const findings = marks.flatMap(({ mark }) =>
      mark.mark === 'finding' && mark.kind === 'liveness' ? [mark.text] : [],
    );
    expect(findings).toHaveLength(1);
    expect(findings[0]).toMatch(
      /^With only n\d, n\d healthy for 42 s, these operations never succeeded: write at n\d, write at n\d\. Last error: The client of process \d+ did not complete its write within the 1000 ms timeout\.$/,
    );
    expect(at(marks, 'heal') - at(marks, 'liveness')).toBeGreaterThan(42e9);
    expect(events.at(-1)?.value).toMatchObject({ phase: 'end' });
  });

  it('does not count a stall of the harness against the system', async () => {
    const test = live(shortTimeouts);
    const frozen = { from: instant(12e9), to: instant(112e9) };
    const { inject: begin, serve: refusing } = withoutWrites();
    const cluster = (until: number): FakeBehaviour => {
      const clock = { now: instant(0) };
      return {
        inject: begin as NonNullable<FakeBehaviour['inject']>,
        inspect: (node, now) => {
          clock.now = now;
          return { ok: true, value: { role: node === 'n1' ? 'leader' : 'follower', term: 1 } };
        },
        serve: (body, map) => (clock.now < until ? (refusing?.(body, map) ?? null) : serve(body, map)),
        stall: frozen,
      };
    };
    const found = async (until: number) =>
      (await driveTest(test, cluster(until))).marks.filter(
        ({ mark }) => mark.mark === 'finding' && mark.kind === 'liveness',
      ).length;
    expect(await found(120e9)).toBe(0);
    expect(await found(1e15)).toBe(1);
  });

  it('waits for the full claimed recovery time', async () => {
    const test = live(shortTimeouts);
    const claims = (): readonly Claim[] => [{ ...majority, recoversWithin: seconds(300) }];
    const { marks } = await driveTest({ ...test, system: { ...test.system, claims } }, withoutWrites());
    expect(at(marks, 'heal') - at(marks, 'liveness')).toBeGreaterThan(312e9);
  });

  it('records no finding if no recovery time is claimed or the network is too unreliable', async () => {
    const lossy = live({ ...shortTimeouts, network: { loss: 0.9 } });
    const silent = live(shortTimeouts);
    const { recoversWithin: _time, ...withoutRecovery } = majority;
    const claims = (): readonly Claim[] => [withoutRecovery];
    const notes: string[] = [];
    for (const test of [lossy, { ...silent, system: { ...silent.system, claims } }]) {
      const { marks } = await driveTest(test, withoutWrites());
      expect(marks.filter(({ mark }) => mark.mark === 'finding' && mark.kind === 'liveness')).toEqual([]);
      // A note makes the run inconclusive.
      notes.push(...marks.flatMap(({ mark }) => (mark.mark === 'note' ? [mark.text] : [])));
    }
    expect(notes).toEqual([
      expect.stringMatching(
        /^With only n\d, n\d healthy for 42 s, these operations never succeeded: write at .*, but recovery is not guaranteed on such an unreliable network \(--network\)\. Last error: /,
      ),
      expect.stringMatching(/: write at .*, but the system claims no recovery time with these options\. /),
    ]);
  });

  it('does not blame the system for operations that no client tried', async () => {
    const test = live({ set: {} });
    const reading: Test = {
      ...test,
      workload: {
        ...test.workload,
        generator: () => ({
          next: ({ free }) => ({
            kind: 'call',
            process: free[0]!.process,
            call: { f: 'read', key: 'k', value: null },
            rest: reading.workload.generator(null as never),
          }),
        }),
      },
    };
    const { marks } = await driveTest(reading);
    const notes = marks.flatMap(({ mark }) => (mark.mark === 'note' ? [mark.text] : []));
    expect(notes.join(' ')).toMatch(/healthy for 90 s, no client tried these operations: .*write at n\d/);
    expect(marks.filter(({ mark }) => mark.mark === 'finding')).toEqual([]);
  });

  it('requires no progress if a fault did not heal, because it may affect a healthy node', async () => {
    const { marks } = await driveTest(live({ operationTimeout: 1, attemptTimeout: 1 }), {
      heal: (id) => (id < 1_000_000 ? { ok: false, error: 'it is stuck' } : { ok: true, value: 'it is whole again' }),
      serve: () => null,
    });
    expect(marks.flatMap(({ mark }) => (mark.mark === 'finding' && mark.kind === 'liveness' ? [mark] : []))).toEqual(
      [],
    );
    expect(marks.flatMap(({ mark }) => (mark.mark === 'note' ? [mark.text] : []))).toContain(
      'Not every fault was healed, so the healthy nodes were not required to make progress.',
    );
    expect(at(marks, 'heal') - at(marks, 'liveness')).toBeLessThan(2e9);
  });

  it('lets clients run for a quiet period after healing', async () => {
    const { marks, events } = await driveTest(live());
    const healed = marks.findLast(({ mark }) => mark.mark === 'ended')?.at ?? Number.NaN;
    const quiet = events.filter(({ time, type, process }) => process !== 'nemesis' && type === 'ok' && time > healed);
    const before = quiet.filter(({ time }) => time < at(marks, 'quiesce'));
    expect(at(marks, 'quiesce') - healed).toBeGreaterThan(1.4e9);
    expect(before.length).toBeGreaterThan(20);
  });

  it('counts only operations at healthy nodes that started after the other nodes were disabled', () => {
    // Clients move between nodes, so any healthy node may serve.
    const { phase, healthyNodes, lost, answer } = startPhase(live({ concurrency: '5' }));
    answer(lost, 11);
    answer(healthyNodes[0], 9);
    expect(phase.state(false)).toBe('running');
    answer(healthyNodes[1], 10);
    expect(phase.state(false)).toBe('done');
  });

  it('does not count failed or indeterminate operations as progress', () => {
    const { phase, healthyNodes, answer, findings, wait } = startPhase(live({ concurrency: '5' }));
    for (const time of [11, 12]) {
      answer(healthyNodes[0], time, 'fail');
      answer(healthyNodes[1], time, 'info');
    }
    expect(phase.state(false)).toBe('running');
    expect(findings()).toEqual([]);
    wait(90);
    expect(phase.state(false)).toBe('done');
    expect(findings()).toEqual([
      `With only ${healthyNodes.join(', ')} healthy for 90 s, these operations never succeeded: read, write, cas. Last error: No.`,
    ]);
  });

  it('quotes the last error of a healthy node, although a client has tried a disabled node since', () => {
    const { phase, healthyNodes, lost, answer, findings, wait } = startPhase(live({ concurrency: '5' }));
    for (const time of [11, 12, 13, 14]) answer(healthyNodes[0], time, 'fail');
    phase.ended({
      home: nodeId(healthyNodes[0] ?? ''),
      node: nodeId(lost ?? ''),
      call: { f: 'read', key: keyName(1), value: null },
      invokedAt: instant(15),
      outcome: { type: 'fail', error: { code: 11, text: 'Refused' } },
    });
    wait(90);
    phase.state(false);
    expect(findings()).toEqual([
      `With only ${healthyNodes.join(', ')} healthy for 90 s, these operations never succeeded: read, write, cas. Last error: No.`,
    ]);
  });

  it('does not blame the system for operations that failed once and succeed at the next try', () => {
    const { phase, healthyNodes, answer, findings, wait } = startPhase(live({ concurrency: '5' }));
    answer(healthyNodes[0], 11, 'fail');
    wait(90);
    expect(phase.state(false)).toBe('running');
    answer(healthyNodes[0], 91e9);
    expect([phase.state(false), findings()]).toEqual(['done', []]);
  });

  it.each([
    [2, 'note', 'the clients tried these operations fewer than 3 times: read, write, cas.'],
    [3, 'finding', 'these operations never succeeded: read, write, cas. Last error: No.'],
  ])('after four extensions, %i failed tries are a %s', (tries, mark, text) => {
    const { phase, healthyNodes, answer, marks, wait } = startPhase(live({ concurrency: '5' }));
    for (let left = tries; left > 0; left--) answer(healthyNodes[0], 11, 'fail');
    const states = Array.from({ length: 5 }, () => {
      wait(90);
      return phase.state(false);
    });
    expect(states.indexOf('done')).toBe(4);
    expect(marks.at(-1)).toMatchObject({
      mark,
      text: `With only ${healthyNodes.join(', ')} healthy for 450 s, ${text}`,
    });
  });

  it('counts a transaction as progress only if it committed a write', () => {
    const test = live({ concurrency: '5' });
    const claims = (): readonly Claim[] => [{ ...majority, operations: ['txn'], live: () => ['txn'] }];
    const workload = { ...test.workload, functions: () => ['txn'] };
    const { phase, healthyNodes } = startPhase({ ...test, workload, system: { ...test.system, claims } });
    const answer = (parts: Json, value: Json): void => {
      const call = { f: 'txn', key: noKey, value: parts };
      phase.ended({
        home: healthyNodes[0] ?? nodeId('n1'),
        call,
        invokedAt: instant(11),
        outcome: { type: 'ok', value },
      });
    };
    const transfer: Json = [
      ['c', 'a', 1],
      ['w', 'a', 2],
    ];
    answer([['r', 'a', null]], { committed: true, parts: [['r', 'a', 1]] });
    answer(transfer, { committed: false, current: [['c', 'a', 2]] });
    expect(phase.state(false)).toBe('running');
    answer(transfer, { committed: true, parts: transfer });
    expect(phase.state(false)).toBe('done');
  });

  it('requires every healthy node to serve its own clients', () => {
    const { phase, healthyNodes, answer, findings, wait } = startPhase(live({ concurrency: '2n' }));
    answer(healthyNodes[0], 11);
    for (const time of [11, 12, 13, 14]) answer(healthyNodes[1], time, 'fail');
    expect(phase.state(false)).toBe('running');
    wait(90);
    expect(phase.state(false)).toBe('done');
    const operations = functions.map((f) => `${f} at ${healthyNodes[1]}`).join(', ');
    expect(findings()).toEqual([
      `With only ${healthyNodes.join(', ')} healthy for 90 s, these operations never succeeded: ${operations}. Last error: No.`,
    ]);
  });

  it('heals earlier faults first if a claim limits how many nodes are down', async () => {
    const order = async (test: Test): Promise<readonly string[]> => {
      const { marks } = await driveTest(test);
      const from = marks.findIndex(({ mark }) => mark.mark === 'phase' && mark.phase === 'liveness');
      return marks.slice(from).flatMap(({ mark }) => {
        if (mark.mark === 'begin') return ['inject'];
        return mark.mark === 'end' && mark.id < 1_000_000 ? ['heal earlier fault'] : [];
      });
    };
    // A fault is active when the main phase ends.
    const request = { timeLimit: 2, nemesisInterval: 1.9 };
    expect(await order(live(request))).toEqual(['inject', 'heal earlier fault']);
    const limited = live(request);
    const claims = (): readonly Claim[] => [{ ...majority, assumes: { maxDown: 1 } }];
    expect(await order({ ...limited, system: { ...limited.system, claims } })).toEqual([
      'heal earlier fault',
      'inject',
    ]);
  });

  it('is skipped with a note if no claim guarantees progress', async () => {
    const { marks } = await driveTest(fakeTest({ liveness: true }));
    expect(marks.flatMap(({ mark }) => (mark.mark === 'note' ? [mark.text] : []))).toMatchInlineSnapshot(`
      [
        "The liveness phase was skipped because no claim guarantees progress.",
      ]
    `);
    expect(at(marks, 'liveness')).toBeNaN();
  });
});

describe('the liveness phase of a script', () => {
  /** Fails a read at n1 at each of these times, in seconds, and returns the marks at the deadline. */
  function failReads(times: readonly number[], down = ['n3']): readonly string[] {
    const test = live();
    const ending = {
      kind: 'liveness',
      healthy: nodeNames(3).filter((node) => !down.includes(node)),
      required: [{ node: nodeId('n1'), f: 'read' }],
      faults: [{ fault: kill(...down), nodes: down.map(nodeId) }],
    } as const;
    const { phase, answer, wait, marks } = startPhase({
      ...test,
      plan: { ...test.plan, pattern: { kind: 'script', script: scriptOf({ ending }) } },
    });
    for (const time of times) answer('n1', seconds(time), 'fail');
    wait(100);
    expect(phase.state(false)).toBe('done');
    return marks.flatMap((mark) =>
      mark.mark === 'finding' || mark.mark === 'note' ? `${mark.mark}: ${mark.text}` : [],
    );
  }

  it('finds a stall if three calls fail after the recovery time', () => {
    expect(failReads([31, 40, 50])).toEqual([
      'finding: With only n1, n2 healthy for 90 s, these operations never succeeded: read at n1. Last error: No.',
    ]);
  });

  it('does not count the calls that fail within the recovery time', () => {
    expect(failReads([1, 10, 20, 29, 40, 50])).toEqual([
      'note: With only n1, n2 healthy for 90 s, the script tried these operations fewer than 3 times after the recovery time: read at n1.',
    ]);
  });

  it('finds no stall with a healthy set that no claim covers', () => {
    expect(failReads([31, 40, 50], ['n2', 'n3'])).toEqual([
      'note: With only n1 healthy for 90 s, these operations never succeeded: read at n1, but no claim guarantees progress with these healthy nodes and faults. Last error: No.',
    ]);
  });
});
