import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import type Docker from 'dockerode';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { interruption, type Exit } from '../real/exit.ts';
import type { Incarnation } from '../real/real-node.ts';
import { ContainerLauncher, classifyExit, stopPolicyOf } from './container-launcher.ts';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'launcher-'))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const refused = (statusCode: number, message: string): Error =>
  Object.assign(new Error(`(HTTP code ${statusCode}) ${message}`), { statusCode });

interface Behavior {
  readonly start?: () => Promise<void>;
  readonly pause?: () => Promise<void>;
  readonly kill?: () => Promise<void>;
  readonly wait?: (options: { readonly abortSignal: AbortSignal }) => Promise<{ readonly StatusCode: number }>;
  readonly state?: () => object;
  readonly isSidecarRunning?: boolean;
  readonly closed?: AbortSignal;
}

/** Launches a container on a mock engine. */
function launch({
  state,
  isSidecarRunning = true,
  closed = new AbortController().signal,
  ...behavior
}: Behavior): Incarnation {
  const container = {
    start: async () => undefined,
    wait: () => new Promise(() => {}),
    inspect: async () => ({ State: { Running: false, Paused: false, OOMKilled: false, ...state?.() } }),
    ...behavior,
  };
  // The container's output has already ended.
  const dial = (_: object, answer: (error: null, stream: unknown) => void): void =>
    answer(null, new PassThrough().resume().end());
  const modem = { dial, demuxStream: () => undefined };
  return new ContainerLauncher({
    docker: { modem } as unknown as Docker,
    folder,
    container: () => container as unknown as Docker.Container,
    prepare: async () => '',
    isSidecarRunning: async () => isSidecarRunning,
    isBuiltIn: true,
    memory: null,
    closed,
  }).launch(1);
}

const fails = (error: Error) => (): Promise<never> => Promise.reject(error);
const exits = (StatusCode: number) => async () => ({ StatusCode });

describe('a launched container', () => {
  it('reports an environment failure if it cannot start, for any reason', async () => {
    expect(await launch({ start: fails(refused(500, 'cannot join the network.')) }).exited).toMatchInlineSnapshot(`
      {
        "code": null,
        "how": "could not be started: (HTTP code 500) cannot join the network",
        "isEnvironmentFailure": true,
        "launchError": "(HTTP code 500) cannot join the network",
      }
    `);
  });

  it('reports an interruption if it cannot start because it or its network sidecar was removed', async () => {
    const start = fails(refused(404, 'no such container'));
    const gone = {
      code: null,
      how: 'could not be started: (HTTP code 404) no such container',
      launchError: '(HTTP code 404) no such container',
      isEnvironmentFailure: true,
    };
    expect(await launch({ start, isSidecarRunning: false }).exited).toEqual({ ...gone, isInterruption: true });
    const state = (): never => {
      throw refused(404, 'no such container');
    };
    expect(await launch({ start, state }).exited).toEqual({ ...gone, isInterruption: true });
  });

  it('is monitored as usual if the engine reports that it is already running', async () => {
    expect(await launch({ start: fails(refused(304, 'container already started')), wait: exits(3) }).exited).toEqual({
      code: 3,
      how: 'exited with code 3',
    });
  });

  it('reports an environment failure if the connection to the engine breaks', async () => {
    expect(await launch({ wait: fails(new Error('socket hang up')) }).exited).toMatchInlineSnapshot(`
      {
        "code": null,
        "how": "could no longer be monitored: socket hang up",
        "isEnvironmentFailure": true,
      }
    `);
  });

  it('reports an environment failure if its sidecar is gone, unless a step threw', async () => {
    expect(await launch({ wait: exits(137), isSidecarRunning: false }).exited).toMatchInlineSnapshot(`
      {
        "code": 137,
        "how": "exited with code 137 and its container, its network sidecar or the engine is gone",
        "isEnvironmentFailure": true,
      }
    `);
    expect(await launch({ wait: exits(70), isSidecarRunning: false }).exited).toEqual({
      code: 70,
      how: 'exited with code 70',
    });
  });

  it('reports a kill by harness immediately, without querying the engine for the cause', async () => {
    let kill = (): void => undefined;
    const killed = new Promise<{ readonly StatusCode: number }>((resolve) => {
      kill = () => resolve({ StatusCode: 137 });
    });
    const incarnation = launch({ wait: () => killed, kill: async () => kill() });
    incarnation.kill();
    expect(await incarnation.exited).toEqual({ code: 137, how: 'exited with code 137' });
  });

  it('is no longer monitored after its cluster is closed, even if the engine hangs', async () => {
    const closed = new AbortController();
    const wait: Behavior['wait'] = ({ abortSignal }) =>
      new Promise((_, reject) => abortSignal.addEventListener('abort', () => reject(new Error('enough'))));
    const incarnation = launch({ wait, closed: closed.signal });
    setTimeout(() => closed.abort());
    expect(await incarnation.exited).toMatchObject({ how: 'could no longer be monitored: enough' });
  });
});

describe('a pause', () => {
  it('is retried if the kernel could not freeze the container', async () => {
    let asked = 0;
    const pause = async (): Promise<void> => {
      if (++asked < 3) throw refused(500, 'unable to freeze');
    };
    const incarnation = launch({ pause, state: () => ({ Running: true, Paused: asked >= 3 }) });
    expect(await incarnation.stop(2_000)).toMatchInlineSnapshot(`"is frozen (its container is paused)"`);
    expect(asked).toBe(3);
  });

  it("rejects with the engine's error if every attempt fails", async () => {
    const pause = fails(refused(500, 'unable to freeze'));
    const incarnation = launch({ pause, state: () => ({ Running: true }) });
    await expect(incarnation.stop(50)).rejects.toThrow('unable to freeze');
  });
});

interface Ending {
  /** Signals that were sent through the engine, by number. */
  readonly sent?: readonly number[];
  /** Returns the container's state. It is polled. */
  readonly state?: () => object;
  readonly memory?: number;
  readonly isSidecarRunning?: boolean;
  readonly isBuiltIn?: boolean;
}

/** Classifies the exit of a container on a mock engine. */
function exit(
  code: number,
  { sent = [], state, memory, isSidecarRunning = true, isBuiltIn = true }: Ending = {},
): Promise<Exit> {
  const StartedAt = '2026-01-01T00:00:00.5Z';
  const FinishedAt = '2026-01-01T00:00:09Z';
  const container = {
    id: 'c1',
    inspect: async () => ({ State: { StartedAt, FinishedAt, OOMKilled: false, ...state?.() } }),
  };
  const getEvents = async (asked: object): Promise<Readable> => {
    const seconds = Date.parse(StartedAt) / 1_000;
    expect(asked).toEqual({
      since: seconds,
      until: seconds + 9.5,
      filters: { container: ['c1'], event: ['kill'] },
    });
    return Readable.from(sent.map((signal) => `{"Actor":{"Attributes":{"signal":"${signal}"}}}\n`));
  };
  return classifyExit(code, {
    docker: { getEvents } as unknown as Docker,
    container: container as unknown as Docker.Container,
    isSidecarRunning: async () => isSidecarRunning,
    isBuiltIn,
    memory: memory ?? null,
  });
}

// These tests run concurrently, because each waits a second for the engine to record a cause.
describe.concurrent('the exit of a container', () => {
  it.for<[code: number, ending: Ending, how: string]>([
    [0, {}, 'exited with code 0'],
    [1, { isBuiltIn: false }, 'exited with code 1'],
    [139, {}, 'crashed with SIGSEGV'],
    [134, { sent: [1] }, 'crashed with SIGABRT'],
    [70, { sent: [15], isSidecarRunning: false }, 'exited with code 70'],
  ])(
    'with code %i counts against the system if the signal was not external or a step threw',
    async ([code, ending, how]) => {
      expect(await exit(code, ending)).toEqual({ code, how, signal: /with (SIG\w+)/.exec(how)?.[1] });
    },
  );

  it.for<[code: number, ending: Ending, how: string]>([
    [0, { sent: [15] }, 'exited with code 0 after an external SIGTERM sent through the engine'],
    [70, { sent: [15], isBuiltIn: false }, 'exited with code 70 after an external SIGTERM sent through the engine'],
    [139, { sent: [15, 11] }, 'exited with code 139 after an external SIGSEGV sent through the engine'],
    [143, {}, 'was killed by SIGTERM, which harness did not send'],
  ])('with code %i is an interruption if the signal was external', async ([code, ending, how]) => {
    expect(await exit(code, ending)).toMatchObject({ code, how, ...interruption });
  });

  it('with code 0 is an environment failure for a service, which exits cleanly only on request', async () => {
    const how = 'exited with code 0, probably because it was stopped externally';
    expect(await exit(0, { isBuiltIn: false })).toEqual({ code: 0, how, isEnvironmentFailure: true });
  });

  it('reports the exceeded memory limit, even if the engine records the out-of-memory kill late', async () => {
    let looks = 0;
    const state = (): object => ({ OOMKilled: ++looks > 5 });
    expect(await exit(137, { state, memory: 128 * 2 ** 20 })).toEqual({
      code: 137,
      how: 'was killed because it used more memory than --node-memory allows (128 MiB)',
      isExplained: true,
    });
  });

  it('is an environment failure if it ran out of memory without having a limit', async () => {
    const how = 'was killed because its host ran out of memory';
    const state = (): object => ({ OOMKilled: true });
    expect(await exit(137, { state })).toEqual({ code: 137, how, isEnvironmentFailure: true });
  });
});

it.for([
  [{ StopTimeout: null }, 'SIGTERM', 10],
  [{ StopSignal: '2', StopTimeout: 3 }, 'SIGINT', 3],
  [{ StopSignal: 'SIGQUIT', StopTimeout: 60 }, 'SIGQUIT', 15],
] as const)('stops a container with the settings %j', ([config, signal, grace]) => {
  expect(stopPolicyOf(config)).toEqual({ signal, gracePeriod: grace * 1e9 });
});
