/** `harness matrix`: runs `matrix`, saves its record after each cell, and prints one table at the end. */
import { join } from 'node:path';
import type { Observer } from '../../campaigns/events.ts';
import { type MatrixEvent, matrix } from '../../campaigns/matrix/matrix.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { formatRepeat, formatRunCommand } from '../../campaigns/run-test.ts';
import { formatMatrix } from '../../campaigns/matrix/table.ts';
import { listReadySystems, withResolved } from '../../catalogue/configuration.ts';
import { UnsupportedError } from '../../core/errors.ts';
import type { FlagValues } from '../../frontend/options/flag.ts';
import { withNodes } from '../../frontend/nodes.ts';
import { placeSystems } from '../../frontend/placement.ts';
import { createCommandRows } from '../../frontend/records/row-reporters.ts';
import { Summaries, showSeed } from '../../frontend/run-reports.ts';
import { showEvents } from '../../frontend/show-events.ts';
import { type Terminal, interruptible } from '../../frontend/terminal.ts';
import type { CommandRecord } from '../../report/run-summary.ts';
import { loadMatrix } from './matrix-flags.ts';

export async function matrixCommand(flags: FlagValues, terminal: Terminal): Promise<number> {
  const { options, definitions: loaded } = await loadMatrix(flags);
  // Hide from discovery the options that are validated later for each cell. Otherwise a value that is invalid for one
  // cell would make discovery reject the whole matrix.
  const { workload: _workloads, nemesis: _nemeses, claim: _claim, upgradeFrom: _version, ...others } = options;
  const shared = { ...others, set: options.set?.find((one) => one !== 'all') };
  const definitions = await withNodes(
    loaded,
    shared,
    terminal,
    options.system ?? listReadySystems(withResolved(loaded).catalogue),
  );
  if (options.env === 'sim')
    await placeSystems(options, definitions, options.system ?? listReadySystems(definitions.catalogue)).catch(
      (error: unknown) => {
        // The matrix skips the cells that cannot run, and runs the others.
        if (!(error instanceof UnsupportedError)) throw error;
        terminal.note(error.message);
      },
    );
  const { json = false, store = defaultResultsFolder } = options;
  const rows = createCommandRows('matrix', options, terminal);
  const summaries = new Summaries();
  const show = await showEvents(terminal, {
    progressEvery: rows.progressEvery,
    repeat: ({ test }) => formatRepeat(test, { store }),
  });
  const observer: Observer<MatrixEvent> = {
    emit(event) {
      if (event.type === 'planned') {
        rows.removeOldFiles();
        return terminal.note(`Environment: ${event.choice.name}, because ${event.choice.reason}. Seed: ${event.seed}.`);
      }
      // The row of a cell stands for its seeds.
      if (event.type !== 'cell-finished') return event.type === 'seed-finished' ? undefined : show(event);
      const { result, progress } = event;
      if (result !== undefined) rows.add(result.row, summaries.of(result.shown));
      if (result?.saveError != null) rows.lose(`run of ${result.title}`, result.saveError);
      rows.save(progress.exitCode, progress.complete);
    },
    writeReports: (run, role) =>
      showSeed({ terminal, json, reports: definitions.config.reports }, summaries.collect(run), run, role),
  };
  const work = async (signal: AbortSignal): Promise<number> => {
    const progress = await matrix(options, definitions, observer, signal);
    const record = await rows.end(progress.exitCode, progress.complete);
    showMatrix(record, { terminal, json, store });
    return record.exitCode;
  };
  return await interruptible(terminal, work, 'Interrupted: stopping the current cell.');
}

/** Prints the table or, with `json`, the record. */
export function showMatrix(
  record: CommandRecord,
  { terminal, json, store }: { readonly terminal: Terminal; readonly json: boolean; readonly store: string },
): void {
  const replayCommand = (folder: string): string => formatRunCommand('replay', join(store, folder), { store });
  terminal.print(json ? JSON.stringify(record, null, 2) : formatMatrix(record, replayCommand));
}
