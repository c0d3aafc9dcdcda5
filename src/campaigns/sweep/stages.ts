/** Selects the cases of a sweep according to `--site`, `--skip-site`, `--shard` and `--stages`, and groups them by stage. */
import { createHash } from 'node:crypto';
import { UsageError } from '../../core/errors.ts';
import { describeSite } from '../../core/observed/messages.ts';
import type { SweepOptions } from '../options.ts';
import { type Stage, type StagedCase, assignStages, stageNumbers } from '../cases/case-order.ts';
import type { SweepCase } from '../cases/disk-cases.ts';
import { type MessageCase, concurrentCalls } from './network/message-target.ts';
import { type BootCase, isBootCase } from './network/boot-cases.ts';

export type SeparateCase = StagedCase | MessageCase;

export type PlannedCase = SeparateCase | BootCase;

type AnyCase = SweepCase | MessageCase | BootCase;

export const isMessageCase = (one: AnyCase): one is MessageCase | BootCase => one.problem.type === 'message';

/** Returns the texts that `--site` is matched against. The first text is also part of the hash of the planned cases. */
const listNames = ({ problem }: AnyCase): readonly string[] =>
  problem.type === 'message'
    ? [describeSite(problem.site)]
    : [`${problem.site.call} ${problem.site.file}`, ...problem.site.functions];

const matches = (one: AnyCase, text: string): boolean =>
  one.siteId === text || listNames(one).some((name) => name.includes(text));

export interface StagePlan {
  readonly stage: Stage;
  /** The cases of this shard, in order. */
  readonly cases: readonly PlannedCase[];
  /** Whether `--stages` leaves the stage out. */
  readonly isSkipped: boolean;
}

type Selection = Pick<SweepOptions, 'site' | 'skipSite' | 'shard' | 'stages'>;

/** Returns the first of `texts` that matches no case. */
export const findUnknownSite = (all: readonly AnyCase[], texts: readonly string[] = []): string | undefined =>
  texts.find((text) => !all.some((one) => matches(one, text)));

export const unknownSite = (text: string, advice = ''): UsageError =>
  new UsageError(
    `No site matches "${text}". Give a site from the table that --list prints, or a part of the text beside it.${advice}`,
  );

/** @throws UsageError unless the disk cases can be swept with this selection. */
export function checkDiskCases(all: readonly SweepCase[], { site = [], skipSite = [] }: Selection): void {
  if (all.length === 0)
    throw new UsageError(
      'The nodes changed no file in their data folders, so there is nothing to sweep. Keep the data in me.folder, or in a volume of a Compose project.',
    );
  const unknown = findUnknownSite(all, [...site, ...skipSite]);
  if (unknown !== undefined) throw unknownSite(unknown);
}

/**
 * Applies `--site`, `--skip-site`, `--shard` and `--stages`. Returns the stages that have cases in any shard, and a
 * hash of the cases of all shards.
 */
export function planStages(
  all: readonly AnyCase[],
  { site, skipSite = [], shard, stages = Infinity }: Selection,
): { readonly plans: readonly StagePlan[]; readonly listId: string } {
  // Filter by site before assigning stages. Otherwise a selected crash could be moved to a later stage as the duplicate
  // of a crash that the filter then removes.
  //
  // Always keep `concurrentCalls`. It means that the run before stages 2 and 3 did not pass, so no site of those stages
  // could be tested.
  const wanted = all.filter(
    (one) =>
      one.siteId === concurrentCalls.id ||
      ((site?.some((text) => matches(one, text)) ?? true) && !skipSite.some((text) => matches(one, text))),
  );
  const selected = [
    ...wanted.filter(isMessageCase).map((one, order) => (isBootCase(one) ? { ...one, order } : one)),
    ...assignStages(wanted.flatMap((one) => (isMessageCase(one) ? [] : one))),
  ];
  const [first] = selected;
  if (first !== undefined && !isMessageCase(first) && first.stage > stages)
    throw new UsageError(
      `The first case of these call sites is in stage ${first.stage}. Raise --stages, or remove it.`,
    );
  const own = selected.filter((_, index) => shard === undefined || index % shard.count === shard.index - 1);
  const plans = stageNumbers
    .filter((stage) => selected.some((one) => one.stage === stage))
    .map((stage) => ({ stage, cases: own.filter((one) => one.stage === stage), isSkipped: stage > stages }));
  const names = selected.map((one) => [
    one.stage,
    isMessageCase(one) || one.scope,
    one.problem.effect,
    listNames(one)[0],
  ]);
  return { plans, listId: createHash('sha256').update(JSON.stringify(names)).digest('hex').slice(0, 8) };
}
