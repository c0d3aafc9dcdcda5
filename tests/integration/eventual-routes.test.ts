/** Every route to the eventual set and the eventual counter must give one history the same verdict. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CheckFileOptions, type Value, checkFile, formatHistory, operationsIn, readWrittenFile } from 'knossos-ts';
import { afterAll, describe, expect, test } from 'vitest';
import { catalogue } from '../../src/catalogue/built-in.ts';
import type { ProgramWorkload, Workload } from '../../src/generators/workload.ts';
import { checkImported, importedTest } from '../../src/run/imported/check-imported.ts';
import { convertHistory } from '../../src/run/imported/convert-history.ts';
import { marksOf } from '../../src/run/history/marks.ts';
import { counter } from '../../workloads/counter.ts';
import { gCounter, pnCounter } from '../../workloads/maelstrom/counters.ts';
import { gSet } from '../../workloads/maelstrom/sets.ts';
import { set } from '../../workloads/set.ts';

const folder = mkdtempSync(join(tmpdir(), 'eventual-routes-'));
afterAll(() => rmSync(folder, { recursive: true }));

type Valid = boolean | 'unknown';

/** An operation of the main phase: its function, its input or result, and its outcome if that is not ok. */
type Step = readonly [f: 'add' | 'read', value: Value, type?: 'fail' | 'info'];

/** The results of the final reads of each process. Null is a failed read. */
type FinalReads = readonly (readonly Value[])[];

const write = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
};

/** Returns Maelstrom's history. The final reads start after 10 s, and are repeated every 4 s. */
function toEdn(steps: readonly Step[], finalReads: FinalReads, flag: string): string {
  const lines: string[] = [];
  let time = 0;
  const record = (process: number, [f, value, type]: Step, more = ''): void => {
    const input = f === 'add' ? value : null;
    for (const [name, data] of [['invoke', input] as const, [type ?? 'ok', value] as const]) {
      const edn = data === null ? 'nil' : JSON.stringify(data);
      lines.push(`{:time ${(time += 1e6)}, :process ${process}, :type :${name}, :f :${f}, :value ${edn}${more}}\n`);
    }
  };
  for (const [at, step] of steps.entries()) record(step[2] === 'info' ? 10 + at : 0, step);
  time += 10e9;
  for (let pass = 0; finalReads.some((reads) => pass < reads.length); pass++, time += 4e9)
    for (const [process, reads] of finalReads.entries()) {
      const value = reads[pass];
      if (value !== undefined) record(process, value === null ? ['read', null, 'fail'] : ['read', value], flag);
    }
  return lines.join('');
}

interface Routes {
  readonly model: NonNullable<CheckFileOptions['model']>;
  readonly programs: readonly [ProgramWorkload, ...ProgramWorkload[]];
  readonly workload: Workload;
}

async function verdicts({ model, programs, workload }: Routes, steps: readonly Step[], finalReads: FinalReads) {
  const ofFile = async (path: string, options = {}): Promise<Valid> => (await checkFile(path, options)).verdict.valid;
  const flagged = write('flagged.edn', toEdn(steps, finalReads, ', :final? true'));
  const recorded = await readWrittenFile(flagged);
  const { events } = convertHistory(recorded.events, programs[0]);
  const found: { [route: string]: Valid | undefined } = {
    detected: await ofFile(flagged),
    named: await ofFile(flagged, { model }),
    'after a pause': await ofFile(write('paused.edn', toEdn(steps, finalReads, ''))),
    'file of a run': await ofFile(write('run.jsonl', `${[...formatHistory(events, 'jsonl')].join('\n')}\n`)),
  };
  for (const program of programs) {
    const imported = importedTest({ workload: program, claim: undefined, nemeses: catalogue.nemeses });
    const { exitCode } = (await checkImported(imported, program, recorded)).outcome;
    found[program.name] = exitCode === 2 ? 'unknown' : exitCode === 0;
  }
  // A run checks separately that each node served its final reads.
  if (finalReads.every((reads) => reads.some((value) => value !== null))) {
    const [add = '', read = ''] = workload.functions({});
    const operations = operationsIn(events).map((one) => ({ ...one, f: one.f === 'add' ? add : read }));
    const finalFrom = marksOf(events).find(({ mark }) => mark.mark === 'phase' && mark.phase === 'final')?.index;
    found[workload.name] = workload.settlement?.(operations, finalFrom ?? Infinity).valid;
  }
  return found;
}

/** `unmarked` is the verdict if the final reads must be inferred. Default: `valid`. */
type Case = readonly [title: string, valid: Valid, steps: readonly Step[], finalReads: FinalReads, unmarked?: Valid];

const expectAgreement = (routes: Routes, cases: readonly Case[]): void =>
  test.for(cases)('%s: %s', async ([, valid, steps, finalReads, unmarked = valid]) => {
    const found = await verdicts(routes, steps, finalReads);

    expect(found).toEqual({
      ...Object.fromEntries(Object.keys(found).map((route) => [route, valid])),
      'after a pause': unmarked,
    });
  });

// oxfmt-ignore
describe('a set', () => {
  const adds: readonly Step[] = [['add', 1], ['read', []], ['add', 2], ['read', [1]]];
  const all = [1, 2];

  expectAgreement({ model: 'eventual-set', programs: [gSet], workload: set }, [
    ['stale reads before complete final reads', true, adds, [[all], [all], [all]]],
    ['the first final read is empty', false, adds, [[[]], [all], [all]], 'unknown'],
    ['the last final read lacks an element', false, adds, [[all], [all], [[2]]]],
    ['an indeterminate add is absent', true, [...adds, ['add', 3, 'info']], [[all], [all]]],
    ['an indeterminate add was read and lost', false, [...adds, ['add', 3, 'info'], ['read', [3]]], [[all], [all]]],
    ['a failed add is read', false, [...adds, ['add', 3, 'fail'], ['read', [3]]], [[[1, 2, 3]]]],
    ['an element is read before its add', false, [['read', [2]], ...adds], [[all]]],
    ['a repeated final read is complete', true, adds, [[[1], all], [all]]],
    ['a node is still catching up', 'unknown', adds, [[[], [1]], [all]]],
    ['a node has stopped catching up', false, adds, [[[], [1], [1], [1], [1]], [all]]],
    ['one final read fails', 'unknown', adds, [[null], [all]]],
    ['every final read fails', 'unknown', adds, [[null], [null]]],
  ]);
});

// oxfmt-ignore
describe('a counter', () => {
  const adds: readonly Step[] = [['add', 2], ['read', 0], ['add', 4], ['read', 2]];

  expectAgreement({ model: 'eventual-counter', programs: [gCounter, pnCounter], workload: counter }, [
    ['stale reads before complete final reads', true, adds, [[6], [6]]],
    ['the first final read lacks an add', false, adds, [[2], [6]], 'unknown'],
    ['an indeterminate add counts at one node', true, [...adds, ['add', 3, 'info']], [[6], [9]]],
    ['a final read lies between the possible sums', false, [...adds, ['add', 3, 'info']], [[7], [7]]],
    ['an earlier read exceeds all adds', false, [...adds, ['read', 50]], [[6], [6]]],
    ['a node is still catching up', 'unknown', adds, [[0, 2], [6]]],
    ['one final read fails', 'unknown', adds, [[null], [6]]],
  ]);
});
