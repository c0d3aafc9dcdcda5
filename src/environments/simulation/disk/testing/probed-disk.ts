/** Runs `disk-probe.c` under the supervisor, on a tracked disk. */
import { execFileSync } from 'node:child_process';
import { lstatSync, mkdtempSync, readFileSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll } from 'vitest';
import { seeded } from '../../../../core/random.ts';
import { nanoseconds } from '../../../../core/time.ts';
import type { ProgramEnd } from '../../../program-process.ts';
import { type Supervisor, supervise } from '../../../supervisor/supervised-process.ts';
import { type RequestEvent, eventKinds, standardStreams } from '../../../supervisor/supervisor-channel.ts';
import { Timeline } from '../../runtime/timeline.ts';
import type { NodePowerLoss, PowerLossStyle } from '../power-loss.ts';
import { ServerDisk } from '../server-disk.ts';

export class ProbedDisk {
  readonly timeline: Timeline = new Timeline();
  readonly disk: ServerDisk;
  end: ProgramEnd | null = null;
  readonly #probe: string;
  readonly #folder: string;
  #supervisor: Supervisor | null = null;
  #output = '';

  constructor(probe: string, folder: string, seed: number | string, fileSystem?: 'posix') {
    this.#probe = probe;
    this.#folder = folder;
    const send = (event: RequestEvent): void => this.#send(event);
    const random = seeded(seed);
    const timeline = this.timeline;
    this.disk = new ServerDisk({ node: 'n1', folder, timeline, random, send, fileSystem, onActivity: () => {} });
  }

  /** Executes a comma-separated list of operations. Returns the result of each, or its negated errno if it failed. */
  run(script: string): readonly number[] {
    return this.#converse(this.#probe, script.replaceAll(',', '\n')).split('\n').slice(0, -1).map(Number);
  }

  /** Runs a shell script instead of the probe, and returns its output. */
  runShell(script: string): string {
    return this.#converse('/bin/sh', script);
  }

  #converse(path: string, input: string): string {
    const launch = { path, args: [], directory: this.#folder };
    this.#supervisor ??= supervise(launch, { random: 1, pid: 0 }, this.disk.attach());
    this.#output = '';
    this.#send({ kind: eventKinds.data, number: standardStreams.stdin, data: `${input}\n` });
    while (this.timeline.advance());
    return this.#output;
  }

  kill(): void {
    if (this.#supervisor !== null) this.disk.detach(this.#supervisor);
    this.#supervisor = null;
  }

  losePower(style: PowerLossStyle = 'random'): NodePowerLoss {
    this.kill();
    return this.disk.losePower(style);
  }

  /** Returns the contents of the folder by path. Zero bytes are shown as dots. */
  files(): { readonly [path: string]: string } {
    const read = (path: string): string => {
      const status = lstatSync(path);
      if (status.isSymbolicLink()) return `-> ${readlinkSync(path)}`;
      return status.isDirectory() ? '/' : readFileSync(path, 'latin1').replaceAll('\0', '.');
    };
    const paths = readdirSync(this.#folder, { recursive: true, encoding: 'utf8' }).toSorted();
    return Object.fromEntries(paths.map((path) => [path, read(join(this.#folder, path))]));
  }

  inode(path: string): bigint {
    return lstatSync(join(this.#folder, path), { bigint: true }).ino;
  }

  #send(event: RequestEvent): void {
    this.timeline.after(nanoseconds(0), () => this.#step([event]));
  }

  #step(input: readonly RequestEvent[]): void {
    if (this.#supervisor === null) return;
    const now = this.timeline.now();
    const { events, next, end } = this.#supervisor.step({ monotonic: now, wall: now }, input, this.disk.answerer);
    this.end = end;
    for (const event of events) {
      if (event.kind === eventKinds.disk) this.disk.handle(event);
      else if (event.kind === eventKinds.data) this.#output += event.bytes.toString();
    }
    if (next !== null) this.timeline.after(nanoseconds(next - now), () => this.#step([]));
  }
}

/** Compiles the probe before the tests of the calling file. Returns a function that creates an empty disk. */
export function useProbedDisks(): (seed: number | string, fileSystem?: 'posix') => ProbedDisk {
  let root = '';
  const disks: ProbedDisk[] = [];
  beforeAll(() => {
    root = mkdtempSync(join(tmpdir(), 'disk-test-'));
    execFileSync('cc', [fileURLToPath(new URL('./disk-probe.c', import.meta.url)), '-o', join(root, 'probe')]);
  });
  afterEach(() => {
    for (const disk of disks.splice(0)) disk.kill();
  });
  afterAll(() => rmSync(root, { recursive: true }));
  return (seed, fileSystem) => {
    const disk = new ProbedDisk(join(root, 'probe'), mkdtempSync(join(root, 'node-')), seed, fileSystem);
    disks.push(disk);
    return disk;
  };
}
