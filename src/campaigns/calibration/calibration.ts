/**
 * Estimates the longest timeout of a node program or a store, from which `explore` derives the timing of its runs.
 * One short run with a light load isolates a node a few times:
 *
 * - If the nodes elect leaders, the estimate is the median time until an isolated leader was replaced.
 * - Otherwise, for a node program, it is the typical period of the messages that timers send, such as retries and
 *   gossip. The messages of a store are opaque, so it gets a default instead.
 */
import { describeObservation } from '../../core/observed/observation-text.ts';
import { withEffect } from '../../run/judge/observation-effects.ts';
import { UnsupportedError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Inspection, hasLeadership, isLeading } from '../../core/inspection.ts';
import { type Duration, inMilliseconds, milliseconds, seconds } from '../../core/time.ts';
import type { Cluster, Environment, ObservedMessage } from '../../environments/environment.ts';
import { roundTime } from '../../protocol/store-timing.ts';
import { type Failover, FailoverWatch } from '../../run/drive/watches/failover-watch.ts';
import { measureBestLatency } from '../../run/facts/latency.ts';
import type { Test } from '../../run/plan/plan.ts';
import type { FinishedRun } from '../../run/finish.ts';
import type { RunSettings } from '../../run/settings.ts';
import { type Setup, planTest } from '../run-test.ts';
import { runTrial } from '../trial.ts';

export interface Measurements extends FailoverFacts {
  /** The minimum latency of the slowest function, in milliseconds. It is 0 if too few calls succeeded. */
  readonly latency: number;
}

export interface Calibration extends Measurements {
  /** What was measured. `none` means that the timeout is a default. */
  readonly evidence: 'elections' | 'timers' | 'none';
  /** The text of the calibration run's first finding, such as a crash. Empty if there was none. */
  readonly findings: readonly string[];
  /** Whether a node program restores state from its files, and so is meant to survive kills. */
  readonly restoresState: boolean;
  /** Whether any operation succeeded. */
  readonly hasServed: boolean;
}

/** The bounds of the estimated timeout, in milliseconds. An estimate from a measured failover may exceed `max`. */
export const timeoutLimits: Readonly<Record<'min' | 'max', number>> = { min: 100, max: 10_000 };
/** How long to wait for the first leader. */
const maxStartTime = seconds(4);
const isolations = 3;
const isSlow = (failover: number): boolean => failover > milliseconds(timeoutLimits.max);
/**
 * The highest latency, in milliseconds, at which stalls count as findings. A slower system may exceed the clients'
 * default timeout even when it is healthy.
 */
export const maxLatency = 500;

/** Plans the calibration run. Its seed is fixed, so that all shards of a campaign get the same result. */
export function planCalibration(setup: Setup, nodeCount: number, timeLimit = 60): Test {
  const { system, source, workload, set, claim } = setup.request;
  // This run measures failover times by isolating nodes itself, so turn off the workload's default nemeses.
  const request = { system, source, workload, set, claim, seed: 1, nodeCount, rate: 2, timeLimit, nemesis: ['none'] };
  return planTest({ ...setup, request }, 1);
}

interface Method {
  /** How long to wait for a new leader. */
  readonly maxWait: Duration;
  /**
   * Whether the system is a store. For a store, the wait for a leader starts only once the cluster is up, and the run
   * ends early if the store turns out to be leaderless.
   */
  readonly isStore?: boolean;
  /** If given, it collects the messages of the run. */
  readonly messages?: ObservedMessage[];
}

interface CalibrationRun extends Pick<Calibration, 'replacesLeader' | 'failsOver' | 'findings' | 'restoresState'> {
  /** The time from the start of the cluster until its first leader, in nanoseconds. Null if there was none. */
  readonly firstElection: number | null;
  /** The duration of each failover, in nanoseconds. */
  readonly failovers: readonly number[];
  readonly history: FinishedRun['history'];
  readonly report: FinishedRun['report'];
}

/**
 * Runs the calibration in the simulation. Rejects with a UsageError if the system does not start, and with an
 * UnsupportedError if the simulation cannot run it.
 */
export async function observeElections(
  settings: Pick<RunSettings, 'test' | 'environment' | 'signal'> & Partial<RunSettings>,
  method: Method,
): Promise<CalibrationRun> {
  const { environment, signal } = settings;
  const { messages } = method;
  const done = new AbortController();
  const deployed: { cluster: Cluster; isolator: LeaderIsolator }[] = [];
  let restoresState = false;
  const deploy: Environment['deploy'] = async (deployment, own) => {
    const observer = messages && {
      onMessage: (one: ObservedMessage) => void messages.push(one),
      maxObservedMessages: Infinity,
    };
    const cluster = await environment.deploy({ ...deployment, ...observer }, own);
    const finish = (): void => {
      restoresState = cluster.findings().length === 0 && cluster.simulation?.restoresSavedState() === true;
      done.abort();
    };
    deployed.push({ cluster, isolator: new LeaderIsolator(cluster, method, finish) });
    return cluster;
  };
  const { folder, history, report } = await runTrial({
    ...settings,
    environment: { ...environment, deploy },
    signal: AbortSignal.any([signal, done.signal]),
    onProgress: ({ phase }) => (phase === 'setup' || phase === 'main' ? deployed[0]?.isolator.poll(phase) : undefined),
  });
  const cluster = deployed[0]?.cluster;
  const findings = (cluster?.findings() ?? []).slice(0, 1).map(({ text }) => text);
  const [failure] = withEffect(cluster?.observations() ?? [], 'failure').map(describeObservation);
  if (failure !== undefined)
    throw new UnsupportedError(folder === null ? failure : `${failure}\nThe logs and files are in ${folder.path}`);
  const { firstElection = null, failovers = [] } = deployed[0]?.isolator ?? {};
  const replacesLeader = !isSlow(failovers[0] ?? Infinity) && (report.groups ?? report.fixedRoles) === undefined;
  const failsOver = replacesLeader && failovers.length > 1;
  return { firstElection, failovers, history, report, replacesLeader, failsOver, findings, restoresState };
}

/**
 * Estimates the timeout from the failovers of a calibration run. If the run had no failover, the estimate is
 * `fallback`, in nanoseconds. `others` are the histories of additional runs, which also count toward `latency` and
 * `hasServed`.
 */
export function estimate(
  { firstElection, failovers, history, replacesLeader, failsOver, findings, restoresState }: CalibrationRun,
  fallback: number | null = null,
  others: readonly FinishedRun['history'][] = [],
): Calibration {
  const histories = [history, ...others];
  const hasServed = histories.flat().some(({ type, process }) => type === 'ok' && process !== 'nemesis');
  const observed = { replacesLeader, failsOver, findings, restoresState };
  const measured = { ...observed, latency: measureBestLatency(histories) / 1e6, hasServed };
  const { min, max } = timeoutLimits;
  const failover = failovers.find(isSlow) ?? median(failovers);
  if (failover !== null)
    return { timeout: Math.max(min, inMilliseconds(roundTime(failover))), evidence: 'elections', ...measured };
  if (fallback === null) return { timeout: defaultTimeout, evidence: 'none', ...measured };
  const timeout = Math.min(max, Math.max(min, rounded(fallback / 1e6)));
  return { timeout, evidence: firstElection === null ? 'timers' : 'elections', ...measured };
}

/** A message about a calibrated value. The long form also says where the value came from and how to change it. */
export interface Remark {
  readonly short: string;
  readonly long: string;
}

export const describeTimeout = ({ timeout, evidence }: Calibration, long: string, advice = ''): Remark => ({
  short: (evidence === 'none' ? long : `Measured timeout: ${timeout} ms.`) + advice,
  long: long + advice,
});

/**
 * Isolates each new leader, and measures how long the other nodes take to replace it. If no leader appears, it isolates
 * the first node instead.
 */
class LeaderIsolator {
  firstElection: number | null = null;
  readonly failovers: number[] = [];
  readonly #cluster: Cluster;
  readonly #method: Method;
  readonly #finish: () => void;
  readonly #watch = new FailoverWatch();
  /** The result of the last successful inspection of each node. */
  readonly #seen = new Map<NodeId, Inspection>();
  #failover: Failover | null = null;
  #isolated: NodeId | null = null;
  /** The number of isolations so far, which is also the id of the active fault. */
  #count = 0;
  #since: number;
  #isFinished = false;

  constructor(cluster: Cluster, method: Method, finish: () => void) {
    this.#cluster = cluster;
    this.#method = method;
    this.#since = method.isStore === true ? cluster.world.now() : 0;
    this.#finish = finish;
  }

  /** Must be called periodically. */
  poll(phase: 'setup' | 'main'): void {
    const { nodes, world, faults } = this.#cluster;
    const { maxWait, isStore = false } = this.#method;
    if (this.#isFinished) return;
    const waited = world.now() - this.#since;
    const seen = [...this.#seen.values()];
    const isLeaderless = isStore && seen.length === nodes.length && !seen.some(hasLeadership);
    if (waited > maxWait || isLeaderless || this.#cluster.findings().length > 0) return this.#end();
    if (this.#isolated === null && waited > maxStartTime && !this.#mayHaveWriters)
      return this.#isolate(nodes[0] as NodeId);
    let pending = nodes.length;
    for (const node of nodes)
      faults.inspect(node, (result) => {
        if (result.ok) this.#seen.set(node, result.value);
        this.#watch.inspected(node, result.ok ? result.value : null);
        if (--pending === 0 && !this.#isFinished && !(phase === 'setup' && this.#mayHaveWriters)) this.#advance();
      });
  }

  /**
   * Whether the store might have several writers and no leader, like MySQL in multi-primary mode. This is suspected if
   * a node claims to be the leader but reports no term. Isolation then waits until the run's setup phase has ended,
   * because that phase detects such stores.
   */
  get #mayHaveWriters(): boolean {
    return (
      this.#method.isStore === true && [...this.#seen.values()].some((one) => isLeading(one) && one.term === undefined)
    );
  }

  #advance(): void {
    const { nodes, world } = this.#cluster;
    const failover = this.#failover;
    const now = world.now();
    if (failover !== null) {
      if (!this.#watch.isOver(failover)) return;
      const time = now - failover.since;
      this.failovers.push(time);
      this.#failover = null;
      // Measure another failover only if the new leader reports a higher term. Without terms, the deposed leader could
      // be mistaken for the next new leader. Also stop after a slow failover, because another would cost too much CPU
      // time.
      const term = failover.lost.find(({ name }) => name === '')?.term ?? Infinity;
      const hasNewTerm = [...this.#seen.values()].some((one) => isLeading(one) && (one.term ?? term) > term);
      if (!hasNewTerm || isSlow(time) || this.failovers.length === isolations) return this.#end();
    }
    for (const [node, seen] of this.#seen) {
      if (node === this.#isolated || !isLeading(seen)) continue;
      this.firstElection ??= now;
      this.#failover = this.#watch.expect(
        now,
        nodes.filter((other) => other !== node),
      );
      if (this.#failover !== null) return this.#isolate(node);
    }
  }

  #isolate(node: NodeId): void {
    const { nodes, world, faults } = this.#cluster;
    if (this.#isolated !== null) faults.heal(this.#count, () => {});
    const cut = nodes.flatMap((other) => (other === node ? [] : [[node, other] as const, [other, node] as const]));
    faults.inject(++this.#count, { kind: 'partition', cut }, () => {});
    this.#isolated = node;
    this.#since = world.now();
  }

  #end(): void {
    this.#isFinished = true;
    this.#finish();
  }
}

/**
 * If a node sends a message within this time after receiving one, the sent message counts as a reaction and not as
 * timer-driven.
 */
const reactionTime = milliseconds(2);

/**
 * Returns the median period of timer-driven messages in nanoseconds, or null if there are none.
 *
 * A message is timer-driven if its sender has not just received a message. The period is the time since the same
 * content was last sent on the same link. For new content, the link's last message of the same type is used instead.
 */
export function findTimerPeriod(messages: readonly ObservedMessage[], nodes: readonly string[]): number | null {
  const events = messages
    .flatMap((message) => [
      { at: message.sentAt, isInput: false, message },
      ...(message.receivedAt === null ? [] : [{ at: message.receivedAt, isInput: true, message }]),
    ])
    .toSorted((one, other) => one.at - other.at || Number(other.isInput) - Number(one.isInput));
  const inputAt = new Map<string, number>();
  const sentAt = new Map<string, number>();
  const periods: number[] = [];
  for (const { at, isInput, message } of events) {
    const { from, to, frame } = message;
    if (isInput) inputAt.set(to, at);
    if (isInput || !nodes.includes(from)) continue;
    const content = frame.replace(/"msg_id":\d+/, '');
    const type = `${from} ${to} ${/"type":"[^"]*"/.exec(frame)?.[0]}`;
    const isTimer = at - (inputAt.get(from) ?? -Infinity) > reactionTime;
    const period = at - (sentAt.get(content) ?? sentAt.get(type) ?? at);
    if (isTimer && period > reactionTime) periods.push(period);
    sentAt.set(content, at).set(type, at);
  }
  return median(periods);
}

/**
 * Returns the time at which the first message between two nodes was sent, in nanoseconds. In a consensus protocol, an
 * election timeout triggers that message, so this measures the timeout even if the messages are opaque. Returns null if
 * there is no such message, or if its sender was reacting to a message that it had just received.
 */
export function findFirstTimeout(messages: readonly ObservedMessage[], nodes: readonly string[]): number | null {
  const between = messages.filter(({ from, to }) => nodes.includes(from) && nodes.includes(to));
  const [first] = between.toSorted((one, other) => one.sentAt - other.sentAt);
  if (first === undefined) return null;
  const { from, sentAt } = first;
  const isCause = ({ to, receivedAt }: ObservedMessage): boolean =>
    to === from && receivedAt !== null && receivedAt <= sentAt && sentAt - receivedAt <= reactionTime;
  return messages.some(isCause) ? null : sentAt;
}

/** Returns the lower median, or null for an empty list. */
const median = (values: readonly number[]): number | null =>
  values.toSorted((one, other) => one - other)[(values.length - 1) >> 1] ?? null;

/** What the calibration run has shown about the failovers of a system. */
export interface FailoverFacts {
  /** The estimated longest timeout, in milliseconds. */
  readonly timeout: number;
  /** Whether the nodes form one replication group, which replaced an isolated leader within 10 s. */
  readonly replacesLeader: boolean;
  /** Whether the group replaced its leader at least twice. A second failover is tried only if leaders report terms. */
  readonly failsOver: boolean;
}

/** Rounds to two significant digits, so that commands stay readable. */
export const rounded = (number: number): number => Number(number.toPrecision(2));

/** The timeout that is assumed if the system's is unknown, in milliseconds. */
export const defaultTimeout = 1000;

/**
 * Default timing values for a search that skips measuring the system. Searches with the workload `commands` use them.
 */
export const unmeasured: Calibration = {
  timeout: defaultTimeout,
  replacesLeader: false,
  failsOver: false,
  latency: 0,
  evidence: 'none',
  findings: [],
  restoresState: false,
  hasServed: false,
};
