/** `harness keep`: adds a failed run to the folder of failures, and prints the entry. */
import { existsSync, realpathSync } from 'node:fs';
import { printable } from 'knossos-ts';
import type { Observer } from '../../campaigns/events.ts';
import { GracePeriod } from '../../campaigns/grace-period.ts';
import {
  findShrunkRun,
  listUnportableOptions,
  planEntry,
  readSymptoms,
  withScript,
  writeEntry,
} from '../../campaigns/known-failures/keep.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { locateRun, readPlan, resolveSaved } from '../../campaigns/saved-runs/saved-run.ts';
import { requireFolder } from '../../campaigns/writable.ts';
import { catalogue as builtIn } from '../../catalogue/built-in.ts';
import { shrink, shrinksScript } from '../../campaigns/shrink/shrink.ts';
import { loadDefinitions } from '../../catalogue/configuration.ts';
import { field } from '../../frontend/campaign-text.ts';
import { type Entry, scriptPathOf } from '../../campaigns/known-failures/entries.ts';
import { type MeasuredRecipe, createSeedPlayer, measureRate } from '../../campaigns/trials/recipes.ts';
import { messageOf } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { type FlagValues, readOptions } from '../../frontend/options/flag.ts';
import { type KeepArguments, keepFlags } from '../../frontend/options/saved-run-flags.ts';
import { openPlacedRun } from '../../frontend/placement.ts';
import { showSeed } from '../../frontend/run-reports.ts';
import { showEvents } from '../../frontend/show-events.ts';
import { type Terminal, interruptible } from '../../frontend/terminal.ts';
import { describeSymptom, isSilentExit } from '../../report/failure-id.ts';
import { scriptIn } from '../../run/plan/plan.ts';
import type { Recipe } from '../../run/plan/script.ts';
import { readString } from '../flag-values.ts';
import { readReport } from '../../run/results/read-report.ts';

export async function keepCommand(flags: FlagValues, terminal: Terminal): Promise<number> {
  const options = readOptions(keepFlags, flags);
  const path = locateRun(readString(flags, 'path'), options.store ?? defaultResultsFolder);
  const found = readSymptoms(path);
  const named =
    options.failures ?? (await loadDefinitions({ config: options.config }, builtIn)).config.defaults?.['failures'];
  const folder = String(named ?? 'failures');
  requireFolder(folder, '--failures');
  const planned = planEntry(folder, found, options);
  const isNew = !existsSync(planned.path);
  const scripted = planned.script === undefined ? await findScriptedRun(path, planned, options, terminal) : undefined;
  const measured = scripted === undefined ? undefined : await measureRecipe(scripted, planned, options, terminal);
  const entry = scripted === undefined ? planned : withScript(planned, scripted, measured);
  writeEntry(entry);
  const advice = [
    ...listUnportableOptions(entry).map(
      (name) =>
        `Warning: the script's option ${name} has a path of this machine, or looks like a credential. Edit it before you commit it, or declare the option with secret: true.`,
    ),
    ...(found.symptoms.some(isSilentExit)
      ? ['A node exited without a message, so no later failure will be like this one.']
      : []),
    entry.tolerate
      ? 'Failures like it are tolerated. They may hide another bug with the same symptoms.'
      : 'Failures like it still exit with 1. To tolerate them, set "tolerate": true in the entry.',
    ...(named === undefined
      ? [`Pass --failures ${folder} to your commands, or add it to the defaults of the configuration.`]
      : []),
  ];
  terminal.print(
    [
      `${isNew ? 'Added' : 'Updated'} the open entry ${entry.name} in ${entry.path}.`,
      field(
        'tested',
        printable([found.tested.system, found.tested.workload, found.tested.options].filter(Boolean).join(', ')),
      ),
      field('symptoms', entry.symptoms.map((one) => printable(describeSymptom(one))).join('\n')),
      field(
        'script',
        scriptPathOf(entry) ??
          'none, so the entry is not replayable. A script needs a failure that recurs when it is shrunk.',
      ),
      ...(measured === undefined ? [] : [field('scenarios', describeRecipe(measured.recipe))]),
      ...advice,
    ].join('\n'),
  );
  return 0;
}

/** Returns the folder of the shrunk run, and shrinks the failure if necessary. Returns `path` if that is not possible. */
async function findScriptedRun(
  path: string,
  entry: Entry,
  options: KeepArguments,
  terminal: Terminal,
): Promise<string> {
  // Shrinking moves the link `latest`.
  const folder = realpathSync(path);
  const { plan } = readPlan(path);
  const isShrinkable = shrinksScript({ plan, catalogue: builtIn }) && readReport(path)?.outcome.exitCode === 1;
  if (plan.shrunk !== undefined || !isShrinkable) return folder;
  const shrunk = findShrunkRun(folder);
  if (shrunk !== undefined || options.shrink === false) return shrunk ?? folder;
  // If the command continues in the control container, `record` makes the folder of failures writable there.
  const saved = await openPlacedRun(path, { ...options, record: entry.path });
  const observer: Observer = {
    emit: await showEvents(terminal, { progressEvery: 5_000 }),
    writeReports: (run) => showSeed({ terminal }, null, run, 'seed'),
  };
  const interruption = 'Interrupted: keeping the smallest failing run so far.';
  const result = await interruptible(terminal, (signal) => shrink(saved, {}, observer, signal), interruption);
  if (result.kind === 'none') terminal.note(result.outcome.headline);
  return (result.kind === 'shrunk' ? result.run.folder?.path : undefined) ?? folder;
}

/** Returns the recipe of the run's script, with the rate at which it fails on the current build. */
async function measureRecipe(
  path: string,
  entry: Entry,
  options: KeepArguments,
  terminal: Terminal,
): Promise<MeasuredRecipe | undefined> {
  const script = scriptIn(readPlan(path).plan);
  const recipe = script?.recipe;
  if (script === undefined || recipe === undefined || options.shrink === false) return undefined;
  terminal.note("Measuring how often the failure's scenarios fail under new seeds (--no-shrink skips this).");
  const measure = async (signal: AbortSignal): Promise<MeasuredRecipe> => {
    const saved = await openPlacedRun(path, { ...options, record: entry.path });
    const { plan, system } = resolveSaved(saved);
    using grace = new GracePeriod(signal, system);
    const settings = { environment: grace.cuttingOff, catalogue: saved.catalogue, signal };
    return await measureRate(recipe, createSeedPlayer(plan, script, settings));
  };
  try {
    return await interruptible(terminal, measure, 'Interrupted: keeping the rate so far.');
  } catch (error) {
    // A run from CI may be kept on a machine that cannot run the store.
    terminal.note(`The scenarios could not be run. ${messageOf(error)}`);
    return undefined;
  }
}

const describeRecipe = ({ scenarios, rate }: Recipe): string =>
  `${[...new Set(scenarios.map(({ name }) => name))].join(', ')}; ${rate === undefined ? 'no new seed reached a verdict' : `${rate.failures} of ${pluralize(rate.seeds, 'new seed')} failed`}`;
