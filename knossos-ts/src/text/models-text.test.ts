import { expect, test } from 'vitest';
import { run } from '../cli/testing/run-command.ts';
import { sequentialEdn } from '../cli/testing/sequential-edn.ts';

async function openingOf(history: string, models: string): Promise<string | undefined> {
  return (await run(['check', '-', '--models', models], history)).out.split('\n')[0];
}

const toCsv = (...calls: string[]): string =>
  ['client,op,value,start,end', ...calls.map((call, index) => `${call},${2 * index},${2 * index + 1}`)].join('\n');

test.each([
  ['sequential', 'Sequential consistency is broken.'],
  ['monotonic-reads', 'The model monotonic-reads is broken.'],
  ['read-your-writes', 'The model read-your-writes holds.'],
  ['sequential,linearizable', 'Weakest broken models: sequential.'],
  ['sequential,read-your-writes', 'Weakest broken models: sequential. Strongest models that hold: read-your-writes.'],
])('the output of --models %s opens with its verdict', async (models, opening) => {
  expect(await openingOf(toCsv('0,write,1', '1,read,1', '1,read,'), models)).toBe(opening);
});

test('the verdict on a single model precedes the isolation levels of transactions', async () => {
  const history = sequentialEdn('txn [[:w 1 1]]; txn [[:r 1 nil]] -> [[:r 1 1]]');
  expect(await openingOf(history, 'sequential')).toBe('Sequential consistency holds.');
});

test.each([
  ['enqueue', 'dequeue'],
  ['enq', 'deq'],
  ['put', 'take'],
])('a queue with %s and %s is checked, and the verdict names its data type', async (enqueue, dequeue) => {
  const history = toCsv(`0,${enqueue},1`, `0,${enqueue},2`, `1,${dequeue},2`, `1,${dequeue},1`);
  expect(await openingOf(history, 'all')).toBe(
    'Strongest models that hold: linearizable. The data type was taken as unordered-queue; use --model to choose another.',
  );
});
