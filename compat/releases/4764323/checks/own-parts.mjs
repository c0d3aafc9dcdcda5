// project/ is a user's repository. Its harness.config.mjs still loads, and all its parts still run.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { answer, check, emptyFolder, harness, openRelease } from '../../../lib.mjs';

const { copyOf } = openRelease('4764323');
check('the system, workload and report of the guides, with the defaults of the configuration', () => {
  const folder = copyOf('project');
  const { outcome, plan } = answer(1, harness('test --env sim --workload pairs --seed 1 --json', folder));
  assert.deepEqual([outcome.kind, plan.system, plan.nodes.length, plan.timeLimit, plan.rate], ['violated', 'lonely', 3, 3, 20]);
  assert.match(readFileSync(join(folder, 'store/latest/history.csv'), 'utf8'), /,ok,write,/);
  assert.match(readFileSync(join(folder, 'store/latest/nodes/n1/node.log'), 'utf8'), /stores k\d/);
});

check('the nemesis of the guide, by the field matrix and --config FILE', () => {
  const config = join(copyOf('project'), 'harness.config.mjs');
  const { rows } = answer(0, harness(['matrix', '--config', config, '--env', 'sim', '--seed', '1', '--json'], emptyFolder()));
  const cells = rows.map(({ system, set, workload, nemesis, seeds }) => [system, set, workload, nemesis, seeds.count]);
  assert.deepEqual(cells, [['raft', 'reads=lease', 'pairs', 'followers', 2]]);
});

// One local process on loopback. The timeouts are long, so that a busy machine changes nothing.
const local = '--env local --node-count 1 --concurrency 2 --rate 30 --time-limit 3 --attempt-timeout 30 --operation-timeout 30 --set keys=1 --seed 1 --json';
for (const [what, flags] of [['defineStore with functions', '--system mystore --set refusing=true'], ['defineStore with program()', '--system piped']])
  check(`${what}: a local run, in which refused writes fail`, () => {
    const { outcome, counts } = answer(0, harness(`test ${flags} ${local}`, copyOf('project')));
    assert.deepEqual([outcome.kind, counts.ok > 0, counts.fail > 0, counts.info], ['valid', true, true, 0]);
  });
