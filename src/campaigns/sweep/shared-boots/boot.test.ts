import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { seconds } from '../../../core/time.ts';
import { mainPhaseStart, marksOf } from '../../../run/history/marks.ts';
import {
  type ServiceOptions,
  caseAt,
  commit,
  create,
  fakeSetup,
  login,
  nameCase,
  ping,
  resetOfAll,
  select,
  site,
} from '../testing/fake-service.ts';
import type { BootPlan } from './boot-program.ts';
import { type Boot, hasKeptClaims, runBoot } from './boot.ts';
import type { BootCase } from '../network/boot-cases.ts';

/** Boots the service with these cases. It is left idle for 6 s, and a hold lasts 10 s. */
async function boot(
  cases: readonly BootCase[],
  service: ServiceOptions = {},
  plan: Partial<BootPlan> = {},
  signal = new AbortController().signal,
): Promise<Boot> {
  const setup = fakeSetup(service);
  const keys = (service.workload ?? 'register') === 'register' ? { keys: 1 } : {};
  const set = { ...setup.request.set, ...keys };
  const request = { concurrency: '4n', attemptTimeout: 20, operationTimeout: 20, ...setup.request, set };
  const whole = { cases, cycles: 4, idle: seconds(6), hold: seconds(10), ...plan };
  return await runBoot(setup, () => request, whole, signal);
}

/** Returns the calls and faults of the main phase, and the ends of its cases, each with its time in seconds. */
function tell({ run: { history }, records, test }: Boot): string {
  const marks = marksOf(history);
  const start = mainPhaseStart(marks) ?? 0;
  const end = marks.find(({ mark }) => mark.mark === 'phase' && mark.phase !== 'main')?.index ?? Infinity;
  const describeEvent = (event: (typeof history)[number]): readonly string[] => {
    const { mark } = marks.find(({ index }) => index === event.index) ?? {};
    if (mark?.mark === 'begun') return [`FAULT ${mark.text}`];
    if (mark !== undefined) return mark.mark === 'end' ? ['HEAL'] : event.index === end ? ['END'] : [];
    if (event.type !== 'invoke') return event.type === 'ok' ? [] : [`  ${event.type}`];
    const key = test.plan.workload === 'register' ? ` ${event.key as string}` : '';
    const { nodes } = test.plan;
    return [`${event.f}${key}${nodes.length > 1 ? ` at ${nodes[Number(event.process) % nodes.length]}` : ''}`];
  };
  const lines = history
    .slice(0, end + 1)
    .flatMap((event) => [
      ...records.flatMap((one) => (one.checkedFrom === event.index - 1 ? '-- the check starts' : [])),
      ...describeEvent(event).map((text) => `${((event.time - start) / 1e9).toFixed(2)} ${text}`),
      ...records.flatMap((one) =>
        one.to === event.index + 1 ? `-- ${nameCase(one.case)} ${one.hasSettled ? 'settled' : 'did not settle'}` : [],
      ),
    ]);
  return lines.join('\n');
}

/** Returns a line for each case that has run. */
const listCases = ({ records }: Boot): readonly string[] =>
  records.map((one) => `${nameCase(one.case)} (${one.moments.join()})${one.hasSettled ? '' : ' unsettled'}`);

const countCalls = (one: Boot, f: string): number => tell(one).split(` ${f}`).length - 1;

/** Returns a service in which the fault `name` does this harm. */
const harmedBy = (name: string, harm: NonNullable<ServiceOptions['onBoot']>): ServiceOptions => ({
  onFault: (hit, service) => hit === name && harm(service),
});

const losesUpdate = harmedBy('reset commit', (service) => (service.losses = 1));
const staysDown = harmedBy('reset select', (service) => (service.refuses = () => true));

describe('the boot that lists the sites', () => {
  const list = (service?: ServiceOptions, listsReconnect = false) =>
    boot([], service, { cycles: null, listsReconnect });
  const listSites = ({ occurrences }: Boot) => [...new Set(occurrences.map((one) => `${one.moment} ${one.site.id}`))];
  const many = (count: number) => Array.from({ length: count }, () => select);

  it('notes the moment of each message, and stops after 150 calls if there are few messages', async () => {
    const listed = await list({}, true);
    expect(listSites(listed)).toMatchInlineSnapshot(`
      [
        "first select",
        "first create",
        "steady select",
        "steady commit",
        "idle select",
        "idle commit",
        "idle ping",
        "reconnect login",
        "reconnect select",
        "reconnect commit",
      ]
    `);
    expect([listed.cycles, listed.records, hasKeptClaims(listed)]).toEqual([75, [], true]);
  });

  it('makes three cycles on each key, and ends with an idle period and a reset of all connections', async () => {
    expect(tell(await list({ messages: () => many(100) }, true))).toMatchInlineSnapshot(`
      "0.01 read k1
      0.13 write k1
      0.25 read k1
      0.37 write k1
      0.49 read k1
      0.61 write k1
      0.73 read k2
      0.85 write k2
      0.97 read k2
      1.09 write k2
      7.21 FAULT reset all
      7.21 HEAL
      7.31 read k2
      7.43 write k2
      7.55 read k2
      7.67 write k2
      10.79 END"
    `);
  });

  it('resets no connection unless the plan says so', async () => {
    expect((await list({ messages: () => many(100) })).run.report.faults).toEqual([]);
  });

  it.each([
    [1000, 4],
    [60, 6],
    [59, 7],
  ])(
    'goes on for three cycles and 600 messages: with %d messages per call, it has %d cycles',
    async (count, cycles) => {
      expect((await list({ messages: () => many(count) })).cycles).toBe(cycles);
    },
  );

  it('counts those cycles from the last new site', async () => {
    let calls = 0;
    const messages = () => [...many(100), ...(++calls === 5 ? [commit] : [])];
    expect((await list({ messages })).cycles).toBe(6);
  });

  it('leaves out the requests of the test, the messages that no node takes part in, and the final reads', async () => {
    const listed = await list({
      messages: (_, service) => {
        service.send(site('replicate'), null);
        return [site('get', { from: 'clients' }), ...many(100)];
      },
    });
    expect([listSites(listed), listed.occurrences.length]).toEqual([
      ['first select', 'steady select', 'idle select'],
      1000,
    ]);
  });
});

describe('a boot with keys', () => {
  it('injects the fault of a read on a new key, and that of a durable message on a used key, which it rewrites', async () => {
    const result = await boot([caseAt(commit), caseAt(select)]);
    expect(tell(result)).toMatchInlineSnapshot(`
      "0.01 read k1
      0.13 write k1
      0.25 read k1
      0.25 FAULT reset select
      0.67 HEAL
      -- the check starts
      0.79 read k1
      -- reset select settled
      0.91 read k2
      1.03 write k2
      1.15 read k2
      1.27 write k2
      1.27 FAULT reset commit
      1.69 HEAL
      -- the check starts
      3.71 read k2
      3.83 read k2
      3.95 write k2
      -- reset commit settled
      4.07 read k3
      4.19 write k3
      4.31 END"
    `);
    expect(hasKeptClaims(result)).toBe(true);
  });

  it('never returns to the key of an earlier case, so that each case can be checked apart from the others', async () => {
    const { records, run } = await boot([caseAt(select), caseAt(commit), caseAt(commit, 'kill')]);
    const keys = records.map(({ from, to }) => [
      ...new Set(run.history.slice(from, to).flatMap(({ key }) => key ?? [])),
    ]);
    expect(keys).toEqual([['k1'], ['k2'], ['k3']]);
  });

  it('divides the history and the faults among its cases, and reports each case when it ends', async () => {
    const ended: BootCase[] = [];
    const cases = [caseAt(commit), caseAt(login, 'reset', 'reconnect'), resetOfAll];
    const { records } = await boot(cases, {}, { onCase: (one) => ended.push(one) });
    expect(records.map(({ from }) => from)).toEqual([0, records[0]?.to, records[1]?.to]);
    expect(records.map(({ faults }) => faults.join('-'))).toEqual(['0-1', '1-3', '3-4']);
    expect(ended).toEqual(cases);
  });

  it('takes the moments in order: first use, steady calls, idleness, reconnecting, and cases without a message', async () => {
    const cases = [
      resetOfAll,
      caseAt(login, 'reset', 'reconnect'),
      caseAt(ping, 'reset', 'idle'),
      caseAt(commit),
      caseAt(create, 'reset', 'first'),
    ];
    expect(tell(await boot(cases))).toMatchInlineSnapshot(`
      "0.01 read k1
      0.13 write k1
      0.13 FAULT reset create
      0.55 HEAL
      -- the check starts
      2.57 read k1
      2.69 read k1
      2.81 write k1
      -- reset create settled
      2.93 read k2
      3.05 write k2
      3.17 read k2
      3.29 write k2
      3.29 FAULT reset commit
      3.71 HEAL
      -- the check starts
      5.73 read k2
      5.85 read k2
      5.97 write k2
      -- reset commit settled
      6.09 read k3
      6.21 write k3
      11.21 FAULT reset ping
      11.63 HEAL
      -- the check starts
      11.75 read k3
      -- reset ping settled
      11.87 FAULT reset all
      11.87 HEAL
      11.97 read k4
      11.97 FAULT reset login
      12.39 HEAL
      -- the check starts
      12.51 read k4
      -- reset login settled
      12.63 read k5
      12.75 write k5
      12.87 FAULT reset all
      12.87 HEAL
      12.97 read k5
      13.09 write k5
      -- the check starts
      13.31 read k5
      -- reset all settled
      13.43 read k6
      13.55 write k6
      13.67 END"
    `);
  });

  it('keeps the first cycle on a key for the cases of first use, as long as there are any', async () => {
    const cases = [caseAt(select), caseAt(create, 'reset', 'first'), caseAt(create, 'kill', 'first')];
    expect(listCases(await boot(cases))).toEqual([
      'reset create (first)',
      'kill create (first)',
      'reset select (steady)',
    ]);
  });

  it('records only the moment at which the message was sent, so that a further boot goes straight there', async () => {
    const cases: BootCase[] = [{ ...caseAt(ping), moments: ['steady', 'idle'] }];
    expect(listCases(await boot(cases))).toEqual(['reset ping (idle)']);
  });

  it('gives a steady case its fault while idle if the message comes only then', async () => {
    expect(listCases(await boot([caseAt(ping), caseAt(ping, 'kill')]))).toEqual([
      'reset ping (steady)',
      'kill ping (steady)',
    ]);
  });

  it('warms the service up before it is left idle', async () => {
    expect(tell(await boot([caseAt(ping, 'reset', 'idle')]))).toMatchInlineSnapshot(`
      "0.01 read k1
      0.13 write k1
      0.25 read k1
      0.37 write k1
      5.37 FAULT reset ping
      5.79 HEAL
      -- the check starts
      5.91 read k1
      -- reset ping settled
      6.03 read k2
      6.15 write k2
      6.27 END"
    `);
  });

  it('gives up a message after the planned number of cycles and one idle period', async () => {
    const result = await boot([caseAt(site('never'))]);
    expect([result.records, result.cycles, countCalls(result, 'write')]).toEqual([[], 4, 5]);
  });

  it('looks for a first use on further keys', async () => {
    const result = await boot([caseAt(site('never'), 'reset', 'first')]);
    expect([result.records, result.cycles, countCalls(result, 'write')]).toEqual([[], 4, 4]);
  });

  it('lets the nodes take turns, and gives each the chance to reconnect', async () => {
    const result = await boot([caseAt(site('never'), 'reset', 'reconnect')], { request: { nodeCount: 2 } });
    expect(tell(result)).toMatchInlineSnapshot(`
      "0.01 read k1 at n1
      0.13 write k1 at n2
      0.25 FAULT reset all
      0.25 HEAL
      0.35 read k1 at n1
      0.47 write k1 at n2
      0.59 read k1 at n1
      0.71 write k1 at n2
      0.83 read k1 at n1
      0.95 write k1 at n2
      4.07 read k1 at n1
      4.19 write k1 at n2
      4.31 END"
    `);
  });

  it('catches a service that reconnects at once, but not a message of the reset itself', async () => {
    const reconnects = harmedBy('reset all', (service) => {
      service.send(login);
      service.world.after(seconds(0.01), () => service.send(login));
    });
    const result = await boot([caseAt(login, 'reset', 'reconnect')], { ...reconnects, messages: () => [] });
    expect(tell(result)).toMatchInlineSnapshot(`
      "0.01 read k1
      0.13 write k1
      0.25 FAULT reset all
      0.25 HEAL
      0.26 FAULT reset login
      0.67 HEAL
      -- the check starts
      0.79 read k1
      -- reset login settled
      0.91 read k2
      1.03 write k2
      1.15 END"
    `);
  });

  it.each([
    ['the last 3 s of a hold', 10],
    ['the second half of a short hold', 4],
  ])('repeats the held call and calls the other functions in %s', async (_, hold) => {
    const lines = tell(await boot([caseAt(commit, 'hold')], {}, { hold: seconds(hold) })).split('\n');
    const from = lines.findIndex((line) => line.includes('FAULT'));
    const heldAt = Number.parseFloat(lines[from] ?? '');
    const end = Math.min(3, hold / 2);
    const steps = lines.slice(from + 1, from + 4).map((line) => [Number.parseFloat(line) - heldAt, line.split(' ')[1]]);
    expect(steps).toEqual([
      [expect.closeTo(hold - end, 1), 'write'],
      [expect.closeTo(hold - end / 2, 1), 'read'],
      [expect.closeTo(hold, 1), 'HEAL'],
    ]);
  });

  it('waits for a held call to complete before it checks the case', async () => {
    expect(tell(await boot([caseAt(commit, 'hold')]))).toMatchInlineSnapshot(`
      "0.01 read k1
      0.13 write k1
      0.25 read k1
      0.37 write k1
      0.37 FAULT hold commit
      7.39 write k1
      8.89 read k1
      10.39 HEAL
      -- the check starts
      12.45 read k1
      12.57 read k1
      12.69 write k1
      -- hold commit settled
      12.81 read k2
      12.93 write k2
      13.05 END"
    `);
  });

  it('makes four repeated calls in a case of an idempotent function, and injects no fault', async () => {
    const repeats = { f: 'write', when: 'at the same time' } as const;
    const { request } = await boot([{ ...resetOfAll, repeats }], { system: { idempotent: ['write'] } });
    const actions = request.script?.actions.map((one) => (one.type === 'call' ? `${one.f} ${one.repeat}` : one.type));
    expect(actions).toMatchInlineSnapshot(`
      [
        "read undefined",
        "write never",
        "write at the same time",
        "write at the same time",
        "write at the same time",
        "write at the same time",
        "read undefined",
        "read undefined",
        "write never",
      ]
    `);
  });

  it('retries its reads with growing pauses for 60 s, and then stops, because later cases could not be trusted', async () => {
    expect(tell(await boot([caseAt(select), caseAt(select, 'kill'), resetOfAll], staysDown))).toMatchInlineSnapshot(`
      "0.01 read k1
      0.13 write k1
      0.25 read k1
      0.25   fail
      0.25 FAULT reset select
      0.67 HEAL
      -- the check starts
      0.79 read k1
      0.79   fail
      1.31 read k1
      1.31   fail
      2.23 read k1
      2.23   fail
      3.95 read k1
      3.95   fail
      7.27 read k1
      7.27   fail
      13.79 read k1
      13.79   fail
      26.71 read k1
      26.71   fail
      52.43 read k1
      52.43   fail
      60.79 read k1
      60.79   fail
      -- reset select did not settle
      60.91 END"
    `);
  });

  it('neither writes again nor makes a closing cycle after a last case that has not settled', async () => {
    const result = await boot(
      [caseAt(commit)],
      harmedBy('reset commit', (service) => (service.refuses = () => true)),
    );
    expect([listCases(result), countCalls(result, 'write')]).toEqual([['reset commit (steady) unsettled'], 2]);
  });

  it('goes on if the service recovers late', async () => {
    const recovers = harmedBy('reset select', (service) => (service.refuses = () => service.world.now() < seconds(30)));
    expect(listCases(await boot([caseAt(select), resetOfAll], recovers))).toEqual([
      'reset select (steady)',
      'reset all ()',
    ]);
  });

  it('stops after the current case when it is told to, without a closing cycle', async () => {
    const result = await boot([caseAt(select), caseAt(commit), resetOfAll], {}, { shouldStop: () => true });
    expect(tell(result)).toMatchInlineSnapshot(`
      "0.01 read k1
      0.13 write k1
      0.25 read k1
      0.25 FAULT reset select
      0.67 HEAL
      -- the check starts
      0.79 read k1
      -- reset select settled
      0.91 END"
    `);
  });

  it('closes as usual if it is told to stop after its last case', async () => {
    const cases = [caseAt(select)];
    expect(tell(await boot(cases, {}, { shouldStop: () => true }))).toBe(tell(await boot(cases)));
  });
});

describe('a boot with jobs', () => {
  const bootJobs = (cases: readonly BootCase[], service?: ServiceOptions) =>
    boot(cases, { workload: 'jobs', ...service });

  it('lists the jobs at every node, until the job of the case has run', async () => {
    const slow = harmedBy('reset commit', (service) => (service.backlog = 3));
    expect(tell(await bootJobs([caseAt(commit)], { ...slow, request: { nodeCount: 2 } }))).toMatchInlineSnapshot(`
      "0.01 submit at n2
      0.13 submit at n2
      0.13 FAULT reset commit
      0.55 HEAL
      2.57 listDone at n1
      2.59 listDone at n2
      3.01 listDone at n1
      3.03 listDone at n2
      -- the check starts
      3.85 listDone at n1
      3.87 listDone at n2
      -- reset commit settled
      3.89 submit at n2
      4.01 END"
    `);
  });

  it('goes on after a lost job if the next job runs, and checks each case apart from the earlier ones', async () => {
    expect(tell(await bootJobs([caseAt(commit), caseAt(commit, 'kill')], losesUpdate))).toMatchInlineSnapshot(`
      "0.01 submit
      0.13 submit
      0.13 FAULT reset commit
      0.55 HEAL
      2.57 listDone
      2.99 listDone
      3.81 listDone
      5.43 listDone
      -- the check starts
      6.57 listDone
      6.59 submit
      6.71 listDone
      -- reset commit did not settle
      6.73 submit
      6.73 FAULT kill commit
      7.15 HEAL
      -- the check starts
      9.17 listDone
      -- kill commit settled
      9.19 submit
      9.31 END"
    `);
  });

  it.each<[string, NonNullable<ServiceOptions['onBoot']>]>([
    ['is lost too', (service) => (service.losses = 2)],
    [
      'is refused',
      (service) => (
        (service.losses = 1),
        service.world.after(seconds(1), () => (service.refuses = ({ type }) => type === 'submit'))
      ),
    ],
  ])('stops after a lost job if the next job %s', async (_, harm) => {
    const result = await bootJobs([caseAt(commit), caseAt(commit, 'kill')], harmedBy('reset commit', harm));
    expect(listCases(result)).toEqual(['reset commit (steady) unsettled']);
  });

  it('submits no further job after the last case has lost one, because that could wake a worker', async () => {
    const result = await bootJobs([caseAt(commit)], losesUpdate);
    expect([listCases(result), countCalls(result, 'submit')]).toEqual([['reset commit (steady) unsettled'], 2]);
  });

  it('skips the extra job while a case waits for a first use, but ends with a job so that one has run', async () => {
    const loses = { onFault: (_: string, service: { losses: number }) => (service.losses = 1) };
    const result = await bootJobs([caseAt(create, 'reset', 'first'), caseAt(create, 'kill', 'first')], loses);
    expect([listCases(result), countCalls(result, 'submit')]).toEqual([
      ['reset create (first) unsettled', 'kill create (first) unsettled'],
      3,
    ]);
  });

  it('looks for a first use only in one cycle per node', async () => {
    const result = await bootJobs([caseAt(site('never'), 'reset', 'first')], { request: { nodeCount: 2 } });
    expect(countCalls(result, 'submit')).toBe(2);
  });

  it('counts only its very first cycle as a first use, because it has no keys to replace', async () => {
    const messages = () => Array.from({ length: 100 }, () => commit);
    const { occurrences } = await boot([], { workload: 'jobs', messages }, { cycles: null });
    expect(occurrences.filter(({ moment }) => moment === 'first')).toHaveLength(100);
  });

  it('settles if the job of the case was refused, because a refused job need not run', async () => {
    const refuses = harmedBy('reset create', (service) => (service.refuses = ({ type }) => type === 'submit'));
    expect(listCases(await bootJobs([caseAt(create, 'reset', 'first')], refuses))).toEqual(['reset create (first)']);
  });

  it('does not settle while the jobs cannot be listed', async () => {
    const refuses = harmedBy('reset create', (service) => (service.refuses = () => true));
    expect(listCases(await bootJobs([caseAt(create, 'reset', 'first')], refuses))).toEqual([
      'reset create (first) unsettled',
    ]);
  });
});

describe('a boot with invariants', () => {
  const bootShared = (cases: readonly BootCase[], service?: ServiceOptions) =>
    boot(cases, { workload: 'invariants', ...service });

  it('repeats a held call with the same input, so that the two compete', async () => {
    const { run } = await bootShared([caseAt(commit, 'hold')]);
    const [, held, again] = run.history.filter(({ type, f }) => type === 'invoke' && f === 'deposit');
    expect([again?.value, again?.key === held?.key]).toEqual([held?.value, false]);
  });

  it('checks them before the first case too, and against all earlier operations after each case', async () => {
    expect(tell(await bootShared([caseAt(commit), caseAt(commit, 'kill')]))).toMatchInlineSnapshot(`
      "0.01 deposit
      0.13 readInvariant
      0.15 deposit
      0.15 FAULT reset commit
      0.57 HEAL
      -- the check starts
      2.59 readInvariant
      -- reset commit settled
      2.61 deposit
      2.61 FAULT kill commit
      3.03 HEAL
      -- the check starts
      5.05 readInvariant
      -- kill commit settled
      5.07 deposit
      5.19 END"
    `);
  });

  it.each([
    ['a steady call', caseAt(commit), 2],
    ['a first use', caseAt(create, 'reset', 'first'), 1],
  ])('makes no further call after %s has broken an invariant', async (_, one, calls) => {
    const loses = harmedBy(nameCase(one), (service) => (service.losses = 1));
    for (const cases of [[one], [one, resetOfAll]]) {
      const result = await bootShared(cases, loses);
      expect([result.records.map(({ hasSettled }) => hasSettled), countCalls(result, 'deposit')]).toEqual([
        [false],
        calls,
      ]);
    }
  });
});

describe('a boot that ends within a case', () => {
  it.each([
    ['as soon as the fault has hit', 0],
    ['while the case recovers', 1],
  ])('records that case as unsettled and unchecked if it ends %s', async (_, delay) => {
    const aborts = harmedBy('reset commit', (service) =>
      service.world.after(seconds(delay), () => service.abort('The service spins.')),
    );
    const result = await boot([caseAt(select), caseAt(commit), resetOfAll], aborts);
    expect(listCases(result)).toEqual(['reset select (steady)', 'reset commit (steady) unsettled']);
    expect(result.records[1]).toMatchObject({ checkedFrom: Infinity, faults: [1, 2] });
    expect(hasKeptClaims(result)).toBe(false);
  });

  it('records a case without a message too', async () => {
    const aborts = harmedBy('reset all', (service) => service.abort('The service spins.'));
    expect(listCases(await boot([resetOfAll], aborts))).toEqual(['reset all () unsettled']);
  });

  it('makes no further call after Ctrl-C', async () => {
    const interrupt = new AbortController();
    const service = harmedBy('reset commit', () => interrupt.abort());
    const result = await boot([caseAt(commit), caseAt(commit, 'kill')], service, {}, interrupt.signal);
    expect([listCases(result), result.run.report.faults.length]).toEqual([['reset commit (steady) unsettled'], 1]);
  });
});

it('measures the wall-clock time of a boot in seconds', async () => {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(1000);
  onTestFinished(() => clock.mockRestore());
  expect((await boot([], { onBoot: () => clock.mockReturnValue(3500) })).seconds).toBe(2.5);
});

describe('the request that repeats a boot', () => {
  it('has a script that arms each fault before its message, and that needs a successful call', async () => {
    const { request, run } = await boot([caseAt(commit)]);
    const { script, nemesis, timeLimit, schedule } = request;
    const injected = script?.actions.find(({ type }) => type === 'inject');
    expect((run.report.faults[0]?.begunAt ?? 0) - (injected?.at ?? 0)).toBe(seconds(0.3) - 1);
    expect([script?.needsSuccess, nemesis, timeLimit, schedule]).toEqual([true, ['packets'], 4, undefined]);
  });

  it('has no nemesis and a time limit of 1 s if the boot was short and had no fault', async () => {
    expect((await boot([])).request).toMatchObject({ nemesis: ['none'], timeLimit: 1 });
  });
});
