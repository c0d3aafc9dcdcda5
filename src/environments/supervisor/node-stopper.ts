/** Stops a node of a simulation at a time, or at the next execution of a line after it, and saves its core file. */
import { copyFileSync, mkdirSync, readFileSync, readlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { formatTime } from '../../core/time-format.ts';
import { type Instant, instant } from '../../core/time.ts';
import type { ClusterDebugger, DebuggedTimeline } from '../environment.ts';
import type { DebugControl, ProgramDebugger } from '../program-process.ts';
import { type CodeLocation, type SourceLine, findLine, readLoadOffset, writeCore } from './gdb.ts';

export interface StopRequest {
  /** The first of these nodes to reach `line` is stopped. Without a line, there is one node. */
  readonly nodes: readonly NodeId[];
  readonly at: Instant;
  readonly line: SourceLine | undefined;
  /** If set, no node is stopped. The run ends after this time, and `lastHit` says when the line was last reached. */
  readonly watchUntil?: Instant;
  /** Files below a folder of this name count only if no other file matches `line`. */
  readonly generatedFolder: string;
  /** Receives the core file and a copy of the executable, which the next build would otherwise replace. */
  readonly folder: string;
}

export interface StoppedNode {
  readonly node: NodeId;
  readonly at: Instant;
  readonly line: SourceLine | undefined;
  /** The name of the process. */
  readonly process: string;
  readonly core: string;
  readonly executable: string;
}

const interpreter =
  /^(?:python|pypy|node|bun|deno|java|ruby|perl|php|lua|beam|dotnet|bb|(?:ba|da|z)?sh)(?:js|\.smp|[\d.]*)$/;

const explainInterpreter = (node: NodeId, name: string): string =>
  `${node} runs in ${name}, whose core file would not show your variables. Print them to standard error instead, and replay the run.`;

export class NodeStopper implements ClusterDebugger {
  readonly #request: StopRequest;
  readonly #onDone: () => void;
  /** The latest incarnation of each node. */
  readonly #controls = new Map<NodeId, DebugControl>();
  /** By the path of the executable. */
  readonly #locations = new Map<string, readonly CodeLocation[]>();
  #timeline!: DebuggedTimeline;
  #lastHit: Pick<StoppedNode, 'node' | 'at'> | undefined;
  #isDue = false;
  /** The reason why an executable lacks the line. It matters only if no executable has the line. */
  #miss: { readonly text: string; readonly isInterpreter: boolean } | undefined;
  #line: SourceLine | undefined;
  #result: { readonly stopped: StoppedNode } | { readonly error: unknown } | undefined;

  /** `onDone` must abandon the run. */
  constructor(request: StopRequest, onDone: () => void) {
    this.#request = request;
    this.#onDone = onDone;
  }

  start(timeline: DebuggedTimeline): void {
    const { at, line, watchUntil } = this.#request;
    this.#timeline = timeline;
    if (watchUntil !== undefined) timeline.place(instant(watchUntil + 1), 0, this.#onDone);
    // Programs take their first step before the first event.
    if (at === 0 && line !== undefined) this.#isDue = true;
    else
      timeline.place(at, 0, () => {
        this.#isDue = true;
        for (const control of this.#controls.values()) control(line === undefined ? 'stop' : 'break');
      });
  }

  forNode(node: NodeId): ProgramDebugger | undefined {
    const { nodes, line } = this.#request;
    if (!nodes.includes(node)) return undefined;
    return {
      attach: (control) => {
        this.#controls.set(node, control);
        if (this.#isDue && line !== undefined) control('break');
        else if (this.#isDue)
          this.#finish({ error: this.#explainDown(`starts at ${formatTime(this.#timeline.now())}`) });
      },
      findBreakpoint: (pid, index) =>
        this.#guard(() => {
          const location = line && this.#locate(node, pid, line)[index];
          return location === undefined ? 0 : location.address + readLoadOffset(pid);
        }) ?? 0,
      shouldStop: () => {
        if (this.#request.watchUntil === undefined) return true;
        this.#lastHit = { node, at: this.#timeline.now() };
        this.#timeline.place(instant(this.#lastHit.at + 1), 0, () => this.#controls.get(node)?.('break'));
        return false;
      },
      onStopped: (pid, thread) => this.#guard(() => this.#finish({ stopped: this.#save(node, pid, thread) })),
    };
  }

  /** Call this after the run. Throws a UsageError that names the cause if no node was stopped. */
  result(): StoppedNode {
    if (this.#result !== undefined && 'stopped' in this.#result) return this.#result.stopped;
    const advice = 'Add --last for its last execution before that, or choose another node.';
    throw this.#explainFailure(`after ${formatTime(this.#request.at)}. ${advice}`);
  }

  /** Like `result`, for a request with `watchUntil`. */
  lastHit(): Pick<StoppedNode, 'node' | 'at'> {
    if (this.#result === undefined && this.#lastHit !== undefined) return this.#lastHit;
    throw this.#explainFailure(`by ${formatTime(this.#timeline.now())}. Choose a later step or another node.`);
  }

  #explainFailure(period: string): unknown {
    const { nodes, line } = this.#request;
    if (this.#result !== undefined && 'error' in this.#result) return this.#result.error;
    if (!this.#isDue)
      return new UsageError(`The run ends at ${formatTime(this.#timeline.now())}. Choose an earlier time.`);
    if (line === undefined || this.#locations.size === 0) return this.#explainDown('does not start again');
    if (this.#line === undefined) return new UsageError(this.#miss?.text);
    return new UsageError(`${nodes.join(', ')} did not reach ${line.file}:${this.#line.line} ${period}`);
  }

  #explainDown(later: string): UsageError {
    const { nodes, at } = this.#request;
    return new UsageError(
      `${nodes[0]} is down at ${formatTime(at)}, and ${later}. Choose another time or node, or stop in its next start with --break.`,
    );
  }

  #locate(node: NodeId, pid: number, line: SourceLine): readonly CodeLocation[] {
    const path = readlinkSync(`/proc/${pid}/exe`);
    const known = this.#locations.get(path);
    if (known !== undefined) return known;
    const name = basename(path);
    const found = interpreter.test(name) ? 'interpreter' : findLine(`/proc/${pid}/exe`, line);
    const all = typeof found === 'string' ? [] : found;
    const own = all.filter(({ file }) => !file.includes(`/${this.#request.generatedFolder}/`));
    const locations = [...new Map((own.length > 0 ? own : all).map((one) => [one.address, one])).values()];
    const files = new Set(locations.map(({ file }) => file));
    if (files.size > 1)
      throw new UsageError(`${line.file} matches ${[...files].join(' and ')}. Give --break more of the path.`);
    const isInterpreter = found === 'interpreter';
    if (typeof found === 'string' && (!isInterpreter || this.#miss?.isInterpreter !== false)) {
      const text = {
        interpreter: explainInterpreter(node, name),
        'no-symbols': `The executable of ${node} has no debug symbols, which --break needs. Build it with -g, or in Go without -ldflags="-s -w".`,
        'no-file': `The executable of ${node} has no code from a file ${line.file}. Check the name; shared libraries are not searched.`,
        'no-line': `${line.file} has no code at or after line ${line.line}. Check the number, and that the executable is up to date.`,
      }[found];
      this.#miss = { text, isInterpreter };
    }
    this.#line ??= locations[0];
    this.#locations.set(path, locations);
    return locations;
  }

  #save(node: NodeId, pid: number, thread: number): StoppedNode {
    const { folder } = this.#request;
    const name = basename(readlinkSync(`/proc/${pid}/exe`));
    if (interpreter.test(name)) throw new UsageError(explainInterpreter(node, name));
    const core = join(folder, `${node}.core`);
    const executable = join(folder, 'executable');
    mkdirSync(folder, { recursive: true });
    copyFileSync(`/proc/${pid}/exe`, executable);
    writeCore(pid, thread, core);
    const process = readFileSync(`/proc/${pid}/comm`, 'utf8').trim();
    return { node, at: this.#timeline.now(), line: this.#line, process, core, executable };
  }

  /** Keeps errors out of the supervisor's step, where they would count as a crash of the node. */
  #guard<Value>(task: () => Value): Value | undefined {
    try {
      return this.#result === undefined ? task() : undefined;
    } catch (error) {
      this.#finish({ error });
      return undefined;
    }
  }

  #finish(result: { readonly stopped: StoppedNode } | { readonly error: unknown }): void {
    this.#result ??= result;
    this.#onDone();
  }
}
