import type { Value } from 'knossos-ts';
import { describe, expect, it } from 'vitest';
import { noKey } from '../../../core/ids.ts';
import { readInvariant } from '../../../core/service-functions.ts';
import type { Workload } from '../../../generators/workload.ts';
import type { RunReport } from '../../../report/run-report.ts';
import { type TimedEvent, mark } from '../../../run/testing/timed-history.ts';
import { planTest } from '../../run-test.ts';
import { type ServiceOptions, caseAt, fakeSetup, site } from '../testing/fake-service.ts';
import type { CaseRecord } from './boot-program.ts';
import type { Boot } from './boot.ts';
import { findSuspects } from './suspects.ts';

type Events = readonly TimedEvent[];

/** A call that has completed before the next one starts. `value` is the input of an update, or the result of a read. */
function call(f: string, key: string, value: Value, type: TimedEvent['type'] = 'ok'): Events {
  const common = { process: 0, time: 0, f, key: key === noKey ? null : key, node: 'n1' };
  const isUpdate = ['write', 'submit', 'deposit'].includes(f);
  return [
    { ...common, type: 'invoke', value: isUpdate ? value : null },
    { ...common, type, value },
  ];
}

const write = (key: string, value: number) => call('write', key, value);
const read = (key: string, value: number | null) => call('read', key, value);

interface Case {
  readonly calls?: readonly Events[];
  /** The reads that have checked the case. */
  readonly checks?: readonly Events[];
  readonly hasSettled?: boolean;
  /** The effect of the case's fault. */
  readonly effect?: 'crashed' | 'exited';
}

interface Given extends Pick<ServiceOptions, 'workload' | 'system'> {
  /** Null if the boot has ended before its final phase. */
  readonly final?: readonly Events[] | null;
  readonly report?: Partial<Record<keyof RunReport, unknown>>;
  readonly adapt?: (workload: Workload) => Workload;
}

/** Examines a boot whose cases are named A, B and so on. */
async function examine(
  cases: readonly Case[],
  { workload = 'register', final = [], report, adapt, system = {} }: Given = {},
) {
  const events: TimedEvent[] = [...mark(0, { mark: 'phase', phase: 'main' })];
  const records: CaseRecord[] = [];
  for (const [index, { calls = [], checks = [], hasSettled = true }] of cases.entries()) {
    const checkedFrom = events.push(...calls.flat(), ...mark(0, { mark: 'end', id: index, kind: 'packets' })) - 1;
    const range = { from: records.at(-1)?.to ?? 0, to: events.push(...checks.flat()), checkedFrom };
    const one = caseAt(site('ABCD'.charAt(index)));
    records.push({ case: one, moments: [], faults: [index, index + 1], hasSettled, ...range });
  }
  if (final !== null) events.push(...mark(0, { mark: 'phase', phase: 'final' }), ...final.flat());
  let process = 0;
  const history = events.map((event, index) => {
    if (event.type === 'invoke' && event.process !== 'nemesis') process++;
    return { ...event, index, time: index, process: event.process === 'nemesis' ? event.process : process };
  });
  const faults = cases.map(({ effect }) => (effect ? { effects: [{ kind: 'affected-call' }, { kind: effect }] } : {}));
  const planned = planTest(fakeSetup({ workload, system }), 1);
  const test = { ...planned, workload: adapt?.(planned.workload) ?? planned.workload };
  const run = { history, report: { models: [], findings: [], faults, ...report } };
  const found = await findSuspects({ test, run, records } as unknown as Boot);
  return {
    suspects: found.records.map((one) => one.case.siteId),
    violations: Array.from(found.violations, ([one, name]) => `${one.case.siteId}: ${name}`),
    crashed: found.crashed.map((one) => one.case.siteId),
    areOthersChecked: found.areOthersChecked,
  };
}

const none = { suspects: [], violations: [], crashed: [], areOthersChecked: false };

describe('in a boot with keys', () => {
  const harmless = (key: string): Case => ({ calls: [write(key, 1)], checks: [read(key, 1)] });
  const stale = (key: string): Case => ({ calls: [write(key, 1), write(key, 2)], checks: [read(key, 1)] });

  it('no case is a suspect if all have settled without harm', async () => {
    expect(await examine([harmless('a'), harmless('b')], { final: [read('a', 1), read('b', 1)] })).toEqual(none);
  });

  it('each case with a violation of its own is a suspect, and the others count as checked', async () => {
    expect(await examine([stale('a'), harmless('b'), stale('c')])).toMatchInlineSnapshot(`
      {
        "areOthersChecked": true,
        "crashed": [],
        "suspects": [
          "A",
          "C",
        ],
        "violations": [
          "A: linearizable undefined",
          "C: linearizable undefined",
        ],
      }
    `);
  });

  it('a case is a suspect if its final reads do not converge', async () => {
    const claim = { model: 'eventual', operations: ['read', 'write'], assumes: {}, live: () => [] } as const;
    const settlement: Workload['settlement'] = (all) => ({ valid: all.at(-1)?.output !== null, summary: '' });
    const found = await examine([harmless('a'), harmless('b')], {
      final: [read('a', 1), read('b', null)],
      system: { claims: () => [claim], peek: async () => null },
      adapt: (workload) => ({ ...workload, settlement }),
    });
    expect(found.suspects).toEqual(['B']);
  });

  it('a final read counts against the case that has used its key', async () => {
    const found = await examine([harmless('a'), harmless('b')], {
      final: [read('a', null), read('b', 1), read('z', 7)],
    });
    expect(found.suspects).toEqual(['A']);
  });

  it('a case is a suspect if it has not settled, or if a node has crashed in it, but not for a deliberate exit', async () => {
    const found = await examine([{ effect: 'exited' }, { effect: 'crashed' }, {}, { hasSettled: false }]);
    expect(found).toEqual({ ...none, suspects: ['B', 'D'], crashed: ['B'] });
  });

  it.each<[string, Case, Given]>([
    ['the boot has a finding', harmless('b'), { report: { findings: [{ kind: 'exit' }] } }],
    ['the last case has not settled', { ...harmless('b'), hasSettled: false }, {}],
  ])('the other cases do not count as checked if %s', async (_, last, given) => {
    const found = await examine([stale('a'), last], given);
    expect([found.violations.length, found.areOthersChecked]).toEqual([1, false]);
  });

  it('no case is checked on its own if two cases share a key', async () => {
    expect(await examine([stale('a'), { calls: [write('b', 1), read('a', 2)] }])).toEqual(none);
  });

  it('no case is checked on its own without final reads', async () => {
    expect(await examine([stale('a')], { final: null })).toEqual(none);
  });

  it("the boot's verdict is not blamed on a last case that has not settled", async () => {
    const models = [{ model: 'linearizable', judged: true, valid: false }];
    expect((await examine([{ hasSettled: false }], { report: { models } })).violations).toEqual([]);
  });
});

it('each case of a boot with jobs is checked against all final reads', async () => {
  const cases = [1, 2, 3].map((job) => ({ calls: [call('submit', noKey, job)] }));
  expect(await examine(cases, { workload: 'jobs', final: [call('listDone', noKey, [1, 3, 3])] })).toEqual({
    suspects: ['B', 'C'],
    violations: ['B: exactly-once-jobs lost job', 'C: exactly-once-jobs duplicate job'],
    crashed: [],
    areOthersChecked: true,
  });
});

describe('in a boot with invariants', () => {
  /** A case with one deposit, after which the balance was read. */
  const deposit = (type: TimedEvent['type'], balance: number): Case => ({
    calls: [call('deposit', 'id', null, type)],
    checks: [call(readInvariant, 'balance', balance)],
  });
  const examineShared = (cases: readonly Case[], given?: Given) => examine(cases, { workload: 'invariants', ...given });
  const model = (name: string, more = {}) => ({
    model: name,
    judged: true,
    valid: false,
    refutation: { name: 'x' },
    ...more,
  });
  const models = [model('invariants'), model('a', { judged: false }), model('b', { valid: 'unknown' }), model('c')];

  it('the cases are not checked apart, because they share their state', async () => {
    const cases = [1, 2].map((total) => ({ ...deposit('ok', total), calls: [call('deposit', `id${total}`, null)] }));
    expect(await examineShared(cases, { final: [call(readInvariant, 'balance', 2)] })).toEqual(none);
  });

  it('the enforced violations of the boot belong to its last case, if that has not settled', async () => {
    const found = await examineShared([deposit('ok', 1), { hasSettled: false }], { report: { models } });
    expect(found).toEqual({ ...none, suspects: ['B'], violations: ['B: invariants x,c x'] });
  });

  it('the violations belong to no case if the last one has settled', async () => {
    expect(await examineShared([deposit('ok', 1)], { report: { models } })).toEqual(none);
  });

  it('a case that has not settled has no violation unless the boot has one', async () => {
    expect(await examineShared([{ hasSettled: false }])).toEqual({ ...none, suspects: ['A'] });
  });

  it.each([
    ['a double deposit after an indeterminate one without effect', [deposit('info', 0), deposit('ok', 2)], ['B']],
    ['a lost deposit after an indeterminate one with effect', [deposit('info', 1), deposit('ok', 1)], ['B']],
    ['no harm after indeterminate deposits', [deposit('info', 0), deposit('info', 1), deposit('ok', 2)], []],
    ['only the first case with such harm', [deposit('info', 0), deposit('ok', 2), deposit('ok', 3)], ['B']],
  ])('the check finds %s', async (_, cases, suspects) => {
    expect(await examineShared(cases)).toEqual({ ...none, suspects });
  });

  it.each([
    ['had no effect', 2],
    ['took effect', 1],
  ])('a deposit that fits both outcomes is also assumed to have %s', async (_, balance) => {
    const unread = { calls: [call('deposit', 'id', null, 'info')] };
    expect((await examineShared([unread, deposit('ok', balance)])).suspects).toEqual(['B']);
  });

  it('a deposit stays indeterminate if the check throws for the only outcome that could fit', async () => {
    const adapt = (workload: Workload): Workload => ({
      ...workload,
      property: {
        name: 'invariants',
        check(operations, finalFrom) {
          if (operations.some(({ key, type }) => key === 'open' && type === 'ok')) throw new Error('No result.');
          return workload.property?.check(operations, finalFrom) ?? { valid: true, summary: '' };
        },
      },
    });
    const first = { ...deposit('info', 1), calls: [call('deposit', 'open', null, 'info')] };
    const found = await examineShared([first, deposit('ok', 2), deposit('ok', 9)], { adapt });
    expect(found.suspects).toEqual(['C']);
  });
});
