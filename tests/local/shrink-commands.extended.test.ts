/** Failures of the workload `commands` on local processes: where they end, and how they are shrunk and repeated. */
import { readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { ApiProject } from '../integration/api-project.ts';
import { testCommands } from '../integration/own-commands.ts';
import { replaceText } from '../integration/simulated-stores.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

const read = (name: string): string =>
  readFileSync(new URL(`../../examples/commands/${name}`, import.meta.url), 'utf8');

const copyLists = (): ApiProject =>
  new ApiProject({ 'lists.mjs': read('lists.mjs'), 'server.mjs': read('server.mjs') });
const readScript = (project: ApiProject) => JSON.parse(readFileSync(project.path('store/latest/script.json'), 'utf8'));
const oneNode = '--env local --node-count 1 --seed 1 --nemesis-interval 0.2';

it('a node that loads its data for 10 s after it is ready passes', async () => {
  using project = copyLists();
  writeFileSync(project.path('a.txt'), 'push a 1');
  replaceText(project, 'lists.mjs', 'isAtomic:', 'parse: (text) => [{ line: 1, command: text.trim() }], isAtomic:');
  replaceText(
    project,
    'server.mjs',
    'if (isPrimary) recover();',
    'if (isPrimary) setTimeout(recover, fs.existsSync(`${FOLDER}/log`) ? 10_000 : 0);',
  );
  const { code, out, report } = await testCommands(project, './lists.mjs', `${oneNode} --set file=a.txt,rounds=1`);
  expect([code, out]).toEqual([0, expect.stringContaining('passed')]);
  expect(report.durations.run).toBeGreaterThan(10);
});

it('a run ends at a crash, without waiting for the dump of that node', async () => {
  using project = copyLists();
  replaceText(
    project,
    'server.mjs',
    "if (BUG === 'stuck-pop'",
    "if (command.startsWith('sort')) process.abort();\n  if (BUG === 'stuck-pop'",
  );
  replaceText(project, 'lists.mjs', 'convergesWithin: 20', 'convergesWithin: 3600');
  expect(await testCommands(project, './lists.mjs', oneNode)).toMatchObject({ code: 1 });
  expect((await project.harness('shrink')).out).toMatch(/commands +sort \w \(no reply\)\n/);
});

it('a failure that only real nodes show becomes a script with a rate, which a replay and a known failure repeat', async () => {
  using project = copyLists();
  // A simulated node has its own name as its host name.
  const onRealNodes = "(BUG !== 'wrong-count' || (await import('node:os')).hostname() === 'n1')";
  replaceText(project, 'server.mjs', 'const commands = {', `const counts = ${onRealNodes};\nconst commands = {`);
  replaceText(project, 'server.mjs', "if (BUG !== 'wrong-count') itemCount", 'if (counts) itemCount');
  const flags = `${oneNode} --nemesis none --set mistake=wrong-count,rounds=1,burst=40`;
  expect((await testCommands(project, './lists.mjs', flags)).anomaly).toBe('failed integrity check');
  expect((await project.harness('keep', '--name', 'count')).code).toBe(0);
  expect(readScript(project)).toMatchObject({
    plan: { environment: 'local', shrunk: { isComplete: true, after: { operations: 2 } } },
    script: { rate: { runs: 5, failures: 5 } },
  });
  const shrunk = realpathSync(project.path('store/latest'));
  expect((await project.harness('replay', shrunk)).code).toBe(1);
  expect((await project.harness('replay', shrunk, '--repeat', '2')).out).toContain('recurred in 2 of 2 runs');
  expect((await project.harness('replay', 'failures')).out).toContain('still fails');

  replaceText(project, 'server.mjs', 'if (counts) itemCount', 'itemCount');
  expect(await project.harness('replay', shrunk)).toMatchObject({
    code: 0,
    err: expect.stringContaining('passed 4 times'),
  });
  expect((await project.harness('replay', 'failures')).out).toContain('no longer fails');
});

it('a slow first start is not repeated for every trial', async () => {
  using project = copyLists();
  // The enclosure's temporary folder outlasts a trial. After a second installation there, the store no longer starts.
  const install = `if (!fs.existsSync(\`\${FOLDER}/log\`)) {
    await sleep(2500);
    if (process.env.TMPDIR === '/dev/shm/tmp') fs.appendFileSync('/dev/shm/tmp/installs', 'x');
  }
  if (fs.statSync('/dev/shm/tmp/installs', { throwIfNoEntry: false })?.size > 1) process.exit(3);`;
  replaceText(project, 'server.mjs', 'if (isPrimary) recover();', `${install}\nif (isPrimary) recover();`);
  await testCommands(project, './lists.mjs', `${oneNode} --nemesis none --set mistake=wrong-count,rounds=1,burst=40`);
  const { err } = await project.harness('shrink');
  expect(err).not.toContain('cannot run');
  expect(readScript(project).plan.shrunk).toMatchObject({ isComplete: true, after: { operations: 2 } });
});

it('a key that Redis does not replicate is found in a file, and the script of its bug report shows it', async () => {
  const noise = Array.from({ length: 100 }, (_, index) => `SET key${index % 7} ${index}`);
  // A rejected overflow creates the key only on the primary.
  const bug = 'BITFIELD bits OVERFLOW FAIL SET u1 1 100';
  using project = new ApiProject({ 'a.redis': [...noise, bug, ...noise].join('\n') });
  expect((await testCommands(project, 'redis', '--env local --seed 1 --nemesis none --set file=a.redis')).code).toBe(1);
  const { out } = await project.harness('shrink');
  expect(out).toContain('to 0 faults and 1 command');
  expect(readScript(project).plan).toMatchObject({ environment: 'sim', nodes: ['n1', 'n2'] });
  expect(readFileSync(project.path('store/latest/bug-report.md'), 'utf8')).toContain('and it showed the bug');
  expect((await project.harness('replay', 'store/latest/script.json')).out).toMatch(/steps +the same/);
});
