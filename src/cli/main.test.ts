import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { noChoices } from '../frontend/options/flag.ts';
import { commands } from './commands.ts';
import { main } from './main.ts';

let folder = '';
let file = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'harness-main-'));
  file = join(folder, 'result.json');
  writeFileSync(file, '{}');
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe.each(['test', 'explore', 'matrix'])('harness %s', { timeout: 60_000 }, (command) => {
  /** The output fails at the line that announces the plan, so no test runs. */
  async function start(...args: readonly string[]): Promise<{ code: number; lines: string[] }> {
    const lines: string[] = [];
    const print = (text: string): void => {
      if (/^(?:Environment:|Exploring) /.test(text)) throw new Error('The output is closed.');
      lines.push(text);
    };
    const code = await main([command, '--env', 'sim', ...args], { print, note: print, colour: false });
    return { code, lines };
  }
  const output = (): readonly string[] => ['--store', folder, '--reporter', 'console', `--json=${file}`];

  it('keeps the previous result file after a usage error', async () => {
    const { code } = await start('--system', 'rfat', ...output());
    expect({ code, exists: existsSync(file) }).toEqual({ code: 254, exists: true });
  });

  it('removes the previous result file before the first run', async () => {
    const { code } = await start('--system', 'raft', '--nemesis', 'kill', ...output());
    expect({ code, exists: existsSync(file) }).toEqual({ code: 255, exists: false });
  });

  it('refuses a results folder that cannot hold the JUnit file', async () => {
    expect(await start('--system', 'raft', '--store', file, '--reporter', 'junit')).toEqual({
      code: 254,
      lines: [`Cannot write to ${file}: ${file} is not a folder. Choose another folder with --store.`],
    });
  });
});

async function run(line: string): Promise<{ code: number; text: string }> {
  const lines: string[] = [];
  const print = (text: string): void => void lines.push(text);
  return { code: await main(line.split(' '), { print, note: print, colour: false }), text: lines.join('\n') };
}

const chooseKind = 'Choose a kind of sweep: harness sweep disk or harness sweep network. See harness sweep --help.';

it.each([
  ['sweep', chooseKind],
  ['sweep --system etcd', chooseKind],
  ['sweep netwrok', 'Unknown kind of sweep "netwrok". Did you mean network? Known: disk, network.'],
])('harness %s says how to run a sweep', async (line, text) => {
  expect(await run(line)).toEqual({ code: 254, text });
});

it.each([
  ['sweep --help', 'sweep KIND'],
  ['help sweep', 'sweep KIND'],
  ['sweep disk -h', 'sweep disk'],
  ['help sweep network', 'sweep network'],
])('harness %s shows the help of %s', async (line, name) => {
  const { code, text } = await run(line);
  expect([code, text.split('\n')[0]]).toEqual([0, `Usage: harness ${name} [flags]`]);
});

describe('--json=FILE', { timeout: 60_000 }, () => {
  it('writes what --json prints, in a command that keeps no record', async () => {
    // A file of this name does not make the folder a run.
    writeFileSync(join(folder, 'test.json'), '{}');
    expect(await run(`list raft --json=${file}`)).toEqual({ code: 0, text: `Wrote ${file}.` });
    expect(readFileSync(file, 'utf8')).toBe(`${(await run('list raft --json')).text}\n`);
  });

  it('shows the verdict of a check', async () => {
    const history = join(folder, 'history.jsonl');
    const calls = ['write', 'read'].flatMap((f) => ['invoke', 'ok'].map((type) => ({ process: 0, type, f, value: 1 })));
    writeFileSync(history, calls.map((event) => `${JSON.stringify(event)}\n`).join(''));
    const { text } = await run(`check ${history} --json=${file}`);
    expect(text.replace(file, 'FILE')).toMatchInlineSnapshot(`
      "Detected --model cas-register from the operations (write and read).
      Note: 2 operations; no read observed another process's write, so little was tested.
      The history is linearizable as cas-register.
      Wrote FILE."
    `);
  });

  it.each(['malformed.jsonl', 'missing.jsonl'])('removes an earlier verdict if %s is refused', async (name) => {
    writeFileSync(join(folder, 'malformed.jsonl'), '{"process": 0, "type": "ok"}\n');
    writeFileSync(file, '{"verdict": {"valid": true}}');
    const { code } = await run(`check ${join(folder, name)} --json=${file}`);
    expect([code, existsSync(file)]).toEqual([254, false]);
  });

  it('does not overwrite a file of a run', async () => {
    for (const name of ['test.json', 'history.jsonl']) writeFileSync(join(folder, name), '{}');
    const { code } = await run(`list raft --json=${file}`);
    expect([code, readFileSync(file, 'utf8')]).toEqual([254, '{}']);
  });

  it.each(['list rfat', 'check FILE', 'check FILE/x'])('leaves the file alone if "%s" is refused', async (line) => {
    const { code } = await run(`${line.replace('FILE', file)} --json=${file}`);
    expect([code, readFileSync(file, 'utf8')]).toEqual([254, '{}']);
  });
});

it('every flag that takes a time accepts 2s', async () => {
  const tables = await Promise.all(Object.values(commands).map(async ({ flags }) => await flags(noChoices)));
  const times = tables.flatMap((table) => Object.entries(table)).filter(([, { value }]) => value === 'TIME');
  expect(() => times.map(([name, { read }]) => read('2s', name))).not.toThrow();
});

it('a sweep names its own flag if the time is out of range', async () => {
  expect(await run('sweep disk --system etcd --extra-load-time 0')).toEqual({
    code: 254,
    text: '--extra-load-time must be from 0.1 to 86400 seconds, for example 30s; got "0".',
  });
});
