/** A failure must be kept however a search ends. The system is a protocol with stale reads, so most seeds fail. */
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { configure, small, source } from './edited-protocol.ts';
import { TempProject, program } from './temp-project.ts';

function start(project: TempProject, words: string) {
  const running = execa(process.execPath, [program, ...words.split(' ')], {
    cwd: project.folder,
    reject: false,
    forceKillAfterDelay: false,
  });
  onTestFinished(() => void running.kill('SIGKILL'));
  return { running };
}

const waitFor = (isDone: () => boolean): Promise<void> => expect.poll(isDone, { timeout: 200_000 }).toBe(true);

it('a failing seed is printed and saved while the search goes on, and survives SIGKILL', async () => {
  using project = new TempProject();
  configure(project, '');
  const { running } = start(project, `explore --keep-going --seeds 1000000000 ${small}`);
  await waitFor(() => existsSync(project.path('store/latest/index.html')));
  running.kill('SIGKILL');

  expect((await running).stderr).toMatch(
    /^Seed \d+ failed: Lonely violated linearizability.*\n {2}To repeat it: .* explore /m,
  );
  for (const command of ['check', 'replay']) expect((await project.inProcess(command, 'store/latest')).code).toBe(1);
});

it.each(['explore', 'test --env sim'])('SIGTERM during the rerun of %s keeps the failure', async (command) => {
  using project = new TempProject();
  // Only the rerun is in the main thread. Its timers keep it busy for hours.
  configure(
    project,
    "if (threads.isMainThread && !fs.existsSync('rerun')) { fs.writeFileSync('rerun', ''); effects.setTimer('busy', 0); }",
  );
  const path = project.path('harness.config.mjs');
  const busy = "if (input.kind === 'timer') { Array(20000).fill(0).join(); effects.setTimer('busy', 1e4); }\n$&";
  writeFileSync(path, readFileSync(path, 'utf8').replace("if (input.kind !== 'request') return;", busy));
  const { running } = start(project, `${command} --seeds 5 ${small}`);
  await waitFor(() => existsSync(project.path('rerun')));
  running.kill('SIGTERM');

  const { exitCode, stdout } = await running;
  expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/Seed \d: Lonely violated linearizability/)]);
  expect(readdirSync(project.path('store/latest'))).not.toContain('results.json');
  expect((await project.inProcess('replay')).code).toBe(1);
});

it('SIGINT ends seeds that would run for hours', async () => {
  using project = new TempProject();
  configure(project, "if (!fs.existsSync('started')) fs.writeFileSync('started', '');");
  const { running } = start(project, 'test --env sim --seeds 2 --node-count 1 --time-limit 86400 --rate 5000');
  await waitFor(() => existsSync(project.path('started')));
  running.kill('SIGINT');

  expect(await running).toMatchObject({ exitCode: 2, stdout: expect.stringContaining('Only 0 of 2 seeds were run.') });
});

it('shrink keeps its smallest run so far after SIGKILL', async () => {
  using project = new TempProject();
  configure(project, '');
  await project.inProcess('test', '--env', 'sim', ...small.split(' '));
  // Each thread hangs in its fourth trial, so the search never ends.
  const hang =
    "if (context.self === 'n1' && ++trials > 3) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);";
  const hanging = source.replace(
    'function startNode() {',
    `let trials = 0;\nfunction startNode(_now, context) {\n${hang}`,
  );
  writeFileSync(project.path('harness.config.mjs'), hanging);
  const { running } = start(project, 'shrink --for 1h');
  await waitFor(() => existsSync(project.path('store/latest/script.json')));
  running.kill('SIGKILL');
  await running;

  configure(project, '');
  expect(await project.inProcess('replay')).toMatchObject({
    code: 1,
    out: expect.stringMatching(/the same \d+ events/),
  });
});
