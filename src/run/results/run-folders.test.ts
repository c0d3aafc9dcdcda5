import { mkdtempSync, readFileSync, readdirSync, readlinkSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { runName } from '../plan/plan.ts';
import { createRunFolder, renameRun } from './run-folders.ts';
import { fakeTest } from '../testing/fake-test.ts';

let resultsFolder = '';
beforeEach(() => {
  resultsFolder = mkdtempSync(join(tmpdir(), 'store-'));
});
afterEach(() => rmSync(resultsFolder, { recursive: true }));

const at = new Date('2026-11-20T13:45:02.123Z');

describe('the results folder', () => {
  it('names each run folder by its start time, and links to the latest', () => {
    const folder = createRunFolder(resultsFolder, 'raft-register-kill', at, '{}');
    expect(folder.name).toBe('raft-register-kill/20261120T134502.123Z');
    expect(readlinkSync(join(resultsFolder, 'latest'))).toBe('raft-register-kill/20261120T134502.123Z');
    expect(readlinkSync(join(resultsFolder, 'raft-register-kill', 'latest'))).toBe('20261120T134502.123Z');
    const second = createRunFolder(resultsFolder, 'other', new Date(at.getTime() + 5), '{}');
    expect(realpathSync(join(resultsFolder, 'latest'))).toBe(realpathSync(second.path));
    expect(realpathSync(join(resultsFolder, 'raft-register-kill/latest'))).toBe(realpathSync(folder.path));
  });

  it('explains what to do if the folder cannot be created', () => {
    expect(() => createRunFolder('', 'a', at, '{}')).toThrow(
      '--store must be a folder, for example ./results; got an empty name.',
    );
    const file = join(resultsFolder, 'file');
    writeFileSync(file, '');
    expect(() => createRunFolder(file, 'a', at, '{}')).toThrow(
      /^Cannot store runs in .*Choose another folder with --store\.$/,
    );
  });

  it('gives two runs of the same millisecond different folders', () => {
    const names = [createRunFolder(resultsFolder, 'a', at, '{}'), createRunFolder(resultsFolder, 'a', at, '{}')].map(
      ({ name }) => name,
    );
    expect(names).toEqual(['a/20261120T134502.123Z', 'a/20261120T134502.124Z']);
  });

  it('moves a run to another name with its links, and leaves no empty folder', () => {
    const earlier = createRunFolder(resultsFolder, 'good-set-none', new Date(at.getTime() - 5), '{}');
    const folder = renameRun(
      resultsFolder,
      createRunFolder(resultsFolder, 'good-register-none', at, '{}'),
      'good-set-none',
    );
    expect(folder.name).toBe('good-set-none/20261120T134502.123Z');
    expect(readFileSync(join(folder.path, 'test.json'), 'utf8')).toBe('{}');
    expect(readdirSync(resultsFolder).toSorted()).toEqual(['good-set-none', 'latest']);
    expect(realpathSync(join(resultsFolder, 'latest'))).toBe(realpathSync(folder.path));
    expect(realpathSync(join(resultsFolder, 'good-set-none/latest'))).toBe(realpathSync(folder.path));
    expect(renameRun(resultsFolder, earlier, 'other').name).toBe('other/20261120T134502.118Z');
    expect(realpathSync(join(resultsFolder, 'latest'))).toBe(realpathSync(folder.path));
  });

  it('does not move a run if the new name is taken', () => {
    const [taken, run] = ['a', 'b'].map((name) => createRunFolder(resultsFolder, name, at, `"${name}"`));
    expect(renameRun(resultsFolder, run!, 'a')).toBe(run);
    expect(readFileSync(join(taken!.path, 'test.json'), 'utf8')).toBe('"a"');
  });

  it('writes files atomically, creates their folders, and leaves no temporary files', () => {
    const folder = createRunFolder(resultsFolder, 'a', at, '{}');
    folder.write('deep/file.txt', 'one');
    folder.write('deep/file.txt', 'two');
    expect(readFileSync(join(folder.path, 'deep/file.txt'), 'utf8')).toBe('two');
    expect(readdirSync(join(folder.path, 'deep'))).toEqual(['file.txt']);
    const lines = Array.from({ length: 100_000 }, (_, line) => `This is line ${line}.`);
    folder.write('lines.txt', lines);
    expect(readFileSync(join(folder.path, 'lines.txt'), 'utf8')).toBe(`${lines.join('\n')}\n`);
  });

  it('gives runs names that are safe for file systems and shells', () => {
    const { plan } = fakeTest();
    expect(runName({ ...plan, nemeses: ['cut:first', 'kill'] })).toBe('ledger-scribble-cut.first+kill');
    expect(runName({ ...plan, nemeses: ['../a b'] })).toBe('ledger-scribble-.._a_b');
  });
});
