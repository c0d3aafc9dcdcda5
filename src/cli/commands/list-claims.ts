/**
 * `harness list --claims`: shows the claims of each option set and, with `--measured`, the results of simulating them.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import { claimsTable } from '../../explore/claims-table.ts';
import { consistencyPage } from '../../explore/consistency-page.ts';
import { type Measurement, listOptionSets, measure } from '../../explore/measure.ts';
import { writeAtomically } from '../../harness/results/atomic-write.ts';
import { catalogue } from '../catalogue.ts';
import { simulated } from '../execution/environments.ts';
import { type FlagValues, readCount, readString } from '../flag-values.ts';
import { programName } from '../program.ts';
import { type Terminal, interruptible } from '../terminal.ts';
import { requireFile } from '../results/writable.ts';

/** The path of the consistency page in the project's docs. The page is updated only if it already exists. */
const projectPage = join('docs', 'generated', 'consistency.md');
/** A fixed seed, so that the page changes only with the code. */
const defaultSeed = 1;

/** Resolves to exit code 1 if a claim was violated, and to 2 if something could not be measured. */
export async function listClaims(flags: FlagValues, terminal: Terminal): Promise<number> {
  const name = readString(flags, 'name');
  if (name !== undefined && flags['measured'] === true)
    throw new UsageError(`--measured always measures all systems. Remove either ${name} or --measured.`);
  if (flags['measured'] === true) return measureClaims(flags, terminal);
  for (const flag of ['seed', 'output'])
    if (flags[flag] !== undefined)
      throw new UsageError(`--${flag} needs --measured. Add --measured, or remove --${flag}.`);
  const all = listOptionSets(catalogue).filter(({ system }) => name === undefined || system === name);
  if (name !== undefined && all.length === 0) throw unknownName('system', name, Object.keys(catalogue.systems));
  terminal.print(flags['json'] === true ? toJson(all) : claimsTable(all).join('\n'));
  return 0;
}

async function measureClaims(flags: FlagValues, terminal: Terminal): Promise<number> {
  const seed = readCount(flags, 'seed', defaultSeed);
  const output = readString(flags, 'output');
  if (output !== undefined) requireFile(output, '--output');
  const { environment, reason } = simulated();
  const all = await interruptible(
    terminal.note,
    (signal) => measure({ catalogue, environment, reason, seed, note: terminal.note, signal }),
    'Interrupted: nothing will be written.',
  );
  if (all === null) return 2;
  const violations = all.flatMap((one) => one.accusations);
  const gaps = all.flatMap((one) => one.gaps);
  for (const text of [...violations, ...gaps]) terminal.note(text);
  publish(all, { seed, output, isJson: flags['json'] === true }, terminal);
  return violations.length > 0 ? 1 : gaps.length > 0 ? 2 : 0;
}

interface Publication {
  readonly seed: number;
  readonly output: string | undefined;
  readonly isJson: boolean;
}

function publish(all: readonly Measurement[], { seed, output, isJson }: Publication, { print }: Terminal): void {
  if (isJson) return print(toJson(all));
  const page = consistencyPage(all, seed, `${programName()} list --claims --measured --seed ${seed}`);
  const path = output ?? (existsSync(projectPage) ? projectPage : null);
  if (path === null) return print(page.trimEnd());
  writeAtomically(path, page);
  print(`Wrote ${path}`);
}

/** The JSON omits function-valued fields, such as which operations must succeed on which nodes. */
const toJson = (all: readonly Pick<Measurement, 'system' | 'set'>[]): string =>
  JSON.stringify({ schema: 1, sets: all }, null, 2);
