/**
 * Runs the commands of the guides to Compose and slow stores. The projects run in simulation and at a low rate, which is
 * faster and cannot depend on the machine's speed. Needs an engine, Compose, etcd, Redis, a C compiler and user
 * namespaces.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { copyExample } from './compose-example.ts';

const readPage = (name: string): string => readFileSync(new URL(`../../docs/${name}`, import.meta.url), 'utf8');

/** Returns the arguments of the page's first command that contains the text. */
function findCommand(page: string, text: string): readonly string[] {
  const command = page.match(/(?<=npx harness ).*/g)?.find((one) => one.includes(text));
  if (command === undefined) throw new Error(`The page has no command with "${text}".`);
  return command.split(' ');
}

const simulated = ['--env', 'sim', '--rate', '10'];

it.each([
  ['redis-sentinel', 'partition:primary', ['--time-limit', '6', '--nemesis-interval', '1']],
  ['kv', 'kill:backend', []],
] as const)('the guide to Compose shows the nodes of the example %s', async (name, text, flags) => {
  using project = await copyExample(name);
  const page = readPage('guides/compose.md');
  const { code, out, err } = await project.harness(...findCommand(page, text), ...simulated, ...flags);
  expect({ code, out, err }).toMatchObject({ code: expect.toBeOneOf([0, 1]) });
  const lines = `${err}\n${out}`.match(
    /^(?:Nodes: |To skip this step| {2}[\w, -]+: (?:operations and faults|faults only)).*/gm,
  );
  expect(lines?.filter((line) => !page.includes(`\n${line}\n`))).toEqual([]);
});

it('the slow store of the guide gets a run that is long enough for several failovers', async () => {
  using project = await copyExample('etcd');
  const page = readPage('reference/store-reference.md');
  writeFileSync(project.path('slow.yaml'), /```yaml\n(.*?)```/s.exec(page)?.[1] ?? '');
  expect(await project.harness(...findCommand(page, 'slow.yaml'), ...simulated)).toMatchObject({ code: 0 });
  const { timing, durations } = JSON.parse(
    readFileSync(project.path('store/latest/results.json'), 'utf8'),
  ) as RunReport;
  const failover = timing?.failover ?? 0;
  expect(failover).toBeGreaterThan(5);
  expect(durations.run).toBeGreaterThanOrEqual(8 * failover);
});
