import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { UsageError } from '../../core/errors.ts';
import { nodeNames } from '../../core/ids.ts';
import { instant, seconds } from '../../core/time.ts';
import type { Incarnation, NodeState } from './real-node.ts';
import { type StopPolicy, defaultStop } from '../faults.ts';
import type { Exit } from './exit.ts';
import { RealNode } from './real-node.ts';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'real-node-'))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const died: Exit = { code: 137, how: 'died of SIGKILL' };

/** An incarnation that exits only when the test makes it exit. */
class ManualIncarnation implements Incarnation {
  readonly killed: string = 'is gone';
  readonly started: Promise<unknown>;
  readonly exited: Promise<Exit>;
  exit: (exit: Exit) => void = () => {};
  kills = 0;
  isOver = false;
  isPaused = false;

  constructor(launched: Promise<unknown>) {
    this.started = launched;
    this.exited = new Promise((resolve) => {
      this.exit = (exit) => {
        this.isOver = true;
        resolve(exit);
      };
    });
  }

  kill(): void {
    this.kills++;
  }

  terminate(): StopPolicy {
    this.exit({ code: 0, how: 'exited with code 0' });
    return defaultStop;
  }

  isGone(): boolean {
    return this.isOver;
  }

  observe(): NodeState {
    if (this.isOver) return 'down';
    return this.isPaused ? 'stopped' : 'running';
  }

  async stop(): Promise<null> {
    return null;
  }

  async resume(): Promise<null> {
    return null;
  }
}

function setUp(
  launched: Promise<unknown> = Promise.resolve(),
  more: { store?: string; stopsGracefully?: () => boolean } = {},
) {
  const incarnations: ManualIncarnation[] = [];
  const exits: Exit[] = [];
  const texts: string[] = [];
  const state: { wanted: NodeState; answers: boolean; error: Error; checks: number } = {
    wanted: 'running',
    answers: true,
    error: new Error('silent'),
    checks: 0,
  };
  const launch = (): ManualIncarnation => {
    const incarnation = new ManualIncarnation(launched);
    incarnations.push(incarnation);
    return incarnation;
  };
  const node = new RealNode({
    name: nodeNames(1)[0] as ReturnType<typeof nodeNames>[number],
    launcher: { absence: 'is not there', launch: launch },
    folder,
    now: () => instant(1_500_000_000),
    wanted: () => state.wanted,
    responds: async () => {
      state.checks++;
      if (!state.answers) throw state.error;
      return true;
    },
    onExit: (exit, text) => {
      exits.push(exit);
      texts.push(text);
    },
    timeoutsMs: { start: 300, change: 60 },
    ...more,
  });
  const become = (wanted: NodeState): Promise<string> => {
    state.wanted = wanted;
    return node.settle();
  };
  return { node, incarnations, exits, texts, become, state };
}

it('does not retry after a usage error', async () => {
  const { become, state } = setUp();
  state.answers = false;
  state.error = new UsageError('The client has no functions.');
  await expect(become('running')).rejects.toBe(state.error);
  expect(state.checks).toBe(1);
});

it('kills a node that outlasts its grace period', async () => {
  const { become, incarnations } = setUp(undefined, { stopsGracefully: () => true });
  await become('running');
  const [stubborn] = incarnations as [ManualIncarnation];
  stubborn.terminate = () => ({ signal: 'SIGINT', gracePeriod: seconds(0.01) });
  stubborn.kill = () => stubborn.exit({ code: null, how: 'was killed' });
  expect(await become('down')).toBe('was killed with SIGKILL, because it still ran 0.01 s after SIGINT');
});

it('does not report the exit after SIGTERM', async () => {
  const { become, exits } = setUp(undefined, { stopsGracefully: () => true });
  await become('running');
  expect([await become('down'), exits]).toEqual(['exited after SIGTERM', []]);
});

describe('a node that is slow to die', () => {
  it('is not restarted until the old incarnation is gone, whose late exit is not reported', async () => {
    const { node, incarnations, exits, become } = setUp();
    expect(await become('running')).toBe('started (incarnation 1) and responding');
    await expect(become('down')).rejects.toThrow('n1 still exists 60 ms after SIGKILL');
    expect(await node.observe()).toBe('running');
    const started = become('running');
    expect(incarnations).toHaveLength(1);
    incarnations[0]?.exit(died);
    expect(await started).toBe('started (incarnation 2) and responding');
    expect(exits).toEqual([]);
    expect(node.isAlive).toBe(true);
  });

  it('is killed again, and fails to start as long as the old incarnation exists', async () => {
    const { incarnations, exits, become } = setUp();
    await become('running');
    await expect(become('down')).rejects.toThrow('n1 still exists 60 ms after SIGKILL');
    await expect(become('running')).rejects.toThrow('n1 still exists 300 ms after SIGKILL');
    expect(incarnations).toHaveLength(1);
    expect(incarnations[0]?.kills).toBe(3);
    incarnations[0]?.exit(died);
    expect(await become('down')).toBe('is gone');
    expect(await become('down')).toBe('is not there');
    expect(exits).toEqual([]);
    expect(readFileSync(join(folder, 'node.log'), 'utf8')).toContain('n1 was killed');
  });
});

describe('a node that starts and stays silent', () => {
  it('is killed, fails to start, and can be started again', async () => {
    const { incarnations, exits, become, state } = setUp();
    state.answers = false;
    const started = become('running');
    await expect.poll(() => incarnations[0]?.kills, { interval: 5 }).toBe(1);
    incarnations[0]?.exit(died);
    await expect(started).rejects.toThrow(
      /^n1 did not start: it did not respond within 0\.3 s \(silent\)\.\nIts log ends with\n/,
    );
    state.answers = true;
    expect(await become('running')).toBe('started (incarnation 2) and responding');
    expect(exits).toEqual([]);
  });
});

describe('a node that is paused externally before it has responded', () => {
  it('is reported as interrupted rather than as a finding', async () => {
    const { incarnations, exits, become, state } = setUp();
    state.answers = false;
    const started = become('running');
    await expect.poll(() => incarnations.length, { interval: 5 }).toBe(1);
    const [incarnation] = incarnations as [ManualIncarnation];
    incarnation.isPaused = true;
    await expect.poll(() => incarnation.kills, { interval: 5 }).toBe(1);
    incarnation.exit(died);
    await expect(started).rejects.toThrow(/^n1 did not start: it did not respond within/);
    const how = 'was paused by something other than harness';
    expect(exits).toEqual([{ code: null, how, isEnvironmentFailure: true, isInterruption: true }]);
  });
});

describe('a node whose program is slow to launch', () => {
  it('is not checked until it has launched, and then gets the full timeout', async () => {
    let begin = (): void => {};
    const { state, become } = setUp(new Promise<void>((resolve) => (begin = resolve)));
    const started = become('running');
    // Longer than the start timeout.
    await new Promise((resolve) => setTimeout(resolve, 400));
    expect(state.checks).toBe(0);
    begin();
    expect(await started).toBe('started (incarnation 1) and responding');
    expect(state.checks).toBe(1);
  });

  it('is reported immediately if it exits before launching', async () => {
    const { incarnations, state, become } = setUp(new Promise(() => {}));
    const started = become('running');
    await expect.poll(() => incarnations, { interval: 5 }).toHaveLength(1);
    incarnations[0]?.exit(died);
    await expect(started).rejects.toThrow(/^n1 did not start: it died of SIGKILL\./);
    expect(state.checks).toBe(0);
  });
});

describe('a node that exits unexpectedly', () => {
  it('is reported with all details of its exit', async () => {
    const { incarnations, exits, become } = setUp();
    await become('running');
    const failure: Exit = { code: null, how: 'was lost sight of', isEnvironmentFailure: true };
    incarnations[0]?.exit(failure);
    await expect.poll(() => exits).toEqual([failure]);
  });

  it('is reported with its error in the first line, because most reports show only that line', async () => {
    const { incarnations, texts, become } = setUp();
    await become('running');
    writeFileSync(join(folder, 'node.log'), 'ready\nError: boom at commit\n    at store.mjs:19:9\n');
    incarnations[0]?.exit({ code: 1, how: 'exited with code 1' });
    await expect
      .poll(() => texts)
      .toEqual([
        'n1 exited with code 1: Error: boom at commit (store.mjs:19)\n' +
          'Its log ends with\n    ready\n    Error: boom at commit\n        at store.mjs:19:9',
      ]);
  });
});

it('logs each role change of a service, and silence only if no fault explains it', async () => {
  const { node, become, state } = setUp(undefined, { store: 'mykv' });
  await become('running');

  for (const role of ['node', 'follower', 'follower', 'leader']) node.logRole({ role });
  state.wanted = 'stopped';
  node.logRole(null);
  state.wanted = 'running';
  node.logRole({ role: 'leader' });
  node.logRole(null);

  expect(readFileSync(join(folder, 'node.log'), 'utf8').match(/\[.*/g)).toEqual([
    '[up]',
    '[follower]',
    '[leader, leads]',
    '[up]',
  ]);
});
