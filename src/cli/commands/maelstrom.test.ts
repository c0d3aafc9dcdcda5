import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { buildRequest } from '../../campaigns/request.ts';
import { programCatalogue } from '../../catalogue/built-in.ts';
import { type FlagValues, noChoices, readOptions } from '../../frontend/options/flag.ts';
import { testFlags } from '../../frontend/options/run-flags.ts';
import { repeatCommand } from '../../run/plan/command.ts';
import { expand } from '../../run/plan/expand.ts';
import { commands } from '../commands.ts';
import { parseFlags } from '../parse.ts';
import { maelstromFlags } from './maelstrom-flags.ts';
import { toTestFlags } from './maelstrom.ts';

const parse = (line: string): FlagValues =>
  parseFlags(line.split(' '), {
    name: 'maelstrom',
    flags: maelstromFlags,
    positional: commands['maelstrom']?.positional,
  });

/** Returns the flags of the `harness test` command that repeats the run, followed by the notes. */
function translate(line: string): readonly string[] {
  const notes: string[] = [];
  const flags = toTestFlags(parse(`--bin node --seed 1 ${line}`), (text) => notes.push(text));
  const catalogue = programCatalogue('node', { path: 'node', args: [] });
  const local = { name: 'local', reason: '', faults: new Set<never>() } as const;
  const options = readOptions(testFlags(noChoices), flags);
  const source = { flag: 'bin', path: '/node', defaults: [] } as const;
  const test = expand(buildRequest(options, { system: 'node', catalogue, config: {}, source }), local, catalogue);
  return [
    repeatCommand(test, '')
      .replace(/^ test --bin \S+ /, '')
      .replace(' --env local --seed 1', ''),
    ...notes,
  ];
}

it.each([
  ['--no-ssh', '--workload lin-kv --node-names n1,n2,n3,n4,n5 --concurrency 1n --rate 5 --operation-timeout 1'],
  [
    '--latency 300 --latency-dist uniform --nodes a,b -n c --concurrency 2n',
    '--workload lin-kv --node-names a,b,c --rate 5 --operation-timeout 3 --network delay=0-600',
  ],
  [
    '-w unique-ids --time-limit 30 --rate 1000 --node-count 3 --nodes a --availability total --nemesis partition',
    '--workload unique-ids --nemesis partition:jepsen --node-count 3 --concurrency 1n --rate 1000 --time-limit 30 --nemesis-interval 10 --availability total',
  ],
  [
    '-w broadcast --node-count 25 --rate 100 --latency 100 --topology tree4 --key-count 3 --consistency-models serializable',
    '--workload broadcast --node-count 25 --concurrency 1n --network delay=100-100 --set topology=tree4',
  ],
  [
    '-w txn-rw-register --node-count 5 --rate 100 --consistency-models read-uncommitted,read-committed --key-count 3 --max-txn-length 2',
    '--workload txn-rw-register --concurrency 1n --claim read-committed --set keys=3 --set max-txn-length=2',
  ],
  [
    '-w kafka --node-count 5 --rate 100 --max-writes-per-key 7 --max-txn-length 2 --latency 9 --latency-dist exponential --availability 0.5',
    '--workload kafka --concurrency 1n --network exponential=9 --availability 0.5 --set max-writes-per-key=7',
  ],
  [
    '-w echo --node-count 5 --rate 100 --time-limit 6 --nemesis partition',
    '--workload echo --nemesis partition:jepsen --concurrency 1n --time-limit 6 --nemesis-interval 3',
  ],
])('translates %s', (line, expected) => {
  expect(translate(line)).toEqual([expected]);
});

it('says which flags it had to change or did not recognize', () => {
  expect(translate('-w echo --node-count 1 --rate 0 --nemesis partition –-availability total')).toEqual([
    '--workload echo --node-count 1 --concurrency 1n --rate 0.1',
    'Warning: "–-availability" starts with a typographic dash, so it is not a flag. It is passed to the program.',
    'A single node cannot be partitioned, so no fault is injected.',
    'Using --rate 0.1, the lowest rate.',
  ]);
});

it('passes every word that is not a flag, and all words after --, to the program', () => {
  const flags = toTestFlags(parse('--bin node one -w echo 02 -- -w --rate=1'), () => {});
  expect([flags['workload'], flags['bin-arg']]).toEqual(['echo', ['one', '02', '-w', '--rate=1']]);
});

it('reads the nodes of a file first', () => {
  const folder = mkdtempSync(join(tmpdir(), 'harness-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'nodes'), 'x\r\n\ny\n');
  expect(translate(`--node z --nodes-file ${join(folder, 'nodes')}`)[0]).toContain('--node-names x,y,z ');
});

it.each([
  ['--nemesis kill', '--nemesis must be partition; got "kill". For other faults, use harness test --bin.'],
  ['--nodes n1,n1', 'The node name "n1" is given twice. Use names such as n1,n2,n3.'],
  ['--nodes c1', 'The node name "c1" is the name of a client.'],
  ['--nodes lin-kv', 'The node name "lin-kv" is the name of a service.'],
  ['--nodes ../n1', 'The node name "../n1" must start with a letter'],
  ['--latency=-1', '--latency must be from 0 to 30000 milliseconds; got -1.'],
  ['--latency-dist normal', 'Unknown latency distribution "normal".'],
  ['--availability 95', '--availability must be total or a fraction from 0 to 1, for example 0.95; got "95".'],
  ['--topology gird', 'Unknown topology "gird". Did you mean grid?'],
  [
    '-w txn-list-append --consistency-models serializable,strong-read-committed',
    'None of serializable, strong-read-committed implies the others. Run one test for each model.',
  ],
])('refuses %s', (line, message) => {
  expect(() => translate(line)).toThrow(message);
});
