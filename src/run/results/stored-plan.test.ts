import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { formatStoredPlan, readStoredPlan } from './stored-plan.ts';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'harness-plan-'));
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** A plan from a version without network profiles, the liveness phase or node limits. */
const plan = {
  system: 'raft',
  bug: null,
  systemOptions: { 'snapshot-every': 100, eager: true },
  workload: 'register',
  workloadOptions: {},
  nemeses: ['kill'],
  environment: 'sim',
  environmentReason: '--env sim was given',
  nodes: ['n1', 'n2', 'n3'],
  concurrency: 6,
  rate: 100,
  timeLimit: 20_000_000_000,
  nemesisInterval: 2_000_000_000,
  seed: 7,
  attemptTimeout: 1_000_000_000,
  operationTimeout: 5_000_000_000,
};
const stored = {
  schema: 1,
  startedAt: '2026-01-01T00:00:00.000Z',
  versions: { harness: '0.1.0', node: '20.19.0' },
  command: 'harness test',
  plan,
};

const write = (content: unknown): void => writeFileSync(join(folder, 'test.json'), JSON.stringify(content));

describe('a stored plan', () => {
  test('from an older version gets defaults for missing fields', () => {
    write(stored);
    const { schema: format, ...fields } = stored;
    const added = {
      pattern: { kind: 'long' },
      source: null,
      network: {},
      nodeLimits: { memory: null, cpus: null },
      liveness: false,
    };
    expect(readStoredPlan(folder)).toEqual({ ...fields, format, plan: { ...plan, ...added } });
  });

  test('of format 1 gets the current names of its fields, options and flags', () => {
    const old = {
      system: 'quorum',
      systemOptions: { patience: 300 },
      workloadOptions: { 'hot-key-share': 1, delete: 5 },
    };
    const renamed = { weather: { loss: 0.1 }, promise: 'sequential', recoveryTime: 9, revision: 2 };
    write({ ...stored, command: 'harness test --promise sequential', plan: { ...plan, ...old, ...renamed } });
    const read = readStoredPlan(folder);
    expect(read).toMatchObject({
      command: 'harness test --claim sequential',
      plan: { network: { loss: 0.1 }, claim: 'sequential', stallTime: 9 },
    });
    expect([read.plan.systemOptions, read.plan.workloadOptions]).toEqual([
      { timeout: 300 },
      { 'hot-key-fraction': 1, delete: 5 },
    ]);
    expect(formatStoredPlan(read, folder)).not.toMatch(/weather|promise|recoveryTime|revision|patience/);
  });

  const schedule = { file: 'schedule.json', faults: [] };
  test.each([
    [{ strikes: 5 }, { kind: 'bursts', pace: 5 }],
    [
      { strikes: 5, shifts: 3, churnProfile: 'elections' },
      { kind: 'churn', pace: 5, changes: 3, profile: 'elections' },
    ],
    [
      { environment: 'local', faultPattern: 'mixed' },
      { kind: 'rounds', name: 'mixed' },
    ],
    [
      { environment: 'local', faultPattern: 'churn', strikes: 5 },
      { kind: 'rounds', name: 'churn', pace: 5 },
    ],
    [
      { strikes: 5, faultPattern: 'recoveries' },
      { kind: 'failovers', pace: 5, needsNoElection: true },
    ],
    [{ schedule }, { kind: 'schedule', schedule }],
  ])('with %j has a fault pattern that the current format keeps', (fields, pattern) => {
    write({ ...stored, plan: { ...plan, ...fields } });
    const read = readStoredPlan(folder);
    expect(read.plan.pattern).toEqual(pattern);
    write(JSON.parse(formatStoredPlan(read, folder)));
    expect(readStoredPlan(folder)).toEqual({ ...read, format: 3 });
  });

  test('follows its schedule, and not the pattern of the run that it repeats', () => {
    write({ ...stored, plan: { ...plan, environment: 'local', faultPattern: 'churn', strikes: 5, schedule } });
    expect(readStoredPlan(folder).plan.pattern).toEqual({ kind: 'schedule', schedule });
  });

  test.each([
    [
      'a newer format',
      { ...stored, schema: 4 },
      'has format 4, but this version of harness reads formats up to 3. Install a newer version.',
    ],
    ['no nodes', { ...stored, plan: { ...plan, nodes: [] } }, 'plan.nodes: Invalid length'],
    [
      'a fractional concurrency',
      { ...stored, plan: { ...plan, concurrency: 1.5 } },
      'plan.concurrency: Invalid safe integer',
    ],
    ['no rate', { ...stored, plan: { ...plan, rate: 0 } }, 'plan.rate: Invalid value: Expected >0 but received 0'],
    ['a negative time', { ...stored, plan: { ...plan, timeLimit: -1 } }, 'plan.timeLimit: expected nanoseconds'],
    ['options in a list', { ...stored, plan: { ...plan, systemOptions: [] } }, 'systemOptions: expected an object'],
    ['a null option', { ...stored, plan: { ...plan, workloadOptions: { keys: null } } }, 'workloadOptions.keys'],
    ['a delay without an end', { ...stored, plan: { ...plan, weather: { delay: [1] } } }, 'plan.network.delay'],
    ['a network profile in a list', { ...stored, plan: { ...plan, weather: [] } }, 'plan.network: expected an object'],
    ['null as its content', null, 'top level: Invalid type: Expected Object but received null'],
  ])('with %s is rejected, with the path of the invalid field', (_what, content, reason) => {
    write(content);
    expect(() => readStoredPlan(folder)).toThrow(reason);
  });

  test('that is missing is reported with an example of a run folder', () => {
    expect(() => readStoredPlan(folder)).toThrow('Pass a run folder, for example store/latest.');
  });
});
