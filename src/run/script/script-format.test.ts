import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { UsageError } from '../../core/errors.ts';
import { nodeId } from '../../core/ids.ts';
import { instant } from '../../core/time.ts';
import { resolveScript } from '../plan/script-plan.ts';
import { formatScriptFile, readScriptFile } from '../results/stored-plan.ts';
import { fakeCatalogue, fakeTest } from '../testing/fake-test.ts';
import { call, heal, inject, kill, partition, scriptOf } from '../testing/scripts.ts';
import type { Script } from '../plan/script.ts';
import { scriptIn } from '../plan/plan.ts';

const folder = mkdtempSync(join(tmpdir(), 'harness-script-'));
const path = join(folder, 'script.json');
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const test = fakeTest();
const stored = { startedAt: '', versions: { harness: '', node: '' }, command: '', plan: test.plan } as const;
const vote = { from: 'n1', to: 'n2', type: 'vote' };
const liveness = {
  kind: 'liveness',
  healthy: [nodeId('n1'), nodeId('n2')],
  required: [{ node: null, f: 'read' }],
  faults: [{ fault: kill('n3'), nodes: [nodeId('n3')] }],
} as const;
const full = scriptOf({
  actions: [
    inject(10, 1, partition('n1>n2')),
    { at: instant(20), order: 2, type: 'call', client: 5, f: 'write', key: 'k1', value: { text: '"\n\\' } },
    heal(30, 1),
    call(2000, 'read'),
  ],
  end: { at: instant(1000), order: 1 },
  ending: liveness,
  disturbances: [
    { kind: 'clock-offset', node: 'n1', by: -5 },
    { kind: 'lost', ...vote, at: 5, index: 1 },
    { kind: 'delayed', ...vote, from: 'c7', at: 5, delay: 9 },
    { kind: 'replayed', ...vote, at: 6, delay: 9 },
  ],
  draws: { 'n1>n2 vote': [5, 100, 5, 200], 'n1/"elections"': [0, 7] },
});
const text = formatScriptFile(stored, full, folder);

function read(content: string): Script | undefined {
  writeFileSync(path, content);
  return scriptIn(readScriptFile(path).plan);
}

/** Returns the part of the error message that describes the damage. */
function problemOf(content: string): string {
  try {
    read(content);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return error.message.replace(`${path} is not a valid script: `, '').replace(/\. Restore the file.*/, '');
  }
  return 'accepted';
}

const edited = (fields: object, plan: object = {}): string =>
  JSON.stringify({
    schema: 2,
    ...stored,
    plan: { ...stored.plan, pattern: { kind: 'script' }, ...plan },
    script: { ...scriptOf(), ...fields },
  });

const problemOfActions = (...actions: readonly object[]): string => problemOf(edited({ actions }));

it.each([full, scriptOf()])('a script is read as it was written, and is formatted the same again', (script) => {
  const written = formatScriptFile(stored, script, folder);
  expect(read(written)).toEqual(script);
  expect(formatScriptFile(stored, read(written) ?? full, folder)).toBe(written);
});

it('a script that is cut off anywhere is rejected', () => {
  for (let length = 0; length < text.trimEnd().length; length += 97)
    expect(problemOf(text.slice(0, length))).toMatch(/^it is not complete JSON/);
});

it('a stream named __proto__ does not become the prototype of the draws', () => {
  const script = read(text.replace('"n1>n2 vote"', '"__proto__"'));
  expect(Object.getPrototypeOf(script?.draws)).toBe(Object.prototype);
});

it('a malformed field is named', () => {
  const nested = `${'['.repeat(20_000)}${']'.repeat(20_000)}`;
  expect([
    problemOf(edited({ seed: undefined })),
    problemOf(edited({ endnig: {} })),
    problemOf(edited({ end: { at: 1e18 } })),
    problemOf(edited({ ending: { kind: 'later' } })),
    problemOfActions({ ...call(1, 'read'), at: 0.5 }),
    problemOfActions({ ...inject(1, 1, kill('n1')), fault: { kind: 'flood' } }),
    problemOf(edited({ actions: [call(1, 'write', 'deep')] }).replace('"deep"', nested)),
    problemOf(edited({ disturbances: [{ kind: 'delayed', ...vote, at: 1, delay: 1e15 }] })),
    problemOf(edited({ disturbances: [{ kind: 'clock-offset', node: 'n1', by: -1e15 }] })),
    problemOf(edited({ draws: { n1: [1] } })),
    problemOf(edited({ draws: { n1: [2, 0, 1, 0] } })),
  ]).toMatchInlineSnapshot(`
    [
      "script.seed: Invalid key: Expected "seed" but received undefined",
      "script.endnig: Invalid key: Expected never but received "endnig"",
      "script.end.at: Invalid safe integer: Received 1000000000000000000",
      "script.ending.kind: Invalid type: Expected (("stop" | "recover") | "liveness") but received "later"",
      "script.actions.0.at: Invalid safe integer: Received 0.5",
      "script.actions.0.fault: expected a fault, such as {"kind": "kill", "nodes": ["n1"]}",
      "script.actions.0.value: expected at most 32 levels of nesting",
      "script.disturbances.0.delay: expected at most one day in nanoseconds",
      "script.disturbances.0.by: expected at most one day in nanoseconds",
      "script.draws.n1: expected times and values, sorted by time",
      "script.draws.n1: expected times and values, sorted by time",
    ]
  `);
});

it('an action that cannot be performed is named', () => {
  const down = inject(1, 1, kill('n1'));
  const withFault = (fault: object): string => problemOfActions({ ...down, fault });
  expect([
    problemOfActions(call(2, 'read'), call(1, 'read')),
    problemOfActions(call(1001, 'read')),
    problemOf(edited({ ending: liveness, actions: [inject(1001, 1, kill('n1'))] })),
    problemOfActions(call(1, 'read', null, { client: 6 })),
    problemOfActions(down, heal(2, 1), heal(3, 1)),
    problemOfActions(down, heal(2, 1), inject(3, 1, kill('n2'))),
    withFault(kill('n4')),
    withFault(partition()),
    withFault({ kind: 'clock', nodes: ['n1'], skew: { type: 'strobe', by: 1e9, period: 1 } }),
    withFault({ kind: 'clock', nodes: ['n1'], skew: { type: 'drift', rate: 1e6 } }),
    withFault({ kind: 'disk', nodes: ['n1'], trouble: { type: 'slow', sync: 1e12 } }),
    withFault({ kind: 'packets', links: [['n1', 'n2']], weather: { type: 'delay', delay: 1, jitter: -1 } }),
  ]).toMatchInlineSnapshot(`
    [
      "script.actions.1 is earlier than the action before it",
      "script.actions.0 comes after script.end",
      "script.actions.0 comes after script.end",
      "script.actions.0 uses client 6, but plan.concurrency is 6",
      "script.actions.2 heals fault 1, which is not active",
      "script.actions.2 reuses the fault id 1",
      "script.actions.0 names the node n4, which is not in plan.nodes",
      "script.actions.0 affects no node",
      "script.actions.0 has period 1, but it must be from 1000000 to 86400000000000",
      "script.actions.0 has rate 1000000, but it must be from -0.99 to 1",
      "script.actions.0 has sync 1000000000000, but it must be from 0 to 1000000000",
      "script.actions.0 has jitter -1, but it must be from 0 to 86400000000000",
    ]
  `);
});

it('a call that a correct system could fail is named', () => {
  expect([
    problemOfActions(call(1, 'increment', Number.MAX_SAFE_INTEGER)),
    problemOfActions(call(1, 'add', 1), call(1, 'add', 1, { key: 'k2' }), call(1, 'add', 1)),
    problemOfActions(call(1, 'txn', [['read', 'k9999999999', null]], { key: '' })),
  ]).toEqual([
    'script.actions.0 increments by more than 1000000',
    'script.actions.2 adds an element to the same set a second time',
    'script.actions.0 uses a key whose number is above 100000',
  ]);
});

it('an ending, a disturbance or a plan that does not fit is named', () => {
  expect([
    problemOf(edited({ ending: { ...liveness, healthy: ['n1', 'n9'] } })),
    problemOf(edited({ ending: { ...liveness, required: [{ node: 'n9', f: 'read' }] } })),
    problemOf(edited({ ending: { ...liveness, faults: [{ fault: kill('n9'), nodes: [] }] } })),
    problemOf(edited({ disturbances: [{ kind: 'lost', ...vote, from: 'n9', at: 1 }] })),
    problemOf(edited({ disturbances: [{ kind: 'lost', ...vote, from: 'c1', at: 1 }] })),
    problemOf(edited({}, { nodes: ['n1', 'n1'] })),
    problemOf(edited({}, { concurrency: 1e9 })),
    problemOf(edited({}, { operationTimeout: 0 })),
    problemOf(edited({}, { environment: 'docker' })),
  ]).toMatchInlineSnapshot(`
    [
      "script.ending.healthy.1 names the node n9, which is not in plan.nodes",
      "script.ending.required.0 names the node n9, which is not in plan.nodes",
      "script.ending.faults.0 names the node n9, which is not in plan.nodes",
      "script.disturbances.0 names the node n9, which is not in plan.nodes",
      "script.disturbances.0 concerns a request, which can only be delayed",
      "plan.nodes must be at most 99 distinct node names, such as n1 and n2",
      "plan.concurrency must be at most 10000",
      "plan.attemptTimeout and plan.operationTimeout must be from 0.01 s to 3600 s in nanoseconds, and in that order",
      "plan.environment is not sim",
    ]
  `);
});

it('a membership fault that the system does not support is named', () => {
  const script = scriptOf({ actions: [inject(1, 1, { kind: 'membership', node: nodeId('n1') })] });
  expect(() => resolveScript(test.plan, script, fakeCatalogue, 'script.json')).toThrow(
    'script.json is not a valid script. script.actions.0 is a membership fault that ledger does not support.',
  );
});

it('a script has no absolute paths, and still finds its program', () => {
  const interpreter = join(folder, 'interpreter');
  const program = join(folder, 'node.py');
  for (const file of [interpreter, program]) writeFileSync(file, '');
  vi.stubEnv('PATH', folder);
  const source = { flag: 'bin', path: interpreter, args: ['-u', program], defaults: [] } as const;
  const versions = { ...stored.versions, binaries: [{ path: '/usr/bin/etcd', sha256: '00' }] };
  const written = formatScriptFile({ ...stored, versions, plan: { ...stored.plan, source } }, scriptOf(), folder);
  expect(written).not.toContain('"/');
  writeFileSync(path, written);
  expect(readScriptFile(path).plan.source).toEqual(source);
});

it('a script is rejected if its network is impossible, or if too many faults are active', () => {
  expect([
    problemOf(edited({}, { network: { loss: 7 } })),
    problemOf(edited({}, { network: { delay: [5, 1] } })),
    problemOfActions(...Array.from({ length: 1_001 }, (_, id) => inject(1, id, kill('n1')))),
  ]).toEqual([
    'plan.network.loss: Invalid value: Expected <=1 but received 7',
    'plan.network.delay: expected the shorter delay first',
    'script.actions.1000 makes more than 1000 faults active at once',
  ]);
});
