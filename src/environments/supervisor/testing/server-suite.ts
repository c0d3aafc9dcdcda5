/** The tests of what the supervisor provides to servers apart from sockets and the disk. */
import { execFileSync } from 'node:child_process';
import { chownSync, copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { needs } from '../../testing/needs.ts';
import { whyNoServers } from './facilities.ts';
import type { Runner } from './supervisor-suite.ts';

const probeSource = fileURLToPath(new URL('./server-probe.c', import.meta.url));

/** The output of each scenario, with times in seconds. */
const scenarios = {
  cpu_time: ['after sleeping 0 at 2', 'after spinning 1 at 2'],
  signals: ['ready 1 at 1', 'bytes 128 at 1', 'signal 23 at 1', 'ready 0 at 2', 'status 7 at 3'],
  locks: ['owner 1 at 1', 'flock 0 at 2', 'fcntl 0 at 3'],
  shared_memory: ['segment 0 at 0', 'semaphore 0 at 1'],
  notifications: ['new 0 at 1'],
};

export function describeServers(runner: Runner): void {
  const folder = (): string => dirname(runner.probe());
  const probe = (): string => join(folder(), 'server-probe');
  const run: Runner['run'] = (command, settings) => runner.run(command, { ...settings, isServer: true });

  describe('a server', needs(whyNoServers), () => {
    beforeAll(() => void execFileSync('cc', [probeSource, '-pthread', '-o', probe()]));

    // Each scenario runs twice, so that the second run would expose anything that the first has left on the machine.
    it.each(Object.entries(scenarios))('waits on virtual time in the scenario %s', (scenario, lines) => {
      const outputs = [1, 2].map((random) => run([probe(), scenario], { random }).stdout.trim().split('\n'));
      expect(outputs).toEqual([lines, lines]);
    });

    it("reads the machine's /tmp, and keeps its own files there only for its next incarnation", ({ skip }) => {
      skip(readFileSync('/proc/mounts', 'utf8').includes(' /tmp/'), 'a mount below /tmp prevents the overlay');
      const shared = mkdtempSync('/tmp/supervisor-test-');
      onTestFinished(() => rmSync(shared, { recursive: true }));
      writeFileSync(join(shared, 'installed'), 'a\n');
      const command = ['/bin/sh', '-c', 'cat "$0/installed" >>"$0.own"; cat "$0.own"', shared];
      const one = mkdtempSync(join(folder(), 'node-'));
      const other = mkdtempSync(join(folder(), 'node-'));

      const outputs = [one, one, other].map((directory) => run(command, { directory }).stdout);

      expect([outputs, existsSync(`${shared}.own`)]).toEqual([['a\n', 'a\na\n', 'a\n'], false]);
    });

    it(
      "reads but cannot change another user's private files, if root starts it",
      needs(process.getuid?.() === 0 ? null : "Only root can change a folder's owner."),
      () => {
        const home = mkdtempSync(join(folder(), 'home-'));
        writeFileSync(join(home, 'secret'), 'a\n', { mode: 0o600 });
        for (const path of [home, join(home, 'secret')]) chownSync(path, 1000, 1000);
        // The server must keep its access after capset, and in a program that has file capabilities.
        copyFileSync('/bin/cat', join(home, 'cat'));
        const capability = "bytes.fromhex('01000002' + '00040000' + '00' * 12)";
        const setCapability = `import os; os.setxattr('cat', 'security.capability', ${capability})`;
        execFileSync('python3', ['-c', setCapability], { cwd: home });
        const script = `cd "$0"; id -u; id -g; stat -c %u:%g secret; ./cat secret; setpriv --inh-caps=-all cat secret
          /usr/bin/test -r secret && echo readable; rm -f secret 2>/dev/null || echo kept`;
        expect(run(['/bin/sh', '-c', script, home]).stdout).toBe('1000\n1000\n1001000:1001000\na\na\nreadable\nkept\n');
      },
    );

    it('has its refused calls reported, except for the probes of runtimes', () => {
      const refusals = (...command: readonly string[]): readonly string[] => {
        const calls: string[] = [];
        run(command, { onRefusal: (call) => void calls.push(call) });
        return calls;
      };
      expect([refusals(probe(), 'probes'), refusals(probe(), 'refusals')]).toEqual([
        [],
        ['a UDP broadcast or multicast', 'SCM_CREDENTIALS', 'splice', 'SCM_CREDENTIALS', 'pwritev2 with flags'],
      ]);
    });

    it('sees only its own processes in /proc, under their virtual ids', () => {
      const script = `sleep 9 & sleep 1; echo /proc/[0-9]* /proc/$!/task/*; cut -d' ' -f1-5,14,22,24 /proc/$!/task/$!/stat
        cat /proc/$!/statm /proc/1/cgroup; grep PPid /proc/$!/status; xargs -0 </proc/$!/cmdline; readlink /proc/$!/fd/1
        test /proc/$!/exe -ef /bin/sleep && test ! -e /proc/${process.pid} && stat -c %Y /proc/$!
        find /proc/$!/task -maxdepth 2 -name statm -type f; exec readlink /proc/self`;
      expect(run(['/bin/sh', '-c', script], { hasDisk: true }).stdout.split('\n')).toEqual([
        '/proc/4200000 /proc/4200001 /proc/4200001/task/4200001',
        '4200001 (sleep) S 4200000 4200000 0 100000 16384',
        '16384 16384 0 0 0 0 0',
        '0::/',
        'PPid:\t4200000',
        'sleep 9',
        'pipe:[1]',
        '1735689600',
        '/proc/4200001/task/4200001/statm',
        '4200000',
        '',
      ]);
    });

    it('reads the same memory map in every run', () => {
      const [first, again] = [1, 2].map(() => run(['/bin/grep', '-o', ' ..:.*vdso .*', '/proc/self/maps']).stdout);
      expect([first, again]).toEqual([expect.stringMatching(/^ f0:00 \d+ \/memfd:vdso \(deleted\)\n$/), first]);
    });

    it('is preempted in a busy-wait loop at a repeatable point, but not in a computation', () => {
      const [first, again] = [1, 2].map(() => run([probe(), 'spinning'], { hasDisk: true, cpuLimitMs: 5000 }).stdout);
      expect(first).toMatch(/^released after computing 0\n(?:phase \d+\n){3}released after spinning 1\n$/);
      expect(again).toBe(first);
    });

    it('is stopped if it never waits for the processes that it forks', () => {
      const reason = 'more than 1000 of its child processes have exited without being reaped';
      expect(run([probe(), 'zombies']).end).toEqual({ kind: 'unsupported', reason });
    });
  });
}
