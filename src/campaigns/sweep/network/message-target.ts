/** What all cases of a network sweep have in common, whether they share a boot or run on their own. */
import { noKey } from '../../../core/ids.ts';
import {
  type MessageEffect,
  type MessageProblem,
  type MessageSite,
  type SeenSite,
  describeMessageProblem,
  toStoredSite,
} from '../../../core/observed/messages.ts';
import { isReadOnly } from '../../../protocol/key-value.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import type { Test } from '../../../run/plan/plan.ts';

/**
 * `none` means that the case injects no fault. `site.request` then describes what it tests, such as a repeated call.
 */
export type CaseEffect = MessageEffect | 'none';

export interface MessageTarget {
  readonly siteId: string;
  readonly problem: { readonly type: 'message'; readonly site: MessageSite; readonly effect: CaseEffect };
  /** Set if harness cannot parse the targeted messages, and a client's write operation causes them. */
  readonly isOfWrite?: true;
  /** The estimated wall-clock time. */
  readonly seconds: number;
}

export const onlyReads = ({ workload }: Test, f: string): boolean =>
  workload.updates?.includes(f) === false || isReadOnly({ f, key: noKey, value: null });

/** Describes the fault `effect` at one kind of message. `occurrences` has all observed messages of that kind. */
export function toTarget(
  test: Test,
  occurrences: readonly [{ readonly site: SeenSite }, ...{ readonly site: SeenSite }[]],
  effect: MessageEffect,
): Omit<MessageTarget, 'seconds'> & { readonly problem: MessageProblem } {
  const site = toStoredSite(occurrences[0].site);
  const f = site.unread?.cause?.f;
  return {
    siteId: site.id,
    problem: { type: 'message', site, effect },
    ...(f !== undefined && !onlyReads(test, f) && { isOfWrite: true }),
  };
}

/**
 * A placeholder site for the run with concurrent clients that precedes stages 2 and 3. If that run does not pass, it is
 * reported as a case at this site.
 */
export const concurrentCalls: MessageSite = {
  id: 'load',
  from: '',
  to: '',
  request: 'several clients called at once, without a fault',
};

/** A placeholder site for a run that tested many faults and failed, if no single fault was found to be the cause. */
export const wholeBoot: MessageSite = { id: 'boot', from: '', to: '', request: 'a whole boot, not a single message' };

/** Returns a clause that says what happens in a case. */
export const describeCase = ({ problem: { site, effect } }: Pick<MessageTarget, 'problem'>): string =>
  effect === 'none' ? site.request : describeMessageProblem({ site, effect });

/**
 * Returns a key that is equal for the sites between the same two services. One bug of a service usually shows at many of
 * its messages, so such sites count as one place.
 */
export const placeOf = ({ id, from, to }: MessageSite): string => (from === '' ? id : [from, to].toSorted().join(' '));

/**
 * A case of a network sweep that has a run of its own. Stage 2 tests one message of each site (a kind of message between
 * two services), and stage 3 has the remaining cases.
 */
export interface MessageCase extends MessageTarget {
  readonly stage: 2 | 3;
  readonly request: PlanRequest;
}
