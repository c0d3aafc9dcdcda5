import { describe, expect, test } from 'vitest';
import { type NodeId, nodeNames } from '../../../core/ids.ts';
import { milliseconds, seconds } from '../../../core/time.ts';
import { type Fault, failure, success } from '../../../environments/faults.ts';
import { between, others } from '../../../nemesis/grudge.ts';
import type { ChurnHook, Nemesis } from '../../../nemesis/nemesis.ts';
import type { FaultRecord } from '../fault-record.ts';
import { shortFaultStyles } from '../short-fault-style.ts';
import { nemesis, run } from '../testing/schedule-run.ts';
import type { FailoverOptions } from './plan.ts';
import type { PlayedScenario } from './recording.ts';

const hook =
  (create: (nodes: readonly NodeId[], all: readonly NodeId[]) => Fault): ChurnHook =>
  (nodes, view) => ({ fault: create(nodes, view.nodes), targets: nodes.join(' '), nodes });
const cut = hook((nodes, all) => ({ kind: 'partition', cut: between([nodes, others(all, nodes)]) }));
const crash = hook((nodes) => ({ kind: 'kill', nodes }));

const partition: Nemesis = { ...nemesis('partition', ['any']), churn: { sideline: cut } };
const kill: Nemesis = { ...nemesis('kill', ['any']), churn: { sideline: crash, restart: crash } };
const pause: Nemesis = {
  ...nemesis('pause', ['any']),
  churn: { sideline: hook((nodes) => ({ kind: 'pause', nodes })) },
};
const packets: Nemesis = { ...nemesis('packets', ['any']), churn: { sideline: cut } };
const clock = nemesis('clock', ['any']);
const membership: Nemesis = { ...nemesis('membership', ['any']), needs: ['membership'] };
const admin: Nemesis = { ...nemesis('admin', ['transfer']), needs: ['admin'], ofAdmin: () => partition.variants[0]! };
const disk = (name: 'call' | 'slow'): Nemesis => ({
  ...nemesis('disk', []),
  variants: [{ ...partition.variants[0]!, name, needs: `disk:${name}` }],
});

const listActive = (faults: readonly FaultRecord[], at = Infinity) =>
  faults.filter(({ startAt, endAt }) => startAt <= at && (endAt === null || endAt > at));
const listSidelined = (faults: readonly FaultRecord[], at = Infinity): readonly NodeId[] =>
  listActive(faults, at).flatMap(({ variant, nodes }) => (variant === 'sideline' ? nodes : []));

type Options = Partial<Parameters<typeof run>[0]> & Partial<FailoverOptions> & { within?: number };

/** The pace is a second. The first node that is not sidelined leads, and every such node accepts writes. */
function play(
  nemeses: readonly Nemesis[],
  { within = 60, clientsPerNode = 8, endsAtStall = true, needsNoElection, repeats, onScenario, ...more }: Options = {},
) {
  const { nodes = nodeNames(3) } = more;
  const failovers = { clientsPerNode, endsAtStall, needsNoElection, repeats, onScenario };
  return run({
    nemeses,
    anyVariant: nemeses.flatMap(({ name }) => (name === 'disk' ? [] : name)),
    shortFaults: { pace: seconds(1), within: seconds(within), style: shortFaultStyles.store, failovers },
    inspect: milliseconds(0),
    respond(node, _, faults) {
      const leader = others(nodes, listSidelined(faults))[0] === node;
      return success({ role: leader ? 'leader' : 'follower', leader });
    },
    acceptsWrite: (node, _, faults) => !listSidelined(faults).includes(node),
    stopAt: seconds(200),
    ...more,
  });
}

const seeds = Array.from({ length: 20 }, (_, seed) => seed);
const name = ({ nemesis: kind, variant, nodes }: FaultRecord): string => `${kind}:${variant} ${nodes.join()}`;

test.each([3, 4, 5])('at most a minority of the members is sidelined, in a cluster of %d', (count) => {
  const sizes = seeds.flatMap((seed) => {
    const { faults } = play([partition, kill, membership], { seed, nodes: nodeNames(count) });
    return faults.flatMap(({ variant, startAt }) => {
      const removed = listActive(faults, startAt).filter(({ fault }) => fault.kind === 'membership').length;
      return variant === 'sideline' ? `${listSidelined(faults, startAt).length} of ${count - removed}` : [];
    });
  });
  const expected = { 3: ['1 of 3'], 4: ['1 of 3', '1 of 4'], 5: ['1 of 4', '1 of 5', '2 of 5'] }[count];
  expect([...new Set(sizes)].toSorted()).toEqual(expected);
});

test('the leader is cut off and flooded, and the others get fewer writes', () => {
  const { faults, clientRequests } = play([partition], { within: 1, clientsPerNode: 100 });
  const flood = clientRequests.filter(({ node }) => node === 'n1');
  const majority = clientRequests.filter(({ node }) => node !== 'n1');
  expect(faults.map(name)).toEqual(['partition:sideline n1']);
  expect(new Set(flood.map(({ at }) => at))).toEqual(new Set([faults[0]?.startAt]));
  expect([flood.length >= 60, majority.length > 5, majority.length < flood.length]).toEqual([true, true, true]);
});

describe('if the connected majority accepts no write', () => {
  const stuck = { acceptsWrite: () => false };

  test('the main phase ends after about ten failover times, with the same node sidelined', () => {
    const { faults, finishedAt } = play([partition], stuck);
    expect(faults.map((one) => [name(one), one.endAt])).toEqual([['partition:sideline n1', seconds(200)]]);
    expect(Math.round((finishedAt ?? 0) / 1e9)).toBe(11);
  });

  test.each([
    [5, 0],
    [6, 1],
  ])('%d refused updates in a row move the clients to new keys %d times', (length, changes) => {
    const refusal = { f: 'insert', key: 'k', node: 'n2' as NodeId, result: 'write-not-ok', isRefused: true } as const;
    const completed = Array.from({ length }, () => ({ ...refusal, at: seconds(2) }));
    expect(play([partition], { ...stuck, completed }).keyChanges).toHaveLength(changes);
  });

  test('the faults continue if no liveness phase would judge that majority', () => {
    const { faults, finishedAt } = play([partition], { ...stuck, endsAtStall: false });
    expect([faults.length > 3, (finishedAt ?? 0) > seconds(60)]).toEqual([true, true]);
  });
});

test.each([3, 5])('a bare majority of %d nodes writes, and then only one of its followers remains', (count) => {
  const nodes = nodeNames(count);
  const overlaps = seeds.flatMap((seed) => {
    const { faults, clientRequests } = play([partition], { seed, nodes });
    // Only this scenario reads keys back.
    return clientRequests.flatMap(({ at, purpose }) => {
      const [before, after] = faults.filter(({ startAt }) => startAt <= at).slice(-2) as [FaultRecord, FaultRecord];
      if (purpose !== 'read') return [];
      const [leader] = others(nodes, before.nodes);
      return `${others(nodes, [...before.nodes, ...after.nodes]).length} ${after.nodes.includes(leader!)} ${before.endAt === after.startAt}`;
    });
  });
  expect(new Set(overlaps)).toEqual(new Set(['1 true true']));
});

test('a follower that has fallen behind crashes at a disk call once it writes, sometimes twice, and is then needed', () => {
  const endings = seeds.map((seed) => {
    const stepper = (faults: readonly FaultRecord[]) => faults[0]?.nodes[0] as NodeId;
    const { faults, clientRequests } = play([partition, kill], {
      seed,
      within: 1,
      inputDelay: milliseconds(70),
      stepper,
    });
    const [absence, first] = faults as [FaultRecord, FaultRecord];
    const crashes = faults.filter(({ variant }) => variant === 'call');
    expect(clientRequests.filter(({ at }) => at < absence.endAt!).length).toBeGreaterThanOrEqual(15);
    expect([first.fault, Math.round((first.startAt - absence.endAt!) / 1e6)]).toMatchObject([
      { kind: 'disk', nodes: absence.nodes, trouble: { type: 'call', effect: 'kill' } },
      70,
    ]);
    expect(faults.slice(1).flatMap(({ variant, nodes }) => (variant === 'sideline' ? nodes : []))).not.toContain(
      absence.nodes[0],
    );
    return crashes.length;
  });
  expect(new Set(endings)).toEqual(new Set([1, 2]));
});

test('members are removed with and without a partition, and the leader too', () => {
  const removals = [...seeds, ...seeds.map((seed) => seed + 20)].map((seed) => {
    const { faults } = play([partition, membership], { seed, within: 1 });
    const removal = faults.find(({ fault }) => fault.kind === 'membership') as FaultRecord;
    const isCut = listSidelined(faults, removal.startAt).length > 0;
    return `${removal.nodes[0] === 'n1' ? 'leader' : 'follower'} ${isCut ? 'during a partition' : 'alone'}`;
  });
  expect(new Set(removals)).toEqual(
    new Set(['leader alone', 'leader during a partition', 'follower alone', 'follower during a partition']),
  );
});

test('an admin call that times out beside a slow follower is repeated, and its node is often cut off meanwhile', () => {
  const endings = seeds.map((seed) => {
    const timeouts = { start: milliseconds(300), result: failure('timeout') };
    const { faults } = play([partition, admin, disk('slow')], { seed, within: 1, ...timeouts });
    const [slow, absence, ...rest] = faults as [FaultRecord, FaultRecord, ...FaultRecord[]];
    expect([slow.variant, [...slow.nodes, ...absence.nodes].toSorted()]).toEqual(['slow', ['n2', 'n3']]);
    const [call, last] = rest.slice(-2) as [FaultRecord, FaultRecord];
    return `${name(call)}, ${name(last)}${last.startAt === call.startAt ? ' at once' : ''}`;
  });
  expect(new Set(endings)).toEqual(
    new Set(['admin:transfer n1, admin:transfer n1', 'admin:transfer n1, partition:sideline n1 at once']),
  );
});

test('disk calls fail during bursts of writes, and always on the same node', () => {
  const { faults, clientRequests } = play([partition, disk('call')], { within: 10 });
  const errors = faults.filter(({ variant }) => variant === 'call');
  const countWrites = ({ startAt, endAt }: FaultRecord) =>
    clientRequests.filter(({ at }) => at >= startAt && at < endAt!).length;
  expect(errors.length).toBeGreaterThan(3);
  expect(new Set(errors.map((one) => `${name(one)} ${countWrites(one)}`)).size).toBe(1);
  expect(countWrites(errors[0]!)).toBe(8);
});

test('the stall of a thread brings back the sidelined node', () => {
  const fault = {
    kind: 'pause',
    nodes: nodeNames(3).slice(2),
    thread: { call: 'log', text: '', functions: [] },
  } as const;
  const { faults } = play([partition], { stalls: [{ at: milliseconds(600), fault }] });
  expect([name(faults[0]!), faults[0]?.endAt]).toEqual(['partition:sideline n1', milliseconds(600)]);
});

test('a nemesis with a named variant keeps its periodic faults', () => {
  const { faults } = play([partition, kill], { anyVariant: ['partition'] });
  expect(new Set(faults.flatMap((one) => (one.nemesis === 'kill' ? one.variant : [])))).toEqual(new Set(['any']));
});

describe('recorded scenarios', () => {
  function record(nemeses: readonly Nemesis[], options: Options = {}) {
    const played: PlayedScenario[] = [];
    return { played, ...play(nemeses, { ...options, onScenario: (one) => played.push(one) }) };
  }

  test('are played again with another seed, and the run ends after them', () => {
    const original = record([partition]).played.slice(2, 5);
    const { played, finishedAt } = record([partition], { seed: 2, repeats: original });
    expect(played.map((one) => one.name)).toEqual(original.map((one) => one.name));
    expect(finishedAt).toBeLessThan(seconds(30));
  });

  test('make the same choices with another seed', () => {
    const nemeses = [partition, disk('slow'), admin];
    const { played, faults } = record(nemeses, { within: 0.6 });
    const describeFaults = (all: typeof faults) => all.map(({ targets, startAt }) => `${targets} at ${startAt}`);
    expect(describeFaults(play(nemeses, { seed: 2, repeats: played }).faults)).toEqual(describeFaults(faults));
  });

  test('include the site of the stall that has ended them', () => {
    const thread = { call: 'log', text: 'elected', functions: [] } as const;
    const fault = { kind: 'pause', nodes: nodeNames(3).slice(2), thread } as const;
    const { played } = record([partition], { stalls: [{ at: milliseconds(600), fault }] });
    expect(played.slice(0, 2).map(({ stalls }) => stalls)).toEqual([[thread], []]);
  });
});

test("a resumed leader is asked for the new leader's writes before any message of its peers can arrive", () => {
  for (const seed of seeds) {
    const { faults, clientRequests } = play([partition, pause, packets], { seed, within: 1 });
    const paused = faults.find(({ fault }) => fault.kind === 'pause') as FaultRecord;
    const length = (paused.endAt ?? 0) - paused.startAt;
    const backlog = listActive(faults, paused.endAt ?? 0).flatMap(({ fault }) =>
      fault.kind === 'packets' && fault.weather.type === 'delay' && fault.weather.delay > length
        ? fault.links.join()
        : [],
    );
    const reads = clientRequests.filter(({ node, purpose }) => node === 'n1' && purpose === 'read');
    expect([paused.nodes, backlog.toSorted(), reads[0]?.at]).toEqual([['n1'], ['n2,n1', 'n3,n1'], paused.endAt]);
  }
});

test('clocks are set back just after a restart, or just before the leader is cut off', () => {
  const orders = seeds.map((seed) => {
    const { faults } = play([partition, kill, clock], { seed, within: 1 });
    const stepBack = faults.find(({ fault }) => fault.kind === 'clock')?.endAt ?? 0;
    return faults
      .filter(({ fault }) => fault.kind !== 'clock')
      .map(
        ({ nemesis: kind, nodes, startAt }) =>
          `${kind} ${nodes[0] === 'n1' ? 'leader' : 'follower'} ${startAt < stepBack ? 'before' : 'after'}`,
      )
      .join(', ');
  });
  expect(new Set(orders)).toEqual(
    new Set(['kill follower before, partition follower after', 'partition leader after']),
  );
});

test('recoveries plays only the scenarios that need no election', () => {
  const played = new Set<string>();
  for (const seed of seeds)
    play([partition, kill], { seed, needsNoElection: true, onScenario: (one) => played.add(one.name) });
  expect(played).toEqual(new Set(['interrupt-replica', 'catch-up-replica', 'move-fault']));
});
