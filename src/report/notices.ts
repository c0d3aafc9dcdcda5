/**
 * The table of what a pass discloses. A notice is an event that may show a bug but did not fail its run, or a limit on what
 * the run has tested. The notes of a run, the counts of a search, the verdict of a sweep, the values and the help of
 * `--fail-on`, and a report's fields `excuses` and `caveats` all come from this table.
 */
import type { Operation } from 'knossos-ts';
import type { NodeWarning } from '../core/observed/node-warnings.ts';
import { describeObservation } from '../core/observed/observation-text.ts';
import { type Observation, ofKind } from '../core/observed/observations.ts';
import { type Caveat, describeCaveat } from './caveats.ts';
import { type CheckAccount, describeSkipped, explainSkip } from './checks.ts';

/** One occurrence of a notice in a run. */
interface Sighting {
  /** A sentence that says what happened. Further lines may quote a log. */
  readonly text: string;
  /** The node and the time, in nanoseconds, of the finding that `--fail-on` makes of it. */
  readonly node?: string;
  readonly at?: number;
  /** The rule that a node has broken. */
  readonly rule?: NodeWarning['kind'];
  /** The id of a failed assertion. */
  readonly assertionId?: string;
  /** Replaces the advice of the row in this run's note. */
  readonly advice?: string;
  readonly caveat?: Caveat;
}

type Sightings = readonly Sighting[];

/** What the judge knows about a run. The optional fields depend on the verdict, so a row with `failOn` cannot use them. */
export interface NoticeFacts {
  readonly operations: readonly Operation[];
  readonly observations: readonly Observation[];
  /** The exits that `judgeExit` has excused. */
  readonly exits: Sightings;
  /** The failed assertions that `judgeAssertion` has excused. */
  readonly assertions?: Sightings | undefined;
  /** The nodes that did not start again, and were allowed to stay down. */
  readonly down: Sightings;
  readonly warnings: readonly (Sighting & Pick<NodeWarning, 'isFromStatus'>)[];
  /** The failures and warnings that followed a fault which the system need not tolerate. */
  readonly untolerated: Sightings;
  /** The deadlines that the run has missed only because of its clock faults. */
  readonly clockDelays?: Sightings;
  /** Whether a consistency model or a finding has already judged the replicas' final values. */
  readonly hasJudgedReplicas?: boolean;
  readonly checks?: readonly CheckAccount[];
  /** Whether the run has passed, and is neither a script nor a test of a planted bug. */
  readonly isPlainPass?: boolean;
  readonly caveats?: readonly Caveat[];
}

/** The outcome and the fault of a case of a sweep. */
type SweptCase = Readonly<Record<'outcome' | 'effect', string>>;

interface NoticeRow {
  /** An `excused` event may show a bug, so a search counts it and saves an example. A `limit` says what a pass did not test. */
  readonly effect: 'excused' | 'limit';
  /** A noun phrase that follows "3 seeds had". The help and the headline of a failure use it too. */
  readonly event: string;
  /** The value of `--fail-on` that turns the notice into a failure. */
  readonly failOn?: string;
  /** A sentence that says what would make it a failure. Default: the advice to use `failOn`. */
  readonly advice?: string;
  /** Set if the summary of a run shows the notice in a place of its own. Otherwise it becomes a note under the verdict. */
  readonly hasOwnPlace?: true;
  /** Finds the notice in a run. A note shows the first three sightings. Absent if only a sweep or a search can have it. */
  readonly find?: (run: NoticeFacts) => Sightings;
  /** Whether a case of a sweep has the notice. If this is set, the sweep does not pass `failOn` on to its runs. */
  readonly isInCase?: (one: SweptCase) => boolean;
}

/** The types below are derived from this literal, so its functions must state their parameter and return types. */
const table = {
  down: {
    effect: 'excused',
    event: 'a node that did not start again',
    failOn: 'down',
    hasOwnPlace: true,
    find: (run: NoticeFacts): Sightings => run.down,
    isInCase: (one: SweptCase): boolean => one.outcome === 'refused',
  },
  'unserving-majority': {
    effect: 'excused',
    event: 'an outage after the leader was cut off',
    advice: 'If any majority must serve, declare anyMajorityServes: true.',
    find: (run: NoticeFacts): Sightings => observed(run, 'unserving-majority'),
  },
  'unserving-group': {
    effect: 'excused',
    event: 'an outage of one replication group',
    advice: 'If a group must fail over when a member is down, declare anyMajorityServes: true.',
    find: (run: NoticeFacts): Sightings => observed(run, 'unserving-group'),
  },
  crash: {
    effect: 'excused',
    event: 'a node that crashed or exited',
    failOn: 'crash',
    hasOwnPlace: true,
    find: (run: NoticeFacts): Sightings => run.exits,
    isInCase: (one: SweptCase): boolean => one.outcome === 'crashed',
  },
  assertion: {
    effect: 'excused',
    event: 'a failed assertion that a fault may explain',
    advice: 'To fail on it, add --fail-on crash.',
    find: (run: NoticeFacts): Sightings => run.assertions ?? [],
  },
  'unread-assertions': {
    effect: 'excused',
    event: 'assertions that harness could not read',
    // Apart from a line that was cut off, unread assertions make a run inconclusive. Only runs of version 1.1 pass with them.
    find: (run: NoticeFacts): Sightings => [
      ...observed(run, 'cut-assertion'),
      ...(run.isPlainPass === true ? observed(run, 'unread-assertions') : []),
    ],
  },
  'clock-delay': {
    effect: 'excused',
    event: 'a recovery that a clock fault delayed',
    failOn: 'clock',
    find: (run: NoticeFacts): Sightings => run.clockDelays ?? [],
  },
  status: {
    effect: 'excused',
    event: 'inconsistent terms or leaders',
    failOn: 'status',
    find: (run: NoticeFacts): Sightings => run.warnings.filter(({ isFromStatus }) => isFromStatus),
  },
  warning: {
    effect: 'excused',
    event: 'a warning',
    advice: 'It is guessed from messages or logs, so it fails a run only through its effect on a client.',
    hasOwnPlace: true,
    find: (run: NoticeFacts): Sightings => run.warnings.filter(({ isFromStatus }) => !isFromStatus),
  },
  'differing-replicas': {
    effect: 'excused',
    event: 'replicas that differed at the end',
    advice: 'That fails a simulated store that declares converges: true, unless a fault may have had a lasting effect.',
    find: (run: NoticeFacts): Sightings => {
      const check = run.checks?.find(({ name }) => name === 'convergence');
      const advice = check
        ? `That is not a finding${explainSkip(check) || ', because the comparison was incomplete'}.`
        : 'If the replicas must converge, declare converges: true.';
      return run.hasJudgedReplicas === true
        ? []
        : observed(run, 'differing-replicas').map((one) => ({ ...one, advice }));
    },
  },
  'untolerated-fault': {
    effect: 'excused',
    event: 'a failure after a fault that the system need not tolerate',
    advice: 'No flag makes that a failure.',
    hasOwnPlace: true,
    find: (run: NoticeFacts): Sightings => run.untolerated,
  },
  gateway: {
    effect: 'excused',
    event: "harm from a gateway's error 504",
    failOn: 'gateway',
    isInCase: (one: SweptCase): boolean => one.effect === 'gateway',
  },
  unread: {
    effect: 'limit',
    event: 'an unread connection, which gives exit code 2',
    failOn: 'unread',
    advice: 'To exit with 2 whenever a connection is unread, add --fail-on unread.',
  },
  unreached: {
    effect: 'limit',
    event: 'an assertion that no seed has reached, which gives exit code 2',
    failOn: 'unreached',
  },
  'half-open': {
    effect: 'limit',
    event: 'a half-open connection between nodes that made no progress',
    advice: 'A node that only reads from such a connection waits until its keepalive or its own timeout ends it.',
    find: (run: NoticeFacts): Sightings => observed(run, 'half-open'),
  },
  'skipped-check': {
    effect: 'limit',
    event: 'a skipped check',
    find: ({ isPlainPass, checks = [] }: NoticeFacts): Sightings =>
      isPlainPass === true ? describeSkipped(checks).map((text) => ({ text })) : [],
  },
  caveat: {
    effect: 'limit',
    event: 'a history that could hardly have shown a violation',
    hasOwnPlace: true,
    find: ({ caveats = [] }: NoticeFacts): Sightings =>
      caveats.map((caveat) => ({ text: describeCaveat(caveat), caveat })),
  },
} as const;

const observed = ({ observations }: NoticeFacts, kind: Observation['kind']): Sightings =>
  ofKind(observations, kind).map((one) => ({ text: describeObservation(one) }));

type Table = typeof table;
type NoticeKind = keyof Table;
/** The kinds whose rows have these fields. */
type KindWith<Fields> = { [Kind in NoticeKind]: Table[Kind] extends Fields ? Kind : never }[NoticeKind];

/** The values of `--fail-on`. A search and a network sweep have more of them than a run. */
export type FailOn = Table[KindWith<{ failOn: string; find: unknown }>]['failOn'];
export type SearchFailOn = FailOn | 'unreached';
export type NetworkFailOn = Exclude<AnyFailOn, 'unreached'>;
type AnyFailOn = Table[KindWith<{ failOn: string }>]['failOn'];

export const noticeKinds: Readonly<Record<NoticeKind, NoticeRow & { readonly failOn?: AnyFailOn }>> = table;

/** Returns the values of `--fail-on` that a network sweep has, and whose rows pass the test. */
export const listFailOn = (test: (row: NoticeRow) => boolean): readonly NetworkFailOn[] =>
  Object.values(noticeKinds)
    .flatMap((row) => (test(row) && row.failOn !== 'unreached' ? (row.failOn ?? []) : []))
    .toSorted();

export const failOnChoices = listFailOn(({ find }) => find !== undefined) as readonly FailOn[];

/** Returns the kinds of finding that `--fail-on` makes of notices, each with its noun phrase. A crash becomes an `exit`. */
export const listFailingEvents = (): readonly (readonly [string, string])[] =>
  Object.entries(noticeKinds).flatMap(([kind, { event, failOn }]) =>
    failOn && kind !== 'crash' ? [[kind, event] as const] : [],
  );

export function adviseOn(kind: NoticeKind): string {
  const { advice, failOn } = noticeKinds[kind];
  return advice ?? (failOn === undefined ? '' : `To fail on it, add --fail-on ${failOn}.`);
}

export type Notice = Sighting & { readonly kind: NoticeKind };

export const findNotices = (run: NoticeFacts): readonly Notice[] =>
  Object.entries(noticeKinds).flatMap(
    ([kind, { find }]) => find?.(run).map((one) => ({ ...one, kind: kind as NoticeKind })) ?? [],
  );

/** The stored form of an excused event. */
export interface Excuse {
  readonly kind: KindWith<{ effect: 'excused'; find: unknown }>;
  /** The rule that a node has broken. Set for the kinds `status` and `warning`. */
  readonly rule?: NodeWarning['kind'];
  /** Set for the kind `assertion`. */
  readonly assertionId?: string;
  /** One line that says what happened. */
  readonly text: string;
}

export const nameExcuse = ({ kind, rule }: Excuse): string =>
  noticeKinds[kind].event + (rule === undefined ? '' : ` (${rule})`);
