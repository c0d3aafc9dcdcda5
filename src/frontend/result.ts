/**
 * The result of `test`, `explore`, `sweep`, `replay` and `check`. The command line takes its exit code from this
 * result.
 */
import type { Incident } from '../report/incident.ts';
import type { KnownFailures } from '../report/known-failures.ts';
import type { RunOutcome } from '../report/run-report.ts';

/** An incident. A plain history file records no nodes or faults, so its incidents have only the required fields. */
export type ResultIncident = Pick<Incident, 'sentence' | 'evidence'> & Partial<Incident>;

export interface Result {
  /** `undecided` means that the run tested too little, was aborted, or exceeded the checker's budget. */
  readonly verdict: 'passed' | 'failed' | 'undecided';
  /** The exit code of the command: 0 if it passed, 1 if it failed, 2 if it is undecided. */
  readonly exitCode: 0 | 1 | 2;
  /** The verdict in one sentence. */
  readonly headline: string;
  /** Sentences that explain the verdict, most important first. */
  readonly reasons: readonly string[];
  /** The crashes, stalls and violated claims of the run in `folder`. Empty unless the verdict is `failed`. */
  readonly incidents: readonly ResultIncident[];
  /** The lines that show the commands behind the verdict, in the workloads `commands` and `races`. Otherwise empty. */
  readonly commands: readonly string[];
  /** Set if some failures were like an entry in the folder of failures. If the verdict is `passed`, all were tolerated. */
  readonly known?: KnownFailures;
  /** A sentence that names the faults that the failure needs. Null unless shrinking has shown them. */
  readonly cause: string | null;
  /** The absolute path of the saved run. Among several runs, it is the first failure, shrunk if possible. */
  readonly folder: string | null;
  /** The absolute path of the HTML report, if one was written. */
  readonly report: string | null;
  /** The absolute path of the run's `script.json`. Null unless the run was shrunk or replayed a script. */
  readonly script: string | null;
  /** The shell command that replays the run in `folder`. Null if that run does not show the verdict. */
  readonly replayCommand: string | null;
  /** The shell command that runs the same seed or file again. It does not need the runs that this call saved. */
  readonly repeatCommand: string | null;
}

const verdicts = ['passed', 'failed', 'undecided'] as const;

export type Judgement = Pick<RunOutcome, 'exitCode' | 'headline' | 'reasons' | 'known'>;

/** Returns a result that has no saved run. */
export const bareResult = ({ exitCode, headline, reasons, known }: Judgement): Result => ({
  verdict: verdicts[exitCode],
  exitCode,
  headline,
  reasons,
  ...(known && { known }),
  incidents: [],
  commands: [],
  cause: null,
  folder: null,
  report: null,
  script: null,
  replayCommand: null,
  repeatCommand: null,
});

export const interruptedResult = (): Result =>
  bareResult({ exitCode: 2, headline: 'Interrupted before there was a result.', reasons: [] });
