/** Says which checks at the end of a run were complete. A pass claims only what the complete ones have shown. */
import { groupBy } from '../core/group-by.ts';

/** `progress` looks for stalls. `tour` checks a store's declaration `anyMajorityServes`, and `convergence` checks `converges`. */
export type CheckName = 'final-reads' | 'progress' | 'tour' | 'convergence';

/** How far a run got with one check. A guarantee that the store does not declare has no account. */
export interface CheckAccount {
  readonly name: CheckName;
  /** A clause that says what the check has left out. Absent if the check was complete, or was skipped. */
  readonly gap?: string;
  /** Set if the check was skipped: to `options` if the flags have ruled it out, and otherwise to a word for the check. */
  readonly skipped?: 'options' | 'progress' | 'tour' | 'comparison';
  /** Why the check was skipped. */
  readonly because?: Exemption;
}

/** The reasons why a check at the end of a run is not enforced. Each clause follows "because". */
export const exemptions = {
  'real-time': 'that needs --env sim and --recovery-time',
  'no-recovery-time': 'that needs --recovery-time',
  unclaimed: 'the system claims no recovery time with these options',
  'unclaimed-nodes': 'no claim guarantees progress with these healthy nodes and faults',
  undeclared: 'the system does not declare that guarantee',
  'unreliable-network': 'recovery is not guaranteed on such an unreliable network (--network)',
  'client-delay': 'the timeouts of the clients are too short for their delay (--network client)',
  'slow-operations': 'an operation may take longer than the clients wait (--operation-timeout)',
  'lossy-script': 'the script loses or delays too many messages after its main phase',
  finding: 'a node had already failed',
  'earlier-problem': 'an earlier check had not passed',
  'unclaimed-restart': 'the claims do not cover a crash of all nodes',
  'disk-error': 'a node may need an operator after a disk error',
  clock: 'a clock fault may have set a timer far ahead',
  corruption: 'a node may need an operator after its data was corrupted',
  crash: 'a node had a crash from which it need not recover by itself',
  'data-loss': 'a node had a crash that its data need not survive',
  unhealed: 'a fault did not heal',
  'node-down': 'a node did not come back',
  'few-nodes': 'that needs at least three nodes',
  'no-partition': 'that needs the nemesis partition',
  'no-leader': 'that needs a leader that status reports',
  'no-peek': 'that needs peek',
  unscripted: 'the script leaves that out',
  unreached: 'the run did not get that far',
} as const;

export type Exemption = keyof typeof exemptions;

/** Returns the clause that says why a check was skipped, with its leading comma. */
export const explainSkip = ({ because }: CheckAccount): string =>
  because === undefined ? '' : `, because ${exemptions[because]}`;

/** The field of a store's definition that each check tests. The other checks need no declaration. */
export const declarations: { readonly [Name in CheckName]?: string } = {
  tour: 'anyMajorityServes',
  convergence: 'converges',
};

/** Returns the sentences to append to the headline of a pass, one for each declaration whose check has a gap. */
export const qualifyPass = (checks: readonly CheckAccount[] = []): string =>
  checks
    .filter(({ name, gap }) => name in declarations && gap !== undefined)
    .map(({ name }) => ` The check of ${declarations[name]} was incomplete.`)
    .join('');

/** Returns the notes of a pass that name the skipped checks, one for each reason. */
export const describeSkipped = (checks: readonly CheckAccount[]): readonly string[] =>
  Array.from(
    groupBy(
      checks.filter(({ skipped }) => skipped !== undefined),
      explainSkip,
    ),
    ([why, own]) => `The run did not check ${own.map(({ name }) => declarations[name] ?? name).join(' or ')}${why}.`,
  );

/** Returns a suffix for the line of a model that holds, if the history lacks some final reads. Otherwise it is empty. */
export function qualifyHolding(checks: readonly CheckAccount[] = []): string {
  const gap = checks.find(({ name }) => name === 'final-reads')?.gap;
  return gap === undefined ? '' : `, but ${gap}`;
}
