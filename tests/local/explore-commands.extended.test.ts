/** Searches with the workload `commands`: where their seeds run, and which failures count. */
import { readFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { ApiProject } from '../integration/api-project.ts';
import { replaceText } from '../integration/simulated-stores.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

const read = (name: string): string =>
  readFileSync(new URL(`../../examples/commands/${name}`, import.meta.url), 'utf8');

/** A simulated node has its own name as its host name. */
const isSimulated = "(await import('node:os')).hostname() === 'n1'";

function copyLists(from: string, to: string): ApiProject {
  const project = new ApiProject({ 'lists.mjs': read('lists.mjs'), 'server.mjs': read('server.mjs') });
  replaceText(project, 'server.mjs', from, to);
  return project;
}

const explore = (project: ApiProject, flags: string, seed = 1) =>
  project.harness(...`explore --system ./lists.mjs --node-count 1 --seed ${seed} --no-shrink ${flags}`.split(' '));

const recover = 'if (isPrimary) recover();';

it('a node that loads its data late passes, because the seed waits on the same cluster', async () => {
  const late = 'setTimeout(() => (recover(), (isLoaded = true)), fs.existsSync(`${FOLDER}/log`) ? 4_000 : 0);';
  using project = copyLists(recover, `let isLoaded = false;\nif (isPrimary) ${late}`);
  // The recovery would apply a command a second time.
  replaceText(
    project,
    'server.mjs',
    'const error = apply(command);',
    'if (!isLoaded) return void setTimeout(execute, 100, command, reply);\nconst error = apply(command);',
  );
  const { code, err } = await explore(project, '--nemesis stop --seeds 1 --nemesis-interval 0.2 --set rounds=3');
  expect([code, err]).toEqual([0, expect.stringContaining('1 possible failure')]);
});

it('a failure that only real nodes show fails at first sight, and a replay repeats its seed', async () => {
  using project = copyLists(recover, `if (isPrimary && ${isSimulated}) recover();`);
  replaceText(project, 'lists.mjs', 'convergesWithin: 20', 'convergesWithin: 3');
  const { code, out } = await explore(project, '--nemesis stop --seeds 1 --set burst=20');
  expect([code, out]).toEqual([1, expect.stringContaining('data changed')]);
  const { plan } = JSON.parse(readFileSync(project.path('store/latest/test.json'), 'utf8'));
  expect(plan).toMatchObject({ environment: 'local', seed: 1 });
  expect(await project.harness('replay', 'store/latest')).toMatchObject({ code: 1 });
});

it('a simulation of the same seed ends the wait for data that stays lost', async () => {
  using project = copyLists(recover, 'if (isPrimary) {}');
  replaceText(project, 'lists.mjs', 'convergesWithin: 20', 'convergesWithin: 900');
  const { code, out } = await explore(project, '--nemesis stop --seeds 1 --set burst=20');
  expect([code, out]).toEqual([1, expect.stringContaining('data changed')]);
  expect(JSON.parse(readFileSync(project.path('store/latest/test.json'), 'utf8')).plan.environment).toBe('sim');
});

it('a store that does not start in simulation is searched on isolated processes', async () => {
  using project = copyLists(recover, `if (${isSimulated}) process.exit(3);\n${recover}`);
  // This seed keeps its power losses, which need the simulation.
  const { code, err } = await explore(project, '--seeds 1 --set rounds=4', 92);
  expect([code, err]).toEqual([0, expect.stringContaining('goes on with isolated processes only')]);
});

it('a store that does not start on isolated processes is searched in simulation', async () => {
  using project = copyLists(recover, `if (!(${isSimulated})) process.exit(3);\n${recover}`);
  const { code, err } = await explore(project, '--nemesis stop --seeds 2 --set rounds=4');
  expect([code, err]).toEqual([0, expect.stringContaining('goes on in simulation')]);
});

it('an error that a client throws outside of a call does not end the isolated processes', async () => {
  using project = copyLists(recover, recover);
  const stray = "(Math.random() < 0.05 && setTimeout(() => { throw new Error('stray'); }), client.send(command))";
  replaceText(project, 'lists.mjs', 'client.send(command)', stray);
  const { err } = await explore(project, '--nemesis stop --seeds 3 --set rounds=3');
  expect(err).not.toContain('goes on in simulation');
});

it('a generator that never returns ends a search on isolated processes too', async () => {
  using project = copyLists(recover, recover);
  replaceText(
    project,
    'lists.mjs',
    'return () => random.pick([push, push, push, ...others])();',
    'return () => { for (;;); };',
  );
  const { code, err } = await explore(project, '--nemesis stop --seeds 1');
  expect([code, err]).toEqual([254, expect.stringContaining('blocked the event loop')]);
});

/** Returns a store whose commands take longer on more data, and which runs `action` in place of a sort if `condition` holds. */
function copyGrowingLists(condition: string, action: string): ApiProject {
  const apply = 'const error = apply(command);';
  const project = copyLists(apply, `if (command.startsWith('sort') && ${condition}) ${action}\n${apply}`);
  const hook = 'isSmallDump: (dump) => Object.values(dump).flatMap(({ items }) => items).length <= 3,';
  replaceText(project, 'lists.mjs', 'isAtomic: () => true,', hook);
  return project;
}

it.each([
  ['is blocked', 'return undefined;', 'stop'],
  ['spins', 'for (;;);', 'none'],
  ['spins in simulation', 'for (;;);', 'power'],
])('a server that %s on a few items has a hang, which a replay repeats', async (_, action, nemesis) => {
  using project = copyGrowingLists('itemCount >= 2', action);
  const { code, out } = await explore(project, `--nemesis ${nemesis} --seeds 1`);
  expect([code, out]).toEqual([1, expect.stringContaining('hang (sort)')]);
  expect(out).toMatch(/commands +push .*\n +push .*\n[^]*sort \w \(no reply\)/);
  expect(await project.harness('replay', 'store/latest')).toMatchObject({ code: 1 });
});

it('a command that gets no reply only on much data is no hang', async () => {
  using project = copyGrowingLists('itemCount >= 5', 'return undefined;');
  const { code, out, err } = await explore(project, '--nemesis stop --seeds 1');
  expect([code, out + err]).toEqual([2, expect.stringContaining('It may only be slow')]);
});

it('seeds go on after a known change, and so reach a crash that needs six starts', async () => {
  const count = "fs.appendFileSync(`${FOLDER}/starts`, 'x');\nassert(fs.statSync(`${FOLDER}/starts`).size < 6);";
  using project = copyLists(recover, `${count}\n${recover}`);
  replaceText(
    project,
    'server.mjs',
    "BUG !== 'unlogged-sort' || !command.startsWith('sort')",
    "!command.includes(' a')",
  );
  const { code, out } = await explore(project, '--nemesis stop --seeds 10 --jobs 1 --keep-going --set avoid=none');
  expect([code, out]).toEqual([1, expect.stringContaining('data changed')]);
  expect(out).toMatch(/exited unexpectedly|did not start again/);
});
