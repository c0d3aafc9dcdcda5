import { spawn, spawnSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import { describe, expect, it } from 'vitest';
import { firstOutput } from '../testing/first-output.ts';
import { instant } from '../../core/time.ts';
import { needs } from '../testing/needs.ts';
import { whyNoSupervisor } from './testing/facilities.ts';
import { describeNetwork } from './testing/network-suite.ts';
import { describeServers } from './testing/server-suite.ts';
import { describeProcesses, describeTime, useSupervisor } from './testing/supervisor-suite.ts';

/** Counts the live processes whose command line is `sleep SECONDS`. */
const countSleepers = (seconds: string): number =>
  readdirSync('/proc').filter((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8') === `sleep\0${seconds}\0`;
    } catch {
      return false;
    }
  }).length;

describe('the supervisor with sanitizers', needs(whyNoSupervisor), () => {
  const runner = useSupervisor(['-O0', '-Werror', '-fsanitize=address,undefined', '-fno-sanitize-recover=all']);
  const { probe, start, run } = runner;
  describeTime(runner);
  describeProcesses(runner);
  describeServers(runner);
  describeNetwork(runner);

  it('stops an endless writer', () => {
    expect(run(['/usr/bin/yes']).end).toEqual({ kind: 'flood' });
  });

  it('stops a program that leaves too much input unread', () => {
    const program = start(['/bin/sleep', '100']);
    const steps = [65 * 2 ** 20, 1].map((length) =>
      program.step({ monotonic: instant(0), wall: instant(0) }, 'a'.repeat(length)),
    );
    expect(steps.map(({ end }) => end)).toEqual([null, { kind: 'unread' }]);
  });

  it('names a call that blocks in the kernel', () => {
    const flock = process.arch === 'x64' ? 73 : 32;
    expect(run([probe(), 'deadlock']).end).toEqual({
      kind: 'unsupported',
      reason: `its thread "probe" blocks in system call ${flock}, which the supervisor does not emulate`,
    });
  });

  it('repeats a Node program with timers, a thread pool and random numbers', () => {
    const script = `setTimeout(() => require('crypto').randomBytes(4, (_, bytes) =>
      console.log(Date.now(), process.hrtime.bigint(), Math.random(), bytes, process.memoryUsage())), 60000)`;
    const [first, again, other] = [1, 1, 2].map((random) => run([process.execPath, '-e', script], { random }));
    expect(first?.stdout).toMatch(/^17356896600\d\d /);
    expect(again).toEqual(first);
    expect(other).not.toEqual(first);
  });

  it('leaves no process or descriptor behind after stop', () => {
    const seconds = `1${process.pid}`;
    const descriptors = readdirSync('/proc/self/fd').length;
    const program = start(['/bin/sh', '-c', `setsid sleep ${seconds} & sleep ${seconds}`]);
    program.step({ monotonic: instant(0), wall: instant(0) }, '');
    expect(countSleepers(seconds)).toBe(2);
    program.stop();
    program.stop();
    expect([countSleepers(seconds), readdirSync('/proc/self/fd').length]).toEqual([0, descriptors]);
  });
});

describe('a supervised program', needs(whyNoSupervisor), () => {
  const compiled = pathToFileURL('dist/src/environments/supervisor/supervised-process.js');
  const script = (seconds: string): string => `import('${compiled.href}').then(({ startSupervised }) => {
    const launch = { path: '/bin/sh', args: ['-c', 'sleep ${seconds}'], directory: '/usr' };
    startSupervised(launch, { random: 1, pid: 0 }).step({ monotonic: 0, wall: 0 }, '');
    console.log('started');
    setInterval(() => {}, 1000);
  })`;

  it('does not inherit a descriptor that was open when harness started', () => {
    const check = `import('${compiled.href}').then(({ startSupervised }) => {
      const launch = { path: '/bin/bash', args: ['-c', '{ : <&200; } 2>/dev/null && echo open || echo closed'], directory: '/usr' };
      const program = startSupervised(launch, { random: 1, pid: 0 });
      process.stdout.write(program.step({ monotonic: 0, wall: 0 }, '').stdout);
    })`;
    const { stdout } = spawnSync('bash', ['-c', 'exec "$@" 200</dev/null', 'bash', process.execPath, '-e', check]);
    expect(String(stdout)).toBe('closed\n');
  });

  it('ends when its worker thread is terminated', async () => {
    const seconds = `2${process.pid}`;
    const worker = new Worker(script(seconds), { eval: true, stdout: true });
    await firstOutput(worker.stdout);
    expect(countSleepers(seconds)).toBe(1);
    await worker.terminate();
    await expect.poll(() => countSleepers(seconds)).toBe(0);
  });

  it('ends when harness is killed', async () => {
    const seconds = `3${process.pid}`;
    const harness = spawn(process.execPath, ['-e', script(seconds)]);
    await firstOutput(harness.stdout);
    expect(countSleepers(seconds)).toBe(1);
    harness.kill('SIGKILL');
    await expect.poll(() => countSleepers(seconds)).toBe(0);
  });
});
