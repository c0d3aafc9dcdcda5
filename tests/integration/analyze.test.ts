/** Tests `harness check` on intact and damaged run folders. */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TempProject } from './temp-project.ts';

let project: TempProject;
beforeAll(async () => {
  project = new TempProject();
  const run = (flags: string) => project.inProcess(...`test --system raft --env sim --seed 1 ${flags}`.split(' '));
  const good = await run('--node-count 3 --time-limit 3 --rate 20 --store good');
  const bad = await run('--bug stale-read --nemesis partition --time-limit 10 --store bad');
  if (good.code !== 0 || bad.code !== 1) throw new Error(`Unexpected results during setup:\n${good.out}\n${bad.out}`);
});
afterAll(() => project[Symbol.dispose]());

let copies = 0;
/** Copies the run into a new folder and changes its history. */
function damaged(store: 'good' | 'bad', change: (history: string) => string): string {
  const copy = project.path(`copy/run${++copies}`);
  cpSync(project.path(store, 'latest/'), copy, { recursive: true, dereference: true });
  const path = `${copy}/history.jsonl`;
  writeFileSync(path, change(readFileSync(path, 'utf8')));
  return copy;
}

const withoutEnd = (history: string): string => history.replace(/[^\n]*\n$/, '');
const torn = (history: string): string => history.slice(0, -20);

describe('check', () => {
  it('reproduces the verdict and exit code of the run', async () => {
    const good = await project.inProcess('check', '--store', 'good', '--verbose');
    expect(good.out).toContain('✓ Raft passed: the history is linearizable.');
    expect(good.out).toMatch(/per operation: [1-9][\d.]+ between servers/);
    expect(good.code).toBe(0);
    const bad = await project.inProcess('check', 'bad/latest');
    expect(bad.out).toContain('✗ Raft with the bug stale-read violated linearizability: stale read.');
    expect(bad.code).toBe(1);
  });

  it('warns about a file that it cannot write, and still reports the verdict', async () => {
    const copy = damaged('good', (history) => history);
    rmSync(`${copy}/history.edn`);
    mkdirSync(`${copy}/history.edn`);
    const { code, out, err } = await project.inProcess('check', copy);
    expect(err).toMatch(/^Warning: history\.edn could not be written: /);
    expect(out).toContain('✓ Raft passed: the history is linearizable.');
    expect(code).toBe(0);
  });

  it('is inconclusive for an empty history, and supports --json', async () => {
    const empty = project.path('empty.jsonl');
    writeFileSync(empty, '');
    const { code, out } = await project.inProcess('check', empty);
    expect(out).toContain('nothing was checked: the history has no operations');
    expect(code).toBe(2);
    const json = await project.inProcess('check', `${project.path('good/latest')}/history.jsonl`, '--json');
    expect(JSON.parse(json.out)).toMatchObject({ verdict: { valid: true } });
    expect(json.code).toBe(0);
  });

  it('ignores a torn last line with a warning, and is inconclusive because that line was the end mark', async () => {
    const { code, out, err } = await project.inProcess('check', damaged('good', torn));
    expect(err).toMatchInlineSnapshot(`"Warning: the last line of the history is incomplete and was ignored."`);
    expect(out).toContain('The run was cut short: its history has no end mark. Run it again.');
    expect(code).toBe(2);
  });

  it('never passes a history without an end mark, but still reports a violation', async () => {
    expect((await project.inProcess('check', damaged('good', withoutEnd))).code).toBe(2);
    expect((await project.inProcess('check', damaged('bad', withoutEnd))).code).toBe(1);
  });

  it('rejects any other malformed line, and reports its number', async () => {
    const lineTen = (line: string) => (history: string) => {
      const lines = history.split('\n');
      lines[9] = line;
      return lines.join('\n');
    };
    const half = damaged('good', lineTen('{"index":9,"ti'));
    expect(await project.inProcess('check', half)).toEqual({
      code: 254,
      out: '',
      err: `${half}/history.jsonl: Line 10: expected a JSON object, found "{\\"index\\":9,\\"ti".`,
    });
    const other = damaged(
      'good',
      lineTen('{"index":9,"time":1,"process":-3,"type":"ok","f":"read","key":"k","value":1}'),
    );
    expect((await project.inProcess('check', other)).err).toBe(
      `${other}/history.jsonl: Line 10: expected "process" to be a non-negative integer or "nemesis", found "-3".`,
    );
    const ghost = damaged(
      'good',
      lineTen('{"index":9,"time":1,"process":99,"type":"ok","f":"read","key":"k","value":1}'),
    );
    const { code, err } = await project.inProcess('check', ghost);
    expect(err).toMatch(/history\.jsonl: Event 9: process 99 completes read without having invoked it \(line 10\)\.$/);
    expect(code).toBe(254);
  });

  it('checks a history file on its own, in JSON Lines or EDN', async () => {
    for (const file of ['history.jsonl', 'history.edn']) {
      const good = await project.inProcess('check', `good/latest/${file}`);
      expect(good.out).toMatch(/^linearizable as cas-register: true \(/);
      expect(good.code).toBe(0);
      const bad = await project.inProcess('check', `bad/latest/${file}`);
      expect(bad.out).toMatch(/^linearizable as cas-register: false \(/);
      expect(bad.code).toBe(1);
    }
  });
});
