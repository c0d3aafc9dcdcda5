import { describe, expect, test } from 'vitest';
import { UnsupportedError, UsageError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { milliseconds } from '../../core/time.ts';
import type { FaultKind, Link } from '../../environments/faults.ts';
import { noLimits } from '../../nemesis/bounds.ts';
import { between, majoritiesRing } from '../../nemesis/grudge.ts';
import type { Assumptions, Nemesis, NemesisVariant } from '../../nemesis/nemesis.ts';
import { type NemesisContext, listNemeses, parseSelection, readSelection } from './selection.ts';

const nemesis = (
  name: string,
  variants: { readonly [name: string]: number },
  needs: readonly FaultKind[] = [],
  plan: NemesisVariant['plan'] = () => null,
): Nemesis => ({
  name,
  summary: '',
  needs,
  variants: Object.entries(variants).map(([variant, minimumNodes]) => ({
    name: variant,
    summary: '',
    minimumNodes,
    plan,
  })),
});

/** Returns a nemesis whose variants each kill the number of nodes that they are named after. */
const killing = (name: string, counts: readonly number[]): Nemesis => ({
  name,
  summary: '',
  needs: ['kill'],
  variants: counts.map((count) => ({
    name: `${count}`,
    summary: '',
    minimumNodes: count,
    plan: ({ nodes }) => ({ fault: { kind: 'kill', nodes: nodes.slice(0, count) }, targets: '', nodes: [] }),
  })),
});

const known = {
  none: nemesis('none', {}),
  partition: nemesis('partition', { one: 2, ring: 3, third: 4 }, ['partition']),
  kill: nemesis('kill', { one: 1, minority: 3 }, ['kill']),
};

interface Setup {
  readonly nodeCount?: number;
  readonly faults?: readonly FaultKind[];
  readonly hasMembership?: boolean;
  readonly assumes?: Partial<Assumptions>;
  readonly nemeses?: { readonly [name: string]: Nemesis };
}

const context = ({
  nodeCount = 5,
  faults = ['partition', 'kill', 'membership'],
  hasMembership = true,
  assumes = {},
}: Setup = {}): NemesisContext => ({
  nodeCount,
  environment: { name: 'sim', faults: new Set(faults) },
  system: { name: 'raft', hasMembership },
  assumes: { ...noLimits, ...assumes },
});

const read = (text: string, setup: Setup = {}): string[] =>
  parseSelection(text.trim().split(/, */), setup.nemeses ?? known, context(setup)).map(
    ({ nemesis: { name }, variants, exceedsAssumptions }) =>
      `${name}: ${variants.map((variant) => variant.name).join(' ')}${exceedsAssumptions === true ? ' beyond' : ''}`,
  );

const refusal = (text: string, setup: Setup = {}): string => {
  try {
    return `accepted: ${read(text, setup).join(', ')}`;
  } catch (error) {
    return error instanceof UsageError ? error.message : `not a UsageError: ${String(error)}`;
  }
};

test('a name selects all variants that the cluster is large enough for', () => {
  expect(read('partition, kill')).toEqual(['partition: one ring third', 'kill: one minority']);
  expect(read('partition,kill', { nodeCount: 2 })).toEqual(['partition: one', 'kill: one']);
});

test('a variant can be selected alone, and several of one nemesis are combined', () => {
  expect(read('partition:ring')).toEqual(['partition: ring']);
  expect(read('partition:ring,kill,partition:one,kill:one')).toEqual(['partition: ring one', 'kill: one minority']);
});

test('none selects no variants', () => {
  expect(read('none', { nodeCount: 1 })).toEqual(['none: ']);
});

describe('refuses', () => {
  test.for([
    ['partiton', 5, 'Unknown nemesis "partiton". Did you mean partition? Known: all, kill, none, partition.'],
    ['', 5, 'Unknown nemesis "". Known: all, kill, none, partition.'],
    ['kill,', 5, 'Unknown nemesis "". Known: all, kill, none, partition.'],
    ['toString', 5, 'Unknown nemesis "toString". Known: all, kill, none, partition.'],
    ['partition:rign', 5, 'Unknown variant of partition "rign". Did you mean ring? Known: one, ring, third.'],
    ['none:one', 5, 'The nemesis none has no variants.'],
    ['none,kill', 5, 'The nemesis none injects no faults, so it cannot be combined with others.'],
    ['partition', 1, 'The nemesis partition needs at least 2 nodes, but the cluster has 1.'],
    ['partition:third', 3, 'The nemesis partition:third needs at least 4 nodes, but the cluster has 3.'],
  ] as const)('"%s" on %i nodes', ([text, nodeCount, message]) => {
    expect(refusal(text, { nodeCount })).toBe(message);
  });
});

describe('all', () => {
  const members = nemesis('membership', { one: 3 }, ['membership']);
  const clock = nemesis('clock', { bump: 1 }, ['clock']);
  const nemeses = { clock, ...known, membership: members };

  test('selects every nemesis with faults that the environment, the system and the cluster size support', () => {
    expect(read('all', { nemeses })).toEqual(['partition: one ring third', 'kill: one minority', 'membership: one']);
    expect(read(' all ', { nemeses, faults: ['kill', 'clock'] })).toEqual(['clock: bump', 'kill: one minority']);
    expect(read('all', { nemeses, hasMembership: false })).toEqual(['partition: one ring third', 'kill: one minority']);
    expect(read('all', { nemeses, nodeCount: 1 })).toEqual(['kill: one']);
  });

  test('omits variants that always exceed the assumptions', () => {
    const killers = { few: killing('few', [1, 2, 3]), many: killing('many', [3, 4]) };
    expect(read('all', { nemeses: killers })).toEqual(['few: 1 2 3', 'many: 3 4']);
    expect(read('all', { nemeses: killers, assumes: { maxDown: 2 } })).toEqual(['few: 1 2']);
  });

  test('is the same as the list of its names', () => {
    const all = parseSelection(['all'], nemeses, context());
    const names = listNemeses(['all'], nemeses, context());
    expect(parseSelection(names, nemeses, context())).toEqual(all);
    expect(readSelection(names, nemeses, 5)).toEqual(all);
  });

  test.for(['all,many', 'many,all', 'few, all,many,all'])('is combined with the other names in "%s"', (text) => {
    const killers = { few: killing('few', [1, 2, 3]), many: killing('many', [3, 4]) };
    expect(read(text, { nemeses: killers, assumes: { maxDown: 2 } })).toEqual(['few: 1 2', 'many: 3 4 beyond']);
  });

  test('keeps its bounded clock fault, and adds only the named variant', () => {
    const { variants, ...rest } = nemesis('clock', { bump: 1, strobe: 1, bounded: 1 }, ['clock']);
    const skew: Nemesis = {
      ...rest,
      variants: variants.map((one) => (one.name === 'bounded' ? { ...one, needs: 'clock:within-bound' } : one)),
    };
    const base = context({ faults: ['clock'], assumes: { maxClockError: milliseconds(5) } });
    const bounded = { ...base, system: { ...base.system, hasClockBound: true } };
    const [selected] = parseSelection(['all', 'clock:bump'], { clock: skew }, bounded);
    expect(selected?.variants.map(({ name }) => name).toSorted()).toEqual(['bounded', 'bump']);
  });

  test.for([
    ['all:one', '--nemesis all has no variants. Name a nemesis, for example partition:ring.'],
    ['all,none', 'The nemesis none injects no faults, so it cannot be combined with others.'],
  ] as const)('"%s" is rejected', ([text, message]) => {
    expect(refusal(text, {})).toBe(message);
  });

  test('is rejected if no nemesis is supported', () => {
    expect(refusal('all', { faults: [] })).toMatchInlineSnapshot(
      `"No nemesis is supported by sim and allowed by the claims of raft with 5 nodes. Select one by name, or omit --nemesis."`,
    );
  });
});

test('a nemesis stays within the assumptions of the claims, unless all selected variants exceed them', () => {
  const nemeses = { few: killing('few', [1, 2, 3]) };
  const assumes = { maxDown: 1 };
  expect(read('few', { nemeses, assumes })).toEqual(['few: 1']);
  expect(read('few:3,few:1', { nemeses, assumes })).toEqual(['few: 1']);
  expect(read('few:3', { nemeses, assumes })).toEqual(['few: 3 beyond']);
  expect(read('kill', { assumes: { noFaults: true } })).toEqual(['kill: one minority beyond']);
});

test('a nemesis that the environment or the system does not support is rejected', () => {
  expect(refusal('kill', { faults: ['partition'] })).toMatchInlineSnapshot(
    `"The environment sim does not support the nemesis kill, which needs: kill. It supports: partition."`,
  );
  const nemeses = { membership: nemesis('membership', { one: 3 }, ['membership']) };
  expect(refusal('membership', { nemeses, hasMembership: false })).toMatchInlineSnapshot(
    `"The nemesis membership needs membership changes, which the system raft does not support. Remove membership."`,
  );
});

test("the environment's own reason for an unsupported fault replaces the generic one", () => {
  const { environment, ...rest } = context({ faults: [] });
  const lacking = {
    ...rest,
    environment: { ...environment, limitations: new Map([['kill' as const, 'Add a script.']]) },
  };
  for (const text of ['kill', 'all'])
    expect(() => parseSelection(text.split(','), known, lacking)).toThrow(new UnsupportedError('Add a script.'));
});

describe('a variant that the environment does not support', () => {
  const packets: Nemesis = {
    name: 'packets',
    summary: '',
    needs: ['packets'],
    variants: (['loss', 'rate'] as const).map((name) => ({
      name,
      summary: '',
      minimumNodes: 1,
      needs: `packets:${name}` as const,
      plan: () => null,
    })),
  };
  const lacking = (...names: readonly ('loss' | 'rate')[]): NemesisContext => {
    const { environment, ...rest } = context({ faults: ['packets'] });
    const limitations = new Map(names.map((name) => [`packets:${name}` as const, `No ${name} here.`]));
    return { ...rest, environment: { ...environment, limitations } };
  };
  const variantsOf = (text: string, ...names: readonly ('loss' | 'rate')[]): readonly string[] =>
    parseSelection(text.split(','), { packets }, lacking(...names)).flatMap(({ variants }) =>
      variants.map(({ name }) => name),
    );

  test('is not blamed if other variants only need more nodes', () => {
    const larger = nemesis('packets', { mesh: 9 }, ['packets']).variants;
    const nemeses = { packets: { ...packets, variants: [...packets.variants, ...larger] } };
    const refused = (text: string) => () => parseSelection(text.split(','), nemeses, lacking('loss', 'rate'));
    expect(refused('packets')).toThrow(
      'The nemesis packets needs at least 9 nodes in this environment, but the cluster has 5.',
    );
    expect(refused('packets:rate')).toThrow('No rate here.');
  });

  test('is omitted unless it was selected by name', () => {
    expect(variantsOf('packets', 'loss')).toEqual(['rate']);
    expect(variantsOf('all', 'rate')).toEqual(['loss']);
    expect(variantsOf('packets')).toEqual(['loss', 'rate']);
  });

  test('is rejected with the reason if it was selected by name or no other variant is left', () => {
    expect(() => variantsOf('packets:rate,packets:loss', 'loss')).toThrow(new UnsupportedError('No loss here.'));
    expect(() => variantsOf('packets', 'loss', 'rate')).toThrow(new UnsupportedError('No loss here. No rate here.'));
    expect(() => variantsOf('all', 'loss', 'rate')).toThrow(/No nemesis is supported by sim/);
  });
});

describe('if the environment cannot cut links in one direction', () => {
  const shape = (name: string, cut: (nodes: readonly NodeId[]) => readonly Link[]): NemesisVariant => ({
    name,
    summary: '',
    minimumNodes: 2,
    plan: ({ nodes }) => ({ fault: { kind: 'partition', cut: cut(nodes) }, targets: '', nodes }),
  });
  const variants = [
    shape('ring', majoritiesRing),
    shape('half', (nodes) => between([nodes.slice(0, 1), nodes.slice(1)])),
  ];
  const nemeses = { partition: { name: 'partition', summary: '', needs: ['partition'], variants } satisfies Nemesis };
  const chosen = (text: string, nodeCount: number): readonly string[] => {
    const { environment, ...rest } = { ...context({ faults: ['partition'] }), nodeCount };
    const limitations = new Map([['partition:one-way' as const, 'Not here.']]);
    return parseSelection(text.split(','), nemeses, { ...rest, environment: { ...environment, limitations } }).flatMap(
      (each) => each.variants.map(({ name }) => name),
    );
  };

  test('variants are omitted for the cluster sizes at which they would need one-way cuts', () => {
    expect(chosen('partition', 5)).toEqual(['ring', 'half']);
    expect(chosen('partition', 3)).toEqual(['half']);
    expect(() => chosen('partition:ring', 3)).toThrow(new UnsupportedError('Not here.'));
  });
});

test('a byNameOnly variant is selected only by its name', () => {
  const { variants, ...rest } = nemesis('kill', { one: 1, primary: 1 });
  const kill = { ...rest, variants: variants.map((one) => ({ ...one, byNameOnly: one.name === 'primary' })) };
  const selected = (text: string): unknown =>
    readSelection(text.split(','), { kill }, 3)[0]?.variants.map(({ name }) => name);

  expect([selected('kill'), selected('kill:primary')]).toEqual([['one'], ['primary']]);
});
