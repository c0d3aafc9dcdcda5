/** The report that a sweep writes for the maintainers of a store. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { bugReportFile } from '../../reports/index.ts';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { smallStores } from './small-stores.ts';

it('has the command, the real system call, its stack and a recipe for strace', needs(whyNoServers), async () => {
  const name = 'truncate-then-write';
  using project = smallStores(name);
  const flags = `--system ${name} --set mistake=true --seed 1 --stages 1 --site truncate --no-shrink --jobs 1`;
  const { out } = await project.inProcess('sweep', 'disk', ...flags.split(' '));
  const [, folder = ''] = /harness replay (\S+)/.exec(out) ?? [];
  const lines = readFileSync(project.path(folder, bugReportFile), 'utf8').split('\n');
  expect(lines.filter((line) => /^# |^mkdir|^rm |^set \(/.test(line))).toEqual([
    expect.stringMatching(/^# truncate-then-write: lost write after a kill right after `openat` on `sim-k\d+`$/),
    expect.stringMatching(/^mkdir -p \/tmp\/data\/n1 .*\/truncate-then-write \/tmp\/data\/n1 127.0.0.1 7000 true$/),
    expect.stringMatching(/^set \(truncate-then-write\+0x[\da-f]+\)$/),
    expect.stringMatching(/ -P \/tmp\/data\/n1\/sim-k\d+ .* -e inject=openat:delay_exit=10s:when=1 -p PID &$/),
  ]);
});
