import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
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
