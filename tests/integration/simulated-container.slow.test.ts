/** Runs shell scripts in a root file system that is made of this machine's programs. Needs no engine. */
import {
  cpSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { seeded } from '../../src/core/random.ts';
import { findProgram } from '../../src/environments/docker/images/host-programs.ts';
import { SimulatedNetwork, reliableProfile } from '../../src/environments/simulation/runtime/network.ts';
import { Timeline } from '../../src/environments/simulation/runtime/timeline.ts';
import { AuxiliaryService } from '../../src/environments/simulation/server/container/auxiliary-service.ts';
import { Container, type ContainerSettings } from '../../src/environments/simulation/server/container/container.ts';
import { ScratchFolder } from '../../src/environments/simulation/disk/scratch-folder.ts';
import { Streams } from '../../src/environments/simulation/server/streams.ts';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

const scratch = new ScratchFolder();
const root = scratch.subfolder('image');
const outside = scratch.subfolder('outside');
const image = {
  name: 'kv',
  id: '',
  digest: '',
  root,
  entrypoint: ['sh', '-ec'],
  command: [],
  environment: { A: 'image', B: 'image' },
  user: '',
  workdir: '/app',
  volumes: ['/data'],
};

beforeAll(async () => {
  if (whyNoServers !== null) return;
  for (const name of [
    'sh',
    'cat',
    'chown',
    'flock',
    'id',
    'ls',
    'mkdir',
    'mv',
    'rm',
    'setpriv',
    'sleep',
    'stat',
    'tail',
  ]) {
    const program = (await findProgram(name)) ?? name;
    cpSync(realpathSync(program), join(root, 'bin', name));
    for (const [library] of (await execa((await findProgram('ldd')) ?? '', [program])).stdout.matchAll(/\/\S+/g))
      cpSync(realpathSync(library), join(root, library));
  }
  for (const name of ['etc', 'var/kv', 'old']) mkdirSync(join(root, name), { recursive: true });
  writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0::/root:\nkv:x:999:998::/home/kv:\n');
  writeFileSync(join(root, 'etc/group'), 'kv:x:998:\n');
  for (const path of [join(root, 'var/kv/seed'), join(root, 'old/file'), join(outside, 'own')])
    writeFileSync(path, 'first\n');
  symlinkSync('/var/kv', join(root, 'data'));
  for (const path of ['out', 'var/kv/out']) symlinkSync(outside, join(root, path));
  symlinkSync(join(outside, 'own'), join(root, 'etc/hosts'));
});
afterAll(() => scratch.remove());

let count = 0;

/** Returns the containers of one run. They are started together, and each script is one incarnation. */
function runAll(
  services: readonly (readonly [scripts: readonly string[], fields: Partial<ContainerSettings>])[],
  volume?: string,
): { lines: string[]; containers: readonly Container[] } {
  const timeline = new Timeline(null, false);
  const random = seeded(1);
  const hosts = services.map((_, index) => ({ name: `n${index + 1}`, address: `10.0.0.${index + 1}`, isNode: false }));
  const network = new SimulatedNetwork(timeline, random, reliableProfile, () => {}, {});
  const streams = new Streams({ hosts, timeline, network, messages: undefined, onData: () => {} });
  const lines: string[] = [];
  const log = (line: string): void => void lines.push(line);
  const started = services.map(([scripts, fields], index) => {
    const folder = scratch.subfolder(`container-${count++}`);
    const host = hosts[index]!;
    const container = new Container({ name: host.name, hostname: 'kv1', image, folder, hosts: [] });
    const defaults = { entrypoint: null, command: null, environment: {}, user: null, workdir: null, mounts: [] };
    const settings = { ...defaults, ...fields };
    const remaining = [...scripts];
    const startNext = (): void => {
      for (const script of remaining.splice(0, 1)) service.start({ ...settings, command: [script] });
    };
    const service = new AuxiliaryService({
      host,
      container,
      streams,
      timeline,
      random,
      log,
      onRefusal: log,
      onEnd(end) {
        if (end.kind !== 'exit' || end.code !== 0) log(JSON.stringify(end));
        startNext();
      },
    });
    container.create(settings, (mount) =>
      volume !== undefined && mount.target === '/shared' ? { volume, isHandedOver: false } : null,
    );
    startNext();
    return { service, container };
  });
  for (let steps = 0; steps < 10_000 && timeline.advance();) steps++;
  for (const { service } of started) service.stop();
  return { lines, containers: started.map(({ container }) => container) };
}

function run(scripts: readonly string[], fields: Partial<ContainerSettings> = {}): { lines: string[]; disk: string } {
  const { lines, containers } = runAll([[scripts, fields]]);
  return { lines, disk: containers[0]!.root.disk };
}

/** Runs one container for each script. All of them mount the same folder at /shared. */
function runSharing(...scripts: readonly string[]): readonly string[] {
  const mounts = [{ kind: 'bind', source: outside, target: '/shared', isReadOnly: false }] as const;
  const services = scripts.map((script) => [[script], { mounts, workdir: '/shared' }] as const);
  return runAll(services, join(scratch.subfolder('shared'), `${count}`)).lines;
}

it("applies the image's settings and their overrides", () => {
  const script = 'echo $A $B $HOME $PWD $(id -u) $(id -g) $(cat /etc/hostname) >/dev/stderr';
  expect(run([script], { user: 'kv', environment: { B: 'own' } }).lines).toEqual([
    'image own /home/kv /app 999 998 kv1',
  ]);
  expect(() => run([], { user: 'typo' })).toThrow(
    'n1 cannot start in the image kv: its /etc/passwd has no user "typo".',
  );
});

it('an entry point can call chown and drop its privileges', () => {
  const drop = 'setpriv --reuid kv --regid kv --init-groups --nnp --inh-caps=-all --bounding-set=-all';
  const server = 'id -u; stat -Lc %u /data; setpriv --reuid 0 id 2>/dev/null || echo denied';
  const script = `id -u; chown -R kv:kv /data/ /old /dev/stdout; exec ${drop} sh -c '${server}'`;
  expect(run([script]).lines).toEqual(['0', '999', '999', 'denied']);
});

it("writes survive a restart except in a tmpfs, and change neither the image nor the user's files", () => {
  const before = readdirSync(root, { recursive: true });
  const { lines, disk } = run(
    [
      'rm -r /old; mkdir /old; for file in /data/seed /new /bound/own /run/pid; do echo second >>$file; done',
      'echo $(cat /data/seed /new /bound/own) /old/* /run/*; test -w /fixed || cat /fixed',
    ],
    {
      mounts: [
        { kind: 'bind', source: outside, target: '/bound', isReadOnly: false },
        { kind: 'bind', source: join(outside, 'own'), target: '/fixed', isReadOnly: true },
        { kind: 'tmpfs', target: '/run' },
      ],
    },
  );
  expect(lines).toEqual(['first second second first second /old/* /run/*', 'first']);
  const files = [join(disk, 'var/kv/seed'), join(root, 'var/kv/seed'), join(outside, 'own')];
  expect(files.map((file) => readFileSync(file, 'utf8'))).toEqual(['first\nsecond\n', 'first\n', 'first\n']);
  expect(readdirSync(root, { recursive: true })).toEqual(before);
});

it('a secret has its mode, and belongs to its reader', () => {
  const mounts = [
    { kind: 'text', text: '', target: '/run/secrets/key', uid: 999, gid: 999, mode: 0o400 },
    { kind: 'text', text: '', target: '/config' },
  ] as const;
  const { lines } = run(['stat -c "%u %a" /run/secrets/key /config'], { mounts, user: 'kv' });
  expect(lines).toEqual(['999 400', '999 444']);
});

it("the image's links do not lead to this machine's files", () => {
  const mounts = [
    { kind: 'volume', name: null, target: '/out/volume' },
    { kind: 'text', text: 'text\n', target: '/data/out/text' },
  ] as const;
  expect(run(['echo >/out/new; cat /out/own /out/text'], { mounts }).lines).toEqual(['127.0.0.1 localhost', 'text']);
  expect(() => run([], { files: { 'out/file': '' } })).toThrow("/data/out/file leads outside the node's volumes");
  expect([readdirSync(outside), readFileSync(join(outside, 'own'), 'utf8')]).toEqual([['own'], 'first\n']);
});

it('files outside the disk have virtual times, inode numbers and listings', () => {
  const script = 'sleep 5; echo >c; : >a; mkdir b; stat -c %Y c; echo $(ls -U); ls -ia . /; stat -c "%d %i %y %z" * /';
  const { lines } = run([script]);
  expect(lines.slice(0, 2)).toEqual(['1735689605', 'a b c']);
  expect(run([script]).lines).toEqual(lines);
});

it('a real modification time is hidden, even if it is a whole second', async () => {
  const file = join(root, 'recent');
  writeFileSync(file, '');
  const second = Math.floor(Date.now() / 1000) + 1;
  await expect.poll(() => Date.now()).toBeGreaterThan(second * 1000 + 50);
  utimesSync(file, second, second);
  expect(run(['stat -c %Y /recent']).lines).toEqual(['1735689600']);
});

it('/proc/1/fd leads to the output, also through a link and after a redirection', () => {
  symlinkSync('/proc/1/fd/2', join(root, 'error.log'));
  const script = 'exec >/dev/null 2>&1; test -w /proc/1/fd/1; echo out >/proc/1/fd/1; echo error >>/error.log';
  expect(run([script]).lines).toEqual(['out', 'error']);
});

it('/proc shows the main process, also as PID 1, without a refused call', () => {
  const script = 'test -r /proc/1/environ; cat /proc/1/cgroup /proc/1/comm; ls /proc/$$/task';
  expect(run([script]).lines).toEqual(['0::/', 'sh', '4200000']);
});

it('a read-only root or volume rejects writes', () => {
  const script = 'for folder in /old /data /fixed /dev/shm; do ! mkdir $folder/new 2>/dev/null || echo $folder; done';
  const mounts = [{ kind: 'volume', name: 'fixed', target: '/fixed', isReadOnly: true }] as const;
  expect(run([script], { isReadOnly: true, mounts }).lines).toEqual(['/data', '/dev/shm']);
});

it('containers that share a folder see the writes of each other, with their virtual times', () => {
  const writer = 'sleep 1; echo second >>own; sleep 1; : >empty; mkdir lock; sleep 1; mv empty lock/moved';
  const reader = 'sleep 5; cat own; stat -c "%n %Y" own lock/moved lock .';
  expect(runSharing(writer, reader)).toEqual([
    'first',
    'second',
    'own 1735689601',
    'lock/moved 1735689602',
    'lock 1735689603',
    '. 1735689603',
  ]);
  expect([readdirSync(outside), readFileSync(join(outside, 'own'), 'utf8')]).toEqual([['own'], 'first\n']);
});

it('file locks and inotify work between containers that share a folder', () => {
  const holder = 'flock own sh -c "sleep 2; echo released"';
  expect(runSharing(holder, 'sleep 1; flock own sh -c "echo acquired"')).toEqual(['released', 'acquired']);
  expect(runSharing('sleep 2; echo new >>own; sleep 1; echo late', 'tail -f own')).toEqual(['first', 'new', 'late']);
});

it('a later run reuses the copy of a large folder, without the changes of the earlier run', () => {
  vi.stubEnv('XDG_CACHE_HOME', scratch.subfolder('cache'));
  onTestFinished(() => void vi.unstubAllEnvs());
  const source = scratch.subfolder('large');
  mkdirSync(join(source, 'modules'));
  for (let index = 0; index < 1000; index++) writeFileSync(join(source, `modules/${index}`), `${index}\n`);
  const mounts = [{ kind: 'bind', source, target: '/app', isReadOnly: false }] as const;
  const runOnce = (script: string) => {
    const { lines, containers } = runAll([[[script], { mounts, workdir: '/app/modules' }]]);
    const [{ root: files, folderHashes }] = containers as [Container];
    const { ino, ctimeMs } = statSync(files.locate('/app/modules/999'));
    files.releaseCopies();
    return { lines, hash: folderHashes.get(source), untouchedFile: [ino, ctimeMs] };
  };
  const show = 'echo $(cat 1 2 3 4 5) $(ls ..) $(stat -c "%i %Y" 1 999)';
  const first = runOnce(`${show}; echo 9 >1; mv 2 3; rm 4 5; mkdir -m 0 5 ../new`);
  expect(first.lines).toEqual([expect.stringMatching(/^1 2 3 4 5 modules /)]);
  expect(runOnce(show)).toEqual(first);
  writeFileSync(join(source, 'modules/1'), '7\n');
  rmSync(join(source, 'modules/2'));
  const edited = runOnce('cat 1; test ! -e 2');
  expect(edited).toEqual({ ...first, lines: ['7'], hash: expect.not.stringMatching(first.hash!) });
});
