import { describe, expect, it } from 'vitest';
import { type NodeId, nodeId, nodeNames } from '../../../core/ids.ts';
import { describeObservation } from '../../../core/observed/observation-text.ts';
import { instant, seconds } from '../../../core/time.ts';
import type { Finding } from '../../../environments/environment.ts';
import { failure, success } from '../../../environments/faults.ts';
import type { Outcome } from '../../../protocol/outcomes.ts';
import type { StoreSystem } from '../../../protocol/system.ts';
import type { RunPlan, Test } from '../../plan/plan.ts';
import { type Mark, type MarkOf, marksOf } from '../../history/marks.ts';
import type { Ending } from '../../plan/script.ts';
import { fakeTest } from '../../testing/fake-test.ts';
import { kill, partition, scriptOf } from '../../testing/scripts.ts';
import { type TimedEvent, fault, mark, timedHistory } from '../../testing/timed-history.ts';
import { calmCluster } from '../../testing/calm-cluster.ts';
import { Rulings } from '../rulings.ts';
import { GivenLiveness } from './given-liveness.ts';
import type { Liveness, LivenessState } from './liveness.ts';
import { Tour, type TourOptions } from './tour.ts';

interface Given {
  /** Default: a store that declares `anyMajorityServes` and has `peek`. */
  readonly system?: Partial<Record<keyof StoreSystem, unknown>>;
  /** Default: three nodes, partitions, a recovery time of 60 s and an operation timeout of 2 s. */
  readonly plan?: Partial<Record<keyof RunPlan, unknown>>;
  /** The history of the main phase. Default: one change of leader. */
  readonly before?: readonly (readonly TimedEvent[])[];
  /** The keys of the main phase. */
  readonly keys?: readonly string[];
  /** The nodes that the ordinary stage keeps down. */
  readonly down?: readonly string[];
  readonly failover?: number;
  readonly removals?: TourOptions['injector']['removals'];
  /** Set if the run follows a script. */
  readonly ending?: Ending;
}

const elected = (node: string) => mark(0, { mark: 'leader', node, term: null });
const undeclared = { anyMajorityServes: undefined };
const paced = (pace: number) => ({ pattern: { kind: 'bursts', pace: seconds(pace) } });
const withoutTour: Ending = { kind: 'liveness', healthy: [], required: [], faults: [] };
const withTour: Ending = { ...withoutTour, tour: true };
const stall: MarkOf<'finding'> = { mark: 'finding', kind: 'liveness', node: '', at: instant(0), text: 'No write.' };

/** A store in its liveness phase, which starts at 100 s. The test moves the clock and plays the part of the nodes. */
class FakeStore {
  readonly tour: Tour | null;
  /** The requests of the tour, such as `cut n1`. */
  readonly requests: string[] = [];
  readonly marks: Mark[] = [];
  readonly findings: Finding[] = [];
  readonly keys: string[];
  /** The keys that n1 was asked for. */
  readonly peeked: string[] = [];
  readonly player = { isExhausted: false };
  readonly watch = {
    hasSingleLeader: true,
    leaderAmong: (nodes: readonly NodeId[]) => nodes.find((node) => node === this.leader) ?? null,
  };
  leader: string | null = 'n1';
  /** The nodes that hold an old value of every key, and those that do not answer a peek. */
  stale: readonly string[] = [];
  silent: readonly string[] = [];
  heals = true;
  stage: Liveness;
  #now = instant(seconds(100));
  #delayed: (() => void)[] | null = null;

  constructor({
    system,
    plan,
    before = ['n1', 'n2'].map(elected),
    keys = [],
    down = [],
    removals = [],
    failover,
    ending,
  }: Given = {}) {
    const base = fakeTest({ operationTimeout: 2, attemptTimeout: 1 });
    const test = {
      ...base,
      system: { ...base.system, kind: 'store', anyMajorityServes: true, peek: () => {}, ...system },
      plan: { ...base.plan, nemeses: ['partition'], stallTime: seconds(60), ...plan },
    } as Test;
    const { nodes } = test.plan;
    const record = (one: Mark): void => {
      this.marks.push(one);
      if (one.mark === 'begin') this.requests.push(`cut ${one.nodes.join()}`);
    };
    const { events } = timedHistory(...before);
    const pattern =
      ending === undefined ? test.plan.pattern : ({ kind: 'script', script: scriptOf({ ending }) } as const);
    const rulings = new Rulings({ ...test, plan: { ...test.plan, pattern } }, () => ({
      ...calmCluster,
      hasFindings: this.findings.length > 0,
    }));
    for (const one of marksOf(events)) rulings.marked(one);
    const currentKeys = () => [...this.keys];
    const options: TourOptions = {
      test,
      nodes,
      events,
      rulings,
      world: { now: () => this.#now, after: (_delay, fire) => (fire(), () => {}) },
      cluster: { findings: () => this.findings },
      injector: { active: [], unhealed: 0, removals, stop: (done) => done() },
      faults: {
        inject: (_id, _fault, done) => this.#answer(() => done(success('cut'))),
        heal: (id, done) => {
          const begin = this.marks.find((one) => one.mark === 'begin' && one.id === id) as MarkOf<'begin'>;
          this.requests.push(`heal ${begin.nodes.join()}`);
          done(this.heals ? success('healed') : failure('still cut'));
        },
        peek: (node, key, done) => {
          if (node === 'n1') this.peeked.push(key);
          const value = this.stale.includes(node) ? 'old' : 'new';
          this.#answer(() => done(this.silent.includes(node) ? failure('no answer') : success(value)));
        },
      },
      clients: {
        get keys() {
          return currentKeys();
        },
        pauseClients: () => {},
        replaceKeys: () => void this.requests.push('new keys'),
        sendCall: (node, _accepts, key) => void this.requests.push(`read ${key} at ${node}`),
      },
      watch: this.watch,
      failover: failover === undefined ? undefined : seconds(failover),
      player: ending === undefined ? null : this.player,
      mark: record,
      onStall: (finding) => this.tour?.reportStall(finding),
      onStage: (stage) => (this.stage = stage),
    };
    const healthy = nodes.filter((node) => !down.includes(node));
    this.keys = [...keys];
    this.stage = new GivenLiveness(options, { healthy, required: [{ node: null, f: 'write' }], faults: [] });
    this.tour = Tour.create(options, this.stage);
    this.stage.start();
  }

  /** The observations and findings that the tour has recorded. */
  get reported(): readonly unknown[] {
    return this.marks.flatMap((one): readonly unknown[] => {
      if (one.mark === 'finding') return [{ nodes: one.nodes, text: one.text }];
      if (one.mark === 'observation') return [one.observation];
      return 'observations' in one ? (one.observations ?? []) : [];
    });
  }

  /** Lets `time` seconds pass, and polls the tour. */
  poll(time = 0, interrupted = false): LivenessState | undefined {
    this.#now = instant(this.#now + seconds(time));
    return this.tour?.state(interrupted);
  }

  /** Lets a write succeed under this leader after `time` seconds, and polls the tour. */
  serve(leader: string | null, time = 0, interrupted = false): LivenessState | undefined {
    this.leader = leader;
    this.#complete(this.stage.plan.healthy[0] as NodeId, { type: 'ok', value: 1 });
    return this.poll(time, interrupted);
  }

  /** Lets enough writes fail on every connected node for a finding. */
  failWrites(): void {
    for (const node of this.stage.plan.healthy)
      for (let count = 0; count < 3; count++)
        this.#complete(node, { type: 'fail', error: { code: null, text: 'no quorum' } });
  }

  /** Delays the answers to injections and peeks until the returned function is called. */
  delayAnswers(): () => void {
    const delayed: (() => void)[] = (this.#delayed = []);
    return () => {
      this.#delayed = null;
      for (const answer of delayed) answer();
    };
  }

  #answer(answer: () => void): void {
    if (this.#delayed === null) answer();
    else this.#delayed.push(answer);
  }

  #complete(home: NodeId, outcome: Outcome): void {
    const call = { f: 'write', key: 'k', value: 1 };
    this.stage.ended({ home, call, invokedAt: this.#now, outcome, node: home });
  }
}

/** Returns a store whose first leader, n1, has just been cut off. */
function afterFirstCut(given?: Given): FakeStore {
  const store = new FakeStore(given);
  store.serve('n1');
  return store;
}

describe('a run has a tour', () => {
  it.each<[string, Given]>([
    ['the store declares anyMajorityServes, even if its leader has never changed', { before: [], plan: paced(1) }],
    ['the nemesis partitions only the primary', { plan: { nemeses: ['kill', 'partition:primary'] } }],
    ['an undeclared store has changed its leader', { system: undeclared }],
    ['a search asks for a liveness phase', { system: undeclared, plan: { ...paced(1), liveness: true } }],
    ['its script has one, whatever the nemeses are', { ending: withTour, plan: { nemeses: ['kill'] } }],
  ])('if %s', (_, given) => {
    const { tour, requests } = new FakeStore(given);
    expect([tour !== null, requests]).toEqual([true, ['new keys']]);
  });
});

describe('a run has no tour', () => {
  it.each<[string, Given]>([
    ['the system is not a store', { system: { kind: 'program' } }],
    ['there is no recovery time', { plan: { stallTime: undefined } }],
    ['two nodes have no majority without their leader', { plan: { nodes: nodeNames(2) } }],
    ['the selected nemeses never isolate the leader', { plan: { nemeses: ['kill', 'partition:ring'] } }],
    ['the store declares a leadership other than a single leader', { system: { leadership: 'none' } }],
    ['an undeclared store has kept its leader', { system: undeclared, before: [elected('n1')] }],
    ['an undeclared store has never shown a leader', { system: undeclared, before: [] }],
    ['it is a seed of a search, and the store is undeclared', { system: undeclared, plan: paced(1) }],
    ['the liveness phase of its script has none', { ending: withoutTour }],
    ['its script has no liveness phase', { ending: { kind: 'recover' } }],
  ])('if %s', (_, given) => {
    const { tour, requests } = new FakeStore(given);
    expect([tour, requests]).toEqual([null, []]);
  });
});

describe('the stages of a tour', () => {
  it('cut off each leader in turn until every node has led, and heal a leader only once its successor is cut off', () => {
    const store = new FakeStore();
    const states = [store.poll(1), store.serve('n1'), store.poll(1), store.serve('n2'), store.serve('n3')];
    expect(states).toEqual(['running', 'running', 'running', 'running', 'done']);
    expect([store.requests, store.reported]).toEqual([
      ['new keys', 'cut n1', 'cut n2', 'heal n1'],
      [{ kind: 'finished-tour', cuts: 2 }],
    ]);
  });

  it('isolate the leader in both directions, and require the same operations of the other nodes', () => {
    const store = afterFirstCut();
    const cut = partition('n1>n2', 'n1>n3', 'n2>n1', 'n3>n1');
    expect(store.stage.plan).toEqual({
      healthy: ['n2', 'n3'],
      required: [{ node: null, f: 'write' }],
      faults: [{ fault: cut, nodes: ['n1'] }],
    });
    expect(store.marks[0]).toMatchObject({ id: 1_000_004, targets: 'n1 (primary) | n2 n3' });
  });

  it('end after one cut more than there are nodes, if the same two nodes keep winning', () => {
    const store = new FakeStore();
    const states = ['n1', 'n2', 'n1', 'n2', 'n1'].map((leader) => store.serve(leader));
    expect([states, store.reported]).toEqual([
      ['running', 'running', 'running', 'running', 'done'],
      [{ kind: 'finished-tour', cuts: 4 }],
    ]);
  });

  it('end without a further cut when the user interrupts the run', () => {
    const store = new FakeStore();
    expect([store.serve('n1', 0, true), store.requests]).toEqual(['done', ['new keys']]);
  });

  it('end without a further cut when the script has no calls left', () => {
    const store = afterFirstCut({ ending: withTour });
    store.player.isExhausted = true;
    expect([store.serve('n2'), store.requests]).toEqual(['done', ['new keys', 'cut n1']]);
  });

  it('do not start after a fault from which a correct store need not recover', () => {
    const store = new FakeStore({ system: { mayNeedRepair: true }, before: [fault(1, kill('n3'), 1, 2)] });
    expect([store.serve('n1'), store.requests, store.reported]).toEqual(['done', ['new keys'], []]);
  });

  it('run after a membership change that has healed', () => {
    const store = afterFirstCut({ before: [fault(1, { kind: 'membership', node: 'n3' as NodeId }, 1, 2)] });
    expect(store.requests).toEqual(['new keys', 'cut n1']);
  });

  it('count a node that did not rejoin as down, and cut off the leader only if a majority remains', () => {
    const healthy = [3, 4, 5].map((count) => {
      const removals = [{ kind: 'membership', node: 'n3' as NodeId } as const];
      const store = afterFirstCut({ plan: { nodes: nodeNames(count) }, removals });
      return store.requests.includes('cut n1') ? store.stage.plan.healthy : null;
    });
    expect(healthy).toEqual([null, null, ['n2', 'n4', 'n5']]);
  });

  it('end without a verdict if the previous cut did not heal', () => {
    const store = afterFirstCut();
    store.heals = false;
    store.serve('n2');
    expect([store.serve('n1'), store.requests.at(-1)]).toEqual(['done', 'heal n1']);
    expect(store.reported).toEqual([{ kind: 'skipped-liveness', because: 'unhealed-fault' }]);
  });

  it('are stuck if a cut is never confirmed', () => {
    const store = new FakeStore({ system: undeclared });
    store.delayAnswers();
    store.serve('n1');
    expect([store.poll(59), store.poll(1), store.reported]).toEqual(['running', 'stuck', []]);
  });
});

describe('a tour is abandoned', () => {
  it('if status shows no leader for 2 s after the store has served', () => {
    const store = new FakeStore();
    expect([store.serve(null, 5), store.poll(1.999), store.poll(0.001)]).toEqual(['running', 'running', 'done']);
    expect(store.reported).toEqual([{ kind: 'abandoned-tour', because: 'no-leader', cuts: 0 }]);
  });

  it('only after the failover time, if that is longer', () => {
    const store = new FakeStore({ plan: paced(11) });
    expect([store.serve(null, 5), store.poll(10.999), store.poll(0.001)]).toEqual(['running', 'running', 'done']);
  });

  it('if only the node that is cut off claims to lead, and each stage gets its own 2 s', () => {
    const store = afterFirstCut();
    expect([store.serve('n1', 5), store.poll(2)]).toEqual(['running', 'done']);
    expect(store.reported).toEqual([{ kind: 'abandoned-tour', because: 'no-leader', cuts: 1 }]);
  });

  it('at once if the store has several leaders', () => {
    const store = new FakeStore();
    store.watch.hasSingleLeader = false;
    expect(store.serve('n1')).toBe('done');
    expect(store.reported).toEqual([{ kind: 'abandoned-tour', because: 'no-leader', cuts: 0 }]);
  });

  it('if a stage needs more than half of the recovery time', () => {
    const store = new FakeStore();
    const states = [store.serve('n1', 30), store.serve('n2', 30), store.serve('n1', 30.001)];
    expect(states).toEqual(['running', 'running', 'done']);
    expect(store.reported).toEqual([{ kind: 'abandoned-tour', because: 'slow-round', cuts: 2 }]);
  });

  it('unless the slow stage was the last one', () => {
    const store = afterFirstCut();
    store.serve('n2');
    expect([store.serve('n3', 40), store.reported]).toEqual(['done', [{ kind: 'finished-tour', cuts: 2 }]]);
  });

  it('unless the stage has served in time, and only its status was late', () => {
    const store = new FakeStore();
    store.serve(null, 30);
    store.leader = 'n1';
    expect([store.poll(1), store.requests]).toEqual(['running', ['new keys', 'cut n1']]);
  });

  it('without a note if the store does not declare anyMajorityServes', () => {
    const store = new FakeStore({ system: undeclared });
    expect([store.serve('n1', 31), store.reported]).toEqual(['done', []]);
  });

  it('with a note that says when and why', () => {
    const notes = [
      describeObservation({ kind: 'abandoned-tour', because: 'no-leader', cuts: 0 }),
      describeObservation({ kind: 'abandoned-tour', because: 'slow-round', cuts: 2 }),
    ];
    expect(notes).toMatchInlineSnapshot(`
      [
        "The check of anyMajorityServes stopped before its first cut, because status showed no single leader although the store served.",
        "The check of anyMajorityServes stopped after 2 cuts, because the store needed more than half of the recovery time to serve.",
      ]
    `);
  });
});

describe('a stage that does not serve', () => {
  it.each<[string, Given, number]>([
    ['5 s if its failover time is unknown', {}, 5],
    ['5 s if it fails over quickly', { failover: 0.5 }, 5],
    ['five failover times', { failover: 2, plan: { ...paced(1.5), liveness: true } }, 10],
    ['five times the pace of the faults', { failover: 2, plan: { ...paced(3), liveness: true } }, 15],
    ['the recovery time at the latest', { failover: 20 }, 60],
  ])('ends with a note for an undeclared store after %s', (_, given, limit) => {
    const store = new FakeStore({ ...given, system: undeclared });
    store.serve('n1', 1);
    store.serve('n2', 1);
    expect([store.poll(limit - 0.001), store.poll(0.001)]).toEqual(['running', 'done']);
    expect(store.reported).toEqual([{ kind: 'unserving-majority', leader: 'n2', waited: seconds(limit) }]);
  });

  it('gets the whole recovery time if no leader has been cut off yet', () => {
    const store = new FakeStore({ system: undeclared });
    expect([store.poll(70), store.reported]).toEqual(['running', []]);
  });

  it('ends at once when the run has another finding', () => {
    const store = afterFirstCut();
    store.findings.push({ kind: 'crash', node: nodeId('n2'), at: instant(0), text: 'n2 crashed.' });
    expect([store.poll(), store.reported]).toEqual(['done', []]);
  });

  it('ends one operation timeout after the last call of a script', () => {
    const store = afterFirstCut({ ending: withTour });
    const before = [store.poll(10), store.poll(10)];
    store.player.isExhausted = true;
    const after = [store.poll(), store.poll(2), store.poll(0.001)];
    expect([before, after, store.reported]).toEqual([['running', 'running'], ['running', 'running', 'done'], []]);
  });

  it('outlasts its script if enough calls have failed for a finding', () => {
    const store = afterFirstCut({ ending: withTour });
    store.poll(60);
    store.failWrites();
    store.player.isExhausted = true;
    expect([store.poll(), store.poll(3)]).toEqual(['running', 'running']);
  });

  it('is a finding at its deadline if the store declares anyMajorityServes', () => {
    const store = afterFirstCut();
    const waiting = store.poll(60);
    store.failWrites();
    expect([waiting, store.poll(24), store.poll()]).toEqual(['running', 'running', 'done']);
    expect(store.reported).toMatchInlineSnapshot(`
      [
        {
          "nodes": [
            "n2",
            "n3",
          ],
          "text": "After the leader n1 was cut off, no leader was found among n2 and n3. With only n2, n3 healthy for 84 s, these operations never succeeded: write. Last error: no quorum.",
        },
      ]
    `);
  });

  it('ends the tour without a further cut if too few calls were made for a finding', () => {
    const store = afterFirstCut();
    store.leader = 'n2';
    const states = [84, 24, 24, 24, 24].map((time) => store.poll(time));
    expect([states.at(-1), store.requests]).toEqual(['done', ['new keys', 'cut n1']]);
  });
});

describe('the keys of the main phase', () => {
  it('are read from each leader if the replicas differ, three at most, and the cut waits for one attempt', () => {
    const store = new FakeStore({ keys: ['a', 'b', 'c', 'd'] });
    store.stale = ['n3'];
    store.serve('n1');
    store.poll(0.999);
    expect(store.requests.splice(0)).toEqual(['new keys', 'read a at n1', 'read b at n1', 'read c at n1']);
    store.poll(0.001);
    store.serve('n3');
    expect(store.requests).toEqual(['cut n1', 'read a at n3', 'read b at n3', 'read c at n3']);
  });

  it('are not read in a script, which has those reads among its calls', () => {
    const store = new FakeStore({ keys: ['a'], ending: withTour });
    store.stale = ['n3'];
    store.serve('n1');
    expect(store.requests).toEqual(['new keys']);
    store.poll(1);
    expect(store.requests).toEqual(['new keys', 'cut n1']);
  });

  it('are compared once per stage, and the cut waits for the answers', () => {
    const store = new FakeStore({ keys: ['a'], system: undeclared });
    store.keys.push('new');
    const answer = store.delayAnswers();
    store.serve('n1');
    store.poll(10);
    expect([store.peeked, store.requests]).toEqual([['a'], ['new keys']]);
    answer();
    store.poll();
    expect([store.peeked, store.requests]).toEqual([['a'], ['new keys', 'cut n1']]);
  });

  it.each([
    ['are no longer compared once all replicas agree on them', [], ['a']],
    ['are compared again if a node has not answered', ['n3'], ['a', 'a']],
  ])('%s', (_, silent, peeked) => {
    const store = new FakeStore({ keys: ['a'], system: undeclared });
    store.silent = silent;
    store.serve('n1');
    store.serve('n2');
    expect(store.peeked).toEqual(peeked);
  });

  it('are not compared if the store has no peek', () => {
    const store = afterFirstCut({ keys: ['a'], system: { peek: undefined } });
    expect([store.peeked, store.requests]).toEqual([[], ['new keys', 'cut n1']]);
  });
});

describe('the finding of a stall', () => {
  const report = (store: FakeStore, leader: string | null): readonly unknown[] => {
    store.leader = leader;
    store.tour?.reportStall(stall);
    return store.reported;
  };

  it('names all nodes if none leads after the faults have healed', () => {
    expect(report(new FakeStore(), null)).toMatchInlineSnapshot(`
      [
        {
          "nodes": [
            "n1",
            "n2",
            "n3",
          ],
          "text": "After the faults had healed, no leader was found among n1, n2 and n3. No write.",
        },
      ]
    `);
  });

  it('names the nodes that the ordinary stage has kept down', () => {
    expect(report(new FakeStore({ down: ['n3'] }), null)).toMatchInlineSnapshot(`
      [
        {
          "nodes": [
            "n1",
            "n2",
          ],
          "text": "With n3 kept down, no leader was found among n1 and n2. No write.",
        },
      ]
    `);
  });

  it('names the last cut, and the leader before its followers if their values agree', () => {
    const store = afterFirstCut({ keys: ['a'] });
    store.serve('n2');
    expect(report(store, 'n3')).toMatchInlineSnapshot(`
      [
        {
          "nodes": [
            "n3",
            "n1",
          ],
          "text": "After the leader n2 was cut off, n3 led n1, but did not serve. No write.",
        },
      ]
    `);
  });

  it('names only the followers whose values differ', () => {
    const store = afterFirstCut({ keys: ['a'], plan: { nodes: nodeNames(5) } });
    store.stale = ['n1', 'n4'];
    expect(report(store, 'n2')).toMatchInlineSnapshot(`
      [
        {
          "nodes": [
            "n4",
          ],
          "text": "After the leader n1 was cut off, n4 did not keep up with the leader n2. No write.",
        },
      ]
    `);
  });

  it('names a follower that lagged on the last eight keys when the stage started, although it has caught up', () => {
    const store = new FakeStore();
    store.keys.push('a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i');
    store.stale = ['n3'];
    store.serve('n1');
    expect(store.peeked).toEqual(['b', 'c', 'd', 'e', 'f', 'g', 'h', 'i']);
    store.stale = [];
    expect(report(store, 'n2')).toMatchObject([{ nodes: ['n3'] }]);
  });

  it('does not blame a former leader for the writes that it missed while it was cut off', () => {
    const store = afterFirstCut();
    store.keys.push('a');
    store.stale = ['n1'];
    store.serve('n2');
    store.stale = [];
    expect(report(store, 'n3')).toMatchObject([{ nodes: ['n3', 'n1'] }]);
  });

  it('does not blame a follower for its lag in an earlier stage', () => {
    const store = new FakeStore({ plan: { nodes: nodeNames(4) } });
    store.keys.push('a');
    store.stale = ['n4'];
    store.serve('n1');
    store.stale = [];
    store.delayAnswers();
    store.serve('n2');
    store.keys.length = 0;
    expect(report(store, 'n3')).toMatchObject([{ nodes: ['n3', 'n1', 'n4'] }]);
  });

  it('stays unchanged if the store has several leaders', () => {
    const store = new FakeStore();
    store.watch.hasSingleLeader = false;
    report(store, 'n1');
    expect([store.marks, store.poll()]).toEqual([[stall], 'done']);
  });

  it('keeps the tour running until the replicas are compared, unless the user interrupts it', () => {
    const store = new FakeStore({ keys: ['a'] });
    const answer = store.delayAnswers();
    report(store, 'n1');
    expect([store.serve('n1'), store.poll(0, true), store.reported]).toEqual(['running', 'done', []]);
    answer();
    expect([store.poll(), store.reported.length, store.requests]).toEqual(['done', 1, ['new keys']]);
  });
});
