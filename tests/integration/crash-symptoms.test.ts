/** Follows the recorded output of real crashes to their symptoms. Version 1.0 wrote symptoms-1.0.json from the same files. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { withOutput } from '../../src/environments/program-error.ts';
import { readExit } from '../../src/environments/read-exit.ts';
import { type FailureSymptom, areAllAmong } from '../../src/report/failure-symptom.ts';
import { listSymptoms } from '../../src/run/facts/failure-identity.ts';

const read = (file: string): string =>
  readFileSync(new URL(`../../src/environments/testdata/crashes/${file}`, import.meta.url), 'utf8');

function symptomsOf(recorded: string): readonly FailureSymptom[] {
  const code = Number.parseInt(recorded);
  const output = recorded.slice(recorded.indexOf('\n'));
  const text = withOutput(`n1 exited with code ${code}`, output);
  return listSymptoms({
    models: [],
    incidents: [],
    findings: [{ kind: 'exit', node: 'n1', at: 0, text, exit: readExit(code, output) }],
  });
}

it.each(Object.entries<FailureSymptom>(JSON.parse(read('symptoms-1.0.json'))))(
  'an entry of version 1.0 still matches %s',
  (file, known) => {
    expect(areAllAmong(symptomsOf(read(file)), [known])).toBe(true);
  },
);

it.each([
  ['cpp-exception.txt', 'snapshot'],
  ['rust-joined-panic.txt', 'hole'],
  ['glog-check-handled.txt', 'hole'],
  ['go-nil-in-module.txt', 'log'],
])('%s has another symptom if the word "%s" changes, but not if its lines move', (file, word) => {
  const edits = [read(file).replaceAll(word, 'other'), read(file).replaceAll(/(?<=\.[a-z]+:)\d+/g, '999')];
  expect(edits.map((edited) => areAllAmong(symptomsOf(edited), symptomsOf(read(file))))).toEqual([false, true]);
});
