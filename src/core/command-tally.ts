/** What a run of the workload `commands` has sent and compared. A search adds up the tallies of its seeds. */
import { formatCount, joinNames, pluralize } from './format.ts';

type Counts = { readonly [kind: string]: number };

/**
 * The number of comparisons that each rule has made. Rule 1 has `stable` across a fault, and `idle` without one.
 * `skipped` counts those that were left out after an indeterminate command, or a fault that the claims do not cover. The
 * rules are listed in workloads/commands/rules.ts.
 */
export type Comparisons = Readonly<Record<'stable' | 'idle' | 'replicas' | 'rejected' | 'verify' | 'skipped', number>>;

/**
 * The statistics of the workload `races`.
 * - `runs`: the repetitions of all races together.
 * - `compared`: the races whose results were compared with serial runs of the same commands.
 * - `discarded`: the races without a verdict, for example because the same serial order gave different results.
 * - `faults`: the faults during which a race was checked.
 * - `cutOff`: those faults that left a command of the race without a reply.
 */
export type RaceCounts = Readonly<
  Record<'checked' | 'runs' | 'overlapped' | 'compared' | 'orderMattered' | 'discarded' | 'faults' | 'cutOff', number>
>;

/**
 * For each kind of command, the number of races in which the store accepted it.
 * - `compared`: the races that were compared with serial runs.
 * - `discarded`: the races that should have been compared, but have no verdict.
 * - `exempt`: the races for which the store promises no serial order, such as those with a schema change.
 */
export type RaceKinds = Readonly<Record<'compared' | 'discarded' | 'exempt', Counts>>;

export type CommandCounts = {
  readonly commands: number;
  /** The number of accepted commands, by kind. */
  readonly accepted: Counts;
  readonly comparisons: Comparisons;
  /** Set by the workload `races`, in which each call for a race counts as one command. */
  readonly races?: RaceCounts;
  readonly raceKinds?: RaceKinds;
};

/** A possible hang: the first command that a healthy store did not answer. Commands with `mayBeSlow` are excluded. */
export interface Unanswered {
  /** When the command was sent, in nanoseconds since the start of the run. */
  readonly sentAt: number;
  /** How long the command must go without a reply to count as a hang, in nanoseconds. */
  readonly minWait: number;
  /** Whether a large amount of data could explain the wait, as in SQL. */
  readonly growsWithData: boolean;
}

export interface CommandTally {
  readonly counts: CommandCounts;
  /** For each kind of command, the number of bursts that had it. A burst is the commands of one round. */
  readonly bursts: Counts;
  /** If the run has failed, these kinds of command were sent just before the failure. */
  readonly suspects: readonly string[];
  /** The object in which the dumps differed, if that is how the run has failed. */
  readonly object?: string;
  /**
   * The objects affected by violations that earlier seeds have shown, if the run continued past those and then failed in
   * another way.
   */
  readonly knownObjects?: readonly string[];
  readonly unanswered?: Unanswered;
  /** Set if the failure is the run's last race, so that a reproduction needs none of the earlier commands or faults. */
  readonly isRace?: true;
  /** Set if the failure needs a fault while a command is in flight, which a step-by-step script cannot reproduce. */
  readonly needsTiming?: true;
  /** Everything in an inconclusive run that may be a failure. Absent if there is nothing. */
  readonly unexplained?: readonly Unexplained[];
  /** Set if the workload stopped early because a node did not respond at all, not even with a refusal. */
  readonly hasSilentNode?: true;
  /** Set if the run had too few commands, or too few comparisons across a fault, and no other gap. */
  readonly isShort?: true;
}

export type Unexplained =
  /**
   * A result that no serial order gives has recurred too rarely. `anomaly` is the name that the violation would have. It is
   * missing if the result never recurred.
   */
  | { readonly kind: 'race'; readonly anomaly?: string }
  /** A race had a refusal or an error that no serial order gives. `sessions` names the kinds of its commands. */
  | { readonly kind: 'race-refusal'; readonly sessions: string }
  /** A node has answered no request for its dump, although neither a fault nor a slow command explains that. */
  | { readonly kind: 'silent-node' };

const maxListed = 12;

const abridgeKinds = (kinds: readonly string[]): readonly string[] =>
  kinds.length > maxListed ? [...kinds.slice(0, maxListed - 1), `${kinds.length - maxListed + 1} more kinds`] : kinds;

/** Returns one line about the commands and one about the comparisons, or else the lines about the races. */
export function describeCommandCounts(counts: CommandCounts): readonly string[] {
  const { commands, accepted, comparisons, races, raceKinds } = counts;
  if (races !== undefined) return [describeRaces(races), ...(raceKinds === undefined ? [] : describeExempt(raceKinds))];
  const kinds = Object.entries(accepted).toSorted((one, other) => other[1] - one[1]);
  const total = kinds.reduce((sum, [, count]) => sum + count, 0);
  const listed = abridgeKinds(kinds.map(([kind, count]) => `${formatCount(count)} ${kind}`));
  return [
    `The store accepted ${formatCount(total)} of ${pluralize(commands, 'command')}${total === 0 ? '' : `: ${joinNames(listed)}`}.`,
    describeComparisons(comparisons),
  ];
}

const describeRaces = ({
  checked,
  runs,
  overlapped,
  compared,
  orderMattered,
  discarded,
  faults,
  cutOff,
}: RaceCounts): string =>
  `Checked ${pluralize(checked, 'race')} in ${pluralize(runs, 'run')}, and discarded ${formatCount(discarded)}. The commands overlapped in ${formatCount(overlapped)}. The order mattered in ${formatCount(orderMattered)} of the ${formatCount(compared)} that were compared with serial runs.${faults === 0 ? '' : ` Races also ran during ${pluralize(faults, 'fault')}, of which ${formatCount(cutOff)} cut off a command.`}`;

function describeExempt({ compared, exempt }: RaceKinds): readonly string[] {
  const kinds = Object.keys(exempt).filter((kind) => !Object.hasOwn(compared, kind));
  return kinds.length === 0
    ? []
    : [
        `These kinds of command raced only where no serial order is promised: ${joinNames(abridgeKinds(kinds.toSorted()))}.`,
      ];
}

/**
 * A kind of command prevents a pass once the store has accepted it in this many races, and all of them were discarded.
 */
const minDiscards = 5;

export const discardAdvice =
  'Leave ids and times out of the replies and the dump, and check that the reset removes everything. If the store works in the background, raise --set settle';

/**
 * Returns why a run or a search is inconclusive if no race with some kind of command could be judged. The other kinds
 * would otherwise hide that this one is untested. `example` has at most one sentence, which describes a discarded race.
 */
export function findUnjudgedKinds({ raceKinds }: CommandCounts, example: readonly string[] = []): string | undefined {
  const kinds = Object.entries(raceKinds?.discarded ?? {})
    .filter(([kind, count]) => count >= minDiscards && !Object.hasOwn(raceKinds?.compared ?? {}, kind))
    .map(([kind, count]) => `${kind} (${pluralize(count, 'race')})`);
  if (kinds.length === 0) return undefined;
  const gap = `every race in which the store accepted ${joinNames(abridgeKinds(kinds))} was discarded, because its serial runs varied or did not finish.`;
  return [gap, ...example, `${discardAdvice}. To skip a kind of command, add --set avoid=KIND`].join(' ');
}

function describeComparisons({ stable, replicas, rejected, verify, skipped }: Comparisons): string {
  const made = `Comparisons: ${formatCount(stable)} of the data before and after a fault, ${formatCount(replicas)} between replicas, and ${formatCount(rejected)} after a command that must change nothing. Integrity checks: ${formatCount(verify)}.`;
  return skipped === 0
    ? made
    : `${made} Skipped: ${formatCount(skipped)}, after a command with an unknown outcome or a fault that the claims do not cover.`;
}
