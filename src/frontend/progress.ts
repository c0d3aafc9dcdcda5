/**
 * Shows the progress of a run or of shrinking: as a block that updates in place on a terminal, otherwise as a line every few seconds.
 */
import { formatRunSize, listOutcomes } from '../../reports/index.ts';
import type { ShrinkProgress } from '../campaigns/events.ts';
import { phaseText } from '../campaigns/running-tests.ts';
import { formatCount } from '../core/format.ts';
import type { Progress } from '../run/drive/progress.ts';
import { breakSilence } from './silence.ts';

export interface ProgressView<State = Progress> {
  show(progress: State): void;
  /** Clears the block. The view can then show another run. */
  end(): void;
}

/** Milliseconds between redraws on a terminal. */
const redrawInterval = 200;

/**
 * Creates the progress display. `milliseconds` reads a monotonic clock. `lineInterval` is the time between lines, in
 * milliseconds, if the stream is not a terminal.
 */
export const progressView = (
  stream: NodeJS.WriteStream,
  milliseconds: () => number,
  lineInterval: number,
): Promise<ProgressView> => createView(stream, milliseconds, () => lineInterval, progressLine, progressBlock);

/**
 * Like `progressView`, but for shrinking a simulated run. Shrinking can take many minutes, so if the stream is not a
 * terminal, the interval between two lines doubles after each line.
 */
export const shrinkProgressView = (
  stream: NodeJS.WriteStream,
  milliseconds: () => number,
  lineInterval: number,
): Promise<ProgressView<ShrinkProgress>> =>
  createView(
    stream,
    milliseconds,
    (lines) => Math.max(lineInterval, Math.min(60_000, lineInterval * 2 ** lines)),
    shrinkLine,
    shrinkLine,
  );

const shrinkLine = ({ size, stage, used }: ShrinkProgress): string =>
  `${stage}${size === null ? '' : `. Smallest so far: ${formatRunSize(size)}`} (${Math.floor(100 * used)}% of the budget used)`;

async function createView<State>(
  stream: NodeJS.WriteStream,
  milliseconds: () => number,
  lineInterval: (lines: number) => number,
  formatLine: (progress: State) => string,
  formatBlock: (progress: State) => string,
): Promise<ProgressView<State>> {
  const block = stream.isTTY ? (await import('log-update')).createLogUpdate(stream) : null;
  let next: number | undefined;
  let lines = 0;
  return {
    show(progress) {
      const now = milliseconds();
      next ??= block === null ? now + lineInterval(0) : now;
      if (now < next) return;
      next = now + (block === null ? lineInterval(++lines) : redrawInterval);
      breakSilence();
      if (block === null) stream.write(`${formatLine(progress)}\n`);
      else block(formatBlock(progress));
    },
    end() {
      if (next === undefined) return;
      next = undefined;
      lines = 0;
      block?.clear();
      block?.done();
    },
  };
}

export const progressLine = ({ counts, active, outage, ...rest }: Progress): string =>
  [
    `${formatCount(counts.ok + counts.fail + counts.info)} operations (${listOutcomes(counts).join(', ')})`,
    active.length === 0 ? 'no fault' : active.join('; '),
    ...(outage === undefined ? [] : [outage.text]),
    phaseText({ ...rest, outage }),
  ].join(' · ');

const progressBlock = (progress: Progress): string => {
  const { counts, active, outage } = progress;
  return [
    `  ${phaseText(progress)}`,
    `  operations  ${listOutcomes(counts).join(', ')}`,
    `  fault       ${active.length === 0 ? 'none' : active.join('; ')}`,
    ...(outage === undefined ? [] : [`  outage      ${outage.text}`]),
  ].join('\n');
};
