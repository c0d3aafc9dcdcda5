/** Follows the recorded output of real crashes to their symptoms. Version 1.0 wrote symptoms-1.0.json from the same files. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { toCaseResult } from '../../src/campaigns/sweep/case-outcome.ts';
import { fakeSeedResult } from '../../src/campaigns/testing/seed-results.ts';
import { withOutput } from '../../src/environments/program-error.ts';
import { readExit } from '../../src/environments/read-exit.ts';
import { type FailureId, areAllAmong, distinctSymptoms } from '../../src/report/failure-id.ts';
import { listFailures } from '../../src/run/facts/failure-identity.ts';

const listSymptoms = (...report: Parameters<typeof listFailures>) => distinctSymptoms(listFailures(...report));
const read = (file: string): string =>
  readFileSync(new URL(`../../src/environments/testdata/crashes/${file}`, import.meta.url), 'utf8');

function symptomsOf(recorded: string): readonly FailureId[] {
  const code = Number.parseInt(recorded);
  const output = recorded.slice(recorded.indexOf('\n'));
  const text = withOutput(`n1 exited with code ${code}`, output);
  return listSymptoms({
    models: [],
    incidents: [],
    findings: [{ kind: 'exit', node: 'n1', at: 0, text, exit: readExit(code, output) }],
  });
}

it.each(Object.entries<FailureId>(JSON.parse(read('symptoms-1.0.json'))))(
  'an entry of version 1.0 still matches %s',
  (file, known) => {
    expect(areAllAmong(symptomsOf(read(file)), [known], true)).toBe(true);
  },
);

it("a memory error at a message is like version 1.0's entry for that crash, but a stall there is not", () => {
  const site = { id: 'a', from: 'api', to: 'db', request: 'COMMIT' };
  const planned = { siteId: 'a', problem: { type: 'message', site, effect: 'reset' } } as never;
  const known = { kind: 'case', outcome: 'crashed', fault: 'reset', site: 'api to db: COMMIT' } as const;
  const affectedCall = { evidence: '', reaction: '', effects: [] };
  const results = ['exit', 'liveness'].map((finding) =>
    toCaseResult(
      planned,
      fakeSeedResult(1, { kind: 'finding', affectedCall, symptoms: [{ kind: 'finding', finding }] }),
    ),
  );
  expect(results.map(({ symptoms = [] }) => areAllAmong(symptoms, [known], true))).toEqual([true, false]);
});

it('the message that version 1.0 read from an exit matches only an entry of that version', () => {
  const shell = 'Error: the program redis-server exited with status 1.';
  const recorded = `1\n42:M 01 Jan 2025 00:00:18.346 # Can't persist AOF for fsync error. Exiting...\n${shell}\n`;
  const known = { kind: 'finding', finding: 'exit', message: shell.replace('1', 'N') } as const;
  expect([true, false].map((isOld) => areAllAmong(symptomsOf(recorded), [known], isOld))).toEqual([true, false]);
});

it.each([
  ['cpp-exception.txt', 'snapshot'],
  ['rust-joined-panic.txt', 'hole'],
  ['glog-check-handled.txt', 'hole'],
  ['go-nil-in-module.txt', 'log'],
])('%s has another symptom if the word "%s" changes, but not if its lines move', (file, word) => {
  const edits = [read(file).replaceAll(word, 'other'), read(file).replaceAll(/(?<=\.[a-z]+:)\d+/g, '999')];
  expect(edits.map((edited) => areAllAmong(symptomsOf(edited), symptomsOf(read(file))))).toEqual([false, true]);
});
