import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { UsageError } from '../../core/errors.ts';
import { nodeNames } from '../../core/ids.ts';
import { instant } from '../../core/time.ts';
import type { Incarnation, NodeState } from './real-node.ts';
import type { Exit } from './exit.ts';
import { RealNode } from './real-node.ts';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'real-node-'))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const died: Exit = { code: 137, how: 'died of SIGKILL' };

/** A life that ends only when the test ends it. */
class StubbornLife implements Incarnation {
  readonly killed: string = 'is gone';
  readonly started: Promise<unknown>;
  readonly exited: Promise<Exit>;
  exit: (exit: Exit) => void = () => {};
  asked = 0;
  isOver = false;
  isPaused = false;

  constructor(begun: Promise<unknown>) {
    this.started = begun;
    this.exited = new Promise((resolve) => {
      this.exit = (exit) => {
        this.isOver = true;
        resolve(exit);
      };
    });
  }

  kill(): void {
    this.asked++;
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

function stage(begun: Promise<unknown> = Promise.resolve(), more: { service?: string } = {}) {
  const lives: StubbornLife[] = [];
  const exits: Exit[] = [];
  const texts: string[] = [];
  const state: { wanted: NodeState; answers: boolean; error: Error; questions: number } = {
    wanted: 'running',
    answers: true,
    error: new Error('silent'),
    questions: 0,
  };
  const begin = (): StubbornLife => {
    const life = new StubbornLife(begun);
    lives.push(life);
    return life;
  };
  const node = new RealNode({
    name: nodeNames(1)[0] as ReturnType<typeof nodeNames>[number],
    launcher: { absence: 'is not there', launch: begin },
    folder,
    now: () => instant(1_500_000_000),
    wanted: () => state.wanted,
    answers: async () => {
      state.questions++;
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
  return { node, lives, exits, texts, become, state };
}

it('is not asked again when the user has to correct something', async () => {
  const { become, state } = stage();
  state.answers = false;
  state.error = new UsageError('The client has no functions.');
  await expect(become('running')).rejects.toBe(state.error);
  expect(state.questions).toBe(1);
});

describe('a node that is slow to die', () => {
  it('is not started beside its former life, and its late end is nobody else’s', async () => {
    const { node, lives, exits, become } = stage();
    expect(await become('running')).toBe('runs (life 1) and answers');
    await expect(become('down')).rejects.toThrow('n1 is still there 60 ms after SIGKILL');
    expect(await node.observe()).toBe('running');
    const started = become('running');
    expect(lives).toHaveLength(1);
    lives[0]?.exit(died);
    expect(await started).toBe('runs (life 2) and answers');
    expect(exits).toEqual([]);
    expect(node.isAlive).toBe(true);
  });

  it('is asked again, and stays down with the reason as long as it does not go', async () => {
    const { lives, exits, become } = stage();
    await become('running');
    await expect(become('down')).rejects.toThrow('n1 is still there 60 ms after SIGKILL');
    await expect(become('running')).rejects.toThrow('n1 is still there 300 ms after SIGKILL');
    expect(lives).toHaveLength(1);
    expect(lives[0]?.asked).toBe(3);
    lives[0]?.exit(died);
    expect(await become('down')).toBe('is gone');
    expect(await become('down')).toBe('is not there');
    expect(exits).toEqual([]);
    expect(readFileSync(join(folder, 'node.log'), 'utf8')).toContain('n1 was killed');
  });
});

describe('a node that starts and stays silent', () => {
  it('is taken down and refused with just that, and has another chance', async () => {
    const { lives, exits, become, state } = stage();
    state.answers = false;
    const started = become('running');
    await expect.poll(() => lives[0]?.asked, { interval: 5 }).toBe(1);
    lives[0]?.exit(died);
    await expect(started).rejects.toThrow(
      /^n1 did not start: it did not answer within 0\.3 s \(silent\)\.\nIts log ends with\n/,
    );
    state.answers = true;
    expect(await become('running')).toBe('runs (life 2) and answers');
    expect(exits).toEqual([]);
  });
});

describe('a node that somebody pauses before it has answered', () => {
  it('is reported as interrupted, since its silence is not its own fault', async () => {
    const { lives, exits, become, state } = stage();
    state.answers = false;
    const started = become('running');
    await expect.poll(() => lives.length, { interval: 5 }).toBe(1);
    const [life] = lives as [StubbornLife];
    life.isPaused = true;
    await expect.poll(() => life.asked, { interval: 5 }).toBe(1);
    life.exit(died);
    await expect(started).rejects.toThrow(/^n1 did not start: it did not answer within/);
    const how = 'was paused by somebody else, and not by harness';
    expect(exits).toEqual([{ code: null, how, isEnvironmentFailure: true, isInterruption: true }]);
  });
});

describe('a node whose program takes long to run', () => {
  it('is asked nothing before, and has all of its time afterwards', async () => {
    let begin = (): void => {};
    const { state, become } = stage(new Promise<void>((resolve) => (begin = resolve)));
    const started = become('running');
    // Longer than the timeout of an answer.
    await new Promise((resolve) => setTimeout(resolve, 400));
    expect(state.questions).toBe(0);
    begin();
    expect(await started).toBe('runs (life 1) and answers');
    expect(state.questions).toBe(1);
  });

  it('is reported immediately if it exits before', async () => {
    const { lives, state, become } = stage(new Promise(() => {}));
    const started = become('running');
    await expect.poll(() => lives, { interval: 5 }).toHaveLength(1);
    lives[0]?.exit(died);
    await expect(started).rejects.toThrow(/^n1 did not start: it died of SIGKILL\./);
    expect(state.questions).toBe(0);
  });
});

describe('a node that exits unexpectedly', () => {
  it('is reported with everything that is known about its exit', async () => {
    const { lives, exits, become } = stage();
    await become('running');
    const trouble: Exit = { code: null, how: 'was lost sight of', isEnvironmentFailure: true };
    lives[0]?.exit(trouble);
    await expect.poll(() => exits).toEqual([trouble]);
  });

  it('is reported with its error in the first line, because most reports have room for no other', async () => {
    const { lives, texts, become } = stage();
    await become('running');
    writeFileSync(join(folder, 'node.log'), 'ready\nError: boom at commit\n    at store.mjs:19:9\n');
    lives[0]?.exit({ code: 1, how: 'exited with code 1' });
    await expect
      .poll(() => texts)
      .toEqual([
        'n1 exited with code 1: Error: boom at commit\n' +
          'Its log ends with\n    ready\n    Error: boom at commit\n        at store.mjs:19:9',
      ]);
  });
});

it('logs each change of the role of a service, and silence only if no fault explains it', async () => {
  const { node, become, state } = stage(undefined, { service: 'mykv' });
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
