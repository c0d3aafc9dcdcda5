import { describe, expect, test } from 'vitest';
import type { Incident } from '../../../src/report/incident.ts';
import { crashed, diverged, shrunkViolation, stuck, transactions, withIncident } from '../../testing/incident-runs.ts';
import { type Fixture, bare, weakerClaim, violated } from '../../testing/runs.ts';
import { type StrictElement, byClass, elements, parseStrictly, textOf } from '../../testing/strict-html.ts';
import { page } from '../page.ts';

const section = ({ run, history }: Fixture): StrictElement =>
  byClass(parseStrictly(page(run, history)), 'section', 'verdict')[0]!;
const others = ({ run, history }: Fixture): StrictElement =>
  elements(parseStrictly(page(run, history))).find(({ attributes }) => attributes.get('id') === 'incidents')!;
const named = (root: StrictElement, name: string): readonly StrictElement[] =>
  elements(root).filter((element) => element.name === name);
const texts = (root: StrictElement, name: string): readonly string[] => named(root, name).map(textOf);
/** Returns the title that an incident has in the list of folded incidents. */
const title = (fixture: Fixture, change: Partial<Incident> = {}) =>
  texts(others(withIncident(fixture, { ...change, promised: false })), 'b')[0];

describe('an incident', () => {
  test('has a title with its kind, nodes, time and number of keys', () => {
    const titles = [violated, transactions, diverged, crashed, stuck].map((make) => title(make()));
    expect(titles).toMatchInlineSnapshot(`
      [
        "Linearizability violation on n1 at 18.94 s (20 keys)",
        "Strict serializability violation on n2 at 38.50 s (3 keys)",
        "Eventual consistency violation on n1, n2 at 61.20 s (key k5)",
        "Crash on n5 at 38.50 s",
        "Stalled on 5 nodes at 69.50 s",
      ]
    `);
  });

  test('lists the ordering constraints and explains why no order is legal', () => {
    const [first] = named(section(violated()), 'article');
    expect(texts(first!, 'li')).toMatchInlineSnapshot(`
      [
        "Process 1 finished write 41 before process 3 started write 42.",
        "Process 3 finished write 42 before process 7 started read 41.",
        "Only process 1 ever wrote 41.",
        "process 1 write 41 state 41",
        "process 3 write 42 state 42",
        "✗ process 7 read 41 state 42",
        "The read of 41 came before write 42 Write 42 had finished 431 ms before the read started.",
        "Write 41 came after write 42 Write 41 had finished 254 ms before write 42 started.",
        "Write 42 never took effect It was acknowledged, and eight reads had returned 42.",
        "Another write put 41 back Values are unique: only process 1 ever wrote 41.",
      ]
    `);
  });

  test('spells out the transactions of a cycle', () => {
    expect(texts(section(transactions()), 'li').slice(2, 5)).toMatchInlineSnapshot(`
      [
        "rw transaction #2, then transaction #0: #2 read the bob that #0 replaced",
        "transaction #0 if alice is 12, alice := 70, bob := 130 process 3 at n1, 33.0904 s",
        "transaction #2 if carol is 9, carol := 60, read bob = 100 process 6 at n2, 38.4523 s",
      ]
    `);
  });

  test('names the source line of a crash', () => {
    const [failure] = byClass(section(crashed()), 'div', 'failure');
    expect(texts(failure!, 'pre')[0]).toMatch(/^Invariant broken: entry 811 would be replaced/);
    expect(texts(failure!, 'p')).toMatchInlineSnapshot(`
      [
        "in systems/raft/log.ts:88",
      ]
    `);
  });

  test('offers the counterexamples of its other keys', () => {
    const root = section(bare());
    expect(texts(named(root, 'select')[0]!, 'option')).toMatchInlineSnapshot(`
      [
        "key 17",
        "key 23",
        "and 19 more keys",
      ]
    `);
    const cases = elements(root).filter(({ attributes }) => attributes.has('data-case'));
    expect(cases.map(({ attributes }) => attributes.has('hidden'))).toEqual([false, true]);
  });
});

describe('the log', () => {
  test('merges the lines of all nodes with the faults and the failure', () => {
    const rows = texts(section(violated()), 'tr').slice(1, 12);
    expect([rows[0], rows[1], rows[7], rows.at(-2), rows.at(-1)]).toMatchInlineSnapshot(`
      [
        "18.0620 partition n1 (primary) n2 | n3 n4 n5 starts",
        "18.0644 n1 hears from n2 only, and still leads term 2",
        "18.4531 n3 [leader, term 3, leads]",
        "18.9344 n1 answers a read of key 17 from its own state",
        "18.9362 process 7: read 41, which is impossible",
      ]
    `);
  });

  test('counts the omitted lines', () => {
    expect(textOf(byClass(section(stuck()), 'p', 'left-out')[0]!)).toMatchInlineSnapshot(
      `"The filter covers only this excerpt, which omits 1,204 more lines of this period. Full logs: n1"`,
    );
  });
});

test('further incidents are collapsed to one line each', () => {
  const [other] = named(others(violated()), 'details');
  expect(other!.attributes.has('open')).toBe(false);
  expect(textOf(named(other!, 'summary')[0]!)).toMatch(/^Linearizability violation on n4 at 38\.62 s \(key 23\)$/);
});

test('anomalies that the claim allows are not called violations', () => {
  const root = others(weakerClaim());
  expect(texts(root, 'h2')).toMatchInlineSnapshot(`
    [
      "Allowed anomalies",
    ]
  `);
});

test("the summary labels the store's likely cause as a hint, escapes it, and shows it once", () => {
  const { run, history } = violated();
  const incidents = run.incidents.map((incident) => ({ ...incident, likelyCause: 'A <b>lease</b> ran out.' }));
  const root = parseStrictly(page({ ...run, incidents }, history));
  expect(byClass(root, 'dl', 'notes')[0]!.children.slice(-2).map(textOf)).toEqual([
    'Unverified hint',
    'A <b>lease</b> ran out.',
  ]);
  expect(textOf(root).match(/ran out/g)).toHaveLength(1);
});

test('a long sentence is folded after a clause, and loses no text', () => {
  const start = `${'one '.repeat(29)}two,`;
  const rest = `${'three '.repeat(30)}four.`;
  const { run, history } = withIncident(stuck(), { sentence: `${start} ${rest}` });
  const [lede] = byClass(section({ run, history }), 'div', 'lede');
  expect([lede!.text.trim(), lede!.children[0]!.text.trim()]).toEqual([start, rest]);
});

test('the title names the anomaly, the start of a stall and the repeats of a crash', () => {
  expect([
    title(violated(), { anomaly: 'stale read' }),
    title(stuck(), { anomaly: 'stalled', onset: 33e9 }),
    title(crashed(), { anomaly: 'crash', count: 12 }),
  ]).toEqual([
    'Stale read on n1 at 18.94 s (20 keys)',
    'Stalled on 5 nodes since 33.00 s',
    'Crash on n5 at 38.50 s (12 times)',
  ]);
});

test('the first screen calls a fault needed only if shrinking showed that', () => {
  expect(texts(section(violated()), 'dt')).toEqual(['Context', 'Observed on', 'During']);
  expect(texts(section(shrunkViolation()), 'dt')).toEqual(['Cause', 'Observed on', 'Needed fault']);
});

test('the first screen shows diverged replicas that no claim forbids', () => {
  const { run, history } = withIncident(diverged(), { promised: false, sentence: 'Replicas diverged on key k5.' });
  expect(byClass(parseStrictly(page(run, history)), 'p', 'lede').map(textOf)).toContain(
    'Replicas diverged on key k5. No enforced claim requires the replicas to agree.',
  );
});

test('each key of an incident has its own log', () => {
  const { run } = violated();
  const [first, other] = run.models.flatMap(({ counterexamples }) => counterexamples.map(({ key }) => key));
  const log = [{ at: 38e9, node: 'n4', text: 'about the other key' }];
  const keyLogs = [{ key: other!, window: { from: 37e9, to: 39e9 }, log, logLeftOut: 0 }];
  const root = section(withIncident(violated(), { keys: [first!, other!], keyLogs }));
  const cases = elements(root).filter(({ attributes }) => attributes.has('data-case'));
  expect(cases.map((one) => texts(one, 'td').includes('about the other key'))).toEqual([false, true]);
});
