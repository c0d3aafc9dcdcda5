/** The explanations of simulated servers that die, hang or do not repeat. */
import { copyFileSync, existsSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { doctor, projectWith, replaceText } from './simulated-stores.ts';
import { TempProject } from './temp-project.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

async function projectThatRuns(code: string): Promise<TempProject> {
  const project = await projectWith('Python');
  replaceText(project, 'store.py', '\nrecover()', `\n${code}\nrecover()`);
  return project;
}

const flags = ['--system', 'mystore', '--node-count', '1', '--env', 'sim', '--seed', '1'];
const hasLog = (project: TempProject, folder = ''): boolean =>
  existsSync(resolve(project.path('.'), folder, 'nodes/n1/node.log'));
const findFolder = (text: string): string | undefined => /The logs and files are in (.*)/.exec(text)?.[1];

it.each(['doctor', 'test', 'explore'])('%s explains a crash at startup, and keeps the logs', async (command) => {
  using project = await projectThatRuns(`import ctypes
libc = ctypes.CDLL(None)
libc.syscall(425, 0, 0); libc.syscall(449); libc.open(b"/proc/vmstat", 0); libc.open(b"/etc/kv.conf", 0)
print("\\x1b[31mpanic: boom\\x1b[0m" + "\\nframe" * 9000, flush=True); os.abort()`);
  const { err } = await project.inProcess(command, ...flags);
  expect(err).toMatch(/SIGABRT: panic: boom\n.*io_uring_setup.* 449 .*\/proc\/vmstat.*\/etc\/kv.conf.*--env local/s);
  expect(hasLog(project, findFolder(err))).toBe(true);
});

// A search of the workload `commands` measures no timeout first, so the start fails in the thread of a seed.
it("a seed's failed start suggests a command that begins with the name of the program", async () => {
  using project = new TempProject();
  copyFileSync(new URL('../../examples/commands/lists.mjs', import.meta.url), project.path('lists.mjs'));
  writeFileSync(project.path('server.mjs'), 'process.exit(3);');
  const { err } = await project.harness('explore', '--system', './lists.mjs', '--seed', '1', '--env', 'sim');
  expect(err).toMatch(/fails there too: \S*harness test --system .* --env local/);
});

it('a server that hangs at startup is shown with its wait, and the definition is not blamed', async () => {
  using project = await projectThatRuns('os.read(os.pipe()[0], 1)');
  const { err } = await project.inProcess('test', ...flags);
  expect(err).toContain('read on a pipe');
  expect(err).not.toContain('Check');
});

// The marker is in the node's own folder, because /tmp is shared with the machine while anything is mounted below it.
const hangsAfterRestart = `if os.path.exists("started"): os.read(0, 1)
for path, flags in ("started", os.O_CREAT), (".", os.O_RDONLY): os.fsync(os.open(path, flags))`;

it('doctor names the wait of a server that hangs after a restart, and keeps the logs', async () => {
  using project = await projectThatRuns(hangsAfterRestart);
  const { out } = await project.inProcess('doctor', ...flags);
  expect(out).toContain('read on standard input');
  expect(hasLog(project, findFolder(out) ?? /saved +(.*)/.exec(out)?.[1])).toBe(true);
});

it('explore reports such a hang as a stall, with the wait of the server', async () => {
  using project = await projectThatRuns(hangsAfterRestart);
  const { code, out } = await project.inProcess(
    'explore',
    '--nemesis',
    'kill',
    '--seeds',
    '1',
    '--no-shrink',
    ...flags,
  );
  expect([code, out]).toEqual([1, expect.stringMatching(/stalled[^]*read on standard input/)]);
});

it('doctor quotes the bytes of a write that differs, and keeps both runs', async () => {
  // The kernel numbers the inodes of pipes across the whole machine.
  using project = await projectThatRuns(`with open("id", "w") as f: f.write("-" * 999 + "id=%d" % os.fstat(1).st_ino)`);
  const { reason, run } = await doctor(project);
  expect(reason).toMatch(/first differ after "-+id=\d*":\n {2}first run: {2}\d+\n {2}second run: \d+$/);
  expect(run?.folders.map((folder) => hasLog(project, folder))).toEqual([true, true]);
});
