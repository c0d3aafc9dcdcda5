/** The output says where a verdict rests on an interpretation, and what a passing verdict allows. */
import { expect, test } from 'vitest';
import { checkModelsSync } from '../consistency/check-models.ts';
import { readHistory } from '../formats/read-history.ts';
import { run } from './testing/run-command.ts';
import { sequentialEdn } from './testing/sequential-edn.ts';

const lines = (...records: readonly object[]): string => records.map((one) => `${JSON.stringify(one)}\n`).join('');

/** Returns Porcupine's records of operations that run one after the other. */
const records = (...calls: readonly (readonly [input: object, output: object])[]): string =>
  lines(
    ...calls.map(([input, output], at) => ({
      ClientId: at,
      Input: { Key: 'x', ...input },
      Call: 10 * at + 1,
      Output: { Unknown: false, ...output },
      Return: 10 * at + 2,
    })),
  );

const write = [{ Op: 'write', Value: 1 }, { Ok: false }] as const;
const cas = [{ Op: 'cas', From: 1, To: 2 }, { Ok: true }] as const;
const event = { index: 0, time: 0, process: 0, type: 'invoke', f: 'read', key: 'x', value: null };
const plain = sequentialEdn('write 1; read -> 1');

test('each reader reports the data that it ignores or reinterprets', async () => {
  const histories = {
    plain,
    okOnlyForCas: records(write, cas, [{ Op: 'read' }, { Ok: false, Value: 1 }]),
    okForReads: records(write, cas, [{ Op: 'read' }, { Ok: true, Value: 2 }]),
    notFound: records([{ Op: 'read' }, { Found: false, Value: 2 }]),
    csv: 'op,value,start,end,status\nwrite,1,1,2,failed\nread,1,3,4,ok\n',
    csvError: 'op,value,start,end,status,error\nwrite,1,1,2,ok,\nwrite,2,3,4,ok,none\nread,1,5,6,ok,\n',
    lateFlag: sequentialEdn('add 1; read -> [1], :final? true'),
    lateFlagInJson: lines(event, { ...event, index: 1, time: 1, type: 'ok', final: true }),
    textFlag: plain.replace(':invoke', ':invoke, :final? "yes"'),
    textFlagInJson: lines({ ...event, final: 'true' }, { ...event, index: 1, time: 1, type: 'ok' }),
    versions: sequentialEdn('write [0 [nil 3]] -> [0 [1 3]]; read [0 [nil nil]] -> [0 [1 3]]'),
    observation: sequentialEdn('write 1; fail read').replace(':fail', ':fail, :error :not-found'),
    okWithError: plain.replace(':ok', ':ok, :error :timeout'),
    edn: plain.replace(':ok', ':ok, :revision 4, :exception nil'),
    json: lines({ process: 0, type: 'invoke', f: 'read' }, { process: 0, type: 'ok', f: 'read', value: null, at: 4 }),
    shuffled: lines({ ...event, index: 1, time: 1, type: 'ok', table: 'a' }, event),
    process: `${plain}{:process :admin, :type :info, :f :truncate}\n`,
    log: 'INFO  jepsen.util - 0\t:invoke\t:cas\t[1 2]\nINFO  jepsen.util - 0\t:fail\t:cas\t[1 2]\n',
  };
  const found: { [name: string]: string } = {};
  for (const [name, history] of Object.entries(histories)) {
    const { code, out, err } = await run(['check', '-', '--output', 'json'], history);
    const { interpretations = [], ignoredFields = [] } = JSON.parse(out) as { [name: string]: string[] };
    const reported = [...interpretations, ...ignoredFields];
    expect(reported.filter((sentence) => !err.includes(sentence))).toEqual([]);
    found[name] = [code, ...reported].join(' ');
  }

  expect(found).toMatchInlineSnapshot(`
    {
      "csv": "0 Operations without a clear outcome were taken as indeterminate, which may hide a violation; give them the status ok or fail (first on line 2).",
      "csvError": "0 Operations with the status ok and an error were taken as indeterminate, which may hide a violation; leave the error of a successful operation empty (first on line 3).",
      "edn": "0 revision",
      "json": "0 at",
      "lateFlag": "0 A final flag on a completion was ignored; put it on the invocation (first on line 4).",
      "lateFlagInJson": "0 A final flag on a completion was ignored; put it on the invocation (first on line 2).",
      "log": "0 Failures that reveal the state, such as a missing key or a rejected cas, were checked as observations (first on line 2).",
      "notFound": "0 Reads with found: false were taken as reads of null, although they have a value (first on line 1).",
      "observation": "1 Failures that reveal the state, such as a missing key or a rejected cas, were checked as observations (first on line 4).",
      "okForReads": "0 Operations without a clear outcome were taken as indeterminate, which may hide a violation; give them the status ok or fail (first on line 1).",
      "okOnlyForCas": "1 No operation other than a cas has ok: true, so reads and writes with ok: false and unknown: false were taken as successful (first on line 1).",
      "okWithError": "0 Operations of type ok that have an error were taken as successful (first on line 2).",
      "plain": "0",
      "process": "0 The events of named processes were ignored: "admin" (first on line 5).",
      "shuffled": "0 table",
      "textFlag": "0 A final flag that is neither true nor false was ignored (first on line 1).",
      "textFlagInJson": "0 A final flag that is neither true nor false was ignored (first on line 1).",
      "versions": "0 Register values were read as [version value], and the versions were ignored, so a read of an old version with the current value goes unnoticed (first on line 1).",
    }
  `);
});

test('inferred final reads are noted, also for a violation', async () => {
  const timed = sequentialEdn('add 1; read -> []').replaceAll(
    /:process (\d)/g,
    (field, process) => `:time ${process * 6e9}, ${field}`,
  );

  const { code, err } = await run(['check', '-', '--model', 'eventual-set', '--ties', 'ordered'], timed);

  expect([code, err]).toMatchInlineSnapshot(`
    [
      1,
      "Note: no read is marked as final, so the final reads were inferred: those from operation 2 on, which follow a pause of at least 5 s. If the store may need longer to converge, they may be stale. Mark final reads with :final? true.",
    ]
  `);
});

const dropped = sequentialEdn(
  'txn [[:append 1 1]]; txn [[:append 1 2]]; txn [[:r 1 nil]] -> [[:r 1 [2]]]; txn [[:append 1 3]]',
);

test('repeatable-read is explained, and lost commits are named although the level holds', async () => {
  const { code, out, err } = await run(['check', '-', '--models', 'repeatable-read'], dropped);

  expect([code, out.split('\n\n')[0], err]).toMatchInlineSnapshot(`
    [
      0,
      "Isolation: serializable holds.
    - Lost commits: no read shows 1 acknowledged append of 1 transaction: 1 to key 1 (#0). Later reads of the same keys succeeded, so the store lost these writes or served stale reads. Serializability allows that, but strict serializability does not.",
      "Note: repeatable-read has Adya's meaning (PL-2.99), which equals serializable in a history without predicate reads. Vendors' levels of that name are weaker: for PostgreSQL's, check snapshot-isolation; for MySQL's, read-committed.",
    ]
  `);
});

test("Jepsen's and Elle's names select our models", async () => {
  const { levels, verdicts } = checkModelsSync(readHistory(dropped), {
    models: ['PL-2', 'strong-serializable', 'PRAM'],
  });
  const check = (name: string) => run(['check', '-', '--models', name], dropped);

  expect([...levels!.keys(), ...verdicts.keys()]).toEqual(['strict-serializable', 'read-committed', 'pram']);
  expect([(await check(':PL-SS')).code, (await check('Serializability')).code]).toEqual([1, 0]);
  expect((await check('cursor-stability')).err).toMatchInlineSnapshot(
    `"The model cursor-stability cannot be checked. The nearest levels are read-committed (weaker) and snapshot-isolation (stronger)."`,
  );
});

test.each([
  ['put-if-absent 1; put-if-absent 2; get -> 2', [], 1],
  ['get -> ""; put "a"; delete; get -> ""', ['--init', '""'], 2],
  ['get -> ""; put "a"; put "b"; delete; get -> ""; get -> "a"', ['--init', '""'], 1],
])('%s with the flags %j has the exit code %i', async (line, flags, code) => {
  expect((await run(['check', '-', ...flags], sequentialEdn(line))).code).toBe(code);
});
