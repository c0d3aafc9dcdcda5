import { describe, expect, it } from 'vitest';
import { nodeId, nodeNames } from '../../core/ids.ts';
import { RandomBase } from '../../core/random.ts';
import { type Instant, instant, seconds } from '../../core/time.ts';
import { type Fault, type StallCandidate, type ThreadStall, success } from '../../environments/faults.ts';
import { noLimits } from '../../nemesis/bounds.ts';
import type { ScheduleEffects } from './fault-record.ts';
import type { Pacing, SchedulerContext } from './scheduler-context.ts';
import { type StallPlan, StallScheduler } from './stall-scheduler.ts';
import { nemesis } from './testing/schedule-run.ts';

const n1 = nodeId('n1');
const n2 = nodeId('n2');
const thread = { call: 'log', text: 'elected', functions: [] } as const;
const stall: ThreadStall = { kind: 'pause', nodes: [n1], thread };
const id = 1;

/** A random source that returns what the test sets, and records each probability. */
class FixedRandom extends RandomBase {
  readonly probabilities: number[] = [];
  isLucky = true;
  draw = 0;
  waitsForSync = false;

  unit(): number {
    return this.draw;
  }

  override chance(probability: number): boolean {
    if (probability === 0.75) return this.waitsForSync;
    this.probabilities.push(probability);
    return this.isLucky;
  }

  fork(): this {
    return this;
  }
}

interface Given extends Partial<SchedulerContext> {
  /** In seconds. Default: 10. Null if the plan has none. */
  readonly pace?: number | null;
  readonly exceedsAssumptions?: true;
  readonly sites?: StallPlan['sites'];
}

/** Hosts a scheduler that starts at 100 s. All times are in seconds. */
class Host {
  readonly random = new FixedRandom();
  readonly context: SchedulerContext;
  readonly scheduler: StallScheduler;
  /** The effects that the scheduler has requested, each with its time. */
  readonly log: string[] = [];
  readonly records: unknown[] = [];
  readonly #effects: ScheduleEffects;
  #now: Instant = instant(0);
  #accepts: ((now: Instant, candidate: StallCandidate) => boolean) | null = null;

  constructor({ pace = 10, exceedsAssumptions, sites, ...context }: Given = {}) {
    const timeouts = { interval: seconds(20), inspectTimeout: seconds(1), resultTimeout: seconds(1000) };
    const state = { active: new Map(), corrupted: new Set([]), nextRequestId: () => 1, nextFault: () => id };
    this.context = { nodes: nodeNames(3), assumes: noLimits, ...timeouts, ...state, ...context };
    const selection = {
      nemesis: nemesis('pause', []),
      variants: [],
      ...(exceedsAssumptions && { exceedsAssumptions }),
    };
    const plan = { selection, sites, start: instant(seconds(100)), pace: pace === null ? undefined : seconds(pace) };
    this.scheduler = new StallScheduler(plan, this.context, this.random);
    const log = (text: string): void => {
      if (this.log.length > 1000) throw new Error('The scheduler did not terminate.');
      this.log.push(`${Math.round(this.#now / 1e6) / 1e3} ${text}`);
    };
    const effects: Partial<ScheduleEffects> = {
      start: () => log('stall'),
      end: () => log('release'),
      record: (change, fault) => change === 'begin' && this.records.push(fault),
      sendRequest: (node, purpose) => log(`${purpose} at ${node}`),
      replaceKeys: () => log('new keys'),
      watchStalls: (accepts) => log((this.#accepts = accepts) === null ? 'stop watching' : 'watch'),
    };
    this.#effects = effects as ScheduleEffects;
  }

  /** Runs the scheduler up to this time. */
  at(time: number): this {
    for (let next = this.scheduler.until; next !== null && next <= seconds(time); next = this.scheduler.until)
      this.scheduler.expire((this.#now = next), this.#effects);
    this.#now = instant(seconds(time));
    return this;
  }

  /** Offers a thread of n1 that has reached a new site. Returns whether the scheduler accepts it. */
  offer(candidate: Partial<StallCandidate> = {}): boolean | undefined {
    return this.#accepts?.(this.#now, { node: n1, thread, idle: Infinity, ...candidate });
  }

  /** Reports a stalled thread, and confirms the fault. */
  stall(fault = stall): this {
    this.scheduler.onThreadStall(this.#now, fault, this.#effects);
    this.scheduler.tracker.onStarted(this.#now, id, success('stalled'), this.#effects);
    return this;
  }

  confirmRelease(): this {
    this.scheduler.tracker.onEnded(this.#now, id, success('released'), this.#effects);
    return this;
  }

  stop(): this {
    this.scheduler.stop(this.#now, this.#effects);
    return this;
  }

  addFault(fault: Fault, node: string): this {
    this.context.active.set(9, { id: 9, nemesis: fault.kind, fault, nodes: [nodeId(node)] });
    return this;
  }
}

const cut: Fault = { kind: 'partition', cut: [[n1, n2]] };

describe('a stall with a pace of 10 s', () => {
  it('has writes at the stalled node and at another one, on new keys every 4 s, and is followed by a rest of 3 s', () => {
    const host = new Host();
    host.random.draw = 0.5;
    expect(host.at(101).stall().at(108).confirmRelease().at(200).log).toEqual([
      '100 watch',
      '101 stall',
      '101 write at n1',
      '101 write at n3',
      '105 new keys',
      '105 write at n1',
      '105 write at n3',
      '107 release',
      '107 new keys',
      '111 watch',
    ]);
  });

  it('is recorded as the variant `thread` of the nemesis `pause`', () => {
    expect(new Host().at(101).stall().records).toMatchObject([
      { nemesis: 'pause', variant: 'thread', fault: stall, targets: 'a thread of n1', nodes: [n1] },
    ]);
  });

  it.each([
    ['short', 0, 2],
    ['short', 1, 10],
    ['long', 0, 15],
    ['long', 1, 30],
  ])('is short with probability 0.2: a %s one with the draw %d lasts %d s', (length, draw, duration) => {
    const host = new Host({ nodes: [n1] });
    Object.assign(host.random, { isLucky: length === 'short', draw });
    expect(host.at(100).stall().at(200).log).toContain(`${100 + duration} release`);
    expect(host.random.probabilities).toEqual([0.2]);
  });

  it.each([
    [1, ['100 write at n1']],
    [2, ['100 write at n1', '100 write at n2']],
  ])('writes at another node only if there is one: a cluster of %d gets %j', (count, writes) => {
    expect(new Host({ nodes: nodeNames(count) }).at(100).stall().log).toEqual(['100 watch', '100 stall', ...writes]);
  });

  it('holds back the other faults until its end is confirmed', () => {
    const host = new Host().at(100);
    const steps = [() => host, () => host.stall(), () => host.at(150), () => host.confirmRelease()];
    expect(steps.map((step) => step().scheduler.holdsBackOthers)).toEqual([false, true, true, false]);
  });

  it('ends when the schedule stops, and the scheduler waits for no further thread', () => {
    const host = new Host().at(100).stall();
    host.log.length = 0;
    host.at(101).stop().confirmRelease().at(200);
    expect([host.log, host.scheduler.until]).toEqual([['101 stop watching', '101 release'], null]);
  });

  it('does not start after the schedule has stopped, or without a node', () => {
    expect(new Host().at(100).stop().stall().log).toEqual(['100 watch', '100 stop watching']);
    expect(new Host().at(100).stall({ ...stall, nodes: [] }).log).toEqual(['100 watch']);
  });
});

describe('a thread', () => {
  const pacing = { failover: seconds(2) } as Pacing;

  it.each<[string, Given, number]>([
    ['the pace of the plan', { pacing }, 10],
    ['the measured failover time, if the plan has no pace', { pace: null, pacing }, 2],
    ['a quarter of the interval, if no failover has been measured', { pace: null }, 5],
  ])('may stall only at a site that its node has not reached for %s', (_, given, idle) => {
    const host = new Host(given).at(100);
    expect([host.offer({ idle: seconds(idle) - 1 }), host.offer({ idle: seconds(idle) })]).toEqual([false, true]);
  });

  it('stalls at a sync with probability 0.02', () => {
    const host = new Host().at(100);
    host.random.isLucky = false;
    expect(host.offer({ thread: { ...thread, call: 'sync' } })).toBe(false);
    expect(host.random.probabilities).toEqual([0.02]);
  });

  it.each([
    [0, 1],
    [0.5, 5],
    [0.95, 8],
  ])('skips a drawn fraction of the log lines: with %d, it stalls at line %d of eight', (draw, line) => {
    const host = new Host();
    host.random.draw = draw;
    const offers = Array.from({ length: 8 }, (_, at) =>
      host.at(100).offer({ thread: { ...thread, text: `line ${at}` } }),
    );
    expect(offers.indexOf(true) + 1).toBe(line);
  });

  it('usually stalls only at a line that its own node has logged just after a sync', () => {
    const host = new Host();
    host.random.waitsForSync = true;
    const sync = { thread: { ...thread, call: 'sync' }, idle: 0 } as const;
    const before = host.at(100).offer();
    host.offer(sync);
    expect([before, host.offer({ node: n2 }), host.offer(), host.at(101).offer()]).toEqual([false, false, true, false]);
  });

  it('does not stall while another scheduler holds back the faults', () => {
    expect(new Host({ isHeldBack: () => true }).at(100).offer()).toBe(false);
  });

  it.each<[string, Fault, string, boolean]>([
    ['does not stall on a node that is cut off', cut, 'n1', false],
    ['may stall while another node is cut off', cut, 'n2', true],
    ['may stall on a node that has another kind of fault', { kind: 'admin', name: 'compact', nodes: [n1] }, 'n1', true],
  ])('%s', (_, fault, node, isAccepted) => {
    expect(new Host().at(100).addFault(fault, node).offer()).toBe(isAccepted);
  });

  it('does not stall in a quiet period', () => {
    const host = new Host({ isQuiet: (now) => now < seconds(110) });
    expect([host.at(109).offer(), host.at(110).offer()]).toEqual([false, true]);
  });

  it('does not stall if too many nodes would then be down, unless the user has chosen to exceed the assumptions', () => {
    const assumes = { ...noLimits, maxDown: 1 };
    const hosts = [new Host({ assumes }), new Host({ assumes, exceedsAssumptions: true })];
    const accepted = hosts.map((host) =>
      host
        .at(100)
        .addFault({ kind: 'kill', nodes: [n2] }, 'n2')
        .offer(),
    );
    expect(accepted).toEqual([false, true]);
  });

  it('may stall anywhere, with probability 0.2, if the run has had no stall for six paces', () => {
    const host = new Host().addFault(cut, 'n1');
    expect([host.at(159.999).offer({ idle: 0 }), host.at(160).offer({ idle: 0 })]).toEqual([false, true]);
    expect(host.random.probabilities).toEqual([0.2]);
  });

  it('needs a rare site again once the run has had a stall', () => {
    const host = new Host().at(100).stall().at(150).confirmRelease().at(200);
    expect([host.offer({ idle: 0 }), host.offer()]).toEqual([false, true]);
  });
});

it('stalls threads only at the given sites, on any node and once each, even if a stall is overdue', () => {
  const host = new Host({ sites: [thread] }).at(200);
  const before = [host.offer({ thread: { ...thread, text: 'voted' } }), host.offer({ node: n2 })];
  const after = host.stall().at(250).confirmRelease().at(300).offer();
  expect([before, after]).toEqual([[false, true], false]);
});
