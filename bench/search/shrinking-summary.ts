/** Formats the results of `bench:shrink`. */
import { markdownTable } from '../../src/campaigns/measure/markdown-table.ts';
import type { RunSize, Shrinkage } from '../../src/report/shrinkage.ts';
import type { Mutant } from './programs.ts';
import type { ShrunkCase } from './shrink-case.ts';

export interface ShrinkResult extends Mutant {
  readonly isPlanted: boolean;
  /** The measurement, or null if the bug was not found. */
  readonly result:
    | (Omit<ShrunkCase, 'plan'> & { readonly shrinkage: Shrinkage | null; readonly controlExitCode: number | null })
    | null;
}

/** Whether the shrunk run fails with the bug and passes without it. True for a bug that was not found. */
export const isSound = ({ result }: ShrinkResult): boolean =>
  result === null || (result.exitCode === 1 && result.controlExitCode === 0);

const header = ['failure', 'faults', 'operations', 'disturbances', 'nodes', 'CPU seconds', 'correct system'];

function formatCells({ result }: ShrinkResult): readonly string[] {
  if (result?.shrinkage == null) return [result === null ? 'not found' : 'not repeated', ...header.slice(1).fill('')];
  const { failure, shrinkage, cpuSeconds, exitCode, controlExitCode } = result;
  const change = (size: keyof RunSize): string => `${shrinkage.before[size]} → ${shrinkage.after[size]}`;
  return [
    exitCode === 1 ? failure : 'no longer fails',
    ...(['faults', 'operations', 'disturbances', 'nodes'] as const).map(change),
    `${cpuSeconds.toFixed(1)}${shrinkage.isComplete ? '' : ' (limit)'}`,
    controlExitCode === 0 ? 'passes' : `exit code ${controlExitCode}`,
  ];
}

export const describeResult = (one: ShrinkResult): string => formatCells(one).join(', ');

/** The size up to which a shrunk run is short enough to read in full. */
const readable = { faults: 8, operations: 25 };

function formatTotals(title: string, all: readonly ShrinkResult[]): readonly string[] {
  const found = all.filter(({ result }) => result !== null);
  const size = ({ result }: ShrinkResult, part: Exclude<keyof RunSize, 'unit'>): number =>
    result?.shrinkage?.after[part] ?? Infinity;
  const median = (value: (one: ShrinkResult) => number): number =>
    found.map(value).toSorted((one, other) => one - other)[Math.floor(found.length / 2)] ?? Number.NaN;
  const small = found.filter(
    (one) => size(one, 'faults') <= readable.faults && size(one, 'operations') <= readable.operations,
  );
  return [
    title,
    `${found.length} of ${all.length}`,
    `${found.filter(isSound).length} of ${found.length}`,
    String(median((one) => size(one, 'faults'))),
    String(median((one) => size(one, 'operations'))),
    median(({ result }) => result?.cpuSeconds ?? 0).toFixed(1),
    `${small.length} of ${found.length}`,
  ];
}

export function formatShrinking(
  measured: readonly ShrinkResult[],
  { seconds, shrinkSeconds, node }: { readonly seconds: number; readonly shrinkSeconds: number; readonly node: string },
): string {
  const sorted = measured.toSorted((one, other) =>
    `${one.system} ${one.name}` < `${other.system} ${other.name}` ? -1 : 1,
  );
  const planted = sorted.filter(({ isPlanted }) => isPlanted);
  const mutations = sorted.filter(({ isPlanted }) => !isPlanted);
  const table = (title: string, results: readonly ShrinkResult[]): readonly string[] =>
    markdownTable([
      ['system', title, ...header],
      ...results.map((one) => [one.system, `\`${one.name}\``, ...formatCells(one)]),
    ]);
  const limit = `at most ${readable.faults} faults and ${readable.operations} operations`;
  return [
    `\`npm run bench:shrink\` explores each planted bug, and each mutation in \`bench/search\`, from seed 1 for up to ${seconds} CPU`,
    `seconds. It shrinks the first failure on one core with a budget of ${shrinkSeconds} units of work (Node ${node}). A result is _sound_ if its`,
    'script fails with the bug and passes without it. Operations exclude the final reads that follow a stall or divergence.',
    '',
    ...markdownTable([
      ['bugs', 'found', 'sound', 'median faults', 'median operations', 'median CPU seconds', limit],
      formatTotals('planted', planted),
      formatTotals('mutations', mutations),
      formatTotals('all', sorted),
    ]),
    '',
    ...table('planted bug', planted),
    '',
    ...table('mutation', mutations),
  ].join('\n');
}
