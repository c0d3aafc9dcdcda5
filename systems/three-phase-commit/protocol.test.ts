import { describe, expect, test } from 'vitest';
import type { Json } from '../../src/core/json.ts';
import { write } from '../testing/bodies.ts';
import { testBugScripts } from '../testing/bug-scripts.ts';
import { ChaosTest } from '../testing/chaos.ts';
import { type ClusterOptions, TestCluster } from '../testing/cluster.ts';
import { twoPhaseCommit } from '../two-phase-commit/system.ts';
import type { ThreePhaseTypes } from './messages.ts';
import { threePhaseCommit } from './system.ts';

/** With the default options, survivors decide within `suspectAfter` + `heartbeat` milliseconds of a crash. */
const bound = 1_800;

/** A cluster that has committed a = 1, and whose nodes are idle. */
class Cluster extends TestCluster<ThreePhaseTypes> {
  constructor(options: ClusterOptions = {}) {
    super(threePhaseCommit, options);
    this.settle();
    this.call('n1', write(1));
    this.advance(100);
  }

  /** Starts writing a = 2 through n1, and stops once PRECOMMIT has reached these nodes. Later messages are lost. */
  precommit(...names: string[]): number {
    const request = this.request('n1', write(2));
    this.settle('prepare', 'vote-commit');
    for (const name of names) this.deliver('n1', name, 'precommit');
    this.inFlight.length = 0;
    return request;
  }

  /** Crashes the node, and drops the messages in flight. */
  kill(name: string): void {
    this.crash(name);
    this.inFlight.length = 0;
  }

  /** Restarts n1, so that n2 presumes it dead at once and collects the states of the survivors. */
  takeOver(): void {
    this.restart('n1');
    this.settle('heartbeat');
    this.crash('n1');
    this.settle('state-request', 'state-uncertain', 'state-precommitted');
  }

  reads(...names: string[]): Json[] {
    return names.map((name) => this.read(name));
  }

  /** Lets the survivors decide, starts the given nodes, and then reads from all nodes. */
  recover(...names: string[]): Json[] {
    this.advance(bound);
    for (const name of names) this.start(name);
    this.advance(500);
    return this.reads(...this.names);
  }
}

const locked = 'code 30';

describe('without failures', () => {
  test('a write is acknowledged only after three phases', () => {
    const cluster = new Cluster();
    const request = cluster.request('n1', write(2));

    cluster.settle('prepare', 'vote-commit', 'precommit');
    cluster.deliver('n2', 'n1', 'precommit-ack');
    expect(cluster.result(request)).toBeNull();

    cluster.settle();
    expect([cluster.result(request), ...cluster.held('n1', 'n2', 'n3')]).toEqual(['write_ok', 2, 2, 2]);
  });

  test('conflicting writes abort and release their locks', () => {
    const cluster = new Cluster();
    const requests = [cluster.request('n1', write(2)), cluster.request('n2', write(3))];
    cluster.settle();

    expect(requests.map((request) => cluster.result(request))).toEqual(['code 11', 'code 11']);
    expect(cluster.reads('n1', 'n2', 'n3')).toEqual([1, 1, 1]);
  });

  test('a single node commits alone', () => {
    expect(new Cluster({ nodes: 1 }).read('n1')).toBe(1);
  });

  test('a late PREPARE does not lock the keys of a finished transaction', () => {
    const cluster = new Cluster();
    cluster.request('n1', write(2));
    const late = cluster.intercept('n1', 'n3');
    cluster.advance(200);
    cluster.call('n1', write(3));
    cluster.release(late);

    expect(cluster.read('n3')).toBe(3);
  });
});

describe('when the coordinator dies', () => {
  test('two-phase commit blocks', () => {
    const cluster = new TestCluster(twoPhaseCommit);
    cluster.request('n1', write(2));
    cluster.settle('prepare');
    cluster.crash('n1');
    cluster.advance(10 * bound);

    expect(cluster.call('n2', write(3))).toBe(locked);
  });

  test.each([
    { precommitted: [], value: 1 },
    { precommitted: ['n2'], value: 2 },
    { precommitted: ['n3'], value: 2 },
    { precommitted: ['n2', 'n3'], value: 2 },
  ])('survivors release their locks within the bound if $precommitted are precommitted', ({ precommitted, value }) => {
    const cluster = new Cluster();
    cluster.precommit(...precommitted);
    cluster.kill('n1');
    expect(cluster.reads('n2', 'n3')).toEqual([locked, locked]);

    cluster.advance(bound);
    expect(cluster.reads('n2', 'n3')).toEqual([value, value]);
    expect(cluster.recover('n1')).toEqual([value, value, value]);
  });

  test('the figure tells how long a survivor held its locks', () => {
    const cluster = new Cluster();
    const figures = () => threePhaseCommit.figures?.(cluster.machine('n2').inspect().counters ?? {});
    cluster.precommit();
    cluster.kill('n1');
    expect(figures()).toEqual([]);

    cluster.advance(bound);
    expect(figures()).toMatchInlineSnapshot(`
      [
        "In 1 reported case of a coordinator presumed dead, a survivor released its locks within 1.7 s of its vote.",
      ]
    `);
  });

  test('a node that never received PREPARE aborts when it is asked', () => {
    const cluster = new Cluster();
    cluster.request('n1', write(2));
    cluster.deliver('n1', 'n3', 'prepare');
    cluster.kill('n1');

    expect(cluster.recover('n1')).toEqual([1, 1, 1]);
  });

  test('a backup coordinator precommits the others before it commits, since the next one would abort', () => {
    const cluster = new Cluster();
    cluster.precommit('n2');
    cluster.takeOver();
    cluster.kill('n2');

    expect(cluster.recover('n2', 'n1')).toEqual([1, 1, 1]);
  });

  test('a late PRECOMMIT does not make the last survivor commit what the backup coordinator has aborted', () => {
    const cluster = new Cluster();
    cluster.request('n1', write(2));
    cluster.settle('prepare', 'vote-commit');
    const late = cluster.intercept('n1', 'n3');
    cluster.inFlight.length = 0;
    cluster.takeOver();
    cluster.kill('n2');
    cluster.release(late);

    expect(cluster.recover('n2', 'n1')).toEqual([1, 1, 1]);
  });

  test('nodes abort if all have restarted undecided', () => {
    const cluster = new Cluster();
    cluster.precommit('n2', 'n3');
    for (const name of cluster.names) cluster.kill(name);

    expect(cluster.recover(...cluster.names)).toEqual([1, 1, 1]);
  });
});

test('a participant that restarted before PREPARE arrived votes abort', () => {
  const cluster = new Cluster();
  const request = cluster.request('n1', write(2));
  cluster.restart('n3');
  cluster.settle('prepare', 'global-abort');

  expect(cluster.result(request)).toBe('code 11');
});

test('a false suspicion splits the decision, and the nodes keep running', () => {
  const cluster = new Cluster();
  const request = cluster.precommit();
  cluster.isolate('n1');
  cluster.advance(bound);
  cluster.heal();
  cluster.advance(500);

  expect([cluster.result(request), ...cluster.reads('n1', 'n2', 'n3')]).toEqual(['write_ok', 2, 1, 1]);
  expect(cluster.takeEvents().filter((line) => line.includes('n1.1.2'))).toMatchInlineSnapshot(`
    [
      "n1 preparing n1.1.2 (a = 2)",
      "n2 voted to commit n1.1.2 (a = 2)",
      "n3 voted to commit n1.1.2 (a = 2)",
      "n1 precommitted n1.1.2 (a = 2) after the last vote",
      "n2 took over n1.1.2 (a = 2) from n1 as backup coordinator",
      "n2 aborted n1.1.2 (a = 2): all survivors are uncertain; presumed dead: n1",
      "n3 aborted n1.1.2 (a = 2): n2 aborted it",
      "n1 committed n1.1.2 (a = 2): all survivors are precommitted; presumed dead: n2 n3",
      "n2 split decision on n1.1.2: aborted here, committed on n1",
      "n3 split decision on n1.1.2: aborted here, committed on n1",
    ]
  `);
  expect([cluster.call('n2', write(3)), ...cluster.reads('n1', 'n2', 'n3')]).toEqual(['write_ok', 3, 3, 3]);
});

test('random schedules are linearizable and converge', () => {
  expect(new ChaosTest(threePhaseCommit, { warmUp: 1, values: { compactEvery: 5 } }).verify(3).ok).toBeGreaterThan(0);
});

testBugScripts(
  threePhaseCommit,
  [
    {
      bug: 'commit-before-acks',
      claim: 'the survivors abort an acknowledged write',
      script(cluster) {
        const request = cluster.precommit();
        cluster.kill('n1');
        return [cluster.result(request), ...cluster.recover('n1')];
      },
      right: [null, 1, 1, 1],
      wrong: ['write_ok', 2, 1, 1],
    },
    {
      bug: 'termination-always-aborts',
      claim: 'the survivors abort a write that the dead coordinator has acknowledged',
      script(cluster) {
        const request = cluster.request('n1', write(2));
        cluster.settle('prepare', 'vote-commit', 'precommit', 'precommit-ack');
        cluster.kill('n1');
        return [cluster.result(request), ...cluster.recover('n1')];
      },
      right: ['write_ok', 2, 2, 2],
      wrong: ['write_ok', 2, 1, 1],
    },
    {
      bug: 'restarted-node-decides',
      claim: 'a restarted coordinator aborts a transaction that the survivors committed',
      script(cluster) {
        cluster.precommit('n2');
        cluster.kill('n1');
        return cluster.recover('n1');
      },
      right: [2, 2, 2],
      wrong: [1, 2, 2],
    },
    {
      bug: 'recovery-by-majority',
      claim: 'after a total failure, two nodes abort a write that the third has acknowledged',
      script(cluster) {
        const request = cluster.request('n1', write(2));
        cluster.settle('prepare', 'vote-commit', 'precommit', 'precommit-ack');
        for (const name of cluster.names) cluster.kill(name);
        for (const name of ['n2', 'n3']) cluster.start(name);
        return [cluster.result(request), ...cluster.recover('n1')];
      },
      right: ['write_ok', 2, 2, 2],
      wrong: ['write_ok', 2, 1, 1],
    },
    {
      bug: 'commit-on-timeout',
      claim: 'a participant commits and crashes, and the last survivor aborts',
      script(cluster) {
        cluster.precommit('n3');
        cluster.kill('n1');
        cluster.advance(1_000);
        cluster.kill('n3');
        return cluster.recover('n3', 'n1').slice(1);
      },
      right: [1, 1],
      wrong: [1, 2],
    },
  ],
  { Cluster },
);

test('a single node ends a decision whose END record was lost in a crash', () => {
  const cluster = new TestCluster(threePhaseCommit, { nodes: 1, values: { maxOpen: 1 } });
  cluster.delaySync('n1');
  cluster.request('n1', write(5));
  cluster.crash('n1', cluster.unsyncedWrites('n1') - 1);
  cluster.start('n1');

  expect(cluster.held('n1')).toEqual([5]);
  expect(cluster.call('n1', write(6))).toBe('write_ok');
});
