/** The reporter that writes the plots as PNG files, with the same names as in Jepsen. */
import { messageOf } from '../../src/core/errors.ts';
import type { HistoryEvent } from 'knossos-ts';
import type { Reporter } from '../../src/report/reporter.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import type { PlotFile } from './files.ts';

type Draw = (run: RunReport, history: readonly HistoryEvent[]) => Iterable<PlotFile>;

/**
 * Creates the reporter. `load` imports the drawing code, and rejects on machines where the native library does not
 * load.
 */
export const plotsReportWith = (load: () => Promise<{ readonly plotFiles: Draw }>): Reporter => ({
  name: 'plots',
  summary: 'latency-raw.png, latency-quantiles.png and rate.png: latency and throughput over time',
  async write(run, history, files) {
    if (files.folder === null || run.counts.operations === 0) return;
    const drawing = await load().catch((error: unknown) => {
      files.print(`Skipped the PNG plots, because the drawing library failed to load: ${messageOf(error)}`);
      return null;
    });
    for (const { path, summary, content } of drawing?.plotFiles(run, history) ?? []) {
      await files.write(path, content, summary);
    }
  },
});

/** The plots reporter. It loads the drawing code lazily, because most commands draw nothing. */
export const plotsReport: Reporter = plotsReportWith(() => import('./files.ts'));
