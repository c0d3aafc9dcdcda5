/**
 * `harness list --claims`: shows the claims of each option set and, with `--measured`, the results of simulating them.
 * `harness list --cap` compares them under one partition.
 */
import { existsSync, readFileSync } from 'node:fs';
import { simulated } from '../../campaigns/environments.ts';
import { programName } from '../../campaigns/installation.ts';
import { capPage } from '../../campaigns/measure/cap-page.ts';
import { measureCap } from '../../campaigns/measure/cap.ts';
import { claimsTable } from '../../campaigns/measure/claims-table.ts';
import { consistencyPage } from '../../campaigns/measure/consistency-page.ts';
import { type MeasurePlan, type Measurement, listOptionSets, measure } from '../../campaigns/measure/measure.ts';
import { requireFile } from '../../campaigns/writable.ts';
import { catalogue } from '../../catalogue/built-in.ts';
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import type { FlagValues } from '../../frontend/options/flag.ts';
import { type Terminal, interruptible } from '../../frontend/terminal.ts';
import { writeAtomically } from '../../run/results/atomic-write.ts';
import { readCount, readString } from '../flag-values.ts';
import { currentSystemName } from '../../core/options/aliases.ts';

/** A fixed seed, so that the page changes only with the code. */
const defaultSeed = 1;

const measuredClaims: MeasuredPage<Measurement> = {
  flags: '--claims --measured',
  path: 'systems/consistency.md',
  measure,
  format: consistencyPage,
};

/** Resolves to exit code 1 if a claim was violated, and to 2 if something could not be measured. */
export async function listClaims(flags: FlagValues, terminal: Terminal): Promise<number> {
  const name = readString(flags, 'name');
  if (name !== undefined && flags['measured'] === true)
    throw new UsageError(`--measured always measures all systems. Remove either ${name} or --measured.`);
  if (flags['measured'] === true) return publish(measuredClaims, flags, terminal);
  for (const flag of ['seed', 'output'])
    if (flags[flag] !== undefined)
      throw new UsageError(`--${flag} needs --measured. Add --measured, or remove --${flag}.`);
  const all = listOptionSets(catalogue).filter(
    ({ system }) => name === undefined || system === currentSystemName(name),
  );
  if (name !== undefined && all.length === 0) throw unknownName('system', name, Object.keys(catalogue.systems));
  terminal.print(flags['json'] === true ? toJson(all) : claimsTable(all).join('\n'));
  return 0;
}

/** Resolves to exit code 1 if a claim was violated, and to 2 if something could not be measured. */
export function listCap(flags: FlagValues, terminal: Terminal): Promise<number> {
  const name = readString(flags, 'name');
  const other = name ?? ['claims', 'measured'].filter((flag) => flags[flag] === true).map((flag) => `--${flag}`)[0];
  if (other !== undefined)
    throw new UsageError(`--cap measures all systems on its own. Remove either ${other} or --cap.`);
  return publish({ flags: '--cap', path: 'systems/cap.md', measure: measureCap, format: capPage }, flags, terminal);
}

/** A page of the project's docs that is generated from simulated runs. */
interface MeasuredPage<Row> {
  /** The flags of `harness list` that generate it. */
  readonly flags: string;
  /**
   * The default location of the page. Without `--output`, the file is updated if it holds an earlier version of the
   * page. Otherwise the page is printed.
   */
  readonly path: string;
  measure(plan: MeasurePlan): Promise<readonly Row[] | null>;
  format(all: readonly Row[], seed: number, command: string): string;
}

async function publish<Row extends Pick<Measurement, 'system' | 'set' | 'accusations' | 'gaps'>>(
  page: MeasuredPage<Row>,
  flags: FlagValues,
  { print, note }: Terminal,
): Promise<number> {
  const seed = readCount(flags, 'seed', defaultSeed);
  const output = readString(flags, 'output');
  if (output !== undefined) requireFile(output, '--output');
  const { environment, reason } = simulated();
  const all = await interruptible(
    { note },
    (signal) => page.measure({ catalogue, environment, reason, seed, note, signal }),
    'Interrupted: nothing will be written.',
  );
  if (all === null) return 2;
  const violations = all.flatMap((one) => one.accusations);
  const gaps = all.flatMap((one) => one.gaps);
  for (const text of [...violations, ...gaps]) note(text);
  const text = page.format(all, seed, `${programName()} list ${page.flags} --seed ${seed}`);
  const path = output ?? (isGenerated(page) ? page.path : null);
  if (flags['json'] === true) print(toJson(all));
  else if (path === null) print(text.trimEnd());
  else {
    writeAtomically(path, text);
    print(`Wrote ${path}`);
  }
  return violations.length > 0 ? 1 : gaps.length > 0 ? 2 : 0;
}

/** Whether the file is the generated page, and not a file of the user's project with the same name. */
const isGenerated = ({ path, flags }: Pick<MeasuredPage<unknown>, 'path' | 'flags'>): boolean =>
  existsSync(path) && readFileSync(path, 'utf8').includes(`Generated by \`harness list ${flags}\``);

/** The JSON omits function-valued fields, such as which operations must succeed on which nodes. */
const toJson = (all: readonly Pick<Measurement, 'system' | 'set'>[]): string =>
  JSON.stringify({ schema: 1, sets: all }, null, 2);
