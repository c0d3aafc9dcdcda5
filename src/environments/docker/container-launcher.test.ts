import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import type Docker from 'dockerode';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Incarnation } from '../real/real-node.ts';
import { ContainerLauncher } from './container-launcher.ts';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'launcher-'))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const refused = (statusCode: number, message: string): Error =>
  Object.assign(new Error(`(HTTP code ${statusCode}) ${message}`), { statusCode });

interface Behaviour {
  readonly start?: () => Promise<void>;
  readonly pause?: () => Promise<void>;
  readonly kill?: () => Promise<void>;
  readonly wait?: (options: { readonly abortSignal: AbortSignal }) => Promise<{ readonly StatusCode: number }>;
  readonly state?: () => object;
  readonly isStanding?: boolean;
  readonly closed?: AbortSignal;
}

/** A container of an engine that does what the test says. */
function begin({
  state,
  isStanding = true,
  closed = new AbortController().signal,
  ...behaviour
}: Behaviour): Incarnation {
  const container = {
    start: async () => undefined,
    wait: () => new Promise(() => {}),
    inspect: async () => ({ State: { Running: false, Paused: false, OOMKilled: false, ...state?.() } }),
    ...behaviour,
  };
  // It has said all that it will ever say.
  const dial = (_: object, answer: (error: null, stream: unknown) => void): void =>
    answer(null, new PassThrough().resume().end());
  const modem = { dial, demuxStream: () => undefined };
  return new ContainerLauncher({
    docker: { modem } as unknown as Docker,
    folder,
    container: () => container as unknown as Docker.Container,
    prepare: async () => '',
    isStanding: async () => isStanding,
    isOurs: true,
    memory: null,
    closed,
  }).launch(1);
}

const fails = (error: Error) => (): Promise<never> => Promise.reject(error);
const exits = (StatusCode: number) => async () => ({ StatusCode });

describe('the exit of a container', () => {
  it('is a failure of the environment if it could not be started, for any reason', async () => {
    expect(await begin({ start: fails(refused(500, 'cannot join the network.')) }).exited).toMatchInlineSnapshot(`
      {
        "code": null,
        "how": "could not be started: (HTTP code 500) cannot join the network",
        "isEnvironmentFailure": true,
      }
    `);
  });

  it('is an interruption when it could not be started since its network holder or itself was taken away', async () => {
    const start = fails(refused(404, 'no such container'));
    const gone = {
      code: null,
      how: 'could not be started: (HTTP code 404) no such container',
      isEnvironmentFailure: true,
    };
    expect(await begin({ start, isStanding: false }).exited).toEqual({ ...gone, isInterruption: true });
    const state = (): never => {
      throw refused(404, 'no such container');
    };
    expect(await begin({ start, state }).exited).toEqual({ ...gone, isInterruption: true });
  });

  it('is awaited when the engine says that it runs already', async () => {
    expect(await begin({ start: fails(refused(304, 'container already started')), wait: exits(3) }).exited).toEqual({
      code: 3,
      how: 'exited with code 3',
    });
  });

  it('is trouble of the environment when nobody can say how it was', async () => {
    expect(await begin({ wait: fails(new Error('socket hang up')) }).exited).toMatchInlineSnapshot(`
      {
        "code": null,
        "how": "was lost sight of: socket hang up",
        "isEnvironmentFailure": true,
      }
    `);
  });

  it('is trouble of the environment when what it stood on is gone, but for a throw in a step', async () => {
    expect(await begin({ wait: exits(137), isStanding: false }).exited).toMatchInlineSnapshot(`
      {
        "code": 137,
        "how": "exited with code 137 when its container, its network holder or the engine was gone",
        "isEnvironmentFailure": true,
      }
    `);
    expect(await begin({ wait: exits(70), isStanding: false }).exited).toEqual({
      code: 70,
      how: 'exited with code 70',
    });
  });

  it('that harness itself has caused is reported immediately, without asking the engine for the reason', async () => {
    let kill = (): void => undefined;
    const killed = new Promise<{ readonly StatusCode: number }>((resolve) => {
      kill = () => resolve({ StatusCode: 137 });
    });
    const life = begin({ wait: () => killed, kill: async () => kill() });
    life.kill();
    expect(await life.exited).toEqual({ code: 137, how: 'exited with code 137' });
  });

  it('is no longer awaited after its cluster is closed, even if the engine hangs', async () => {
    const closed = new AbortController();
    const wait: Behaviour['wait'] = ({ abortSignal }) =>
      new Promise((_, reject) => abortSignal.addEventListener('abort', () => reject(new Error('enough'))));
    const life = begin({ wait, closed: closed.signal });
    setTimeout(() => closed.abort());
    expect(await life.exited).toMatchObject({ how: 'was lost sight of: enough' });
  });
});

describe('a pause', () => {
  it('is asked for again when the kernel could not freeze the container', async () => {
    let asked = 0;
    const pause = async (): Promise<void> => {
      if (++asked < 3) throw refused(500, 'unable to freeze');
    };
    const life = begin({ pause, state: () => ({ Running: true, Paused: asked >= 3 }) });
    expect(await life.stop(2_000)).toMatchInlineSnapshot(`"is frozen (its container is paused)"`);
    expect(asked).toBe(3);
  });

  it('that the engine refuses to the last is refused with its words', async () => {
    const pause = fails(refused(500, 'unable to freeze'));
    const life = begin({ pause, state: () => ({ Running: true }) });
    await expect(life.stop(50)).rejects.toThrow('unable to freeze');
  });
});
