/** Background jobs: clients submit numbered jobs, and after a deadline they list the executions. */
import type { Operation } from 'knossos-ts';
import { formatCount, pluralize } from '../src/core/format.ts';
import { groupBy } from '../src/core/group-by.ts';
import { noKey } from '../src/core/ids.ts';
import { jobFunctions } from '../src/core/service-functions.ts';
import { formatElapsed, formatTime } from '../src/core/time-format.ts';
import type { Generator } from '../src/generators/generator.ts';
import { integerInput, keylessCallsWith, noInput } from '../src/generators/inputs.ts';
import type { PropertyResult, Workload } from '../src/generators/workload.ts';
import { deadlineHint, deadlineOf, deadlineOption, judgeReplicas, readAtDeadline, stillChanging } from './deadline.ts';

const submissions = (job: number): Generator => ({
  next: ({ free, random }) => ({
    kind: 'call',
    process: random.pick(free).process,
    call: { f: 'submit', key: noKey, value: job },
    rest: submissions(job + 1),
  }),
});

export const jobs: Workload = {
  name: 'jobs',
  summary: 'Submits background jobs. Every accepted job must eventually run.',
  options: [deadlineOption(90, 'every accepted job must have run')],
  functions: () => jobFunctions,
  accepts: keylessCallsWith({ submit: integerInput, listDone: noInput }),
  updates: ['submit'],
  decides: [],
  property: {
    name: 'exactly-once-jobs',
    check: (history, finalFrom) => checkJobs(history, finalFrom, true),
    weaker: { name: 'at-least-once-jobs', check: (history, finalFrom) => checkJobs(history, finalFrom, false) },
  },
  generator: () => submissions(1),
  finalWait: deadlineOf,
  final: ({ values }) => readAtDeadline([{ f: 'listDone', key: noKey, value: null }], values),
};

const executionsIn = ({ output }: Operation): readonly number[] => output as readonly number[];

const checkJobs = (history: readonly Operation[], finalFrom: number | null, isOnce: boolean): PropertyResult =>
  judgeReplicas(
    history.filter(({ f }) => f === 'listDone'),
    finalFrom,
    (early, last) => checkListing(history, early, last, isOnce),
  ) ?? { valid: 'unknown', summary: 'the jobs that ran could not be listed at the deadline' };

function checkListing(
  history: readonly Operation[],
  early: Operation,
  last: Operation,
  isOnce: boolean,
): PropertyResult {
  const runs = groupBy(executionsIn(last), (job) => job);
  // Group the submits by job. Each submit that did not fail allows one run of the job. A job can have several submits:
  // if a retry could arrive after the service has forgotten the call's id, the history records that retry as another
  // call.
  const all = Array.from(
    groupBy(
      history.filter(({ f }) => f === 'submit'),
      ({ input }) => Number(input),
    ),
    ([job, calls]) => ({
      job,
      call: calls[0],
      count: runs.get(job)?.length ?? 0,
      allowed: calls.filter(({ type }) => type !== 'fail').length,
    }),
  );
  const accepted = all.filter(({ call }) => call.type === 'ok');
  const violation = (
    { job, call }: (typeof all)[number],
    name: string,
    fact: string,
    advice?: { readonly hint: string },
  ): PropertyResult => {
    const verb = { ok: 'accepted', fail: 'refused', info: 'submitted' }[call.type];
    const sentence = `The job ${job}, which was ${verb} at ${formatTime(call.invokedAt)}, ${fact}.`;
    const details = {
      name,
      sentence,
      offending: last,
      others: [call],
      needsFinalPhase: true,
      ...advice,
    } as const;
    return { valid: false, summary: `the job ${job} ${fact}`, violation: details };
  };
  const refused = all.find(({ count, allowed }) => count > 0 && allowed === 0);
  if (refused !== undefined) return violation(refused, 'refused job ran', 'ran all the same');
  const repeated = all.filter(({ count, allowed }) => count > allowed);
  if (isOnce && repeated[0] !== undefined)
    return violation(repeated[0], 'duplicate job', `ran ${repeated[0].count} times`, {
      hint: 'If a job may run again, claim at-least-once-jobs.',
    });
  const lost = accepted.filter(({ count }) => count === 0);
  if (lost[0] !== undefined) {
    // If no job ran at all, `listDone` may be looking in the wrong place, so do not report lost jobs.
    if (runs.size === 0)
      return { valid: 'unknown', summary: 'no job ran. listDone must return the strings that submit received' };
    if (new Set(executionsIn(early)).size < runs.size)
      return stillChanging(`${pluralize(lost.length, 'accepted job')} had not run`);
    const others = lost.length === 1 ? '' : `, nor had ${pluralize(lost.length - 1, 'other job')}`;
    return violation(
      lost[0],
      'lost job',
      `had not run ${formatElapsed(last.invokedAt - lost[0].call.completedAt)} later${others}`,
      deadlineHint,
    );
  }
  if (accepted.length === 0) return { valid: 'unknown', summary: 'no job was accepted' };
  const again = repeated.length === 0 ? ' once' : `, ${formatCount(repeated.length)} of them more than once`;
  return { valid: true, summary: `all ${pluralize(accepted.length, 'accepted job')} ran${again}` };
}
