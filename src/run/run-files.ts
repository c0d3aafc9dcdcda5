/** Creates the folder of a run, and keeps its plan up to date. */
import { dirname, join } from 'node:path';
import { traitsOf } from '../core/environment-traits.ts';
import { Interruption, messageOf } from '../core/errors.ts';
import { redactFiles } from '../environments/redact-files.ts';
import { capabilitiesOf } from '../protocol/system-capabilities.ts';
import type { RunReport } from '../report/run-report.ts';
import type { Recording } from './facts/recording.ts';
import { repeatCommand } from './plan/command.ts';
import { type Test, runName } from './plan/plan.ts';
import { readCpuModel } from './results/cpu-model.ts';
import { deleteNodeData } from './results/node-data.ts';
import { type RunFolder, createRunFolder, formatFolderTime, renameRun } from './results/run-folders.ts';
import { type RunLog, fileLog, silentLog } from './results/run-log.ts';
import { formatScriptFile, formatStoredPlan, scriptFile } from './results/stored-plan.ts';
import { learnSecrets } from './setup/learn-secrets.ts';
import type { RunSettings } from './settings.ts';

type PlanSettings = Pick<RunSettings, 'test' | 'version' | 'program' | 'customResultsFolder'>;

/** Returns the command that repeats the run. */
export const commandOf = ({ test, program, customResultsFolder }: PlanSettings): string =>
  test.plan.pattern.kind !== 'script'
    ? repeatCommand(test, program, customResultsFolder)
    : `${program} replay ${scriptFile}`;

/** Returns the versions that are known before a run starts. */
function listVersions({ version, test: { plan, system } }: PlanSettings): RunReport['versions'] {
  const versions = { harness: version, node: process.versions.node };
  if (!traitsOf(plan.environment).isDeterministic || !capabilitiesOf(system).isSupervised) return versions;
  return { ...versions, cpu: readCpuModel() };
}

/** Creates the folder of a run with only its plan, which is all that `replay` and `shrink` need for a simulated run. */
export function savePlan(resultsFolder: string, settings: PlanSettings, started: Date = new Date()): RunFolder {
  const { plan } = settings.test;
  const versions = listVersions(settings);
  const stored = { startedAt: started.toISOString(), versions, command: commandOf(settings), plan };
  const name = runName(plan);
  const path = join(resultsFolder, name, formatFolderTime(started));
  const script =
    plan.pattern.kind === 'script' ? { [scriptFile]: formatScriptFile(stored, plan.pattern.script, path) } : undefined;
  return createRunFolder(resultsFolder, name, started, formatStoredPlan(stored, path), script);
}

/** The folder of a run while it is in progress: its plan, its versions and its log. */
export class RunFiles {
  /** Null if the run is not saved. */
  folder: RunFolder | null;
  readonly log: RunLog;
  readonly #settings: RunSettings;
  readonly #started = new Date();
  #versions: RunReport['versions'];
  #name: string;

  constructor(settings: RunSettings) {
    const { test, resultsFolder, version } = settings;
    this.#settings = settings;
    this.#versions = listVersions(settings);
    this.#name = runName(test.plan);
    this.folder = resultsFolder === null ? null : (settings.folder ?? savePlan(resultsFolder, settings, this.#started));
    if (this.folder !== null) learnSecrets(test);
    this.log = this.folder === null ? silentLog : fileLog(() => this.folder?.path ?? '');
    this.log.write(`harness ${version}, node ${process.version}: ${commandOf(settings)}`);
  }

  get identity(): Pick<Recording, 'name' | 'startedAt' | 'versions' | 'program' | 'customResultsFolder'> {
    const { program, customResultsFolder } = this.#settings;
    const name = this.folder?.name ?? this.#name;
    return { name, startedAt: this.#started.toISOString(), versions: this.#versions, program, customResultsFolder };
  }

  /** Saves the versions immediately, so that they are available to the analysis even if the run is killed. */
  addVersions(found: Partial<RunReport['versions']>): void {
    const { test } = this.#settings;
    const { plan } = test;
    this.#versions = { ...this.#versions, ...found };
    this.#writePlan(test);
    const stored = { startedAt: this.#started.toISOString(), versions: this.#versions, plan };
    if (plan.pattern.kind === 'script')
      this.folder?.write(scriptFile, formatScriptFile(stored, plan.pattern.script, this.#finalPath));
  }

  /**
   * Saves the plan that the run actually used, and renames the folder if the run's name has changed. The capabilities
   * of the client and the measured timing may both change the plan during the run.
   */
  update(test: Test): void {
    const { resultsFolder } = this.#settings;
    if (test !== this.#settings.test) this.#writePlan(test);
    this.#name = runName(test.plan);
    if (resultsFolder !== null && this.folder !== null && this.#name !== dirname(this.folder.name))
      this.folder = renameRun(resultsFolder, this.folder, this.#name);
  }

  #writePlan(test: Test): void {
    if (this.folder === null) return;
    const { startedAt, versions } = this.identity;
    const command = commandOf({ ...this.#settings, test });
    this.folder.write(
      'test.json',
      formatStoredPlan({ startedAt, versions, command, plan: test.plan }, this.#finalPath),
    );
  }

  /**
   * The folder to which the paths in a saved plan are relative. A search records a run elsewhere and moves it into the
   * results folder later, so this is a folder at that final depth instead of the current one.
   */
  get #finalPath(): string {
    return join(this.#settings.resultsFolder ?? '', this.#name, formatFolderTime(this.#started));
  }

  /** Deletes the node data unless the run should keep it. Returns warnings. */
  applyKeepData(isClean: boolean): readonly string[] {
    const { keepData = 'failed', environment, test } = this.#settings;
    const keeps = keepData === 'always' || (keepData === 'failed' && !isClean);
    if (keeps || this.folder === null || !traitsOf(environment.name).hasNodeAccess) return [];
    const { files, errors } = deleteNodeData(this.folder.path, {
      keepsLogs: capabilitiesOf(test.system).writesLogFiles,
    });
    if (files > 0) this.log.write("deleted the nodes' data, except for logs; --keep-data always keeps it");
    const warnings = errors.slice(0, 1).map((error) => `Some node data could not be deleted: ${error}`);
    for (const warning of warnings) this.log.write(warning);
    return warnings;
  }

  /** Removes the secrets from the nodes' files. With `--keep-data always`, only the logs change. */
  async redactNodeFiles(): Promise<void> {
    const { keepData, test } = this.#settings;
    if (this.folder === null || test.system.kind === 'protocol') return;
    for (const note of await redactFiles(join(this.folder.path, 'nodes'), keepData === 'always')) this.log.write(note);
  }

  logError(error: unknown): void {
    const hasStack = error instanceof Error && !(error instanceof Interruption);
    this.log.write(hasStack ? (error.stack ?? error.message) : messageOf(error));
  }
}
