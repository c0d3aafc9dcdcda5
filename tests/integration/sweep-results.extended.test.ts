/** What a sweep does with crashes, refusals to start and installers, on a small store in C. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { SweepResults } from '../../src/campaigns/sweep/results.ts';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { replaceText } from './simulated-stores.ts';
import { smallStores } from './small-stores.ts';
import type { TempProject } from './temp-project.ts';

const name = 'truncate-then-write';

/** The store crashes if it cannot create its file, and never starts again after a failed rename. */
function fragileStore(recovery = ''): TempProject {
  const project = smallStores();
  const edit = (from: string, to: string) => replaceText(project, `${name}.c`, from, to);
  edit(
    'static const char *get',
    'static void damage(int signal) { creat("damaged", 0644); _exit(1); }\nstatic const char *get',
  );
  edit('  check(fd >= 0', '  if (fd < 0 && errno == EIO) *(volatile char *)0 = 0;\n  check(fd >= 0');
  edit('if (!mistake) check(rename("temporary", key) == 0);', 'if (rename("temporary", key) != 0) damage(0);');
  edit('recover(void) {}', `recover(void) { errno = EUCLEAN; check(access("damaged", F_OK) != 0); ${recovery} }`);
  execFileSync('cc', ['-o', name, `${name}.c`], { cwd: project.folder });
  return project;
}

const installer = `if (access("installed", F_OK) != 0) {
  int file = creat("installed", 0644);
  for (int count = 0; count < 2000; count++) check(write(file, "1", 1) == 1);
}`;

async function sweep(project: TempProject, flags: string) {
  const run = await project.harness(...`sweep disk --system ${name} --seed 1 --json=all.json ${flags}`.split(' '));
  const { sweep: results } = JSON.parse(readFileSync(project.path('all.json'), 'utf8')) as { sweep: SweepResults };
  const saved = results.cases.flatMap(({ outcome, folder }) => (folder === undefined ? [] : { outcome, folder }));
  const plans = saved.map(({ folder }) => readFileSync(project.path('store', folder, 'test.json'), 'utf8'));
  const prepared = plans.map((text) => (JSON.parse(text) as { plan: { prepared?: true } }).plan.prepared === true);
  return { ...run, ...results, saved, prepared };
}

describe('a sweep', needs(whyNoServers), () => {
  it('saves a crash and a refusal to start, which fail it only with --fail-on', async () => {
    using project = fragileStore();
    const { code, out, saved } = await sweep(project, '--stages 1 --site create,rename');
    expect([code, saved.map(({ outcome }) => outcome).toSorted()]).toEqual([0, ['crashed', 'refused']]);
    for (const { folder } of saved) {
      expect(existsSync(project.path('store', folder, 'bug-report.md'))).toBe(true);
      expect(out).toContain(`replay store/${folder}`);
    }
    expect(out).toContain('SIGSEGV');
    expect(JSON.parse((await project.inProcess('runs', '--json')).out)).toMatchObject([{ exitCode: 0 }]);
    const codes = [];
    for (const result of ['down', 'crash'])
      codes.push((await sweep(project, `--stages 1 --site rename --fail-on ${result}`)).code);
    expect(codes).toEqual([1, 0]);
  });

  it('shows an assertion that fails during the recovery from a kill as a crash', async () => {
    using project = fragileStore('if (unlink("temporary") == 0) puts("Assertion 0 failed"), fflush(stdout), abort();');
    const { code, cases } = await sweep(project, '--stages 1 --site write --fail-on crash');
    const crash = { effect: 'kill', outcome: 'crashed', text: expect.stringContaining('Assertion') };
    expect([code, cases]).toEqual([1, expect.arrayContaining([expect.objectContaining(crash)])]);
  });

  it('keeps the logs of a store that does not start', async () => {
    using project = fragileStore('puts("no configuration"); exit(3);');
    const { code, err } = await project.harness(...`sweep disk --system ${name}`.split(' '));
    const [, folder = ''] = /files are in (\S+)/.exec(err) ?? [];
    const log = readFileSync(project.path(folder, 'nodes/n1/node.log'), 'utf8');
    expect([code, log]).toEqual([254, expect.stringContaining('no configuration')]);
  });

  it('starts from prepared folders if the store has an installer, and keeps the cases of its first start', async () => {
    using project = fragileStore(installer);
    const { prepared, stages = [] } = await sweep(project, '--stages 1 --site rename,installed');
    expect([prepared, stages.at(-1)]).toMatchObject([[true], { stage: 3, status: 'skipped' }]);
  });

  it('starts from empty folders, and says so, if the store does not pass from prepared ones', async () => {
    using project = fragileStore(`signal(SIGTERM, damage); ${installer}`);
    const { code, prepared, err } = await sweep(project, '--stages 1 --site rename');
    expect([code, prepared, err]).toEqual([0, [false], expect.stringContaining('start from empty data folders')]);
  });
});
