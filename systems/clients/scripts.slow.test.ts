import { globSync } from 'node:fs';
import { execa, execaSync } from 'execa';
import { expect, test } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { writeScript as writeForEtcd } from './etcd/commands/shell-script.ts';
import { writeScript as writeForRedis } from './redis/commands/shell-script.ts';
import { sqlDialects } from './sql-commands/registry.ts';
import { writeScript as writeForSql } from './sql-commands/shell-script.ts';

const withShellCheck = needs(
  execaSync('shellcheck', ['-V'], { reject: false }).failed ? 'The test needs ShellCheck.' : null,
);

async function lint(args: readonly string[], input = ''): Promise<string> {
  const { all } = await execa('shellcheck', ['--severity=warning', '--format=gcc', ...args], {
    input,
    all: true,
    reject: false,
  });
  return all;
}

test('ShellCheck accepts the parts of the scripts', withShellCheck, async () => {
  expect(await lint(globSync(`${import.meta.dirname}/scripts/*.sh`))).toBe('');
});

const failure = { nodes: ['n1'], options: {}, object: undefined, hasCrashed: true, rule: 'verify', steps: [] } as const;

test.for([
  ['redis', () => writeForRedis(failure)],
  ['etcd', () => writeForEtcd(failure)],
  ...(['postgres', 'mysql', 'sqlite'] as const).map(
    (name) => [name, () => writeForSql(failure, sqlDialects[name])] as const,
  ),
] as const)('the parts of the script for %s define every variable that they use', withShellCheck, async ([, write]) => {
  expect(await lint(['--include=SC2154', '-'], write())).toBe('');
});
