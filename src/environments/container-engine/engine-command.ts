/** Runs the command-line programs of an engine: `docker build`, `docker pull` and Compose. */
import { stripVTControlCharacters } from 'node:util';
import { execa } from 'execa';
import { UsageError } from '../../core/errors.ts';
import type { Engine } from './engine.ts';

export interface EngineCommand {
  /** The program and its arguments. */
  readonly words: readonly string[];
  /** The start of the error message, without a period. */
  readonly failure: string;
  /** Absent if the command does not contact an engine. */
  readonly engine?: Engine;
  readonly input?: string;
  readonly onSpawn?: (pid: number) => void;
  readonly signal?: AbortSignal;
}

/** The timeout is generous because a store may be compiled from source. */
const timeoutMs = 3_600_000;
const tailLines = 20;

/** Matches warnings and progress lines, which do not explain a failure. */
const noise =
  /^(?:-*$|time=.* level=warning|WARN\[|--->|Sending build context|Remov\w+ intermediate|DEPRECATED: |Install the buildx|\S+go\/buildx\/$|(?:Image|Service|Container|Volume) \S+ +(?:Build|Creat|Pull)\w+$)/i;

/** Returns the command's standard output. If it fails, rejects with a UsageError that quotes the end of its output. */
export async function runEngineCommand(command: EngineCommand): Promise<string> {
  const { engine, input = '', signal } = command;
  const [program = '', ...args] = command.words;
  const running = execa(program, args, {
    input,
    all: true,
    reject: false,
    timeout: timeoutMs,
    env: engine?.location.isUnknownToDocker === true ? { DOCKER_HOST: engine.location.endpoint } : {},
    ...(signal === undefined ? {} : { cancelSignal: signal }),
  });
  if (running.pid !== undefined) command.onSpawn?.(running.pid);
  const { failed, stdout, all, code, timedOut } = await running;
  if (!failed) return stdout;
  if (engine !== undefined) await removeFailedSteps(engine, all);
  signal?.throwIfAborted();
  if (code === 'ENOENT') throw new UsageError(`${command.failure}: ${program} is not installed.`);
  if (timedOut) throw new UsageError(`${command.failure} within ${timeoutMs / 60_000} minutes.`);
  const lines = stripVTControlCharacters(all)
    .split(/[\r\n]+/)
    .filter((line) => !noise.test(line.trim()));
  const lastStep = lines.findLastIndex((line) => /^(?:Step \d+\/\d+ : | > \[)/.test(line));
  const tail = lines.slice(Math.max(0, lastStep)).slice(-tailLines);
  throw new UsageError([`${command.failure}:`, ...tail].join(tail.length === 1 ? ' ' : '\n    '));
}

/** Removes the containers that the classic builder keeps after a failed step. Compose has no option for that. */
async function removeFailedSteps({ docker }: Engine, output: string): Promise<void> {
  const ids = Array.from(output.matchAll(/^ ---> Running in ([\da-f]{12})$/gm), ([, id = '']) => id);
  await Promise.allSettled(ids.map((id) => docker.getContainer(id).remove({ force: true, v: true })));
}
