import { describe, expect, it } from 'vitest';
import { type PlanRequest, expand } from '../../run/plan/expand.ts';
import { fakeCatalogue, fakeEnvironmentChoice, ledger } from '../../run/testing/fake-test.ts';
import { type Axes, type Cell, buildCells } from './cells.ts';

const axes: Axes = { systems: ['ledger'], sets: [{}], nemeses: [['cut']], workloads: [], bug: null };

const cells = (more: Partial<Axes>, shared: Partial<PlanRequest> = {}, catalogue = fakeCatalogue): readonly Cell[] =>
  buildCells({
    axes: { ...axes, ...more },
    shared: { seed: 7, nodeCount: 3, ...shared },
    catalogue,
    expand: (request) => expand(request, fakeEnvironmentChoice, catalogue),
  });

/** Describes each cell, such as `ledger blot ink=red cut`, with the reason if it is impossible. */
const lines = (all: readonly Cell[]): readonly string[] =>
  all.map((cell) => {
    const { system, bug, set, nemesis } = cell.labels;
    const name = [system, ...(bug === null ? [] : [bug]), ...(set === '' ? [] : [set]), nemesis].join(' ');
    return cell.kind === 'possible' ? name : `${name}: ${cell.reason}`;
  });

describe('the cells of a matrix', () => {
  it('cover all combinations, system by system', () => {
    const all = cells({ systems: ['ledger', 'pre-ledger'], sets: [{}, { ink: 'red' }], nemeses: [['cut'], ['none']] });
    expect(lines(all)).toEqual([
      'ledger cut',
      'ledger none',
      'ledger ink=red cut',
      'ledger ink=red none',
      'pre-ledger cut',
      'pre-ledger none',
      'pre-ledger ink=red cut',
      'pre-ledger ink=red none',
    ]);
    const [, , red] = all;
    expect(red).toMatchObject({ test: { plan: { systemOptions: { ink: 'red' }, nemeses: ['cut'], seed: 7 } } });
  });

  it('include every option set that changes a claim with --set all', () => {
    expect(lines(cells({ sets: ['all'] }))).toEqual(['ledger cut', 'ledger ink=red cut']);
  });

  it('include each plan once, however it was specified', () => {
    const nemeses = [
      ['cut:first', 'cut:seventh'],
      ['cut:seventh', 'cut:first'],
    ];
    const all = cells({ sets: [{}, { ink: 'red' }, 'all', { ink: 'black' }], nemeses }, { nodeCount: 7 });
    expect(lines(all)).toEqual(['ledger cut:first,cut:seventh', 'ledger ink=red cut:first,cut:seventh']);
  });

  it('may have several nemeses', () => {
    const [cell] = cells({ nemeses: [['cut:first', 'cut:seventh']] }, { nodeCount: 7 });
    expect(cell).toMatchObject({ test: { plan: { nemeses: ['cut:first', 'cut:seventh'] } } });
  });

  it('skip a nemesis that always exceeds the assumptions, unless the user named it', () => {
    const { operations } = ledger;
    const claim = { model: 'linearizable', operations, assumes: { noFaults: true }, live: () => [] } as const;
    const catalogue = { ...fakeCatalogue, systems: { ledger: { ...ledger, claims: () => [claim] } } };
    expect(lines(cells({ hasDefaultNemeses: true }, {}, catalogue))).toEqual([
      'ledger cut: The nemesis cut exceeds the assumptions of ledger. To run it anyway, name it with --nemesis.',
    ]);
    expect(lines(cells({}, {}, catalogue))).toEqual(['ledger cut']);
    expect(lines(cells({ hasDefaultNemeses: true }))).toEqual(['ledger cut']);
  });

  it('record why a combination is impossible', () => {
    const all = cells({ systems: ['ledger', 'chronicle'] }, { nodeCount: 1 });
    expect(lines(all)).toMatchInlineSnapshot(`
      [
        "ledger cut: The nemesis cut needs at least 2 nodes, but the cluster has 1.",
        "chronicle cut: The nemesis cut needs at least 2 nodes, but the cluster has 1.",
      ]
    `);
  });

  it('plant a bug only where its nemeses run, and fail if there is no such cell', () => {
    const bug = { system: 'ledger', name: 'blot' };
    expect(lines(cells({ systems: ['ledger', 'pre-ledger'], nemeses: [['cut'], ['none']], bug }))).toEqual([
      'ledger blot cut',
      'ledger none',
      'pre-ledger cut',
      'pre-ledger none',
    ]);
    expect(lines(cells({ nemeses: [['all'], ['none']], bug }))[0]).toMatch(/^ledger blot all/);
    expect(() => cells({ nemeses: [['none']], bug })).toThrow(
      'The bug blot of ledger needs a cell with cut faults. Add --nemesis cut, and include ledger in --system.',
    );
    expect(() => cells({ bug: { system: 'ledger', name: 'blob' } })).toThrow('Unknown bug of ledger "blob".');
  });
});

describe('a value that is invalid in every cell', () => {
  it.each<[Partial<Axes>, string]>([
    [{ systems: ['ledger', 'legder'] }, 'Unknown system "legder". Did you mean ledger?'],
    [{ nemeses: [['cut'], ['cat']] }, 'Unknown nemesis "cat". Did you mean cut?'],
    [{ workloads: ['scrabble'] }, 'Unknown workload "scrabble". Did you mean scribble?'],
    [{ sets: [{}, { inc: 'red' }] }, 'Unknown option "inc". Did you mean ink?'],
    [{ sets: [{ ink: 'blue' }] }, '--set ink must be one of black, red; got "blue".'],
  ])('is a usage error: %j', (more, message) => {
    expect(() => cells(more)).toThrow(message);
  });

  it('is a usage error if it is a shared option', () => {
    expect(() => cells({}, { timeLimit: -1 })).toThrow('--time-limit must be a number from 0.1 to 86400; got -1.');
  });
});
