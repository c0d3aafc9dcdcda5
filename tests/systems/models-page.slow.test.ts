/** Runs the commands of docs/explanation/models.md, and checks its small histories. */
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { type CommandResult, TempProject } from '../integration/temp-project.ts';

const page = readFileSync(new URL('../../docs/explanation/models.md', import.meta.url), 'utf8');

const sections = page
  .split(/^## /m)
  .slice(1, -1)
  .map((text) => {
    const find = (pattern: RegExp): string => pattern.exec(text)?.[1] ?? 'missing';
    return {
      model: find(/^ {4}\.\/bin\/harness .* --claim (\S+)/m),
      history: find(/^```csv\n(.*?)^```$/ms),
      command: find(/^ {4}\.\/bin\/harness (.+)$/m),
      headline: find(/^```text\n(.+)$/m),
      harmfulFlags: /^Without `(.+?)`, the run passes/m.exec(text)?.[1],
    };
  });

async function runCommand(command: string): Promise<CommandResult> {
  using project = new TempProject();
  return await project.inProcess(...command.split(' '));
}

/** Returns the exit code of `harness check`. */
async function checkHistory(history: string, model: string): Promise<number> {
  using project = new TempProject();
  writeFileSync(project.path('history.csv'), history);
  const { code } = await project.inProcess('check', 'history.csv', '--claim', model);
  return code;
}

it('the page has one section for each of three models', () => {
  expect(sections.map(({ model }) => model)).toEqual(['linearizable', 'sequential', 'eventual']);
});

describe.each(sections)('$model', ({ model, history, command, headline }) => {
  it('is violated by the small history', async () => {
    expect(await checkHistory(history, model)).toBe(1);
  });

  it('is violated by the command, which prints the quoted headline', async () => {
    const { code, out } = await runCommand(command);
    expect({ code, lines: out.split('\n') }).toEqual({ code: 1, lines: expect.arrayContaining([headline]) });
  });
});

it.each(sections.filter(({ harmfulFlags }) => harmfulFlags !== undefined))(
  'the run for $model passes without $harmfulFlags',
  async ({ command, harmfulFlags }) => {
    const { code } = await runCommand(command.replace(` ${harmfulFlags}`, ''));
    expect(code).toBe(0);
  },
);

it('the history and the run that are not linearizable are sequentially consistent', async () => {
  const { history = '', command = '' } = sections[0] ?? {};
  const { code } = await runCommand(command.replace('--claim linearizable', '--claim sequential'));
  expect({ history: await checkHistory(history, 'sequential'), run: code }).toEqual({ history: 0, run: 0 });
});

it('the last command shows the verdicts of all three models, and so does its short summary', async () => {
  const command = /^ {4}\.\/bin\/harness (.+) --verbose$/m.exec(page)?.[1] ?? 'missing';
  expect((await runCommand(`${command} --verbose`)).out).toMatch(/✗ linearizable.*✗ sequential.*✓ eventual/s);
  const { out } = await runCommand(command);
  expect(out).toContain('violates linearizability and sequential consistency, which are not claimed');
  expect(out).toContain('no enforced claim forbids this loss');
});

it('the second sequential run prints the quoted headline, and says that two processes disagree', async () => {
  const [, command = 'missing', quoted = 'missing'] =
    /^ {4}\.\/bin\/harness (.* --system quorum .* --claim sequential .*)\n\n```text\n(.*)/m.exec(page) ?? [];
  expect((await runCommand(command)).out).toContain(`${quoted}\n  incident    Processes `);
});
