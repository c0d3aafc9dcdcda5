/** The rechecks of a file share the time limit of the first check, and an unfinished recheck confirms nothing. */
import { afterEach, expect, test, vi } from 'vitest';
import { writeFile } from '../cli/testing/run-command.ts';
import { sequentialEdn } from '../cli/testing/sequential-edn.ts';
import { FieldClocks } from '../formats/events/field-clocks.ts';
import { overallVerdict } from '../consistency/verdict.ts';
import { checkFile } from './check-file.ts';
import { checkModelsFile } from './check-models-file.ts';

afterEach(() => void vi.restoreAllMocks());

/** Checks a history on a clock that advances by 10 s at the start of each pass over the file. */
async function timedCheck(history: string, limit: number, kind?: 'models' | 'fifo-queue') {
  let seconds = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => seconds * 1000);
  // Each pass has its own `FieldClocks`, which these histories do not need.
  const passes = new Set<FieldClocks>();
  vi.spyOn(FieldClocks.prototype, 'add').mockImplementation(function (this: FieldClocks) {
    seconds = 10 * passes.add(this).size;
  });
  const path = writeFile('timed.edn', history);
  const options = { workers: 0, budget: { milliseconds: limit * 1000 } };
  if (kind === 'models') {
    const analysis = await checkModelsFile(path, { ...options, models: ['linearizable'] });
    return { valid: overallVerdict(analysis), details: JSON.stringify([...analysis.verdicts]), seconds };
  }
  const { verdict, keys } = await checkFile(path, { ...options, ...(kind && { model: kind }) });
  return { valid: verdict.valid, details: JSON.stringify([verdict, keys]), seconds };
}

/** Repeats operations often enough that the reader looks at the clock. */
const repeated = (line: string): string => sequentialEdn(line).repeat(1200);
const withField = (field: string, history: string): string => history.replaceAll(':process', `${field}, :process`);

const tables = withField(':table "a"', repeated('write 1; read -> 1')) + withField(':table "b"', sequentialEdn('read'));
const tokens = [7, 3].map((token) => withField(`:token ${token}`, repeated('lock; unlock'))).join('');
const upserts = repeated('read') + sequentialEdn('insert 1; insert 2; read -> 1');

test.for([
  ['a field that may be the key', 'unknown', tables, undefined],
  ['a field that may be the key, with --models', 'unknown', tables, 'models'],
  ['fencing tokens in another field', 'unknown', tokens, undefined],
  ['wrapped messages', 'unknown', repeated('poll') + sequentialEdn('offer 1; poll -> {:body 1}'), 'fifo-queue'],
  ['inserts that may be upserts', false, upserts, undefined],
  [
    'transactions',
    'unknown',
    repeated('txn [[:r 7 nil]]') + sequentialEdn('txn [[:w 7 1]]; txn [[:r 7 nil]]'),
    undefined,
  ],
] as const)(
  'the rechecks for %s stop at the time limit, and the verdict is unknown',
  async ([, valid, history, kind]) => {
    const whole = await timedCheck(history, 1000, kind);
    expect([whole.valid, whole.seconds > 15]).toEqual([valid, true]);

    for (let limit = 15; limit < whole.seconds; limit += 10) {
      const cut = await timedCheck(history, limit, kind);

      expect(cut).toEqual({
        valid: 'unknown',
        seconds: limit + 5,
        details: expect.stringMatching(/--for|"reason":"time"/),
      });
    }
  },
);

test('a field that cannot excuse a violation needs no time for rechecks', async () => {
  const { valid, seconds } = await timedCheck(withField(':version 1', sequentialEdn('write 1; read')), 15);

  expect({ valid, seconds }).toEqual({ valid: false, seconds: 10 });
});
