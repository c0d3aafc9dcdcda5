/** Support for tests that send signals to a run on local processes. */
import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { execa } from 'execa';
import { expect } from 'vitest';
import { type CommandResult, type TempProject, program } from './temp-project.ts';

export interface Processes {
  readonly harness: number;
  readonly nodes: readonly number[];
  readonly janitors: readonly number[];
}

/** Lists the children of the harness process. Uses `ps` for portability. */
function listProcesses(harness: number): Processes {
  const children = execFileSync('ps', ['-A', '-o', 'ppid=,pid=,args='], { encoding: 'utf8' })
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter(([parent]) => Number(parent) === harness)
    .map(([, pid, ...words]) => ({ pid: Number(pid), isNode: words.join(' ').includes('node-bundle') }));
  const selectPids = (isNode: boolean): readonly number[] =>
    children.filter((child) => child.isNode === isNode).map(({ pid }) => pid);
  return { harness, nodes: selectPids(true), janitors: selectPids(false) };
}

export const isAlive = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};

/** Returns the history that the latest run has written so far. */
export function readHistory(project: TempProject): string {
  try {
    return readFileSync(project.path('store/latest/history.jsonl'), 'utf8');
  } catch {
    return '';
  }
}

export const hasServed = (project: TempProject): boolean =>
  (readHistory(project).match(/"type":"ok"/g)?.length ?? 0) > 20;

interface SignaledResult extends CommandResult {
  /** The processes and temporary files that the run left behind. */
  readonly left: readonly (number | string)[];
}

/** Runs Raft on three local processes until `when` returns true, and then calls `act`. */
export async function runAndSignal(
  project: TempProject,
  when: (processes: Processes) => boolean,
  act: (processes: Processes) => unknown,
  seconds = 100,
): Promise<SignaledResult> {
  const words = `test --system raft --env local --node-count 3 --time-limit ${seconds} --seed 1`.split(' ');
  const env = { NO_COLOR: '1', TMPDIR: project.folder };
  // Give the harness its own process group, as a shell does.
  const running = execa(process.execPath, [program, ...words], {
    cwd: project.folder,
    reject: false,
    env,
    detached: true,
    cleanup: true,
  });
  let processes = listProcesses(running.pid as number);
  await expect.poll(() => when((processes = listProcesses(processes.harness)))).toBe(true);
  await act(processes);
  const { exitCode, stdout, stderr } = await running;
  const left = [
    ...[...processes.nodes, ...processes.janitors].filter(isAlive),
    ...readdirSync(project.folder).filter((name) => name.startsWith('harness-run')),
  ];
  return { code: exitCode ?? -1, out: stdout, err: stderr, left };
}
