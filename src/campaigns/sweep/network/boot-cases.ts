/**
 * Plans the test cases for the first stage of a network sweep. A case tests one fault, such as a connection reset at the
 * reply to `COMMIT`. Starting a real application is slow, so this stage starts it once and runs many cases in a row.
 */
import { UsageError } from '../../../core/errors.ts';
import { groupBy } from '../../../core/group-by.ts';
import {
  type MessageSite,
  type SeenSite,
  allConnections,
  messageEffects,
  testClients,
} from '../../../core/observed/messages.ts';
import type { SentMessage } from '../../../environments/environment.ts';
import { hashSite } from '../../../environments/site-id.ts';
import type { PlannedRepeat } from '../../../protocol/client.ts';
import { type Test, survivalOf } from '../../../run/plan/plan.ts';
import { type MessageTarget, toTarget } from './message-target.ts';
import { assignUnreadSites } from './assign-unread-sites.ts';

/**
 * The situations in which a network sweep injects faults. The sweep drives the system through each of them.
 *
 * - `first`: the clients make their first calls after startup, or their first calls on a new key.
 * - `steady`: a client makes a call on a key that has been used before.
 * - `idle`: no call is in progress.
 * - `reconnect`: the clients make their first calls after a reset of all connections.
 */
export type Moment = 'first' | 'steady' | 'idle' | 'reconnect';

/** One occurrence of a site. A site is a kind of message between two services, such as the reply to `COMMIT`. */
export interface Occurrence {
  readonly site: SeenSite;
  readonly moment: Moment;
  readonly message: SentMessage;
}

export interface BootCase extends MessageTarget {
  readonly stage: 1;
  /** The case's position in the whole sweep, before the cases are divided among shards. */
  readonly order?: number;
  /**
   * The situations, such as `idle`, in which the sweep may inject this fault. Empty if the fault targets no particular
   * message. `first` is a last resort, because it may require a restart of the system.
   */
  readonly moments: readonly Moment[];
  /** Whether the fault must hit a message that may change durable data. Other messages of the same kind are then skipped. */
  readonly isDurable: boolean;
  /** Set if the case has no fault, and instead repeats the calls of an idempotent function. */
  readonly repeats?: { readonly f: string; readonly when: PlannedRepeat };
}

export const isBootCase = (one: object): one is BootCase => 'moments' in one;

/** Whether the receiver is a node. A fault can kill a node, but not a test client or another service. */
export const hasNodeAsReceiver = ({ to, link }: SentMessage): boolean => to === link?.[1];

interface Listed {
  readonly test: Test;
  readonly occurrences: readonly Occurrence[];
  /**
   * The wall-clock duration of the sweep's first run, which records the kinds of message that the system sends. In that
   * run, the number of calls to each client function is `cycles`.
   */
  readonly seconds: number;
  readonly cycles: number;
}

/** Returns the cases, ordered from most to least likely to expose a bug. */
export function planBootCases({ test, occurrences, ...listed }: Listed): readonly BootCase[] {
  if (occurrences.length === 0)
    throw new UsageError('The nodes sent no message over TCP, so there is nothing to sweep.');
  const mayKill = survivalOf(test) !== 'nothing';
  const seconds = { boot: listed.seconds, cycle: listed.seconds / (listed.cycles + cyclesPerBoot) };
  const common = { stage: 1, moments: [], isDurable: false, seconds: 2 * seconds.cycle } as const;
  const named = assignUnreadSites(occurrences, ({ moment }) => moment === 'steady' || moment === 'idle');
  const atSites = [...groupBy(named, ({ site }) => site.id).values()].flatMap((all): readonly BootCase[] => {
    const durable = all.filter(({ site }) => site.role === 'durable');
    const targets = durable.length > 0 ? durable : all;
    const later = [...new Set(targets.flatMap(({ moment }) => (moment === 'first' ? [] : moment)))];
    const { site } = all[0];
    const isKillable = mayKill && site.reply !== undefined && durable.some(({ message }) => hasNodeAsReceiver(message));
    // The fault `hold` delays a message. It is pointless for a reply to a test client.
    const isHeld = durable.length > 0 && site.to !== testClients;
    const hasGateway = site.to !== testClients && all.some((one) => one.site.isHttpReply === true);
    const applies = { reset: true, kill: isKillable, hold: isHeld, gateway: hasGateway };
    const effects = messageEffects.filter((effect) => applies[effect]);
    return effects.map((effect) => ({
      ...common,
      ...toTarget(test, all, effect),
      moments: later.length > 0 ? later : ['first'],
      isDurable: durable.length > 0,
      seconds: common.seconds + seconds.boot * (later.length === 0 ? bootsPerCase.first : bootsPerCase[effect]),
    }));
  });
  const repeats = listRepeats(test).map((one): BootCase => {
    const site = toRepeatSite(one);
    return { ...common, siteId: site.id, problem: { type: 'message', site, effect: 'none' }, repeats: one };
  });
  const problem = { type: 'message', site: allConnections, effect: 'reset' } as const;
  const ranked = atSites.toSorted((one, other) => rank(one) - rank(other));
  return [...repeats, ...ranked, { ...common, siteId: allConnections.id, problem }];
}

/**
 * The estimated extra time for testing one fault, as a fraction of the time to start the system. `first` is for any fault
 * that must hit the first calls after startup or on a new key. It costs the most, because only a few such faults can be
 * tested before the system must restart.
 */
const bootsPerCase = { first: 0.3, kill: 0.15, hold: 0.1, reset: 0.005, gateway: 0.005 };

/** Starting and stopping the system is assumed to take as long as calling every client function this many times. */
const cyclesPerBoot = 30;

/** Ranks a case; lower ranks run first. Losing the reply to a durable write exposes most known bugs, so it is first. */
function rank({ problem: { site, effect }, moments, isDurable }: BootCase): number {
  const byEffect = { none: 0, reset: site.reply === undefined ? 2 : 0, kill: 1, hold: 3, gateway: 4 };
  return (
    byEffect[effect] + (site.reply === 'empty' ? 2.5 : 0) + (isDurable ? 0 : 10) + (moments.includes('steady') ? 0 : 20)
  );
}

type Repeats = NonNullable<BootCase['repeats']>;

const listRepeats = ({ system, workload, plan }: Test): readonly Repeats[] =>
  workload
    .functions(plan.workloadOptions)
    .filter((f) => system.idempotent?.includes(f) === true)
    .flatMap((f) => (['after its reply', 'at the same time'] as const).map((when) => ({ f, when })));

function toRepeatSite({ f, when }: Repeats): MessageSite {
  const request = `a call of \`${f}\` was repeated ${when}, with the same id`;
  return { id: hashSite(f, when), from: '', to: '', request };
}
