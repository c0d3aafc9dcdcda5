/** The refusals of a machine that can neither simulate programs nor start the control container. */
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { broadcastNode, writeProgram } from './gossip-program.ts';
import { TempProject } from './temp-project.ts';

const mac = {
  NODE_OPTIONS: `--import ${new URL('../fixtures/other-system.js', import.meta.url).href}`,
  OTHER_SYSTEM: 'darwin',
  DOCKER_HOST: 'unix:///nonexistent/docker.sock',
};

async function refuse(variables: { readonly [name: string]: string }, line: string): Promise<readonly string[]> {
  using project = new TempProject(variables);
  writeProgram(project, 'node.py', broadcastNode('[]'));
  const { code, out, err } = await project.harness(...line.split(' '));
  expect([code, out]).toEqual([254, '']);
  return err.replace(/\S*bin\/harness/, 'harness').split('\n');
}

test('a Mac without an engine gets the command that tests a program on real time', async () => {
  expect(await refuse(mac, 'explore --bin node.py --workload broadcast')).toEqual([
    `The simulation cannot run a program on this machine, because the supervisor needs Linux on x86-64 or arm64, and this is macOS on ${process.arch}.`,
    expect.stringContaining('but there is no socket at unix:///nonexistent/docker.sock.'),
    'To test on real time instead: harness test --bin ./node.py --nemesis partition --workload broadcast --env local',
  ]);
});

test('the switch forbids the container, and has three values', async () => {
  expect(
    (await refuse({ ...mac, HARNESS_CONTROL_CONTAINER: 'never' }, 'explore --system etcd --nemesis kill,pause')).slice(
      1,
    ),
  ).toEqual([
    'To continue in a Linux container, unset HARNESS_CONTROL_CONTAINER.',
    'To test on real time instead: harness test --system etcd --nemesis kill,pause',
  ]);
  expect(await refuse({ HARNESS_CONTROL_CONTAINER: '1' }, 'explore --system etcd')).toEqual([
    'HARNESS_CONTROL_CONTAINER must be auto, always or never; got "1".',
  ]);
});

test('a protocol is simulated without the container', async () => {
  using project = new TempProject({ ...mac, HARNESS_CONTROL_CONTAINER: 'always' });
  const result = await project.harness(...'test --env sim --system raft --time-limit 2 --seed 7 --seeds 2'.split(' '));
  // A slow machine prints progress lines.
  expect(result).toMatchObject({ code: 0, err: expect.not.stringMatching(/container/i) });
});

test.runIf(process.platform === 'linux').each([
  ['\xFF Go buildinf:', /GOOS=linux GOARCH=\w+ CGO_ENABLED=0 go build -o \S+raft-linux\nThen pass raft-linux to/],
  ['/rustc/', /cargo build --release/],
  ['', /make -B/],
])('a Mach-O binary gets the command that builds it for Linux: %s', async (mark, command) => {
  using project = new TempProject();
  writeFileSync(project.path('raft'), `\xCF\xFA\xED\xFE\0${mark}`, { encoding: 'latin1', mode: 0o755 });
  const { code, err } = await project.inProcess('test', '--bin', 'raft');
  expect([code, err]).toEqual([254, expect.stringMatching(command)]);
});
