import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { CommandStep } from '../../../src/core/command-steps.ts';
import type { SqlCommand } from './command.ts';
import { sqlDialects } from './registry.ts';
import { writeScript } from './shell-script.ts';

const fault = (nemesis: string): CommandStep<SqlCommand>[] =>
  (['inject', 'heal'] as const).map((type) => ({ type, nemesis, variant: 'one', nodes: ['n1'] }));
const command = (...statements: string[]): CommandStep<SqlCommand> => ({
  type: 'command',
  command: { statements },
  node: 'n1',
});

test("the script runs in SQLite's shell, kills it, and keeps the statements as text", async () => {
  const steps = [
    command('PRAGMA journal_mode = WAL', 'CREATE TABLE t (a)', "INSERT INTO t VALUES ('$HOME `date`\nSQL\n')"),
    ...fault('kill'),
    // Only a shell that was killed leaves its log behind.
    command("SELECT length(readfile((SELECT file FROM pragma_database_list) || '-wal')) > 0"),
    ...fault('stop'),
    { type: 'dump' } as const,
  ];
  const script = writeScript({ nodes: ['n1'], options: {}, steps, object: 't', hasCrashed: false }, sqlDialects.sqlite);
  expect((await execa('sh', ['-c', script])).stdout).toBe('wal\n1\n1\n$HOME `date`\nSQL\n');
});

test('invisible characters are escaped in the script, and reach the shell unchanged', async () => {
  const value = 'é\u001B[2J\t\u009B\\n';
  const steps = [command(`SELECT hex('${value}')`)];
  const script = writeScript(
    { nodes: ['n1'], options: {}, steps, object: undefined, hasCrashed: false },
    sqlDialects.sqlite,
  );
  expect(script.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
  expect((await execa('sh', ['-c', script])).stdout).toBe(Buffer.from(value).toString('hex').toUpperCase());
});
