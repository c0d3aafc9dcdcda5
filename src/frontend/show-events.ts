/** Prints the events that all campaigns have. */
import { bugReportFile, describeBugDefaults, formatBugReport } from '../../reports/index.ts';
import type { CampaignEvent } from '../campaigns/events.ts';
import { type SeedResult, isFailing } from '../campaigns/seed-result.ts';
import { formatLogLine } from '../core/logs/log-lines.ts';
import { describeReason } from '../report/reasons.ts';
import { bugDefaults } from '../run/plan/command.ts';
import { type Test, claimsNothing } from '../run/plan/plan.ts';
import { progressView, shrinkProgressView } from './progress.ts';
import { SeedLog } from './seed-log.ts';
import type { Terminal } from './terminal.ts';

export interface EventSettings {
  /** The time between progress lines in milliseconds, if the output is not a terminal. */
  readonly progressEvery: number;
  /** Returns the command that repeats a failed seed. Only campaigns of several seeds need it. */
  readonly repeat?: (found: CampaignEvent & { readonly type: 'failure-found' }) => string;
}

const now = (): number => performance.now();

const streamLabels = { stderr: 'stderr', stdout: 'send', stdin: 'recv' } as const;

const describeFound = (result: SeedResult): string =>
  isFailing(result)
    ? `Seed ${result.seed} failed: ${result.headline}`
    : `Seed ${result.seed} may have failed: ${result.reasons[0] ?? result.headline}`;

export async function showEvents(
  { note }: Terminal,
  { progressEvery, repeat }: EventSettings,
): Promise<(event: CampaignEvent) => void> {
  const runView = await progressView(process.stderr, now, progressEvery);
  const shrinkView = await shrinkProgressView(process.stderr, now, progressEvery);
  const logSeed = ({ seed, headline, reasons }: SeedResult): void =>
    note([`Seed ${seed}: ${headline}`, ...reasons.slice(0, 1)].join(' '));
  let progress: SeedLog | undefined;
  return (event) => {
    switch (event.type) {
      case 'note':
        return note(event.text);
      case 'run-progressed':
        return runView.show(event.progress);
      case 'shrinking-progressed':
        return shrinkView.show(event.progress);
      case 'progress-ended':
        runView.end();
        return shrinkView.end();
      case 'program-line':
        return note(
          formatLogLine(event.line.at, event.line.node, `${streamLabels[event.line.stream]} ${event.line.text}`),
        );
      case 'seeds-started':
        progress = event.isSimulated ? new SeedLog(note, progressEvery, event.count) : undefined;
        return;
      case 'seed-finished':
        return progress === undefined ? logSeed(event.result) : progress.add(event.result);
      case 'seeds-running':
        return progress?.show(event);
      case 'bug-facts-collected':
        return event.folder.write(bugReportFile, formatBugReport(event.facts));
      case 'failure-found':
        return note(`${describeFound(event.result)}\n  To repeat it: ${repeat?.(event)}`);
    }
  };
}

/**
 * Returns the notes to print before a campaign of several seeds: which defaults the planted bug changed, and a warning
 * if the system makes no claim.
 */
export const campaignRemarks = (test: Test): readonly string[] => [
  ...describeBugDefaults({ bug: test.plan.bug, bugDefaults: bugDefaults(test) }),
  ...(claimsNothing(test) ? [describeReason({ kind: 'no-claim' })] : []),
];
