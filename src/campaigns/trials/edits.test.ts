import { describe, expect, it } from 'vitest';
import { nodeId, nodeNames } from '../../core/ids.ts';
import { type Random, seeded } from '../../core/random.ts';
import { instant } from '../../core/time.ts';
import { type Action, type Script, callsIn, faultsIn } from '../../run/plan/script.ts';
import { findScriptProblem } from '../../run/script/script-problems.ts';
import { fakeTest } from '../../run/testing/fake-test.ts';
import { call, heal, inject, kill, partition, scriptOf } from '../../run/testing/scripts.ts';
import {
  type Candidate,
  compactClients,
  cutEnd,
  cutTime,
  filterDraws,
  permuteNodes,
  removeCalls,
  removeDisturbances,
  removeFaults,
  removeNode,
} from './edits.ts';

const candidateOf = (fields: Partial<Script>): Candidate => ({
  nodes: nodeNames(3),
  concurrency: 6,
  script: scriptOf(fields),
});

const describeAction = (action: Action): string => {
  if (action.type === 'call') return `${action.at} c${action.client} ${action.f} ${JSON.stringify(action.value)}`;
  return action.type === 'heal' ? `${action.at} heal ${action.id}` : `${action.at} ${action.nemesis} ${action.targets}`;
};
const actionsOf = (candidate: Candidate | null): readonly string[] =>
  candidate?.script.actions.map(describeAction) ?? [];

const vote = { from: 'n1', to: 'n3', type: 'vote' };
const sample = candidateOf({
  actions: [
    inject(100, 1, kill('n1', 'n2')),
    call(200, 'write', 1, { client: 5 }),
    inject(300, 2, kill('n2')),
    call(350, 'write', 2, { client: 1 }),
    heal(400, 2),
    heal(450, 1),
    inject(480, 3, partition('n1>n3', 'n2>n3')),
    call(600, 'read', null, { client: 5 }),
  ],
  disturbances: [
    { kind: 'clock-offset', node: 'n2', by: 7 },
    { kind: 'delayed', ...vote, at: 200, delay: 500 },
    { kind: 'lost', ...vote, at: 300 },
    { kind: 'delayed', ...vote, from: 'c5', at: 600, delay: 10 },
  ],
  draws: { 'n1>n3 vote': [100, 1, 300, 2, 700, 3], 'n2/elections': [300, 4], 'c5 latency': [200, 5] },
});

describe('removing', () => {
  it('a fault also removes its healing', () => {
    const rest = removeFaults(sample, faultsIn(sample.script).slice(1));
    expect(actionsOf(rest).filter((text) => !text.includes(' c'))).toEqual(['100 kill n1 n2', '450 heal 1']);
  });

  it('a disturbance leaves the others', () => {
    const { disturbances } = sample.script;
    expect(removeDisturbances(sample, disturbances.slice(1, 3)).script.disturbances).toEqual([
      disturbances[0],
      disturbances[3],
    ]);
  });

  it('calls keeps a chain of cas operations intact', () => {
    const other = call(3, 'cas', [3, 9], { key: 'k2' });
    const actions = [call(1, 'write', 1), call(2, 'cas', [1, 2]), call(3, 'write', 3), other, call(4, 'cas', [3, 4])];
    const without = (from: number, to: number): readonly string[] =>
      actionsOf(removeCalls(candidateOf({ actions }), actions.slice(from, to)));
    expect(without(1, 3)).toEqual(['1 c0 write 1', '3 c0 cas [3,9]', '4 c0 cas [1,4]']);
    expect(without(0, 1)).toEqual(actions.slice(1).map(describeAction));
  });

  it('draws drops the streams that become empty', () => {
    expect(filterDraws(sample, (name, at) => at > 200 && name.includes(' ')).script.draws).toEqual({
      'n1>n3 vote': [300, 2, 700, 3],
    });
  });
});

describe('cutting a period', () => {
  const cut = cutTime(sample, 250, 500);

  it('removes its calls and short faults, keeps the faults that outlast it, and moves the rest', () => {
    expect(actionsOf(cut)).toEqual([
      '100 kill n1 n2',
      '200 c5 write 1',
      '250 heal 1',
      '250 partition n1 n3 n2',
      '350 c5 read null',
    ]);
    expect(cut.script.end.at).toBe(750);
  });

  it('moves draws, disturbances and the arrival of delayed messages with the actions', () => {
    expect(cut.script.draws).toEqual({ 'n1>n3 vote': [100, 1, 450, 3], 'c5 latency': [200, 5] });
    expect(cut.script.disturbances).toEqual([
      { kind: 'clock-offset', node: 'n2', by: 7 },
      { kind: 'delayed', ...vote, at: 200, delay: 250 },
      { kind: 'delayed', ...vote, from: 'c5', at: 350, delay: 10 },
    ]);
  });
});

describe('cutting the end', () => {
  it('keeps the actions up to that instant, and does not apply beyond the end', () => {
    expect(actionsOf(cutEnd(sample, 200))).toEqual(['100 kill n1 n2', '200 c5 write 1']);
    expect(cutEnd(sample, 1000)).toBeNull();
  });

  it('keeps the calls of a liveness phase at their distance from the end', () => {
    const ending = { kind: 'liveness', healthy: nodeNames(3), required: [], faults: [] } as const;
    const cut = cutEnd(candidateOf({ ending, actions: [call(900, 'write', 1), call(5000, 'read')] }), 400);
    expect([actionsOf(cut), cut?.script.end.at, cut?.script.ending]).toEqual([['4400 c0 read null'], 400, ending]);
  });
});

describe('renaming', () => {
  it('moves the later nodes up when one is removed, and drops what concerned only that node', () => {
    const fewer = removeNode(sample, 1);
    expect(actionsOf(fewer)).toEqual([
      '100 kill n1',
      '200 c1 write 1',
      '350 c0 write 2',
      '450 heal 1',
      '480 partition n1 n2',
      '600 c1 read null',
    ]);
    expect(fewer).toMatchObject({ nodes: ['n1', 'n2'], concurrency: 2 });
    expect(fewer?.script.draws).toEqual({ 'n1>n2 vote': [100, 1, 300, 2, 700, 3], 'c1 latency': [200, 5] });
    expect(fewer?.script.disturbances.map((one) => ('from' in one ? `${one.from}>${one.to}` : one.node))).toEqual([
      'n1>n2',
      'n1>n2',
      'c1>n2',
    ]);
  });

  it('keeps the first names of the plan', () => {
    const nodes = ['n0', 'n1', 'n2'].map(nodeId);
    expect(removeNode({ ...candidateOf({}), nodes }, 0)?.nodes).toEqual(['n0', 'n1']);
  });

  it('never removes the last node', () => {
    expect(removeNode({ ...candidateOf({}), nodes: nodeNames(1) }, 0)).toBeNull();
  });

  it('keeps each client at its node when the clients are compacted', () => {
    const compact = compactClients(sample);
    expect([compact.concurrency, ...callsIn(compact.script).map(({ client }) => client)]).toEqual([3, 2, 1, 2]);
  });

  it('permutes clients and faults together, and only the later draws', () => {
    const permuted = permuteNodes(sample, [1, 2, 0], 100);
    expect(actionsOf(permuted).slice(0, 2)).toEqual(['100 kill n2 n3', '200 c0 write 1']);
    expect(permuted.script.draws).toEqual({
      'n1>n3 vote': [100, 1],
      'n2>n1 vote': [300, 2, 700, 3],
      'n3/elections': [300, 4],
      'c0 latency': [200, 5],
    });
  });
});

function editAtRandom(candidate: Candidate, random: Random): Candidate | null {
  const { script, nodes } = candidate;
  const some = <T>(items: readonly T[]): readonly T[] => items.filter(() => random.chance(0.3));
  const from = random.below(script.end.at + 1);
  return random.pick([
    () => removeFaults(candidate, some(faultsIn(script))),
    () => removeCalls(candidate, some(callsIn(script))),
    () => cutEnd(candidate, from),
    () => cutTime(candidate, from, from + random.below(script.end.at - from + 1)),
    () => removeNode(candidate, random.below(nodes.length)),
    () => permuteNodes(candidate, random.shuffle([...nodes.keys()]), from),
    () => compactClients(candidate),
  ])();
}

const liveness: Script['ending'] = {
  kind: 'liveness',
  healthy: nodeNames(2),
  required: [{ node: nodeId('n2'), f: 'read' }],
  faults: [{ fault: kill('n3'), nodes: [nodeId('n3')] }],
};

it.each([{ kind: 'stop' }, { kind: 'recover' }, liveness] as const)(
  'any series of edits leaves a valid script that ends with $kind, and does not change its input',
  (ending) => {
    const { plan } = fakeTest();
    const start = { ...sample, script: { ...sample.script, ending, end: { at: instant(700) } } };
    const copy = structuredClone(start);
    for (let seed = 0; seed < 100; seed++) {
      const random = seeded(seed);
      let candidate: Candidate = start;
      for (let step = 0; step < 4; step++) {
        candidate = editAtRandom(candidate, random) ?? candidate;
        expect(findScriptProblem(candidate.script, { ...plan, ...candidate }), `seed ${seed}`).toBeNull();
        expect(candidate.script.ending.kind).toBe(ending.kind);
      }
    }
    expect(start).toEqual(copy);
  },
);
