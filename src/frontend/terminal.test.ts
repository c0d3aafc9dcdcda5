import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Interruption } from '../core/errors.ts';
import { interruptible, wantsColor } from './terminal.ts';

let now = 0;
let notes: string[] = [];
beforeEach(() => {
  notes = [];
  now = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => now);
  vi.spyOn(process, 'exit').mockImplementation((code) => {
    throw new Error(`exit ${code}`);
  });
});
afterEach(() => void vi.restoreAllMocks());

/** Sends each signal after its delay in milliseconds, and returns the abort reason. */
const sendSignals = (...signals: readonly (readonly [signal: NodeJS.Signals, wait: number])[]): Promise<unknown> =>
  interruptible(
    { note: (text) => void notes.push(text) },
    async (abort) => {
      for (const [signal, wait] of signals) {
        now += wait;
        process.emit(signal, signal);
      }
      return abort.aborted ? String(abort.reason) : null;
    },
    'Stopping.',
  );

describe('an interruptible command', () => {
  it('stops at the first signal, and names it unless it was Ctrl-C', async () => {
    expect(await sendSignals()).toBeNull();
    expect(await sendSignals(['SIGINT', 0])).toMatch(/^AbortError/);
    expect(await sendSignals(['SIGTERM', 0])).toMatchInlineSnapshot(`"Interruption: The harness received SIGTERM."`);
    expect(notes).toMatchInlineSnapshot(`
      [
        "Stopping. Interrupt again to exit immediately.",
        "The harness received SIGTERM. Stopping. Interrupt again to exit immediately.",
      ]
    `);
  });

  it('treats signals in quick succession as one, because timeout, npx and a closing terminal repeat theirs', async () => {
    await sendSignals(['SIGTERM', 0], ['SIGTERM', 20], ['SIGHUP', 3_000]);
    expect(notes).toHaveLength(1);
  });

  it('counts as interrupted, not failed, if it rejects because of the signal', async () => {
    const giveUp = (why: (abort: AbortSignal) => unknown): Promise<never> =>
      interruptible({ note: () => undefined }, async (abort) => {
        process.emit('SIGTERM', 'SIGTERM');
        throw why(abort);
      });
    await expect(giveUp(({ reason }) => reason)).rejects.toThrow(Interruption);
    await expect(giveUp(() => new DOMException('aborted', 'AbortError'))).rejects.toThrow(Interruption);
    await expect(giveUp(() => new Error('a bug'))).rejects.toThrow('a bug');
  });

  it('exits immediately at the second signal', async () => {
    await expect(sendSignals(['SIGINT', 0], ['SIGINT', 3_000])).rejects.toThrow('exit 130');
    expect(notes.at(-1)).toMatchInlineSnapshot(
      `"Exiting immediately. Any remaining nodes are cleaned up in the background."`,
    );
  });
});

describe('colors', () => {
  const cases: readonly (readonly [variables: NodeJS.ProcessEnv, terminal: boolean, elsewhere: boolean])[] = [
    [{}, true, false],
    [{ NO_COLOR: '1' }, false, false],
    [{ NO_COLOR: '0' }, false, false],
    [{ NODE_DISABLE_COLORS: '1' }, false, false],
    [{ TERM: 'dumb' }, false, false],
    [{ FORCE_COLOR: '1' }, true, true],
    [{ FORCE_COLOR: '' }, true, false],
    [{ FORCE_COLOR: '0' }, false, false],
    [{ FORCE_COLOR: 'false' }, false, false],
    [{ FORCE_COLOR: '1', NO_COLOR: '1' }, true, true],
    [{ FORCE_COLOR: '0', NO_COLOR: '' }, false, false],
  ];
  it.each(cases)('with %j, on a terminal: %s, elsewhere: %s', (variables, terminal, elsewhere) => {
    const all = { TERM: 'xterm', ...variables };
    expect([wantsColor(all, true), wantsColor(all, false)]).toEqual([terminal, elsewhere]);
  });
});
