import { describe, expect, it } from 'vitest';
import { type HistoryEvent, pairOperations } from 'knossos-ts';
import { nodeNames } from '../../../core/ids.ts';
import { instant } from '../../../core/time.ts';
import { type CoverageInput, checkCoverage as check, idleGroupRemarks } from './coverage.ts';
import { faultLog } from '../../facts/fault-log.ts';
import { type Mark, markEvent, marksOf } from '../../history/marks.ts';
import { capabilitiesOf } from '../../../protocol/system-capabilities.ts';
import { toCoverageItem } from './coverage-item.ts';

const checkCoverage = (input: CoverageInput) => check(input).map(toCoverageItem);

type Step = Mark | readonly [process: number, type: HistoryEvent['type'], f: string, value: HistoryEvent['value']];

function given(
  steps: readonly Step[],
  error: NonNullable<HistoryEvent['error']> = { code: 14, text: 'no' },
): CoverageInput {
  const events = steps.map((step, index): HistoryEvent => {
    if (!Array.isArray(step)) return { index, ...markEvent(instant(index), step as Mark) };
    const [process, type, f, value] = step as Extract<Step, readonly unknown[]>;
    return { index, time: index, process, type, f, key: 'k', value, ...(type === 'fail' ? { error } : {}) };
  });
  return {
    functions: ['read', 'write', 'cas'],
    nemeses: ['cut'],
    events,
    operations: pairOperations(events),
    faults: faultLog(marksOf(events)),
    marks: marksOf(events),
    clients: { nodes: nodeNames(2), concurrency: 2 },
    ended: true,
    interrupted: false,
    missedDeadlines: [],
    finalFrom: -1,
  };
}

const op = (
  process: number,
  f: string,
  input: HistoryEvent['value'],
  output: HistoryEvent['value'] = input,
): Step[] => [
  [process, 'invoke', f, input],
  [process, 'ok', f, output],
];

const begin: Step = {
  mark: 'begin',
  id: 1,
  nemesis: 'cut',
  variant: 'first',
  targets: 'n1 | n2',
  nodes: ['n1'],
  fault: { kind: 'kill', nodes: ['n1' as never] },
};
const begun: Step = { mark: 'begun', id: 1, kind: 'kill', held: true, text: 'gone' };
const end: Step = { mark: 'end', id: 1, kind: 'kill' };
const ended: Step = { mark: 'ended', id: 1, kind: 'kill', held: true, text: 'back' };
const fault: readonly Step[] = [begin, begun, end, ended];
const work = [...op(1, 'write', 1), ...op(2, 'read', null, 1), ...op(1, 'cas', [1, 2], { swapped: true })];

const unmet = (input: CoverageInput): readonly string[] =>
  checkCoverage(input).flatMap(({ met, text }) => (met ? [] : [text]));

describe('final reads, if followers may refuse', () => {
  /** Process 0 belongs to n1, and process 1 to n2. Times are in seconds. */
  const problemsOf = (
    ...reads: readonly (readonly [at: number, process: number, key: string, type: 'ok' | 'fail'])[]
  ) => {
    const events = reads
      .flatMap(([at, process, key, type]) => [
        { time: at * 1e9, process, type: 'invoke' as const, f: 'read', key, value: null },
        { time: at * 1e9, process, type, f: 'read', key, value: null },
      ])
      .map((event, index) => ({ index, ...event }));
    const input = { ...given([]), events, operations: pairOperations(events), mayFailOften: true };
    return checkCoverage(input).flatMap(({ name, met, text }) =>
      name === 'served after healing' && !met ? [text] : [],
    );
  };

  it('may keep failing at a node that serves none', () => {
    expect(problemsOf([0, 0, 'a', 'ok'], [0, 1, 'b', 'fail'], [20, 1, 'b', 'fail'])).toEqual([]);
  });

  it('may not keep failing at a node that serves other keys', () => {
    expect(problemsOf([0, 0, 'a', 'ok'], [0, 0, 'b', 'fail'], [11, 0, 'b', 'fail'], [12, 0, 'b', 'ok'])).toEqual([
      'With no fault active, n1 served some final reads but kept failing others for 10 s.',
    ]);
  });

  it('may fail at a former leader, if another node serves the key', () => {
    expect(problemsOf([0, 0, 'a', 'ok'], [0, 0, 'b', 'fail'], [3, 1, 'b', 'ok'], [11, 0, 'b', 'fail'])).toEqual([]);
  });
});

describe('coverage', () => {
  it('is met by a run that exercises everything', () => {
    expect(checkCoverage(given([...fault, ...work])).map(({ name, met }) => `${name}: ${met}`)).toEqual([
      'every phase: true',
      'whole run: true',
      'read ok: true',
      'write ok: true',
      'cas ok: true',
      'cas swapped: true',
      'reads observed writes: true',
      'served after healing: true',
      'faults happened: true',
      'faults proven: true',
      'faults healed: true',
      'served during faults: true',
    ]);
  });

  it('is not met if a fault waited for a leader that was never reported, even if other faults were injected', () => {
    const waiting = (...steps: Step[]) =>
      unmet({ ...given([...steps, ...fault, ...work]), primaryTargets: ['cut:primary'] });
    expect(waiting()).toMatchInlineSnapshot(`
      [
        "No cut:primary fault was confirmed. cut:primary waits until a node reports that it is the leader. Check that the nodes report their role, or run longer.",
      ]
    `);
    expect(waiting({ mark: 'leader', node: 'n1', term: null })).toEqual([]);
  });

  it('requires only the requested faults and the generated functions', () => {
    const input = {
      ...given([...op(1, 'write', 1), ...op(2, 'read', null, 1)]),
      functions: ['read', 'write'],
      nemeses: [],
    };
    expect(unmet(input)).toEqual([]);
  });

  it('names the missing function when nothing could be written', () => {
    expect(unmet({ ...given(op(1, 'read', null, null)), functions: ['read'], nemeses: [] })).toMatchInlineSnapshot(`
      [
        "Nothing was written. Check that the client has a function named "write".",
      ]
    `);
  });

  it('requires a successful insert, a rejected insert, and a read that sees an insert', () => {
    const added = op(1, 'insert', 1, { inserted: true });
    const refused = op(2, 'insert', 2, { inserted: false, current: 1 });
    const of = (...steps: Step[]) =>
      unmet({ ...given([...steps, ...op(2, 'read', null, 1)]), functions: ['read', 'insert'], nemeses: [] });

    expect(of(...added, ...refused)).toEqual([]);
    expect(of(...added)).toMatchInlineSnapshot(`
      [
        "No insert found an existing value, so insert was not fully tested. Run longer, or use fewer keys.",
      ]
    `);
    expect(of(...refused)).toMatchInlineSnapshot(`
      [
        "No insert added a key, so insert was not fully tested. Run longer, or use fewer keys.",
        "No read saw another process's write. Run longer, or use fewer keys.",
      ]
    `);
  });

  it("requires two transactions that write the same key, and a read that sees another process's write", () => {
    const parts = (version: number): HistoryEvent['value'] => [
      ['c', 'a', version],
      ['w', 'a', { balance: version, id: version }],
    ];
    const opened = op(1, 'txn', parts(0), { committed: true, parts: parts(0) });
    const committed = [...opened, ...op(1, 'txn', parts(1), { committed: true, parts: parts(1) })];
    const refused = op(2, 'txn', parts(3), { committed: false, current: [['c', 'a', 1]] });
    const sight: HistoryEvent['value'] = [['r', 'a', { value: { balance: 0, id: 0 }, version: 1 }]];
    const audit = op(2, 'txn', [['r', 'a', null]], { committed: true, parts: sight });
    const of = (...steps: Step[]) =>
      checkCoverage({ ...given(steps), functions: ['txn', 'read'], nemeses: [] })
        .filter(({ name, met }) => name === 'transactions committed' || (name === 'reads observed writes' && !met))
        .map(({ text }) => text);

    expect(of(...committed, ...refused, ...audit)).toMatchInlineSnapshot(`
      [
        "Write transactions committed 2 times and were rejected once.",
      ]
    `);
    expect(of(...opened, ...refused, ...audit)).toMatchInlineSnapshot(`
      [
        "No two committed transactions wrote the same key, so conflicts were not tested. Run longer.",
      ]
    `);
    expect(of(...refused, ...audit)).toMatchInlineSnapshot(`
      [
        "No write transaction committed, so transactions were not tested. Run longer.",
        "No read saw another process's write. Run longer, or use fewer keys.",
      ]
    `);
    expect(of(...committed)).toContain("No read saw another process's write. Run longer, or use fewer keys.");
  });

  it('requires locks to be acquired, refused and released', () => {
    const unmetOf = (...steps: readonly Step[][]): readonly string[] =>
      unmet({ ...given(steps.flat()), functions: ['acquire', 'release'], nemeses: [] });
    const got = op(1, 'acquire', 'a', 4);
    const refused = op(2, 'acquire', 'b', false);
    const released = op(1, 'release', 'a', true);

    expect(unmetOf(got, refused, released)).toEqual([]);
    expect(unmetOf(refused, op(1, 'release', 'a', false))).toEqual([expect.stringMatching('No lock was acquired')]);
    expect(unmetOf(got, released)).toEqual([expect.stringMatching('No acquire was refused')]);
    expect(unmetOf(got, refused, op(2, 'release', 'b', false))).toEqual([
      expect.stringMatching('No lock was released'),
    ]);
  });

  it('is not met by an empty run', () => {
    expect(unmet(given([]))).toMatchInlineSnapshot(`
      [
        "read was never invoked. Run longer, or raise --rate.",
        "write was never invoked. Run longer, or raise --rate.",
        "cas was never invoked. Run longer, or raise --rate.",
        "No cas swapped a value, so cas was not tested. Run longer, or use fewer keys.",
        "No read saw another process's write. Run longer, or use fewer keys.",
        "The run ended before the final reads. Run it again.",
        "No cut fault was confirmed. Run longer, or lower --nemesis-interval.",
      ]
    `);
  });

  it('distinguishes a function that always failed from one that was never invoked', () => {
    const failed: Step[] = [
      [0, 'invoke', 'write', 1],
      [0, 'fail', 'write', 1],
    ];

    expect(unmet(given(failed)).slice(1, 3)).toEqual([
      'write never succeeded. Most frequent error: no.',
      'cas was never invoked. Run longer, or raise --rate.',
    ]);
  });

  it('does not count an operation that overlaps a fault as fault-free', () => {
    const [invoke, ok] = op(1, 'write', 9) as [Step, Step];
    const rest = [...op(3, 'write', 1), ...op(2, 'read', null, 1), ...op(1, 'cas', [1, 2], { swapped: true })];
    const only = (steps: readonly Step[]): readonly string[] => {
      const { functions, ...input } = given([...steps, ...rest]);
      const operations = input.operations.filter(({ process, f }) => f !== 'write' || process === 1);
      return unmet({ ...input, functions: functions.filter((f) => f === 'write'), operations });
    };
    const message =
      'write succeeded once, but only during faults. Leave more time between faults (--nemesis-interval).';
    expect(only([invoke, begin, ok, begun, end, ended])).toEqual([message]);
    expect(only([begin, invoke, ok, begun, end, ended])).toEqual([message]);
    expect(only([begin, begun, end, invoke, ended, ok])).toEqual([message]);
    expect(only([begin, begun, end, ended, invoke, ok])).toEqual([]);
    expect(only([invoke, ok, begin, begun, end, ended])).toEqual([]);
  });

  it('requires at least half of the fault-free operations to succeed', () => {
    const refused: Step[] = [
      [3, 'invoke', 'write', 2],
      [3, 'fail', 'write', null],
    ];
    const once = [...refused];
    const twice = [...refused, ...refused];
    expect(
      unmet({ ...given([...fault, ...work, ...once]), finalFrom: Infinity }).filter((text) => text.startsWith('write')),
    ).toEqual([]);
    expect(unmet({ ...given([...fault, ...work, ...twice]), finalFrom: Infinity })).toContain(
      'write succeeded only 1 of 3 times while no fault was active. Most frequent error: no.',
    );
  });

  it('requires every final read to succeed and every phase to finish in time', () => {
    const input = given([
      ...fault,
      ...work,
      [4, 'invoke', 'read', null],
      [4, 'fail', 'read', null],
      ...op(5, 'read', null, 2),
    ]);
    const finalFrom = fault.length + work.length - 1;
    expect(unmet({ ...input, finalFrom })).toMatchInlineSnapshot(`
      [
        "Only 1 of 2 final reads succeeded. The others kept failing on n1. Most frequent error: no.",
      ]
    `);
    expect(unmet({ ...input, finalFrom: Infinity })).toMatchInlineSnapshot(`
      [
        "The run ended before the final reads. Run it again.",
      ]
    `);
    expect(
      unmet({
        ...given([...fault, ...work]),
        missedDeadlines: [{ mark: 'note', text: 'The final reads did not finish in time.' }],
      }),
    ).toMatchInlineSnapshot(`
      [
        "The final reads did not finish in time.",
      ]
    `);
  });

  it('requires a cas that swapped', () => {
    const refused = op(1, 'cas', [5, 2], { swapped: false, current: 1 });
    expect(unmet(given([...fault, ...op(1, 'write', 1), ...op(2, 'read', null, 1), ...refused])))
      .toMatchInlineSnapshot(`
        [
          "No cas swapped a value, so cas was not tested. Run longer, or use fewer keys.",
        ]
      `);
  });

  it("requires a read that sees another process's write", () => {
    const own = [
      ...op(1, 'write', 1),
      ...op(1, 'read', null, 1),
      ...op(2, 'read', null),
      ...op(1, 'cas', [1, 2], { swapped: true }),
    ];
    expect(unmet(given([...fault, ...own]))).toMatchInlineSnapshot(`
      [
        "No read saw another process's write. Run longer, or use fewer keys.",
      ]
    `);
  });

  it('counts a successful cas as a write, but not a rejected cas', () => {
    const seen = (swapped: boolean): readonly string[] =>
      unmet(given([...fault, ...work.slice(0, 2), ...op(1, 'cas', [1, 7], { swapped }), ...op(2, 'read', null, 7)]));
    expect(seen(true)).toEqual([]);
    expect(seen(false)).toContain("No read saw another process's write. Run longer, or use fewer keys.");
  });

  it('requires every fault to be confirmed and healed', () => {
    const unconfirmed: Step = { mark: 'begun', id: 1, kind: 'kill', held: false, text: 'n1 still answers' };
    expect(unmet(given([begin, unconfirmed, end, ended, ...work]))).toMatchInlineSnapshot(`
      [
        "No cut fault was confirmed.",
        "Fault 1 (n1 | n2) was not confirmed: n1 still answers",
      ]
    `);
    expect(unmet(given([...work, begin, begun]))).toMatchInlineSnapshot(`
      [
        "Fault 1 (n1 | n2) did not heal cleanly: The run ended before the fault was healed.",
      ]
    `);
  });

  it('is not met by a run that was cut short or interrupted', () => {
    const input = given([...fault, ...work]);
    expect(unmet({ ...input, ended: false })).toMatchInlineSnapshot(`
      [
        "The run was cut short: its history has no end mark. Run it again.",
      ]
    `);
    expect(unmet({ ...input, interrupted: true })).toMatchInlineSnapshot(`
      [
        "The run was interrupted before its time limit. Run it again.",
      ]
    `);
  });
});

describe('advice for stores', () => {
  const { advice } = capabilitiesOf({ kind: 'store' });
  const refused: Step[] = [
    [0, 'invoke', 'write', 3],
    [0, 'fail', 'write', 3],
  ];

  it('suggests Redirect and failoverWithin, and names only nodes that serve clients', () => {
    const led: Step = { mark: 'led-majority', node: 'n2', since: 0 };
    const input = given([begin, begun, ...refused, led, end, ended, ...work, ...refused, ...refused, ...refused]);

    expect(unmet({ ...input, advice, servers: ['n2'], finalFrom: 16 })).toEqual([
      expect.stringContaining('throw Redirect'),
      expect.stringContaining('kept failing on n2.'),
      expect.stringContaining('set failoverWithin'),
    ]);
  });

  it.each([
    { code: 14, text: 'fetch failed: connect ECONNREFUSED' },
    { code: null, text: 'cannot connect' },
    { code: 11, text: 'redirected' },
  ])('does not suggest Redirect for $text', (error) => {
    const input = given([...fault, ...work, ...refused, ...refused], error);

    expect(unmet({ ...input, advice, finalFrom: 99 })[0]).toMatch(
      /^write succeeded only .* Most frequent error: [\w :]+\.$/,
    );
  });

  it('names a group that served no operation, unless a router answered', () => {
    const groups = nodeNames(2).map((node): Step => ({
      mark: 'groups',
      node,
      groups: [{ name: `of-${node}`, leads: true }],
    }));
    const { operations, marks } = given([...groups, ...work]);
    const remarks = (node: string) =>
      idleGroupRemarks({ operations: operations.map((one) => ({ ...one, node })), marks }, nodeNames(3));

    expect(remarks('n1')).toEqual([expect.stringContaining('No operation succeeded in the group of-n2.')]);
    expect(remarks('n3')).toEqual([]);
  });
});
