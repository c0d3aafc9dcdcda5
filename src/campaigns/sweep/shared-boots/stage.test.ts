import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { seconds } from '../../../core/time.ts';
import type { CaseResult } from '../results.ts';
import { type FakeService, type ServiceOptions, caseAt, fakeSetup, select, site } from '../testing/fake-service.ts';
import type { BootCase } from '../network/boot-cases.ts';
import type { FirstBoot } from './first-boot.ts';
import { type BootStageEvent, BootStage } from './stage.ts';
import type { Work } from './work.ts';

/** Each write gets the replies a to d from the database, and then x from a cache. */
const sites = [...['a', 'b', 'c', 'd'].map((id) => site(id)), site('x', { from: 'cache' })];

/** Returns the cases at these sites, such as `a b`, with the most promising first. */
const plan = (ids: string): readonly BootCase[] =>
  ids.split(' ').map((id, order) => ({ ...caseAt(sites.find((one) => one.id === id) ?? site(id)), order }));

const many = Array.from({ length: 32 }, (_, index) => site(`s${index}`));
const manyCases = many.map((one, order): BootCase => ({ ...caseAt(one), order }));

type Harm = (service: FakeService) => unknown;

const losesWrite: Harm = (service) => (service.losses = 1);
const crashes: Harm = (service) => service.crash();
const staysDown: Harm = (service) => (service.refuses = () => true);
const exitsUnnoticed: Harm = (service) => service.fail('The worker exited.');
const endsBoot: Harm = (service) => service.abort('The service spins.');

/** Does the harm only if the fault at this site has hit in the same boot. */
const after =
  (id: string, harm: Harm): Harm =>
  (service) =>
    service.hits.includes(`reset ${id}`) && harm(service);

interface Given {
  /** The harm that the fault at each site does. */
  readonly harm?: { readonly [site: string]: Harm };
  /** Called when a boot starts, with its number. */
  readonly onBoot?: (service: FakeService, number: number) => unknown;
  readonly isOutOfTime?: (boots: readonly FakeService[]) => boolean;
  readonly signal?: AbortSignal;
  readonly service?: ServiceOptions;
  /** By default, cases are so cheap that they are not divided. */
  readonly work?: Work;
  readonly jobs?: number;
}

async function runStage(cases: readonly BootCase[], given: Given = {}) {
  const { harm = {}, onBoot, isOutOfTime, signal, work = { boot: 1000, case: 0 }, jobs = 1 } = given;
  const setup = fakeSetup({
    messages: ({ type }) => (type === 'write' ? sites : []),
    onFault: (name, service) => harm[name.split(' ')[1] ?? '']?.(service),
    onBoot: (service) => onBoot?.(service, setup.boots.length + 1),
    ...given.service,
  });
  const keys = given.service?.workload === undefined && { keys: 1 };
  const base = { ...setup.request, concurrency: '4n', set: { ...setup.request.set, ...keys } };
  const first = { base, work, plan: { cycles: 3, idle: seconds(1), hold: seconds(2) } } as unknown as FirstBoot;
  const events: BootStageEvent[] = [];
  const stage = new BootStage({
    setup,
    first,
    jobs,
    observer: { ...setup.observer, emit: (event) => void events.push(event as BootStageEvent) },
    isOutOfTime: isOutOfTime && (() => isOutOfTime(setup.boots)),
    signal: signal ?? new AbortController().signal,
  });
  await stage.run(cases);
  const all = [...cases.flatMap((one) => stage.results.get(one) ?? []), ...stage.failedBoots.values()];
  const results = all.map(({ result }) => result);
  return {
    /** The sites whose faults each boot has had. */
    boots: setup.boots.map(({ hits }) => hits.map((name) => name.split(' ')[1]).join(' ')),
    outcomes: results.map((one) => `${one.siteId} ${one.outcome}${one.isUnconfirmed ? ' alike' : ''}`),
    results,
    recorded: stage.results,
    requests: all.map(({ request }) => request),
    events: events.map(describeEvent),
  };
}

function describeEvent(event: BootStageEvent): string {
  if (event.type === 'case-tried') return `tried ${event.one.siteId}`;
  if (event.type === 'case-confirmed') return `confirmed ${event.result.siteId}`;
  return `boot ${event.number} with ${event.cases}${'suspect' in event ? ` for ${event.suspect?.siteId}` : ''}`;
}

const describeResult = ({ siteId, outcome, fault, text }: CaseResult): string =>
  `${siteId} ${outcome}: ${fault}: ${text}`;

describe('harmless cases', () => {
  it('share one boot, and each result names its own fault', async () => {
    const { boots, results, events } = await runStage(plan('a b c'));
    expect([boots, events]).toEqual([['a b c'], ['boot 1 with 3', 'tried a', 'tried b', 'tried c']]);
    expect(results.map(describeResult)).toEqual(['a', 'b', 'c'].map((id) => `${id} passed: reset ${id}: healed`));
  });

  it('need no boot if there are none', async () => {
    expect((await runStage([])).boots).toEqual([]);
  });
});

describe('a case whose message is not sent', () => {
  it('is missed once a further boot has reached no case', async () => {
    const { boots, results } = await runStage(plan('never a gone'));
    expect(boots).toEqual(['a', '']);
    expect(results.map(describeResult)).toMatchInlineSnapshot(`
      [
        "never missed: null: A further boot did not send this message.",
        "a passed: reset a: healed",
        "gone missed: null: A further boot did not send this message.",
      ]
    `);
  });

  it('stays missed if that boot fails, and the failure is reported as that of the boot', async () => {
    const { results } = await runStage(plan('never gone'), { onBoot: exitsUnnoticed });
    expect(results.map(describeResult)).toMatchInlineSnapshot(`
      [
        "never missed: null: A further boot did not send this message.",
        "gone missed: null: A further boot did not send this message.",
        "boot failed: a boot failed before its first case: Shop exited unexpectedly.",
      ]
    `);
  });
});

describe('a suspect', () => {
  it('runs again on its own, and that run is the one to save', async () => {
    const cases = plan('a b c');
    const { boots, outcomes, events, recorded } = await runStage(cases, { harm: { b: losesWrite } });
    expect([boots, outcomes]).toEqual([
      ['a b c', 'b'],
      ['a passed', 'b failed', 'c passed'],
    ]);
    expect(events).toEqual(['boot 1 with 3', 'tried a', 'tried b', 'tried c', 'boot 2 with 1 for b', 'confirmed b']);
    expect(recorded.get(cases[0] as BootCase)?.run).toMatchObject({ kind: 'valid', reasons: [], cause: undefined });
    const actions = recorded.get(cases[1] as BootCase)?.request.script?.actions;
    expect(actions?.filter(({ type }) => type === 'inject')).toHaveLength(1);
  });

  it('needs no further boot if it was the only case', async () => {
    expect(await runStage(plan('a'), { harm: { a: losesWrite } })).toMatchObject({
      outcomes: ['a failed'],
      events: ['boot 1 with 1', 'tried a', 'confirmed a'],
    });
  });

  it('waits for its message only at the moment at which it has seen it', async () => {
    const [a, b] = plan('a b') as [BootCase, BootCase];
    const { boots, outcomes } = await runStage([{ ...a, moments: ['idle', 'reconnect'] }, b], {
      harm: { a: crashes },
      onBoot: (service, number) => number === 2 && (service.mutes = () => !service.hits.includes('reset all')),
    });
    expect([boots, outcomes]).toEqual([
      ['b a', ''],
      ['a missed', 'b passed'],
    ]);
  });

  it('needs no boot if a more promising case has confirmed the same symptom between the same services', async () => {
    const harm = { a: losesWrite, b: losesWrite, c: crashes, x: losesWrite };
    const { boots, outcomes, results } = await runStage(plan('a b c x'), { harm });
    expect([boots, outcomes]).toEqual([
      ['a b c x', 'a', 'c', 'x'],
      ['a failed', 'b failed alike', 'c crashed', 'x failed'],
    ]);
    expect(results[1]).toMatchObject({ fault: 'reset b', text: results[0]?.text });
  });

  it('is confirmed before a less promising one, although the boot has reached it later', async () => {
    const { boots, outcomes } = await runStage(plan('b a'), { harm: { a: losesWrite, b: losesWrite } });
    expect([boots, outcomes]).toEqual([
      ['a b', 'b'],
      ['b failed', 'a failed alike'],
    ]);
  });

  it.each([
    ['is confirmed although a less promising one has failed alike', losesWrite, ['a b', 'a'], 'a failed'],
    ['needs no boot if a less promising one has crashed alike', crashes, ['a b'], 'a crashed alike'],
  ])('of a later boot %s', async (_, harm, laterBoots, outcome) => {
    const [a, b, c, d] = plan('a b c d') as [BootCase, BootCase, BootCase, BootCase];
    const { boots, outcomes } = await runStage([c, d, b, a], {
      harm: { a: harm, c: harm },
      onBoot: (service, number) => number === 1 && (service.mutes = ({ id }) => id === 'a' || id === 'b'),
    });
    expect([boots, outcomes.at(-1)]).toEqual([['c d', 'c', ...laterBoots], outcome]);
  });

  it('is not treated as a duplicate if the other one has passed on its own', async () => {
    const { boots, outcomes } = await runStage(plan('a b c'), { harm: { b: after('a', crashes), c: crashes } });
    expect([boots, outcomes]).toEqual([
      ['a b c', 'b', 'c'],
      ['a passed', 'b passed', 'c crashed'],
    ]);
  });

  it('is not treated as a duplicate if the service also stayed down for long after its crash', async () => {
    const recoversLate: Harm = (service) => {
      const end = service.world.now() + seconds(62.5);
      service.refuses = () => service.world.now() < end;
      service.crash();
    };
    expect((await runStage(plan('a b'), { harm: { a: crashes, b: recoversLate } })).boots).toEqual(['a b', 'a', 'b']);
  });

  it('is not treated as a duplicate after a crash in a boot that has also failed', async () => {
    const harm = { a: crashes, b: (service: FakeService) => [crashes(service), exitsUnnoticed(service)] };
    expect(await runStage(plan('a b'), { harm })).toMatchObject({
      boots: ['a b', 'a', 'b'],
      outcomes: ['a crashed', 'b failed'],
    });
  });
});

describe('a failure that no case shows in its own operations', () => {
  it('is traced to its case by bisection, and each case is announced as tried only once', async () => {
    const { boots, outcomes, events } = await runStage(plan('a b c d x'), { harm: { c: exitsUnnoticed } });
    expect(boots).toEqual(['a b c d x', 'a b', 'c d x', 'c', 'd x']);
    expect(outcomes).toEqual(['a passed', 'b passed', 'c failed', 'd passed', 'x passed']);
    expect(events.filter((event) => event.startsWith('tried'))).toHaveLength(5);
  });

  it('is reported as that of the smallest boot that has it, if no case causes it alone', async () => {
    const harm = { b: after('a', exitsUnnoticed) };
    const { boots, results, events, requests } = await runStage(plan('a b c d'), { harm });
    expect([boots, events.at(-1)]).toEqual([['a b c d', 'a b', 'c d', 'a', 'b'], 'confirmed boot']);
    expect(results.map(describeResult)).toMatchInlineSnapshot(`
      [
        "a passed: reset a: healed",
        "b passed: reset b: healed",
        "c passed: reset c: healed",
        "d passed: reset d: healed",
        "boot failed: a boot with 2 cases failed, and no single case was found to cause that: Shop exited unexpectedly.",
      ]
    `);
    expect(requests.at(-1)?.script?.actions.filter(({ type }) => type === 'inject')).toHaveLength(2);
  });

  it('is traced only within a limit, and the cases that were not cleared by then have no verdict', async () => {
    const service: ServiceOptions = {
      messages: ({ type }) => (type === 'write' ? many : []),
      onFault: (_, own) => own.hits.length === 2 && exitsUnnoticed(own),
    };
    const { boots, results } = await runStage(manyCases, { service });
    const count = (outcome: string): number => results.filter((one) => one.outcome === outcome).length;
    expect([boots.length, count('passed'), count('undecided'), count('failed')]).toEqual([21, 8, 24, 1]);
    expect(results.slice(-2).map(describeResult)).toMatchInlineSnapshot(`
      [
        "s31 undecided: reset s31: The boot of this case did not pass, and the search for the cause has reached its limit.",
        "boot failed: a boot with 2 cases failed, and no single case was found to cause that: Shop exited unexpectedly.",
      ]
    `);
  });
});

describe('a failure that needs an earlier case', () => {
  const needsA = after('a', losesWrite);

  it('is reported with a boot that ends with the suspect', async () => {
    const { boots, results, events } = await runStage(plan('a b c d'), { harm: { c: needsA } });
    expect(boots).toEqual(['a b c d', 'c', 'a b c']);
    expect(events.slice(5)).toEqual(['boot 2 with 1 for c', 'boot 3 with 3 for c', 'confirmed c']);
    expect(results.map(describeResult)).toMatchInlineSnapshot(`
      [
        "a passed: reset a: healed",
        "b passed: reset b: healed",
        "c failed: reset c, in a run with 2 other cases: Shop violated linearizability: stale read.",
        "d passed: reset d: healed",
      ]
    `);
  });

  it('needs no further boot if the suspect was the last case', async () => {
    const { boots, results } = await runStage(plan('a b'), { harm: { b: needsA } });
    expect([boots, results[1]?.fault]).toEqual([['a b', 'b'], 'reset b, in a run with 1 other case']);
  });

  it('is repeated without the cases that fail on their own', async () => {
    expect(await runStage(plan('a b x'), { harm: { b: losesWrite, x: needsA } })).toMatchObject({
      boots: ['a b x', 'b', 'x', 'a x'],
      outcomes: ['a passed', 'b failed', 'x failed'],
    });
  });

  it.each([
    ['a x', ['a x', 'a', 'x']],
    ['a b x', ['a b x', 'a', 'x', 'b x']],
  ])('is not reported if the earlier case fails on its own, as with the cases %s', async (ids, expected) => {
    const { boots, outcomes } = await runStage(plan(ids), { harm: { a: losesWrite, x: needsA } });
    expect([boots, outcomes.at(-1)]).toEqual([expected, 'x passed']);
  });

  it('is reported with the whole boot if no other boot repeats it', async () => {
    let first: FakeService | undefined;
    const { boots, results } = await runStage(plan('a b c'), {
      onBoot: (service) => (first ??= service),
      harm: { a: (service) => service === first && losesWrite(service) },
    });
    expect(boots).toEqual(['a b c', 'a']);
    expect(results.map(({ outcome, fault }) => `${outcome}: ${fault}`)).toEqual([
      'failed: reset a, in a run with 2 other cases',
      'passed: reset b',
      'passed: reset c',
    ]);
  });
});

it('does not blame the only case of a boot for a failure that does not recur', async () => {
  const onBoot: Given['onBoot'] = (service, number) => number === 1 && exitsUnnoticed(service);
  expect(await runStage(plan('a never'), { onBoot })).toMatchObject({
    boots: ['a', 'a', ''],
    outcomes: ['a passed', 'never missed', 'boot failed'],
  });
});

describe('a boot that stops early', () => {
  it('does not announce the case in which it has ended as tried, nor does the boot that confirms that case', async () => {
    const { events } = await runStage(plan('a b'), { harm: { b: after('a', endsBoot) } });
    expect(events).toEqual(['boot 1 with 2', 'tried a', 'boot 2 with 1 for b', 'boot 3 with 1']);
  });

  it.each([
    ['a case leaves the service down', staysDown],
    ['it ends within a case', endsBoot],
  ])('because %s is followed by boots for that case, the earlier cases and the later ones', async (_, harm) => {
    expect(await runStage(plan('a b c d x'), { harm: { c: harm } })).toMatchObject({
      boots: ['a b c', 'c', 'a b', 'd x'],
      outcomes: ['a passed', 'b passed', 'c undecided', 'd passed', 'x passed'],
    });
  });
});

describe('when the time of --for is up', () => {
  const onceHit = (id: string) => (boots: readonly FakeService[]) => boots[0]?.hits.includes(`reset ${id}`) === true;

  it('no boot starts', async () => {
    expect(await runStage(plan('a b'), { isOutOfTime: () => true })).toMatchObject({ boots: [], outcomes: [] });
  });

  it('the boot stops after its current case, and the later cases have no result', async () => {
    expect(await runStage(plan('a b c'), { isOutOfTime: onceHit('b') })).toMatchObject({
      boots: ['a b'],
      outcomes: ['a passed', 'b passed'],
    });
  });

  it('suspects are still confirmed until one is a finding, and the others get no result', async () => {
    const harm = { b: after('a', losesWrite), c: losesWrite, x: losesWrite };
    expect(await runStage(plan('a b c x'), { harm, isOutOfTime: onceHit('x') })).toMatchObject({
      boots: ['a b c x', 'b', 'c'],
      outcomes: ['a passed', 'b passed', 'c failed'],
    });
  });

  it('during a confirmation, a case that is alike still gets its result', async () => {
    const harm = { a: losesWrite, b: losesWrite, x: losesWrite };
    expect(await runStage(plan('a b x'), { harm, isOutOfTime: (boots) => boots.length > 1 })).toMatchObject({
      boots: ['a b x', 'a'],
      outcomes: ['a failed', 'b failed alike'],
    });
  });

  it('a failure that needs an earlier case is reported with the boot that has shown it', async () => {
    const harm = { b: after('a', losesWrite) };
    const { boots, results } = await runStage(plan('a b c'), { harm, isOutOfTime: onceHit('c') });
    expect([boots, results[1]?.fault]).toEqual([['a b c', 'b'], 'reset b, in a run with 2 other cases']);
  });

  it('a boot that repeats such a failure is not cut short', async () => {
    const harm = { b: after('a', losesWrite) };
    const { boots } = await runStage(plan('a b c'), { harm, isOutOfTime: (all) => all.length > 2 });
    expect(boots).toEqual(['a b c', 'b', 'a b']);
  });
});

describe('after Ctrl-C', () => {
  it('no boot starts', async () => {
    expect(await runStage(plan('a'), { signal: AbortSignal.abort() })).toMatchObject({ boots: [], events: [] });
  });

  /** Runs the cases a to d, and interrupts the stage when the fault at this site hits. */
  function interruptAt(id: string, harm: Given['harm'] = {}, given: Given = {}) {
    const interrupt = new AbortController();
    const stop: Harm = (service) => [interrupt.abort(), harm[id]?.(service)];
    return runStage(plan('a b c d'), { ...given, harm: { ...harm, [id]: stop }, signal: interrupt.signal });
  }

  it('a boot that is still starting gives no results', async () => {
    const interrupt = new AbortController();
    const given = { onBoot: () => interrupt.abort(), signal: interrupt.signal };
    expect(await runStage(plan('a b c'), given)).toMatchObject({ boots: [''], outcomes: [] });
  });

  it('a boot that has finished no case ends at once, and gives no results', async () => {
    expect(await interruptAt('a')).toMatchObject({ boots: ['a'], outcomes: [] });
  });

  it.each(['register', 'jobs', 'invariants'] as const)(
    'a boot with the workload %s finishes its current case, and its cases are judged',
    async (workload) => {
      const messages: ServiceOptions['messages'] = ({ type }) => (/write|submit|deposit/.test(type) ? sites : []);
      expect(await interruptAt('c', {}, { service: { workload, messages } })).toMatchObject({
        boots: ['a b c'],
        outcomes: ['a passed', 'b passed', 'c passed'],
      });
    },
  );

  it('a boot stops waiting for a message that is not sent', async () => {
    const interrupt = new AbortController();
    let writes = 0;
    const messages: ServiceOptions['messages'] = ({ type }) => {
      if (type === 'write' && ++writes === 4) interrupt.abort();
      return type === 'write' ? sites : [];
    };
    const { outcomes } = await runStage(plan('a never'), { service: { messages }, signal: interrupt.signal });
    expect([outcomes, writes]).toEqual([['a passed'], 4]);
  });

  it('a suspect that cannot be confirmed gets no result', async () => {
    expect(await interruptAt('c', { b: crashes })).toMatchObject({ outcomes: ['a passed', 'c passed'] });
  });

  it('harm in the current case is still reported', async () => {
    expect(await interruptAt('c', { c: losesWrite })).toMatchObject({ outcomes: ['a passed', 'b passed', 'c failed'] });
  });

  it('a boot that takes too long to finish is cut short, and gives no results', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    expect(await interruptAt('c', { c: () => vi.advanceTimersByTime(60_000) })).toMatchObject({ outcomes: [] });
  });

  it('a failure whose confirmation was interrupted is reported with the boot that has shown it', async () => {
    const interrupt = new AbortController();
    const onBoot = (_: FakeService, number: number) => number === 2 && interrupt.abort();
    const { results } = await runStage(plan('a b c'), { harm: { b: losesWrite }, onBoot, signal: interrupt.signal });
    expect(results[1]).toMatchObject({ outcome: 'failed', fault: 'reset b, in a run with 2 other cases' });
  });
});

it('passes on the error of a boot that cannot start', async () => {
  const onBoot = (): never => {
    throw new Error('The disk is full.');
  };
  await expect(runStage(plan('a'), { onBoot })).rejects.toThrow('The disk is full.');
});

it('counts a crash in the reset of all connections that precedes the fault of a case', async () => {
  const cases = plan('a').map((one): BootCase => ({ ...one, moments: ['reconnect'] }));
  const { results } = await runStage(cases, { harm: { all: crashes } });
  expect(results).toMatchObject([{ outcome: 'crashed', fault: 'reset a' }]);
});

describe('an invariant whose read grows with the data', () => {
  const listsData = (stepsPerItem: number, fixedSteps = 0): ServiceOptions => ({
    workload: 'invariants',
    countsSteps: true,
    messages: ({ type }, { size }) =>
      type === 'deposit' ? many : Array.from({ length: fixedSteps + stepsPerItem * size }, () => select),
  });
  const countCases = async (count: number, service: ServiceOptions): Promise<readonly number[]> => {
    const { boots, outcomes } = await runStage(manyCases.slice(0, count), { service });
    expect(outcomes).toEqual(many.slice(0, count).map(({ id }) => `${id} passed`));
    return boots.map((hits) => hits.split(' ').length);
  };

  it('makes the stage boot again, so that the length of a boot does not grow with the cases', async () => {
    expect([await countCases(16, listsData(40)), await countCases(32, listsData(40))]).toEqual([
      [7, 9],
      [7, 6, 6, 7, 6],
    ]);
  });

  it('does not if too few cases are left to pay for a boot', async () => {
    expect(await countCases(10, listsData(40))).toEqual([10]);
  });

  it('does not if the read is expensive from the start, because a new boot would not help', async () => {
    expect(await countCases(16, listsData(0, 500))).toEqual([16]);
  });
});

describe('several jobs', () => {
  /** Two cases have the work that a part needs. */
  const work = { boot: 100, case: 250 };

  it('do not divide cases that are cheap compared with a boot', async () => {
    expect((await runStage(plan('a b c d'), { work: { boot: 100, case: 200 }, jobs: 4 })).boots).toEqual(['a b c d']);
  });

  it('divide the cases that need many boots anyway', async () => {
    const cases = manyCases.map((one): BootCase => ({ ...one, moments: ['first'] }));
    expect((await runStage(cases, { jobs: 4 })).events).toEqual(['boot 1 with 16', 'boot 2 with 16']);
  });

  it.each([
    [1, ['boot 1 with 2', 'tried a', 'tried b', 'boot 2 with 2']],
    [2, ['boot 1 with 2', 'boot 2 with 2', 'tried a', 'tried b']],
  ])('limit the boots that run at the same time to %i', async (jobs, expected) => {
    const { events } = await runStage(plan('a b c d'), { work, jobs });
    expect(events.filter((event) => !/tried [cd]/.test(event))).toEqual(expected);
  });

  it('confirm unrelated suspects at the same time', async () => {
    const { events } = await runStage(plan('a x'), { harm: { a: losesWrite, x: losesWrite }, jobs: 2 });
    expect(events.slice(3, 5)).toEqual(['boot 2 with 1 for a', 'boot 3 with 1 for x']);
  });

  it('give the same results and runs as one job, although a later part ends first', async () => {
    const harm = { a: losesWrite, c: losesWrite, d: crashes, x: losesWrite };
    const ended: number[] = [];
    // The first boot waits for the second.
    let release: () => void;
    const secondEnded = new Promise<void>((resolve) => (release = resolve));
    const onBoot = (service: FakeService, number: number): void => {
      const run = service.run.bind(service);
      vi.spyOn(service, 'run').mockImplementation(async (start) => {
        if (number === 1) await secondEnded;
        await run(start);
        ended.push(number);
        if (number === 2) release();
      });
    };
    const one = await runStage(plan('a b c d x'), { harm, work });
    const two = await runStage(plan('a b c d x'), { harm, work, onBoot, jobs: 2 });
    expect(one.outcomes).toEqual(['a failed', 'b passed', 'c failed alike', 'd crashed', 'x failed']);
    expect([ended[0], two.results, two.requests]).toEqual([2, one.results, one.requests]);
  });

  it('all stop after their current case when the time of --for is up', async () => {
    const cases = plan('a b c d');
    const { outcomes } = await runStage(cases, {
      work,
      jobs: 2,
      isOutOfTime: (all) => all.some(({ hits }) => hits.length > 0),
    });
    expect(outcomes).toEqual(['a passed', 'c passed']);
  });
});

describe("the cases with a gateway's error", () => {
  const replies = sites.map((one) => ({ ...one, isHttpReply: true as const }));
  const service: ServiceOptions = { messages: ({ type }) => (type === 'write' ? replies : []) };
  const cases = [...plan('a b'), ...replies.slice(2, 4).map((one) => ({ ...caseAt(one, 'gateway'), order: 2 }))];

  it('have boots of their own, and are confirmed although another fault has failed alike', async () => {
    expect(await runStage(cases, { service, harm: { a: losesWrite, c: losesWrite } })).toMatchObject({
      boots: ['a b', 'c d', 'a', 'c'],
      outcomes: ['a failed', 'b passed', 'c failed', 'd passed'],
    });
  });

  it('mark a failure of their boot as one that assumes a gateway', async () => {
    const needsBoth: Harm = (one) => one.hits.length > 1 && exitsUnnoticed(one);
    const { results } = await runStage(cases, { service, harm: { d: needsBoth } });
    expect(results.filter(({ outcome }) => outcome === 'failed')).toMatchObject([
      { siteId: 'boot', effect: 'gateway' },
    ]);
  });
});
