/** The input of a run. */
import type { Deployment, Environment } from '../environments/environment.ts';
import type { Cut } from './drive/cut.ts';
import type { Director } from './drive/director.ts';
import type { Progress } from './drive/progress.ts';
import type { FinishedRun } from './finish.ts';
import type { CheckLimits } from './judge/models/model-reports.ts';
import type { Test } from './plan/plan.ts';
import type { KeepData } from './results/node-data.ts';
import type { RunFolder } from './results/run-folders.ts';
import type { ScriptRecorder } from './script/recorder.ts';

export interface RunSettings {
  readonly test: Test;
  /**
   * Returns the final version of the test. Call it once the cluster is up, because the capabilities of a user's client
   * are unknown until then.
   */
  readonly completed?: (() => Test) | undefined;
  readonly environment: Environment;
  /** The results folder. Null writes nothing to disk. */
  readonly resultsFolder: string | null;
  /** The result of `savePlan`, if the run's folder exists already. */
  readonly folder?: RunFolder | undefined;
  /** Where a run that is not saved keeps the logs of its nodes. The caller removes the folder. */
  readonly logFolder?: string | undefined;
  readonly version: string;
  /** How the user invokes the harness, such as `./bin/harness`. Used in the repeat command. */
  readonly program: string;
  /** The value of `--store`, if the user passed it. Used in the repeat command. */
  readonly customResultsFolder?: string | undefined;
  /** When to keep the data folders of the nodes after the run. Default: `failed`. */
  readonly keepData?: KeepData | undefined;
  readonly limits: CheckLimits;
  /** If set, the history is first checked within these limits. Only a run that is accepted is then analyzed and saved in full. */
  readonly screening?: { readonly limits: CheckLimits; readonly accepts: (screened: FinishedRun) => boolean };
  /** Whether to check a protocol's rules even if the run is not saved. Default: false. */
  readonly checksRules?: boolean;
  /** Whether the report lists a simulated store's binaries even if the run is not saved. Default: false. */
  readonly hashesBinaries?: boolean;
  /** Set for a control run, in which clock faults are scheduled as usual but change no clock. */
  readonly omitsClockFaults?: true;
  /** Records the run as a script. Simulation only. */
  readonly recorder?: ScriptRecorder | undefined;
  /** Makes the calls and faults of the main phase, and ends it. The plan must have a schedule without faults. */
  readonly director?: Director | undefined;
  /**
   * Lets a search end the main phase early when its time is up. The saved plan then has that time as `cutAt`, so that a
   * replay stops there too.
   */
  readonly cut?: Cut | undefined;
  readonly signal: AbortSignal;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  readonly onProgramLine?: Deployment['onProgramLine'];
}
