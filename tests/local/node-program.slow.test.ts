import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { exitCodes } from '../../src/environments/real/node/exit-codes.ts';
import { frameRecord } from '../../src/protocol/record-log.ts';
import { findLastException } from '../../src/core/logs/log-lines.ts';
import { mapStackToSources } from '../../src/environments/source-positions.ts';
import { bundle, ledgerNode } from './programs.ts';

const run = (input: string) => execa(process.execPath, [fileURLToPath(ledgerNode), '-'], { input, reject: false });

describe('a node that reads its configuration from its standard input', () => {
  test('reports an invalid configuration', async () => {
    const { exitCode, stdout } = await run('{"system":"ledger"}\n');
    expect(stdout).toContain('The configuration of the node is invalid:');
    expect(exitCode).toBe(exitCodes.cannotStart);
  });

  test('reads only the first line', async () => {
    const { exitCode, stdout } = await run('{"system":"ledger"}\nand more');
    expect(stdout).toContain('The configuration of the node is invalid:');
    expect(exitCode).toBe(exitCodes.cannotStart);
  });

  test.each([['nothing'], ['half a line']])('reports input that ends after %s', async (text) => {
    const { exitCode, stdout } = await run(text === 'nothing' ? '' : text);
    expect(stdout).toBe('The node received no configuration before its standard input was closed.');
    expect(exitCode).toBe(exitCodes.cannotStart);
  });
});

test("a crash reports the system's source line, although all systems are bundled", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'node-'));
  // A Raft log whose first four entries are missing.
  writeFileSync(join(directory, 'log'), frameRecord('{"kind":"entries","from":5,"entries":[]}'));
  const listen = { peers: `unix:${directory}/peers`, clients: `unix:${directory}/clients` };
  const config = {
    system: 'raft',
    options: { bug: null, values: {} },
    sync: 'always',
    self: 'n1',
    nodes: ['n1'],
    members: ['n1'],
    life: 2,
    seed: 1,
    epoch: Date.now(),
    listen,
    peers: {},
    directory,
    logLevel: 'events',
    exitWithStdin: false,
  };
  const { exitCode, stdout } = await execa(process.execPath, [fileURLToPath(bundle), JSON.stringify(config)], {
    reject: false,
  });
  rmSync(directory, { recursive: true });
  expect(exitCode).toBe(exitCodes.crashed);
  expect(findLastException(stdout)).toMatch(
    /^Invariant broken: cannot write at index 5: .* \(systems\/raft\/log\.ts:\d+:\d+\)$/,
  );
});

test('a position in the bundle is mapped to its source position', () => {
  const declaration = 'class RealDisk ';
  const line =
    readFileSync(bundle, 'utf8')
      .split('\n')
      .findIndex((text) => text.includes(declaration)) + 1;
  const translated = mapStackToSources(`at step (${bundle.href}:${line}:1)`);
  const source = /^at step \(src\/environments\/real\/node\/disk\.ts:(\d+):\d+\)$/.exec(translated)?.[1];
  const sources = readFileSync(new URL('../../src/environments/real/node/disk.ts', import.meta.url), 'utf8');
  expect(sources.split('\n')[Number(source) - 1]).toContain(declaration);
});

test('a position in a program without a source map is unchanged', () => {
  const stack = `Error: x\n    at step (${import.meta.url}:7:3)\n    at node:internal/timers:1:2`;
  expect(mapStackToSources(stack)).toBe(stack);
});

test('a position in a program with a broken source map is unchanged', () => {
  const folder = mkdtempSync(join(tmpdir(), 'map-'));
  const program = pathToFileURL(join(folder, 'program.js')).href;
  writeFileSync(join(folder, 'program.js.map'), '{"version":3,');
  expect(mapStackToSources(`at step (${program}:7:3)`)).toBe(`at step (${program}:7:3)`);
  rmSync(folder, { recursive: true });
});
