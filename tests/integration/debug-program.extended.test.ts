import { execFileSync, execSync } from 'node:child_process';
import { readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { whyNoSupervisor } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { findOnPath } from '../../src/run/results/find-on-path.ts';
import { LabProject } from './lab-project.ts';
import { type CommandResult, TempProject } from './temp-project.ts';

const whyNoDebugger = whyNoSupervisor ?? (findOnPath('gdb') === undefined ? 'gdb is not installed' : null);
const fixtures = join(import.meta.dirname, '../fixtures');

const run = (project: TempProject, line: string): Promise<CommandResult> => project.harness(...line.split(' '));

/** Opens the core file that a replay has named, and returns gdb's output for the commands. */
function inspect(project: TempProject, { out }: CommandResult, ...commands: readonly string[]): string {
  const files = /^ {2}debug +(?:gdb|dlv core \S+) (.*)/m.exec(out)?.[1];
  const command = `gdb -nx -batch ${commands.map((one) => `-ex '${one}'`).join(' ')} ${files}`;
  return execSync(command, { cwd: project.folder, encoding: 'utf8', stdio: 'pipe' });
}

describe('a node program', needs(whyNoDebugger), () => {
  let project: TempProject;
  let saved: string;
  const replay = (flags: string): Promise<CommandResult> => run(project, `replay ${saved} ${flags}`);
  const line = 'echo.c:23';

  beforeAll(async () => {
    project = new TempProject();
    for (const [name, flag] of Object.entries({ echo: '-g', stripped: '-s' }))
      execFileSync('cc', [flag, '-pthread', '-o', project.path(name), join(fixtures, 'debugging/echo.c')]);
    writeFileSync(project.path('wrapper'), `#!/bin/sh\n${project.path('echo')}\nexit\n`, { mode: 0o755 });
    await run(project, 'test --bin ./echo --workload echo --env sim --seed 1 --node-count 2 --rate 20 --time-limit 2');
    saved = realpathSync(project.path('store/latest'));
  });
  afterAll(() => project[Symbol.dispose]());

  test.each(['echo', 'wrapper'])(
    'is stopped at a time, or at the next or last execution of a line: %s',
    async (name) => {
      const count = (text: string): number => Number(/\$1 = (\d+)/.exec(text)?.[1]);
      const atTime = await replay(`--bin ./${name} --at 1s --node n1`);
      expect(atTime).toMatchObject({
        code: 0,
        out: expect.stringContaining('stopped     n1 at 1.00 s, in its process echo\n'),
      });
      const before = count(inspect(project, atTime, 'print answered'));
      expect(before).toBeGreaterThan(1);
      const atLine = inspect(project, await replay(`--bin ./${name} --at 1s --node n1 --break ${line}`), 'p answered');
      expect(atLine).toMatch(/#0 +answer \(.*echo\.c:23/s);
      expect(count(atLine)).toBe(before);
      const last = await replay(`--bin ./${name} --at 1s --node n1 --break ${line} --last`);
      expect(count(inspect(project, last, 'print answered'))).toBe(before - 1);
    },
  );

  test('is stopped during its start, and at a step of the story', async () => {
    expect(inspect(project, await replay(`--break ${line}`), 'print answered')).toContain('$1 = 0');
    const atStep = await replay(`--step 1 --break ${line}`);
    const echo = /\$1 = "([^"\\]+)/.exec(inspect(project, atStep, 'print echo'))?.[1];
    expect(/^ {2}step 1 .*/m.exec(atStep.out)?.[0]).toContain(echo);
  });

  test.each([
    ['--step 99', 'no step 99'],
    ['--step key', 'no key step'],
    ['--step 1 --at 1', 'not both'],
    ['--at 1', 'needs a node'],
    ['--at 1 --node n7', 'Unknown node "n7".'],
    ['--at 1h --node n0', 'The run ends at'],
    ['--break echo.c', 'a file and a line'],
    ['--break other.c:1', 'a file other.c'],
    ['--break echo.c:999', 'after line 999'],
    ['--break echo.c:34 --at 1', 'did not reach echo.c:34'],
    [`--break ${line} --bin ./stripped`, 'has no debug symbols'],
  ])('%s is refused with the cause', async (flags, text) => {
    expect(await replay(flags)).toMatchObject({ code: 254, err: expect.stringContaining(text) });
  });

  test('is not stopped in an interpreter', async () => {
    const { err } = await replay(`--bin ${join(fixtures, 'deadlocks/echo.py')} --at 10ms --node n0`);
    expect(err).toMatch(/n0 runs in python/);
  });
});

test('a lab shows the local variables at a line of the solution', needs(whyNoDebugger), async () => {
  using project = new LabProject();
  await run(project, 'test --lab 6.5840 src --env sim --seed 1 --node-count 3 --rate 15 --time-limit 2');
  const lines = readFileSync(project.path('src/raft/raft.go'), 'utf8').split('\n');
  const line = lines.findIndex((text) => text.includes('rf.commit = last.Index')) + 1;
  const result = await run(project, `replay --break raft.go:${line}`);
  expect(inspect(project, result, 'info locals')).toMatch(/last = \{Term = \d+, Index = 1,/);
});

test('a replay says that a print may have changed a seed from the clock', needs(whyNoSupervisor), async () => {
  using project = new TempProject();
  const source = readFileSync(join(fixtures, 'debugging/echo.c'), 'utf8');
  const build = (code: string): void => {
    const input = `#include <time.h>\n#include <unistd.h>\n${source.replace('answered++;', `answered++; struct timespec now; ${code}`)}`;
    execFileSync('cc', ['-pthread', '-x', 'c', '-o', project.path('echo'), '-'], { input });
  };
  const read = 'clock_gettime(CLOCK_REALTIME, &now);';
  const sleep = `${read} srand(now.tv_nsec); usleep(rand() % 20000);`;
  build(sleep);
  await run(project, 'test --bin ./echo --workload echo --env sim --seed 1 --node-count 1 --rate 20 --time-limit 2');
  const replayWith = async (code: string): Promise<string> => {
    build(code);
    return (await run(project, 'replay')).out;
  };
  const warning = 'seed from the clock';
  expect(await replayWith(`fputs("step\\n", stderr); ${sleep}`)).toMatch(/steps +the same [^\n]*$/);
  expect(await replayWith(`${read} ${sleep}`)).toContain(warning);
  expect(await replayWith(`${read} usleep(rand() % 20000);`)).toMatch(/steps +different [^\n]*$/);
});

test('a built-in protocol is refused', async () => {
  using project = new TempProject();
  await run(project, 'test --system raft --env sim --seed 1 --time-limit 1');
  expect((await run(project, 'replay --step 1')).err).toContain('no core file');
});
