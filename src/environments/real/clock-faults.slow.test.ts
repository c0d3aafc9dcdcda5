import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import type { NodeId } from '../../core/ids.ts';
import { milliseconds } from '../../core/time.ts';
import type { ClockSkew, Fault, FaultId } from '../faults.ts';
import { ClockFaults } from './clock-faults.ts';
import { ClockFile } from './faketime.ts';

const n1 = 'n1' as NodeId;
const epoch = 1_000_000;
/** How long the tests wait for a fault that must not be confirmed. */
const shortTimeoutMs = 1_200;
/** How long they wait for a fault that must be confirmed, which takes longer on a busy machine. */
const longTimeoutMs = 20_000;

/** Alters a request before it reaches the clock file. Returning null drops the request. */
type WriterBug = (fault: FaultId, skew: ClockSkew | null) => readonly [FaultId, ClockSkew | null] | null;

const correct: WriterBug = (fault, skew) => [fault, skew];

/** A node whose clock is read from a real file. The code that writes the file may have an injected bug. */
class FakeNode implements Disposable {
  readonly faults: ClockFaults;
  readonly file: ClockFile;
  /** How long the response with the machine's time takes, in milliseconds. */
  delayMs = 0;
  readonly #folder = mkdtempSync(join(tmpdir(), 'clock-'));

  constructor(bug = correct, timeoutMs = shortTimeoutMs) {
    const path = join(this.#folder, 'clock');
    this.file = new ClockFile(path);
    const ahead = (): number => 1_000 * Number(/^(.*)s x1/.exec(readFileSync(path, 'utf8'))?.[1]);
    const clock = {
      skew: async (fault: FaultId, skew: ClockSkew | null): Promise<void> => {
        const done = bug(fault, skew);
        if (done !== null) this.file.set(...done);
      },
      clock: async (): Promise<number> => {
        const now = epoch + performance.now();
        if (this.delayMs > 0) await sleep(this.delayMs);
        return now;
      },
      ahead: async (): Promise<number> => ahead(),
    };
    this.faults = new ClockFaults({
      clocks: new Map([[n1, clock]]),
      nodes: new Map([[n1, { isHealthy: true }]]),
      control: { wallClock: async () => milliseconds(performance.now() + ahead()) as never },
      epoch,
      timeoutMs,
    });
  }

  [Symbol.dispose](): void {
    this.file.close();
    rmSync(this.#folder, { recursive: true });
  }
}

test('a helper process cannot confirm a fault for a store that does not report its time', async () => {
  const clock = { skew: async () => undefined, clock: async () => Date.now(), ahead: async () => 700 };
  const faults = new ClockFaults({
    clocks: new Map([[n1, clock]]),
    nodes: new Map([[n1, { isHealthy: true }]]),
    control: { wallClock: () => Promise.reject(new Error('it is silent')) },
    epoch: 0,
    mustRespond: true,
    timeoutMs: 50,
  });
  expect(await faults.inject(1, bump)).toEqual({ ok: false, error: 'n1: it is silent' });
});

const skewed = (skew: ClockSkew): Fault => ({ kind: 'clock', nodes: [n1], skew });
const bump = skewed({ type: 'bump', by: milliseconds(700) });
const strobe = skewed({ type: 'strobe', by: milliseconds(300), period: milliseconds(20) });
const rewind = skewed({ type: 'rewind', by: milliseconds(500), period: milliseconds(100) });
const drift = skewed({ type: 'drift', rate: -0.4 });
const all = [bump, strobe, rewind, drift].map(
  (fault) => [fault.kind === 'clock' ? fault.skew.type : '', fault] as const,
);

describe.concurrent('with a correct clock file', () => {
  test.each(all)('a %s is confirmed, stays active and is healed', async (_, fault) => {
    using stage = new FakeNode(correct, longTimeoutMs);
    const { faults } = stage;
    expect(await faults.inject(1, fault)).toMatchObject({ ok: true });
    await sleep(300);
    expect(await faults.checkActive(1, fault)).toMatchObject({ ok: true });
    expect(await faults.heal(1, fault)).toMatchObject({ ok: true });
  });

  test('overlapping faults on one node are confirmed and healed independently', async () => {
    using stage = new FakeNode(correct, longTimeoutMs);
    const { faults } = stage;
    for (const [index, [, fault]] of all.entries())
      expect(await faults.inject(index, fault)).toMatchObject({ ok: true });
    for (const [index, [, fault]] of all.entries()) {
      expect(await faults.checkActive(index, fault)).toMatchObject({ ok: true });
      expect(await faults.heal(index, fault)).toMatchObject({ ok: true });
    }
  });

  test.each<ClockSkew>([
    { type: 'bump', by: milliseconds(-24) },
    { type: 'rewind', by: milliseconds(20), period: milliseconds(10) },
    { type: 'drift', rate: 0 },
  ])('%j is rejected because it cannot be observed', async (skew) => {
    using stage = new FakeNode();
    expect(await stage.faults.inject(1, skewed(skew))).toMatchObject({ ok: false });
  });

  test('a drift that is too slow to observe is not confirmed', async () => {
    using stage = new FakeNode();
    expect(await stage.faults.inject(1, skewed({ type: 'drift', rate: 0.002 }))).toMatchObject({
      ok: false,
      error: expect.stringMatching(/indistinguishable from no change$/) as string,
    });
  });
});

const forgetful: WriterBug = (fault, skew) => (skew === null ? [fault, null] : null);
const stubborn: WriterBug = (fault, skew) => (skew === null ? null : [fault, skew]);

function feeble(fault: FaultId, skew: ClockSkew | null): readonly [FaultId, ClockSkew | null] {
  if (skew === null) return [fault, skew];
  if (skew.type === 'drift') return [fault, { ...skew, rate: skew.rate / 100 }];
  return [fault, { ...skew, by: milliseconds(skew.by / 1e8) }];
}

describe.concurrent('on a busy machine', () => {
  const busy = {
    ok: false,
    error: expect.stringMatching(/^the machine was too busy to measure n1's wall clock/) as string,
  };

  test('a bump that exceeds the uncertainty is confirmed and healed', async () => {
    using stage = new FakeNode();
    stage.delayMs = 100;
    const hour = skewed({ type: 'bump', by: milliseconds(3_600_000) });
    expect(await stage.faults.inject(1, hour)).toMatchObject({ ok: true });
    expect(await stage.faults.heal(1, hour)).toMatchObject({ ok: true });
  });

  test('an ignored bump is reported as such if it exceeds the uncertainty', async () => {
    using stage = new FakeNode(forgetful);
    stage.delayMs = 100;
    expect(await stage.faults.inject(1, skewed({ type: 'bump', by: milliseconds(3_600_000) }))).toEqual({
      ok: false,
      error: expect.stringMatching(/^n1's wall clock is .* ± .*; expected .* ahead$/) as string,
    });
  });

  // The delay alone makes the node's clock appear 100 ms ahead.
  test.each<ClockSkew>([
    { type: 'bump', by: milliseconds(100) },
    { type: 'strobe', by: milliseconds(100), period: milliseconds(20) },
    { type: 'drift', rate: 0.01 },
  ])('a slow round trip does not confirm an ignored $type', async (skew) => {
    using stage = new FakeNode(forgetful);
    stage.delayMs = 200;
    expect(await stage.faults.inject(1, skewed(skew))).toEqual(busy);
  });
});

describe.concurrent('a bug in writing the clock file is detected', () => {
  test.each(all)('when it ignores a %s', async (_, fault) => {
    using stage = new FakeNode(forgetful);
    expect(await stage.faults.inject(1, fault)).toMatchObject({ ok: false });
  });

  test.each(all)('when it applies only a hundredth of a %s', async (_, fault) => {
    using stage = new FakeNode(feeble);
    expect(await stage.faults.inject(1, fault)).toMatchObject({ ok: false });
  });

  test.each(all)('when it does not heal a %s', async (_, fault) => {
    using stage = new FakeNode(stubborn);
    const { faults } = stage;
    expect(await faults.inject(1, fault)).toMatchObject({ ok: true });
    expect(await faults.heal(1, fault)).toMatchObject({ ok: false });
  });

  test.each(all.filter(([type]) => type !== 'bump'))('when a %s stops early', async (_, fault) => {
    using stage = new FakeNode();
    const { faults } = stage;
    expect(await faults.inject(1, fault)).toMatchObject({ ok: true });
    stage.file.close();
    await sleep(300);
    expect(await faults.checkActive(1, fault)).toMatchObject({ ok: false });
  });

  test('when a bump is reverted early', async () => {
    using stage = new FakeNode();
    const { faults } = stage;
    expect(await faults.inject(1, bump)).toMatchObject({ ok: true });
    stage.file.set(1, null);
    expect(await faults.checkActive(1, bump)).toEqual({
      ok: false,
      error: "n1's wall clock is in sync; expected 700 ms ahead",
    });
  });
});
