/** Tests assumptions, default node counts and interrupted broadcasts in complete simulations of a small system. */
import { describe, expect, it } from 'vitest';
import { namesVariant } from '../../src/core/options/nemesis-list.ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { UsageError } from '../../src/core/errors.ts';
import { nodeNames } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import { milliseconds, seconds } from '../../src/core/time.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { claimsTable } from '../../src/campaigns/measure/claims-table.ts';
import { listOptionSets } from '../../src/campaigns/measure/measure.ts';
import { drawSwarm, expandWidest } from '../../src/campaigns/explore/protocols/swarm.ts';
import type { Claim } from '../../src/protocol/claim.ts';
import { type PlanRequest, expand } from '../../src/run/plan/expand.ts';
import type { Test } from '../../src/run/plan/plan.ts';
import type { Machine, NodeContext, Protocol, ProtocolTypes } from '../../src/protocol/protocol.ts';
import type { AnyProtocolSystem } from '../../src/protocol/system.ts';
import { errorBody } from '../../src/protocol/wire.ts';
import { FailureDetector, type Heartbeat } from '../../systems/shared/failure-detector.ts';
import { readResponse } from '../../systems/shared/register.ts';
import { sessionClient } from '../../systems/shared/session-client.ts';
import { observeRun, showsFailure, withScript } from './runs.ts';
import { findFailure } from '../../src/run/facts/failure-identity.ts';

/** The first node that is not presumed dead serves from its own memory, so replicas diverge and a failover loses data. */
const protocol: Protocol<{ message: Heartbeat; record: never; timer: 'heartbeat' }> = {
  name: 'failover',
  start(_now, context, _records, startEffects) {
    const detector = new FailureDetector(
      context,
      { interval: milliseconds(50), timeout: milliseconds(300) },
      startEffects,
    );
    const values = new Map<string, Json>();
    return {
      step(_at, input, effects) {
        if (input.kind === 'timer') detector.tick(effects);
        if (input.kind === 'message') detector.heard(input.from, input.message.life);
        if (input.kind !== 'request') return;
        const { type, value = null } = input.body;
        const key = input.body['key'] as string;
        if (key === context.options.values['crashesOn']) throw new Error('the assertion failed');
        const first = context.nodes.find((node) => !detector.isDead(node, detector.lifeOf(node) ?? 1));
        if (first !== context.self) return effects.reply(input.id, errorBody(11, 'Not the first node'));
        if (type === 'write') values.set(key, value);
        effects.reply(
          input.id,
          type === 'read' ? readResponse(key, values.get(key)) : { type: `${type}_ok`, session: 1 },
        );
      },
      inspect: () => ({ role: 'replica' }),
      peek: (key) => values.get(key) ?? null,
    };
  },
};

const operations = ['read', 'write'];
const linearizable: Claim = {
  model: 'linearizable',
  operations,
  assumes: { noFalseSuspicion: true },
  live: () => operations,
};

const systemWith = (claims: readonly Partial<Claim>[], more: Partial<AnyProtocolSystem> = {}): AnyProtocolSystem => ({
  kind: 'protocol',
  name: 'failover',
  summary: 'Fails over by timeout.',
  nodeCount: 3,
  protocol,
  client: sessionClient,
  claims: () => claims.map((claim) => ({ ...linearizable, ...claim })),
  options: [{ name: 'crashesOn', summary: 'The key that fails an assertion.', fallback: '' }],
  bugs: [],
  operations,
  ...more,
});

const catalogueOf = (system: AnyProtocolSystem) => ({ ...catalogue, systems: { failover: system } });

const plan = (system: AnyProtocolSystem, request: Partial<PlanRequest>): Test =>
  expand(
    { system: 'failover', seed: 1, timeLimit: 4, nemesisInterval: 1, rate: 30, ...request },
    { ...simulation(), reason: '' },
    catalogueOf(system),
  );

const reportOf = async (claims: readonly Partial<Claim>[], request: Partial<PlanRequest>) =>
  (await observeRun(plan(systemWith(claims), request), false)).report;

describe('an exceeded assumption', () => {
  const bounds = { recoversWithin: seconds(1), agreesWithin: () => seconds(1) };
  const exceeded = { ...bounds, assumes: { noCrash: true } } as const;
  const kept = { ...bounds, assumes: {} } as const;
  const findingsOf = async (claims: readonly Partial<Claim>[], request: Partial<PlanRequest> = {}) => [
    ...new Set((await reportOf(claims, { nemesis: ['kill:one'], ...request })).findings.map(({ kind }) => kind)),
  ];

  it('excuses divergence, unless another claim guarantees agreement', async () => {
    const { outcome } = await reportOf([exceeded], { nemesis: ['kill:one'] });
    expect(outcome).toMatchInlineSnapshot(`
      {
        "exitCode": 2,
        "headline": "Inconclusive: this run exceeded an assumption of Failover.",
        "kind": "inconclusive",
        "reasons": [
          "A node crashed, and the claim assumes that none does.",
          "The history violates linearizability, which is not claimed for such a run. Use --claim linearizable to enforce the model regardless of its assumptions.",
          "Not a finding, because an assumption was exceeded: 2 s after the last operation, the nodes still differ: for k1, n1 holds 6 but n2 holds null.",
        ],
      }
    `);
    expect(await findingsOf([exceeded, kept])).toEqual(['divergence']);
    expect(await findingsOf([exceeded, { assumes: {}, recoversWithin: seconds(1) }])).toEqual([]);
  });

  it('excuses a stall, unless another claim guarantees the same progress', async () => {
    const stalled = async (claims: readonly Partial<Claim>[]) => {
      const system = systemWith(claims, {
        protocol: {
          ...protocol,
          start: () => ({ step: () => {}, inspect: () => ({ role: 'replica' }), peek: () => null }),
        },
      });
      const { report } = await observeRun(
        plan(system, { nemesis: ['kill:one'], liveness: true, rate: 2, operationTimeout: 1 }),
        false,
      );
      return report.findings.some(({ text }) => text.includes('never succeeded'));
    };
    expect(await stalled([exceeded])).toBe(false);
    expect(await stalled([exceeded, kept])).toBe(true);
    expect(await stalled([exceeded, { ...kept, live: () => [] }])).toBe(false);
  });

  it('never excuses a crash', async () => {
    expect(await findingsOf([exceeded], { set: { crashesOn: 'k1' } })).toEqual(['crash']);
  });
});

describe('noFalseSuspicion', () => {
  const partition = { nemesis: ['partition'], seed: 1 };

  it('is exceeded when a running node is presumed dead, and --claim then names the suspicion', async () => {
    const excused = await reportOf([{}], partition);
    expect([excused.outcome.exitCode, excused.outcome.headline, ...excused.outcome.reasons.slice(0, 2)])
      .toMatchInlineSnapshot(`
      [
        2,
        "Inconclusive: this run exceeded an assumption of Failover.",
        "At 700 ms, while n1 was cut off from n2 and n3, n1 presumed n2 dead, although n2 was alive; the claim assumes no false suspicion.",
        "The history violates linearizability, which is not claimed for such a run. Use --claim linearizable to enforce the model regardless of its assumptions.",
      ]
    `);
    expect(findFailure(excused)).toBeNull();
    const { outcome } = await reportOf([{}], { ...partition, claim: 'linearizable' });
    expect([outcome.exitCode, ...outcome.reasons]).toMatchInlineSnapshot(`
      [
        1,
        "At 700 ms, while n1 was cut off from n2 and n3, n1 presumed n2 dead, although n2 was alive. Failover assumes no false suspicion, and this run had 8.",
        "Checked against --claim linearizable instead of the claims of Failover.",
      ]
    `);
  });

  it('holds when a killed node is presumed dead, and shrinking tells the two violations apart', async () => {
    const report = await reportOf([{}], { nemesis: ['kill:majority'], claim: 'linearizable' });
    expect([report.outcome.kind, report.falseSuspicions]).toEqual(['violated', undefined]);
    const split = await reportOf([{}], { ...partition, claim: 'linearizable' });
    const isSame = (one: typeof split, other: typeof split) =>
      showsFailure(one, findFailure(other) ?? { kind: 'finding', finding: 'liveness' });
    expect([isSame(split, split), isSame(split, report), isSame(report, split)]).toEqual([true, false, false]);
  });

  it('keeps faults that silence a running node out of all, but not out of a selection by name', () => {
    const selected = (nemesis: string) =>
      plan(systemWith([{}]), { nemesis: nemesis.split(',') }).selections.map(
        ({ nemesis: { name }, variants }) => `${name}: ${variants.map((variant) => variant.name).join(' ')}`,
      );
    expect([...selected('all'), ...selected('disk:slow,disk:torn,pause:one')]).toMatchInlineSnapshot(`
      [
        "clock: bump strobe rewind drift",
        "disk: torn sync-error full",
        "kill: one minority majority all",
        "disk: slow torn",
        "pause: one",
      ]
    `);
  });
});

it('a system that accepts only its default node count is explored and listed with that count', () => {
  const system = systemWith([], {
    nodeCount: 8,
    claims: (_options, nodes) => {
      if (nodes.length !== 8) throw new UsageError('Use 8 nodes.');
      return [{ ...linearizable, live: (healthy) => (healthy.length >= 6 ? operations : []) }];
    },
  });
  const base = { system: 'failover', nemesis: ['all'], seed: 0 };
  const widest = expandWidest(base, (request) => plan(system, request));
  expect([1, 2, 3].map((seed) => drawSwarm(base, widest, seed).nodeCount)).toEqual([8, 8, 8]);
  expect(claimsTable(listOptionSets(catalogueOf(system))).at(-1)).toMatchInlineSnapshot(
    `"| failover | \`defaults\` | linearizable (read, write) | no running node is presumed dead | 6 of 8                      |"`,
  );
});

it('a crash interrupts a broadcast only if the system asks for it, and a script repeats the interruption', async () => {
  const request = {
    nemesis: ['kill'],
    nemesisInterval: 0.4,
    network: { delay: '20-40', slow: 0, loss: 0, duplicate: 0 },
  };
  const disturbed = async (test: Test) => {
    const live = await observeRun(test);
    const script = live.recorder.script();
    const again = await observeRun({ ...test, plan: withScript(test.plan, script) });
    expect(again.steps).toEqual(live.steps);
    return [...new Set(script.disturbances.map(({ kind }) => kind))].toSorted();
  };
  expect(await disturbed(plan(systemWith([{}]), request))).toEqual(['clock-offset']);
  const interrupting = systemWith([{}], { interruptsBroadcasts: true });
  expect(await disturbed(plan(interrupting, request))).toEqual(['clock-offset', 'delayed', 'lost']);
});

it('fault bursts kill a node just after its broadcast if crashes interrupt broadcasts', async () => {
  const system = systemWith([{}], { interruptsBroadcasts: true });
  const { report, steps } = await observeRun(
    plan(system, { nemesis: ['kill'], pattern: { name: 'bursts', timeout: 0.3 }, timeLimit: 2 }),
    false,
  );
  const [first] = report.faults;
  expect(steps).toContain(`${(first?.begunAt ?? 0) - 1e3} ${first?.targets} timer `);
});

/** Returns the protocol with some methods of its machines replaced. */
const overriding = (
  replace: (context: NodeContext, machine: Machine<ProtocolTypes>) => Partial<Machine<ProtocolTypes>>,
): Protocol<ProtocolTypes> => ({
  name: protocol.name,
  start(now, context, records, effects) {
    const machine = (protocol as Protocol<ProtocolTypes>).start(now, context, records, effects);
    return { ...machine, ...replace(context, machine) };
  },
});

const runSystem = async (system: AnyProtocolSystem, request: Partial<PlanRequest> = {}) =>
  (await observeRun(plan(system, request), false)).report;

describe('maxClockError', () => {
  const bound = milliseconds(10);
  const bounded = { assumes: { maxClockError: bound } };
  const unbounded = { model: 'sequential', assumes: {} } as const;

  it.each(['none', 'clock', 'clock:bump', 'clock:strobe', 'clock:rewind', 'clock:drift'])(
    'is judged by the largest offset that the nodes saw under %s',
    async (nemesis) => {
      const walls: number[] = [];
      const watching = overriding((_context, machine) => ({
        step(now, input, effects) {
          if (input.kind === 'timer') walls.push(now.wall);
          machine.step(now, input, effects);
        },
      }));
      const { report, steps } = await observeRun(
        plan(systemWith([bounded], { protocol: watching }), { nemesis: nemesis.split(',') }),
      );
      const times = steps.filter((step) => /^\d+ n\d timer/.test(step)).map((step) => Number(step.split(' ')[0]));
      const seen = Math.max(...walls.map((wall, index) => Math.abs(wall - (times[index] ?? 0))));
      expect(Math.abs(report.clockError?.largest.by ?? 0) / seen).toBeCloseTo(1, 4);
      const isWithin = !nemesis.includes(':');
      expect([seen <= bound, report.outcome.kind]).toEqual([isWithin, isWithin ? 'valid' : 'inconclusive']);
    },
  );

  it('gives an incident the same offsets under --claim, and if only the system states the bound', async () => {
    const request = { nemesis: ['kill:all'], claim: 'linearizable' };
    const claimed = await reportOf([bounded], request);
    const stated = await runSystem(systemWith([unbounded], { clockBound: () => bound }), request);
    expect(claimed.incidents?.[0]?.clockOffsets).toMatchInlineSnapshot(`
      [
        {
          "by": 8311680,
          "node": "n1",
        },
        {
          "by": -631605,
          "node": "n2",
        },
        {
          "by": -7620160,
          "node": "n3",
        },
      ]
    `);
    expect(stated.incidents?.[0]?.clockOffsets).toEqual(claimed.incidents?.[0]?.clockOffsets);
  });

  it('is exceeded by some of the explored seeds, if another claim then gives a verdict', async () => {
    const countBeyond = (claims: readonly Partial<Claim>[]) => {
      const base = { system: 'failover', nemesis: ['all'], seed: 0 };
      const widest = expandWidest(base, (request) => plan(systemWith(claims), request));
      const drawn = Array.from({ length: 90 }, (_, seed) => drawSwarm(base, widest, seed));
      return drawn.filter(({ nemesis }) => namesVariant(nemesis, 'clock')).length;
    };
    expect([countBeyond([bounded]), countBeyond([bounded, unbounded])]).toMatchInlineSnapshot(`
      [
        0,
        13,
      ]
    `);
    const { outcome, models } = await reportOf([bounded, unbounded], { nemesis: ['clock:bump'] });
    expect([outcome.headline, models[0]?.exceeded]).toMatchInlineSnapshot(`
      [
        "Failover passed: the history satisfies sequential consistency.",
        "the clock of n3 was 508 ms behind, and the claim assumes an error of at most 10 ms",
      ]
    `);
  });

  it('is required for clock:within-bound', () => {
    expect(() => plan(systemWith([{}]), { nemesis: ['clock:within-bound'] })).toThrowErrorMatchingInlineSnapshot(
      `[UnsupportedError: The system failover has no bound on the clock error. Choose another variant, such as clock:bump.]`,
    );
  });
});

describe('neverDown', () => {
  const claims = [{ assumes: { neverDown: nodeNames(2) } }];

  it.each([{ name: 'long' }, { name: 'bursts', timeout: 0.3 }] as const)(
    'spares its nodes in all phases, with the pattern $name',
    async (pattern) => {
      const { faults, models } = await reportOf(claims, { nemesis: ['kill', 'pause'], liveness: true, pattern });
      expect([...new Set(faults.flatMap(({ targets }) => targets.match(/n\d/g)))]).toEqual(['n3']);
      expect(models[0]?.judged).toBe(true);
    },
  );

  it('is exceeded by a named variant that cannot spare them', async () => {
    expect((await reportOf(claims, { nemesis: ['kill:all'] })).models[0]?.exceeded).toMatchInlineSnapshot(
      `"n1 was down, and the claim assumes that it never is"`,
    );
  });
});

describe('keepsKeys', () => {
  /** Each key is absent in the first `rounds` rounds of polling. */
  const headlineOf = async (claim: Partial<Claim>, rounds: number) => {
    const machines = new Map<string, Pick<Machine<ProtocolTypes>, 'peek'>>();
    const hiding = overriding(({ self }, machine) => {
      machines.set(self, machine);
      const counts = new Map<string, number>();
      return {
        peek(key) {
          const count = counts.get(key) ?? 0;
          counts.set(key, count + 1);
          return count >= rounds ? machines.get('n1')?.peek(key) : undefined;
        },
      };
    });
    return (await runSystem(systemWith([{ model: 'eventual', ...claim }], { protocol: hiding }))).outcome.headline;
  };

  it('forbids a written key to end absent, which eventual consistency alone allows', async () => {
    expect([await headlineOf({ keepsKeys: true }, Infinity), await headlineOf({}, Infinity)]).toMatchInlineSnapshot(`
      [
        "Failover violated eventual consistency: lost key.",
        "Failover passed: the history satisfies eventual consistency.",
      ]
    `);
  });

  it('waits for a key that is in transit', async () => {
    expect(await headlineOf({ keepsKeys: true }, 4)).toMatchInlineSnapshot(
      `"Failover passed: the history satisfies eventual consistency."`,
    );
  });
});

describe('atRest', () => {
  const ring = nodeNames(3).map((node, index) => ({ node, position: index / 3, successor: node }));
  /** Every node claims to lead, and the cluster is at rest until a node restarts. */
  const fragile = (claim: Partial<Claim>) =>
    systemWith([claim], {
      protocol: overriding(({ life }) => ({ inspect: () => ({ role: 'leader', life }) })),
      atRest: (inspections) =>
        [...inspections.values()].every((one) => one['life'] === 1) ? null : { summary: 'there are 3 rings', ring },
    });
  const kill = { nemesis: ['kill:one'] };

  it('replaces the test for one leader', async () => {
    expect((await runSystem(fragile({ settlesWithin: seconds(1) }))).outcome.kind).toBe('valid');
  });

  it('is a finding only if a claim bounds it and its assumptions held, or under --claim eventual', async () => {
    const exceeded = fragile({ model: 'eventual', settlesWithin: seconds(1), assumes: { noCrash: true } });
    const reports = [
      await runSystem(fragile({ settlesWithin: seconds(1) }), kill),
      await runSystem(exceeded, { ...kill, claim: 'eventual' }),
      await runSystem(exceeded, kill),
      await runSystem(fragile({}), kill),
    ];
    expect(reports.map((report) => showsFailure(report, { kind: 'finding', finding: 'unsettled' }))).toEqual([
      true,
      true,
      false,
      false,
    ]);
    expect(reports.map(({ brokenRing }) => brokenRing?.nodes)).toEqual([ring, ring, ring, ring]);
  });
});

describe('Byzantine nodes', () => {
  /** A Byzantine node differs from the others in its role and its values. */
  const lying = (altered: number) =>
    systemWith([{ recoversWithin: seconds(1), agreesWithin: () => seconds(1) }], {
      countByzantine: () => 1,
      atRest: (all) => ([...all.values()].some(({ role }) => role === 'liar') ? { summary: 'a node lies' } : null),
      protocol: overriding(({ self, options }) =>
        options.byzantine?.includes(self) === true
          ? { inspect: () => ({ role: 'liar', counters: { altered, [self]: 1 } }), peek: () => 'forged' }
          : { peek: () => null },
      ),
    });

  it('are left out of replicas, healthy sets and atRest, and a script keeps them under any seed', async () => {
    const test = plan(lying(1), { liveness: true });
    const { report, recorder } = await observeRun(test);
    const script = recorder.script();
    const healthy = script.ending.kind === 'liveness' ? script.ending.healthy : [];
    expect([report.outcome.kind, report.byzantine, report.counters, healthy]).toMatchInlineSnapshot(`
      [
        "valid",
        [
          "n2",
        ],
        {
          "altered": 1,
          "n2": 1,
        },
        [
          "n1",
          "n3",
        ],
      ]
    `);
    const others = await Promise.all([2, 3, 4].map((seed) => runSystem(lying(1), { seed })));
    const other = others.find(({ byzantine }) => byzantine?.[0] !== report.byzantine?.[0]);
    expect(other).toBeDefined();
    const again = await observeRun({
      ...test,
      plan: withScript({ ...test.plan, seed: other?.plan.seed ?? 1 }, script),
    });
    expect(again.report.counters).toEqual(report.counters);
  });

  it('make quorum churn sideline f of 3f + 1 nodes, or one more', async () => {
    const { faults } = await runSystem(lying(1), {
      nemesis: ['pause'],
      nodeCount: 7,
      pattern: { name: 'churn', timeout: 0.1, changes: 6 },
    });
    const sizes = faults
      .filter(({ variant }) => variant === 'sideline')
      .map(({ targets }) => targets.split(' ').length);
    expect(sizes.join(' ')).toMatchInlineSnapshot(`"2 3 2 3"`);
  });

  it('must misbehave for the run to be conclusive', async () => {
    const { outcome } = await runSystem(lying(0));
    expect([outcome.kind, ...outcome.reasons]).toMatchInlineSnapshot(`
      [
        "inconclusive",
        "No Byzantine node withheld, altered or contradicted a message. Run longer, or try another seed.",
      ]
    `);
  });
});

it('omits clock faults from an incident if only other claims depend on clocks', async () => {
  const kindsOf = async (claims: readonly Partial<Claim>[]) => {
    const { incidents, faults } = await reportOf(claims, { nemesis: ['clock', 'kill:one'] });
    const ids = incidents.flatMap((incident) => incident.faults.map(({ id }) => id));
    return new Set(faults.filter(({ id }) => ids.includes(id)).map(({ kind }) => kind));
  };
  const timed = { model: 'sequential', assumes: { maxClockError: seconds(1) } } as const;
  expect(await kindsOf([{ assumes: {} }])).toEqual(new Set(['clock', 'kill']));
  expect(await kindsOf([{ assumes: {} }, timed])).toEqual(new Set(['kill']));
});
