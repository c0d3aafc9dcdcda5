import { expect, test } from 'vitest';
import { run } from '../cli/testing/run-command.ts';

async function check(rows: readonly string[], ...flags: string[]) {
  const { code, out } = await run(
    ['check', '-', ...flags],
    ['client,op,key,value,start,end,status', ...rows].join('\n'),
  );
  return { code, verdict: out.split('\n')[0] };
}

const seen = ['0,write,x,1,0,1,ok', '1,read,x,1,2,3,ok'];

test.each(['read,x,', 'write,y,2'])('a client that goes back after a timeout of %s does not pass', async (call) => {
  const rows = [...seen, `1,${call},4,5,timeout`, '1,read,x,,6,7,ok'];
  for (const model of ['sequential', 'monotonic-reads', 'strong-session-serializable'])
    expect(await check(rows, '--models', model)).toEqual({
      code: 2,
      verdict: expect.stringMatching(/may depend on whether a client starts a new session|is undecided/),
    });
});

test('the advice for a timeout settles the verdict either way', async () => {
  const continued = await check([...seen, '2,read,x,,4,5,timeout', '1,read,x,,6,7,ok'], '--models', 'sequential');
  const renewed = await check([...seen, '1,read,x,,4,5,timeout', '2,read,x,,6,7,ok'], '--models', 'sequential');
  expect([continued, renewed]).toEqual([
    { code: 1, verdict: 'Sequential consistency is broken.' },
    { code: 0, verdict: 'Sequential consistency holds.' },
  ]);
});

test('a pass says that a timeout ended a session, unless the model ignores sessions', async () => {
  // The write that timed out takes effect after its client's next read.
  const rows = [...seen, '1,write,x,2,4,5,timeout', '1,read,x,1,6,7,ok', '1,read,x,2,8,9,ok'];
  expect([await check(rows, '--models', 'sequential'), await check(rows, '--models', 'linearizable')]).toEqual([
    {
      code: 0,
      verdict:
        'Sequential consistency holds. The check assumed that a client starts a new session after an indeterminate operation (first on line 4).',
    },
    { code: 0, verdict: 'Linearizability holds.' },
  ]);
});

const tied = ['0,read,x,1,5,5,ok', '0,write,x,1,5,5,ok', '1,read,x,1,8,9,ok'];

test.each(['sequential', 'causal', 'linearizable', 'strict-serializable', 'all'])(
  'the order of tied rows proves no violation of %s without --ties ordered',
  async (model) => {
    expect((await check(tied, '--models', model)).code).toBe(2);
    expect((await check(tied, '--models', model, '--ties', 'ordered')).code).toBe(1);
  },
);

test('a violation that does not need the order of tied rows stands', async () => {
  const rows = ['0,write,x,1,5,5,ok', '0,write,y,1,5,5,ok', '1,read,x,1,6,7,ok', '1,read,x,,8,9,ok'];
  expect(await check(rows, '--models', 'sequential')).toEqual({
    code: 1,
    verdict:
      "Sequential consistency is broken. The check assumed that a client's calls with equal times happened in the order of their lines (first on line 2).",
  });
});
