import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { interruption, type Exit } from '../real/exit.ts';
import { exitOf } from './container-exit.ts';
import type Docker from 'dockerode';

interface Ending {
  /** Signals that were sent through the engine, by number. */
  readonly sent?: readonly number[];
  /** Answers the question how the container is; asked again and again. */
  readonly state?: () => object;
  readonly memory?: number;
  readonly isStanding?: boolean;
  readonly isOurs?: boolean;
}

/** The exit of a container, as reported by an engine that the test controls. */
function exit(
  code: number,
  { sent = [], state, memory, isStanding = true, isOurs = true }: Ending = {},
): Promise<Exit> {
  const [StartedAt, FinishedAt] = ['2026-01-01T00:00:00.5Z', '2026-01-01T00:00:09Z'];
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
  return exitOf(code, {
    docker: { getEvents } as unknown as Docker,
    container: container as unknown as Docker.Container,
    isStanding: async () => isStanding,
    isOurs,
    memory: memory ?? null,
  });
}

// Each of them takes the second in which an engine may still learn why.
describe.concurrent('the exit of a container', () => {
  it.for<[code: number, ending: Ending, how: string]>([
    [0, {}, 'exited with code 0'],
    [1, { isOurs: false }, 'exited with code 1'],
    [139, {}, 'crashed with SIGSEGV'],
    [134, { sent: [1] }, 'crashed with SIGABRT'],
    [70, { sent: [15], isStanding: false }, 'exited with code 70'],
  ])(
    'with code %i is its own doing when nobody sent it that signal, and a throw always',
    async ([code, ending, how]) => {
      expect(await exit(code, ending)).toEqual({ code, how });
    },
  );

  it.for<[code: number, ending: Ending, how: string]>([
    [0, { sent: [15] }, 'exited with code 0 after somebody had sent it SIGTERM through the engine'],
    [70, { sent: [15], isOurs: false }, 'exited with code 70 after somebody had sent it SIGTERM through the engine'],
    [139, { sent: [15, 11] }, 'exited with code 139 after somebody had sent it SIGSEGV through the engine'],
    [143, {}, 'was killed by SIGTERM, which harness did not send'],
  ])('with code %i is trouble when somebody asked for it', async ([code, ending, how]) => {
    expect(await exit(code, ending)).toEqual({ code, how, ...interruption });
  });

  it('with code 0 is trouble where a service ended so well that somebody must have asked for it', async () => {
    const how = 'exited with code 0, as a program does that is asked to stop';
    expect(await exit(0, { isOurs: false })).toEqual({ code: 0, how, isEnvironmentFailure: true });
  });

  it('for want of memory names the limit that it broke, although the engine learns of it later', async () => {
    let looks = 0;
    const state = (): object => ({ OOMKilled: ++looks > 5 });
    expect(await exit(137, { state, memory: 128 * 2 ** 20 })).toEqual({
      code: 137,
      how: 'was killed because it used more memory than --node-memory allows (128 MiB)',
      isExplained: true,
    });
  });

  it('for want of memory is trouble where it had no limit', async () => {
    const how = 'was killed because the memory of its machine was used up';
    const state = (): object => ({ OOMKilled: true });
    expect(await exit(137, { state })).toEqual({ code: 137, how, isEnvironmentFailure: true });
  });
});
