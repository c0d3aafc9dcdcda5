/**
 * Measures the CPU time of supervised programs. They are not descendants of harness, so `process.cpuUsage` omits them.
 */
import { readdirSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { readProcStat } from '../os/proc-stat.ts';
import { launcherPid } from './supervised-process.ts';

/** Positions in the result of `readProcStat`. */
const field = { parent: 1, userTime: 11, systemTime: 12, childrenUserTime: 13, childrenSystemTime: 14 } as const;
const ticksPerSecond = 100;
const pollMs = 5;
const maxPolls = 1000;

/** Returns the sum of `ownCpuSeconds` and `supervisedCpuSeconds`. */
export const totalCpuSeconds = async (): Promise<number> => (await supervisedCpuSeconds()) + ownCpuSeconds();

/** Returns the CPU seconds of the supervisors and programs that this thread has run and stopped. Call it between runs. */
export async function supervisedCpuSeconds(): Promise<number> {
  const launcher = launcherPid();
  if (launcher === null) return 0;
  // Wait until the launcher has reaped its supervisors, because their CPU time is added to the launcher's only then. A
  // supervisor is reaped shortly after it closes its channel.
  const isChild = (name: string): boolean =>
    /^\d+$/.test(name) && readProcStat(name)?.[field.parent] === String(launcher);
  for (let poll = 0; poll < maxPolls && readdirSync('/proc').some(isChild); poll++) await setTimeout(pollMs);
  return childrenCpuSeconds(String(launcher));
}

/** Returns the CPU seconds of this process, and of its children that have ended. */
export const cpuSecondsWithChildren = (): number => ownCpuSeconds() + childrenCpuSeconds('self');

/**
 * Returns the CPU seconds of all other running processes. Inside harness's sandbox, those are only the store's
 * processes.
 */
export function othersCpuSeconds(): number {
  const others = readdirSync('/proc').filter((name) => /^\d+$/.test(name) && Number(name) !== process.pid);
  const ticks = others.map(readProcStat).flatMap((stat) => stat?.slice(field.userTime, field.systemTime + 1) ?? []);
  return ticks.reduce((sum, one) => sum + Number(one), 0) / ticksPerSecond;
}

function childrenCpuSeconds(pid: string): number {
  const stat = readProcStat(pid) ?? [];
  const ticks = Number(stat[field.childrenUserTime] ?? 0) + Number(stat[field.childrenSystemTime] ?? 0);
  return ticks / ticksPerSecond;
}

/** Returns the CPU seconds of all threads of this process. */
export function ownCpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}
