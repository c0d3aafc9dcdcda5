/** `harness maelstrom` with a real program: its exit codes, its live log, and Maelstrom's figures. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { TempProject } from './temp-project.ts';

/** Takes its ids from lin-tso. Its argument makes it refuse the second call, exit at that call, or exit at once. */
const node = `
const mode = process.argv[2];
if (mode === 'fail-to-start') process.exit(3);
const requests = [];
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  const send = (to, sent) => console.log(JSON.stringify({ src: dest, dest: to, body: sent }));
  if (body.type === 'init') {
    console.error('started');
    return send(src, { type: 'init_ok', in_reply_to: body.msg_id });
  }
  if (body.type === 'generate') return send('lin-tso', { type: 'ts', msg_id: requests.push([src, body.msg_id]) });
  const [client, id] = requests[body.in_reply_to - 1];
  if (body.ts === 1 && mode === 'exit') process.exit(3);
  send(client, { in_reply_to: id, ...(body.ts === 1 ? { type: 'error', code: 11 } : { type: 'generate_ok', id: body.ts }) });
});`;

function runNode(project: TempProject, words: string): ReturnType<TempProject['inProcess']> {
  writeFileSync(project.path('node.cjs'), node);
  const flags = `-w unique-ids --nodes alpha --time-limit 1 --rate 50 --seed 1 ${words}`.split(' ');
  return project.inProcess('maelstrom', 'test', '--bin', process.execPath, './node.cjs', ...flags);
}

it('reports a shortfall in availability and the message counts, also when the run is analyzed again', async () => {
  using project = new TempProject();
  const { code, out, err } = await runNode(project, 'refuse --availability total --log-stderr --log-net-send');
  expect([code, out]).toEqual([1, expect.stringMatching(/1 of \d+ calls did not succeed.* generate on alpha at/)]);
  expect(out).toMatch(/incident +generate on alpha \(fail\): 1 call did not succeed, at /);
  expect(err).toMatch(/alpha stderr started\n/);
  expect(err).toMatch(/alpha send \{"src":"alpha","dest":"lin-tso"/);
  expect(err).not.toContain(' recv ');

  const saved = JSON.parse(readFileSync(project.path('store/latest/results.json'), 'utf8')) as RunReport;
  const again = JSON.parse((await project.inProcess('check', '--json')).out) as RunReport;
  const calls = saved.counts.operations;
  for (const report of [saved, again])
    expect(report).toMatchObject({
      outcome: { headline: 'node.cjs missed the availability target.' },
      availability: { okFraction: (calls - 1) / calls, required: 1 },
      messages: {
        all: 4 * calls + 2,
        servers: 2 * calls,
        clients: 2 * calls + 2,
        perOperation: { all: (4 * calls + 2) / calls, servers: 2 },
      },
    });
});

it.each(['exit', 'fail-to-start'])('exits with 255 if a node dies (%s)', async (mode) => {
  using project = new TempProject();
  const { code, out, err } = await runNode(project, `${mode} --availability total`);
  expect([code, out + err]).toEqual([255, expect.stringContaining('alpha exited with code 3')]);
  expect(out).not.toContain('availability target');
});
