/**
 * The cases of stages 2 and 3 of a network sweep. A run with concurrent clients, the baseline, lists the messages between
 * the services. Each case repeats the baseline with one fault at one message. The baseline resets all connections once,
 * so that it also lists the messages that the services send only when they recover.
 */
import { groupBy } from '../../../core/group-by.ts';
import {
  type MessageEffect,
  type MessageProblem,
  type SeenSite,
  allConnections,
  testClients,
} from '../../../core/observed/messages.ts';
import { type Duration, instant, seconds } from '../../../core/time.ts';
import type { SentMessage } from '../../../environments/environment.ts';
import type { Link } from '../../../environments/faults.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import { type Test, survivalOf } from '../../../run/plan/plan.ts';
import type { ScriptedFault } from '../../../run/schedule/scripted-scheduler.ts';
import { note } from '../../events.ts';
import type { NetworkSweepOptions } from '../../options.ts';
import { type Setup, planTest } from '../../run-test.ts';
import { pause, withFaults, withLoad } from '../../cases/baseline.ts';
import { type Listing, canPrepare, runListing, tryBaseline } from '../../cases/listing.ts';
import { defaultHold, lead, toMessageFault, withTimeouts } from './message-fault.ts';
import { type MessageCase, concurrentCalls, toTarget } from './message-target.ts';
import { assignUnreadSites } from './assign-unread-sites.ts';

const times = {
  /**
   * Messages before this time are poor targets, because the first operations only open connections and find no data.
   */
  warmUp: seconds(1),
  /** The default length of the workload before all connections are reset, in seconds. */
  steady: 10,
  recovery: seconds(3),
  /** How long the clients go on after a fault. */
  aftermath: seconds(2),
};

/**
 * The workload keeps using the same two keys, because a delayed write does harm only if other clients have changed its
 * key in the meantime.
 */
const load = { rate: 10, concurrency: '2n', settings: { keys: 2, 'operations-per-key': 1_000 } };

/**
 * Each fault is tried on up to this many messages of the same kind, because its harm may depend on the data. Messages
 * that harness cannot parse (`unread`) get more tries: they are grouped by size, so a rare request may hide among
 * common ones of the same size.
 */
const maxOccurrences = { read: 3, unread: 10 };

export interface NetworkBaseline extends Listing {
  readonly hold: Duration;
  /**
   * The fault that resets all connections. It is set even if the baseline had to run without it, which happens when the
   * run with the reset did not pass.
   */
  readonly reset: ScriptedFault;
}

/**
 * Runs the baseline with a reset of all connections, or without the reset if that run does not pass. If the store's
 * installation is expensive, the baseline is repeated from prepared data folders, which makes the cases faster.
 */
export async function runNetworkBaseline(
  setup: Setup,
  { hold = defaultHold }: Pick<NetworkSweepOptions, 'hold'>,
  signal: AbortSignal,
): Promise<NetworkBaseline> {
  const { seed, timeLimit = times.steady } = setup.request;
  const { nodes } = planTest(setup, seed).plan;
  const resetAt = seconds(timeLimit);
  const links = nodes.flatMap((from) => nodes.map((to): Link => [from, to]));
  const reset = scheduleAt({ type: 'message', site: allConnections, effect: 'reset' }, links, resetAt, resetAt + pause);
  const list = (faults: readonly ScriptedFault[], prepared?: true): Promise<Listing> => {
    const end = resetAt + (faults.length === 0 ? 0 : times.recovery);
    const request = (): PlanRequest => {
      const base = { ...withTimeouts(withLoad(setup, load), hold), prepared, timeLimit };
      return faults.length === 0 ? base : withFaults(base, faults, end);
    };
    return runListing(setup, { request, end, listsMessages: true, listsCalls: prepared === undefined }, signal);
  };
  const first = await list([reset]);
  const faults = hasPassed(first) || signal.aborted ? [reset] : [];
  const empty = faults.length > 0 ? first : await list(faults);
  if (faults.length === 0 && hasPassed(empty))
    note(
      setup.observer,
      'Stages 2 and 3 leave out the messages of reconnecting, because a run with a reset of all connections did not pass.',
    );
  const slower =
    'The cases start from empty data folders, which is slower, because a run from prepared ones did not pass.';
  const isWorthwhile = hasPassed(empty) && !signal.aborted && canPrepare(setup, empty);
  const prepared = isWorthwhile ? await tryBaseline(setup, slower, list(faults, true)) : null;
  return { ...(prepared ?? empty), hold: seconds(hold), reset };
}

const hasPassed = ({ run }: Listing): boolean => run.report.outcome.exitCode === 0;

const scheduleAt = (problem: MessageProblem, links: readonly Link[], at: number, until: number): ScriptedFault => ({
  ...toMessageFault(problem, links),
  at: instant(at),
  until: instant(until),
});

/** The faults of stages 2 and 3. They exclude `gateway`, which replaces a reply with an HTTP 504 in stage 1 only. */
type Effect = Exclude<MessageEffect, 'gateway'>;

type Occurrence = SentMessage & { readonly link: Link; readonly site: SeenSite };

/** Returns the cases in the order in which they run. If the baseline has not passed, it is the only case. */
export function planMessageCases(setup: Setup, baseline: NetworkBaseline): readonly MessageCase[] {
  const { reset, request, seconds: time } = baseline;
  if (!hasPassed(baseline)) {
    const problem = { type: 'message', site: concurrentCalls, effect: 'none' } as const;
    return [{ siteId: concurrentCalls.id, stage: 2, problem, request, seconds: time }];
  }
  const occurrences = baseline.messages.flatMap(({ link, ...message }) =>
    link === null || message.at <= 0 ? [] : message.sites.map((site) => ({ ...message, link, site })),
  );
  const named = assignUnreadSites(occurrences, ({ at }) => at >= times.warmUp && at < reset.at);
  const sites = [...groupBy(named, ({ site }) => site.id).values()].filter(([{ site }]) => site.from !== testClients);
  const test = planTest(setup, setup.request.seed);
  const mayKill = survivalOf(test) !== 'nothing';
  const cases = sites.flatMap((all) =>
    listEffects(all[0], mayKill).flatMap((effect) =>
      chooseOccurrences(all).map((one, index) => ({
        ...planCase(test, baseline, one, all, effect),
        stage: index === 0 && (one.site.role !== 'handshake' || isLostReply(one, effect)) ? (2 as const) : (3 as const),
        rank: 100 * index + rank(one, effect, baseline),
      })),
    ),
  );
  const problem = { type: 'message', site: allConnections, effect: 'reset' } as const;
  const ofAll = { siteId: allConnections.id, stage: 2, problem, seconds: time } as const;
  const ranked: readonly MessageCase[] = cases.toSorted(
    (one, other) => one.stage - other.stage || one.rank - other.rank,
  );
  return ranked.toSpliced(ranked.filter(({ stage }) => stage === 2).length, 0, {
    ...ofAll,
    request: withFaults(request, [reset], reset.at + times.recovery),
  });
}

/**
 * Returns the faults that apply to a message. A kill applies only to a reply that a node receives, because the test's
 * clients and the other services cannot be killed. For a message to a client, the only fault is a connection reset,
 * because a delay would change nothing.
 */
function listEffects({ site, to, link }: Occurrence, mayKill: boolean): readonly Effect[] {
  if (site.to === testClients) return ['reset'];
  return site.reply !== undefined && to === link[1] && mayKill ? ['reset', 'kill', 'hold'] : ['reset', 'hold'];
}

/**
 * Chooses which of a site's messages get a fault. It prefers the earliest messages after the warm-up, because a case
 * has to simulate the whole run up to its fault.
 */
function chooseOccurrences(all: readonly [Occurrence, ...Occurrence[]]): readonly Occurrence[] {
  const [{ site }] = all;
  const limit = maxOccurrences[site.unread === undefined || site.role === 'handshake' ? 'read' : 'unread'];
  const distinct = all.filter(({ at }, index) => at > (all[index - 1]?.at ?? 0) + 1);
  const cold = distinct.filter(({ at }) => at < times.warmUp);
  return [...distinct.slice(cold.length), ...cold.toReversed()].slice(0, limit);
}

const isLostReply = ({ site }: Occurrence, effect: Effect): boolean => effect === 'reset' && site.reply !== undefined;

/** Cases with a lower rank run first. Most known bugs appear when the reply to a write is lost. */
function rank(one: Occurrence, effect: Effect, { reset }: NetworkBaseline): number {
  const { site, at } = one;
  const byEffect = { reset: site.reply === undefined ? 2 : 0, kill: 1, hold: site.reply === undefined ? 4 : 3 };
  return byEffect[effect] + (site.reply === 'empty' ? 2.5 : 0) + (site.role === 'handshake' || at > reset.at ? 10 : 0);
}

function planCase(
  test: Test,
  { request, reset, hold, seconds: time }: NetworkBaseline,
  { at }: Occurrence,
  all: readonly [Occurrence, ...Occurrence[]],
  effect: Effect,
): Omit<MessageCase, 'stage'> {
  const earliest = Math.max(0, at - lead, all.findLast((one) => one.at < at)?.at ?? 0) + 1;
  // If the message comes after the reset of all connections, arm its fault no earlier than the reset. A case's result
  // describes the run's last fault, which must be the fault at the message.
  const from = at >= reset.at ? Math.max(earliest, reset.at) : earliest;
  const until = at + (effect === 'hold' ? hold : pause);
  const links = [...new Map(all.map(({ link }) => [link.join(), link])).values()];
  const target = toTarget(test, all, effect);
  const faults = [...(at >= reset.at ? [reset] : []), scheduleAt(target.problem, links, from, until)];
  return { ...target, request: withFaults(request, faults, until + times.aftermath), seconds: time / 2 };
}
