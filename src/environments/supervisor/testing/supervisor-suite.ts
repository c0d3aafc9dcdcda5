/** The tests that every build of the supervisor must pass. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { instant } from '../../../core/time.ts';
import type { ProgramEnd } from '../../program-process.ts';
import { SupervisedProcess } from '../supervised-process.ts';
import { buildSupervisor } from '../supervisor-build.ts';
import { Launcher, type RequestEvent, eventKinds } from '../supervisor-channel.ts';

const probeSource = fileURLToPath(new URL('./probe.c', import.meta.url));

interface Settings {
  readonly input?: string;
  readonly random?: number;
  readonly pid?: number;
  readonly cpuLimitMs?: number;
  readonly memoryLimitMib?: number;
  readonly directory?: string;
  readonly isServer?: boolean;
  /** Whether the server has a disk, as clients do not. It must not write to it. */
  readonly hasDisk?: boolean;
  readonly onRefusal?: (call: string) => void;
}

interface Result {
  readonly stdout: string;
  readonly stderr: string;
  readonly end: ProgramEnd | null;
}

export interface Runner {
  /** The path of the compiled `probe.c`. */
  readonly probe: () => string;
  readonly launcher: () => Launcher;
  readonly start: (command: readonly string[], settings?: Settings) => SupervisedProcess;
  /** Runs a command until it ends or waits for input. */
  readonly run: (command: readonly string[], settings?: Settings) => Result;
}

/** Compiles the supervisor with these flags before the tests of the calling file. */
export function useSupervisor(flags: readonly string[]): Runner {
  let folder = '';
  let launcher: Launcher;
  const probe = (): string => join(folder, 'probe');
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'supervisor-test-'));
    launcher = new Launcher(buildSupervisor(flags));
    execFileSync('cc', [probeSource, '-pthread', '-lrt', '-o', probe()]);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const start: Runner['start'] = ([path = '', ...args], settings = {}) => {
    const directory = settings.directory ?? mkdtempSync(join(folder, 'node-'));
    const defaults = { random: 1, pid: 0, cpuLimitMs: 60_000, memoryLimitMib: 2048 };
    const events: RequestEvent[] =
      settings.isServer === true ? [{ kind: eventKinds.network, number: 0, data: '10.0.0.1 n1' }] : [];
    if (settings.hasDisk === true) events.push({ kind: eventKinds.disk, number: 0, data: '0' });
    const { onRefusal = () => {} } = settings;
    return new SupervisedProcess(launcher, { path, args, directory, onRefusal }, { ...defaults, ...settings }, events);
  };
  const run: Runner['run'] = (command, settings = {}) => {
    const program = start(command, settings);
    let output = program.step({ monotonic: instant(0), wall: instant(0) }, settings.input ?? '');
    let { stdout, stderr } = output;
    while (output.next !== null) {
      output = program.step({ monotonic: output.next, wall: output.next }, '');
      stdout += output.stdout;
      stderr += output.stderr;
    }
    program.stop();
    return { stdout, stderr, end: output.end };
  };
  return { probe, launcher: () => launcher, start, run };
}

const exited = (stdout: string, code = 0): Result => ({
  stdout,
  stderr: '',
  end: { kind: 'exit', code, signal: null },
});

export function describeTime({ probe, launcher, start, run }: Runner): void {
  describe('virtual time', () => {
    it('drives sleeps, timeouts and timers', () => {
      expect(run([probe(), 'timers'])).toEqual(
        exited(
          'sleep 100\npoll 200\nselect 300\ncondition 1000\nalarm 2000\nsetitimer 400\ntimer_create 300\ntimerfd 350\n',
        ),
      );
    });

    it('ends a wait on the wall clock when that clock jumps', () => {
      const program = start([probe(), 'wall']);
      expect(program.step({ monotonic: instant(0), wall: instant(-5e9) }, '').next).toBe(3_600_001e6);
      expect(program.step({ monotonic: instant(1e9), wall: instant(4000e9) }, '').stdout).toBe('1735693600\n');
    });

    it('shows in each kind of clock', () => {
      const wall = '1735689601.5';
      const monotonic = '1001.5';
      const cpu = '0.0';
      const readings = [wall, wall, monotonic, cpu, cpu, monotonic, wall, monotonic, monotonic];
      expect(run([probe(), 'clocks'])).toEqual(exited(readings.join(' ')));
    });

    it('drives the cycle counter after a second exec, unless the machine is reported as limited', () => {
      const isVirtual = run(['/usr/bin/env', probe(), 'counter']).stdout === '1005000 ms\n';
      expect(isVirtual).toBe(launcher().limitation?.includes('cycle counter') !== true);
    });

    it('passes while a thread spins, and never shows the same microsecond twice', () => {
      expect(run([probe(), 'spin'])).toEqual(exited('clock 50\nyield 50\npoll 50\nread 50\n'));
    });
  });

  describe('seeds', () => {
    it('determine the schedule of threads and each source of random bytes', () => {
      const [first = [], again, other = []] = [1, 1, 2].map((random) =>
        run([probe(), 'entropy'], { random }).stdout.trim().split('\n'),
      );
      expect(again).toEqual(first);
      expect(first.map((line, index) => line === other[index])).toEqual([false, false, false, false]);
    });

    it("are not bypassed by the processor's randomness, unless the machine is reported as limited", () => {
      const isLimited = launcher().limitation?.includes('random number generator') === true;
      expect(run([probe(), 'randomness']).stdout).toMatch(isLimited ? /^(0|40000000)\n$/ : /^0\n$/);
    });

    it('determine the pid, and the machine looks the same in every run', () => {
      const [first = '', again, other] = [0, 0, 9999].map((pid) => run([probe(), 'machine'], { pid }).stdout);
      expect(first).toMatch(/^4200000\n1 CPU\n/);
      expect([again, other]).toEqual([first, first.replaceAll('4200000', '4209999')]);
    });
  });
}

export function describeProcesses({ probe, run }: Runner): void {
  describe('processes', () => {
    it('fork, spawn, signal, wait and exec from a second thread', () => {
      expect(run([probe(), 'processes'])).toEqual(exited('fork 1048576 7\nspawn 15\nSIGCHLD 1\nexec\n'));
    });

    it.each(['/bin/sh', '/bin/bash'])('run a wrapper script in %s', (shell) => {
      const script = 'read -r x; y=$(dirname "$x"); (sleep 60; echo b) & echo "$y" | tr a c; wait; sh -c "exit 3"';
      expect(run([shell, '-c', script], { input: 'a/b\n' })).toEqual(exited('c\nb\n', 3));
    });

    it.each(['exec cat', 'cat | cat', 'cat 2>&1 >&2 | cat'])('pass more than a pipe holds through %s', (script) => {
      const input = 'é€😀\n'.repeat(30_000);
      const { stdout, end } = run(['/bin/sh', '-c', script], { input });
      expect({ isEqual: stdout === input, end }).toEqual({ isEqual: true, end: null });
    });

    it('handle their own SIGSEGV, but not that of a trapped instruction', () => {
      expect(run([probe(), 'fault'])).toEqual(exited('', 11));
    });
  });

  describe('the end of a program', () => {
    it('names the signal, after the last output', () => {
      expect(run(['/bin/sh', '-c', 'echo last >&2; kill -ABRT $$'])).toEqual({
        stdout: '',
        stderr: 'last\n',
        end: { kind: 'exit', code: null, signal: 'SIGABRT' },
      });
    });

    it.each([
      ['ENOENT', `${probeSource}.missing`],
      ['EACCES', probeSource],
    ])('names the error %s of exec', (code, path) => {
      expect(run([path]).end).toEqual({ kind: 'exec', code });
    });

    it.each([
      [
        'compute',
        'its thread "probe" used 0.1 s of CPU time without waiting or reading a clock, last in compute of probe',
      ],
      ['never_wait', 'it never waits: it has used 0.2 s of CPU time without a pause, as an endless loop would'],
      ['network', 'it uses a network socket'],
      ['server', 'it uses the system call listen, which the supervisor does not emulate'],
      ['many_processes', 'it runs more than 128 processes at once'],
    ])('is unsupported in the scenario %s', (scenario, reason) => {
      const spins = ['compute', 'never_wait'].includes(scenario) || undefined;
      expect(run([probe(), scenario], { cpuLimitMs: 100 }).end).toEqual({ kind: 'unsupported', reason, spins });
    });

    it.each(['poll_clock', 'sleep_zero', 'poll_input', 'ignore_abort'])(
      'is stopped if it keeps polling, as in %s',
      (scenario) => {
        const reason = 'its thread "probe" polled for 1 s of virtual time without waiting';
        expect(run([probe(), scenario]).end).toEqual({ kind: 'unsupported', reason, spins: true });
      },
    );

    it('may poll during its start, and for a small part of the time', () => {
      expect(run([probe(), 'poll_rarely'])).toEqual(exited('started\n'));
    });

    it('may read the clock often between its waits', () => {
      expect(run([probe(), 'work_in_bursts'])).toEqual(exited('started\n'));
    });

    it('is unsupported beyond the memory limit, even if it waits', () => {
      const { end } = run([probe(), 'grow'], { memoryLimitMib: 16 });

      expect(end).toEqual({ kind: 'unsupported', reason: 'it uses more than 16 MiB of memory' });
    });
  });
}
