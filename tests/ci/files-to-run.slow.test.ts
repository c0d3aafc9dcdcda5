/** How `.ci/run --extended` chooses its test files, in a small repository. */
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa, execaSync } from 'execa';
import { describe, expect, it } from 'vitest';

const root = join(import.meta.dirname, '../..');

class Repository implements Disposable {
  readonly #folder = realpathSync(mkdtempSync(join(tmpdir(), 'harness-ci-')));
  readonly #counts = join(this.#folder, 'counts');
  readonly #tests: readonly string[];

  constructor(files: { readonly [path: string]: string }) {
    this.#tests = Object.keys(files).filter((path) => path.endsWith('.test.ts'));
    const config = "export default { test: { globals: true } }; // setupFiles: 'tests/setup.ts'\n";
    const all = { '.gitignore': '.ci\ncounts\nnode_modules\n', 'vitest.config.ts': config, ...files };
    for (const [path, text] of Object.entries(all)) this.append(path, text);
    this.git('init');
    this.commit();
  }

  git(...words: readonly string[]): string {
    const env = { GIT_CONFIG_GLOBAL: '/dev/null' };
    return execaSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@b', ...words], { cwd: this.#folder, env }).stdout;
  }

  append(path: string, text = '\n'): void {
    mkdirSync(dirname(join(this.#folder, path)), { recursive: true });
    appendFileSync(join(this.#folder, path), text);
  }

  commit(): void {
    this.git('add', '--all');
    this.git('commit', '--message', 'change');
  }

  async #node(words: readonly string[], variables: object) {
    writeFileSync(this.#counts, '');
    const env = { COUNTS: this.#counts, SAMPLES: 'few', RESUMED_COMMIT: this.git('rev-parse', 'HEAD'), ...variables };
    return await execa(process.execPath, words, { cwd: this.#folder, env, reject: false });
  }

  /** Runs Vitest on the files, one at a time. */
  async test(...files: readonly string[]): Promise<void> {
    const flags = ['--no-file-parallelism', `--reporter=${root}/.ci/count-tests.js`];
    await this.#node([`${root}/node_modules/vitest/vitest.mjs`, 'run', ...flags, ...files], {});
  }

  /** Returns the files that have to run, and the counts of the earlier passes without their times. */
  async choose(range = '', variables = {}): Promise<{ files: string[]; counts: string }> {
    const { stdout } = await this.#node([`${root}/.ci/files-to-run.js`, range, ...this.#tests], variables);
    const counts = readFileSync(this.#counts, 'utf8').replaceAll(/ \d+ (?=\S+$)/gm, ' ');
    return { files: stdout.split('\n').filter(Boolean), counts };
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true });
  }
}

describe('a range of commits', () => {
  const files = {
    'tests/guide.test.ts': "import './reader.ts';",
    'tests/reader.ts': "import '../src/testing/pages.ts';",
    'src/testing/pages.ts': "read('docs/tutorial.md');",
    'tests/sweep.test.ts': '',
    'src/run/run.ts': 'export {};',
  };
  const guide = 'tests/guide.test.ts';
  const sweep = 'tests/sweep.test.ts';

  it.each([
    [guide, [guide]],
    ['src/testing/pages.ts', [guide]],
    ['docs/tutorial.md', [guide]],
    ['docs/other.md', []],
    ['src/run/run.test.ts', []],
    ['src/campaigns/sweep/cases.ts', [sweep]],
    ['src/run/run.ts', [guide, sweep]],
    ['tests/fixtures/server.c', [guide, sweep]],
    ['tests/setup.ts', [guide, sweep]],
  ])('that changes %s affects %j', async (changed, affected) => {
    using repository = new Repository(files);
    repository.append(changed);
    repository.commit();
    expect((await repository.choose('HEAD~..HEAD')).files).toEqual(affected);
  });

  it('includes uncommitted changes, new files, and the old name of a moved file', async () => {
    using repository = new Repository(files);
    repository.append(sweep);
    repository.append('docs/tutorial.md');
    expect((await repository.choose('HEAD..HEAD')).files).toEqual([guide, sweep]);
    repository.commit();
    repository.git('mv', 'src/run/run.ts', 'tests/run.ts');
    expect((await repository.choose('HEAD..HEAD')).files).toEqual([guide, sweep]);
  });
});

describe('a resumed run', () => {
  const passes = "it('a', () => {}); it('b', () => {});";

  it('leaves out and counts only the files that have passed whole, on the same commit with the same samples', async () => {
    const others = {
      'fails.test.ts': `${passes} it('c', () => expect(1).toBe(2));`,
      'skips.test.ts': `${passes} it('c', ({ skip }) => skip('This machine lacks shared/data.'));`,
      'unhandled.test.ts': "it('a', () => new Promise((done) => (Promise.reject(new Error()), setTimeout(done))));",
    };
    using repository = new Repository({ 'passes.test.ts': passes, ...others });
    const everything = { files: ['passes.test.ts', ...Object.keys(others)], counts: '' };
    await repository.test('passes', 'fails', 'skips');
    await repository.test('unhandled');

    expect(await repository.choose()).toEqual({ files: Object.keys(others), counts: '2 0 passes.test.ts\n' });
    expect(await repository.choose('', { SAMPLES: 'more' })).toEqual(everything);
    repository.append('new.txt');
    expect(await repository.choose()).toEqual(everything);
    repository.commit();
    expect(await repository.choose()).toEqual(everything);
  });

  it('does not count a pass with uncommitted changes for the commit', async () => {
    using repository = new Repository({ 'passes.test.ts': passes });
    repository.append('passes.test.ts');
    await repository.test();
    repository.git('restore', '.');
    expect(await repository.choose()).toEqual({ files: ['passes.test.ts'], counts: '' });
  });
});
