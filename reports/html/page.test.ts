import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { fixtures } from '../testing/fixtures.ts';
import { attacks, hostile } from '../testing/hostile.ts';
import {
  faultFree,
  finding,
  weakerClaimViolated,
  inconclusive,
  missed,
  planted,
  unknown,
  weakerClaim,
  valid,
  violated,
  type Fixture,
} from '../testing/runs.ts';
import { type StrictElement, byClass, elements, parseStrictly, textOf } from '../testing/strict-html.ts';
import { pageScript, page } from './page.ts';

const read = ({ run, history }: Fixture): StrictElement => parseStrictly(page(run, history));
const named = (root: StrictElement, name: string): readonly StrictElement[] =>
  elements(root).filter((element) => element.name === name);
const sections = (root: StrictElement): readonly string[] =>
  named(root, 'section').map(({ attributes }) => attributes.get('id') ?? 'verdict');
const claims = (root: StrictElement): readonly string[] =>
  named(root, 'li')
    .filter(({ attributes }) => (attributes.get('class') ?? '').startsWith('claim '))
    .map(textOf);

describe('each outcome has its label, its tone and its non-empty sections', () => {
  test.each([
    ['valid', valid, 'ok', 'Valid', [], []],
    ['violated', violated, 'bad', 'Invalid', ['incidents'], []],
    ['planted', planted, 'found', 'Planted bug found', ['incidents'], []],
    ['missed', missed, 'open', 'Planted bug not found', [], []],
    ['unknown', unknown, 'open', 'Undecided', [], []],
    ['inconclusive', inconclusive, 'open', 'Inconclusive', [], ['Coverage', 'Operation errors']],
    ['finding', finding, 'finding', 'Finding', [], []],
    ['weaker claim', weakerClaim, 'ok', 'Valid', ['incidents'], ['Consistency models']],
    ['weaker claim violated', weakerClaimViolated, 'bad', 'Invalid', [], ['Consistency models']],
  ] as const)('%s', (_, make, tone, word, parts, folds) => {
    const root = read(make());
    expect(named(root, 'section')[0]!.children[0]!.attributes.get('class')?.split(' ').at(-1)).toBe(tone);
    expect(named(root, 'title')[0]!.text.split(' · ')[0]).toBe(word);
    expect(sections(root)).toEqual(['verdict', ...parts, 'run', 'plots', 'operations']);
    const shown = byClass(root, 'div', 'folds')
      .at(-1)!
      .children.map(({ attributes }) => attributes.get('data-fold'));
    expect(shown).toEqual(['Figures', 'Faults', 'Confirmations', ...folds, 'Files']);
    expect(textOf(named(root, 'h1')[0]!)).toBe(make().run.outcome.headline);
  });
});

test('models are listed with their verdicts, and implied verdicts share one line', () => {
  const models = (fixture: Fixture): readonly string[] => {
    const [section] = named(read(fixture), 'details').filter(
      ({ attributes }) => attributes.get('data-fold') === 'Consistency models',
    );
    return named(section!, 'li').map(textOf);
  };
  expect(models(weakerClaim()).slice(0, 3)).toMatchInlineSnapshot(`
    [
      "Linearizable: does not hold 21 of 51 keys are not linearizable",
      "Sequential: holds (claimed) no anomalies found",
      "1 model implied by sequential consistency also holds (pram)",
    ]
  `);
  const [, sequential, weakest, staleness, convergence] = models(weakerClaimViolated());
  expect(sequential).toBe('Sequential: violated (claimed) read-your-writes is violated');
  expect(weakest).toMatchInlineSnapshot(
    `"Read-your-writes: does not hold violated by 2 operations Process 7 read 41 from key 17, although the same process had already read 42."`,
  );
  expect(staleness).toMatchInlineSnapshot(
    `"Staleness: 380 of 4,410 reads were stale Writes missed: p50 0, p99 3, max 9. Age: p50 0 ns, p99 44.2 ms, max 165 ms. The history is linearizable if reads may be 188 ms stale (Delta-atomicity). Stale reads by number of missed writes 1 write: 250 2 writes: 80 3 to 4 writes: 40 5 to 8 writes: 7 9 to 16 writes: 3 Stale reads by age of the oldest missed write up to 33.6 ms: 330 33.6 ms to 67.1 ms: 40 134 ms to 268 ms: 10"`,
  );
  expect(convergence).toMatchInlineSnapshot(
    `"Convergence: 10 of 10 keys identical on all 5 nodes Replicas converged within 202 ms in the final phase."`,
  );
});

test('the navigation links to every section', () => {
  const links = named(named(read(weakerClaim()), 'nav')[0]!, 'a');
  expect(links.map(({ attributes }) => attributes.get('href'))).toEqual(
    sections(read(weakerClaim()))
      .slice(1)
      .map((id) => `#${id}`),
  );
  expect(links.map(textOf)).toEqual(['Incidents', 'Run', 'Plots', 'History']);
});

test('the page names the defaults that a planted bug changed', () => {
  const { run, history } = planted();
  const plan = { ...run.plan, bug: 'forget-vote', bugDefaults: ['--node-count 3'] };
  expect(textOf(read({ run: { ...run, plan }, history }))).toContain(
    'Defaults changed by the bug forget-vote --node-count 3',
  );
});

describe('the summary', () => {
  const order = (fixture: Fixture): readonly string[] =>
    named(read(fixture), 'section')[0]!.children.flatMap((child) => textOf(child).slice(0, 60));

  test('of a failure has only the headline, one sentence, the cause and the evidence', () => {
    expect(order(violated())).toMatchInlineSnapshot(`
      [
        "Raft violated linearizability.",
        "Process 7 read 41 from key 17 at node n1, 431 ms after proce",
        "Context The fault “partition n1 (primary) n2 | n3 n4 n5” was",
        "Proof 1 more operation on the same keys cannot be explained ",
      ]
    `);
  });

  test('of a pass says what was tested', () => {
    expect(order(faultFree()).slice(1, 5)).toMatchInlineSnapshot(`
      [
        "Raft passed: the history is linearizable.",
        "All 51 keys have an order that explains them.",
        "3,615 operations succeeded while a fault was active.",
        "Nodes n1 n2 n3 n4 n5 9,787 operations, environment local Fau",
      ]
    `);
  });
});

describe('the list of claims', () => {
  test('shows the violated claim and the strongest satisfied model', () => {
    expect(claims(read(violated()))).toEqual([
      'Linearizable violated (claimed) 21 of 51 keys are not linearizable',
      'Strongest model that holds: sequential',
    ]);
  });

  test('shows no other model if every claim is satisfied', () => {
    expect(claims(read(valid()))).toEqual(['Linearizable holds (claimed) 51 of 51 keys are linearizable']);
  });

  test('is red only for a violated claim, not for a planted bug or an unjudged model', () => {
    const { run, history } = violated();
    const model = run.models[0]!;
    const red = (models: typeof run.models): number =>
      byClass(read({ run: { ...run, models }, history }), 'li', 'bad').length;
    expect(red([model])).toBe(1);
    expect(red([{ ...model, judged: false }])).toBe(0);
    expect(byClass(read(planted()), 'li', 'bad')).toEqual([]);
  });
});

describe('the faults', () => {
  const impact = { newLeaders: ['n3'], writeGap: { length: 2e9, hasEnded: false }, lostWrites: 4, staleReads: null };
  const ofStore = ({ run, history }: ReturnType<typeof valid>) => {
    const faults = run.faults.map((fault, index) => (index === 0 ? { ...fault, impact } : fault));
    return read({ run: { ...run, faults, versions: { ...run.versions, store: null } }, history });
  };
  const confirmations = (root: ReturnType<typeof read>) =>
    named(root, 'details').find(({ attributes }) => attributes.get('data-fold') === 'Confirmations')!;

  test('of a store have an open table with the figures that were measured', () => {
    const root = ofStore(valid());
    expect(sections(root)).toContain('faults');
    expect(named(root, 'tr').map(textOf)).toMatchInlineSnapshot(`
      [
        "Fault When Served Recovery New leader Write outage Lost writes",
        "partition n1 (primary) n2 | n3 n4 n5 from 18.1 s for 10 s 1,223 of 1,225 reads 310 of 364 writes from 18.1 s to 28.1 s 12.4 ms n3 ≥ 2 s 4",
        "kill n2 n5 from 33.1 s for 5.01 s 604 of 606 reads 98 of 224 writes from 33.1 s to 38.1 s – – – –",
        "pause n3 (primary) from 43.1 s for 10 s 1,380 of 1,384 reads 0 of 51 writes from 43.1 s to 53.2 s 1.2 s – – –",
      ]
    `);
  });

  test('show their confirmations only if one failed', () => {
    expect(confirmations(ofStore(valid())).attributes.has('open')).toBe(false);
    const failed = confirmations(ofStore(inconclusive()));
    expect(failed.attributes.has('open')).toBe(true);
    expect(textOf(named(failed, 'li')[0]!)).toMatchInlineSnapshot(
      `"kill n2 n5, from 33.1 s no probe answered within 2 s not confirmed: the run ended before it was healed not confirmed:"`,
    );
  });

  test('are collapsed under a summary', () => {
    const { run, history } = inconclusive();
    const faults = Array.from({ length: 10 }, () => run.faults).flat();
    const root = read({ run: { ...run, faults }, history });
    const folded = named(root, 'details').filter(({ attributes }) => attributes.get('data-fold') === 'Faults');
    expect(folded.map((details) => textOf(named(details, 'summary')[0]!))).toEqual([
      'Faults partition 10 times, kill 10 times; 10 not confirmed; 10 not healed',
    ]);
  });

  test('are replaced by a message if there were none', () => {
    const root = read(faultFree());
    expect(named(root, 'table')).toEqual([]);
    expect(textOf(root)).toContain('No fault was injected.');
  });
});

describe('the page is self-contained', () => {
  test.each(Object.entries(fixtures))('%s: it links only to itself and to files in the results folder', (_, make) => {
    for (const { attributes } of elements(read(make()))) {
      for (const name of ['src', 'href', 'action', 'srcset', 'xlink:href']) {
        expect(attributes.get(name) ?? '#').toMatch(/^(?:#[\w-]*|data:,|(?:\.\.\/\.\.\/)?[\w-]+(?:[./][\w-]+)*)$/);
      }
      expect([...attributes.keys()].filter((name) => name.startsWith('on') || name === 'style')).toEqual([]);
    }
  });

  test('its policy allows the embedded script and stylesheet, and no requests', () => {
    const root = read(violated());
    const policy = named(root, 'meta')
      .find(({ attributes }) => attributes.has('http-equiv'))!
      .attributes.get('content')!;
    const hash = (name: string): string => {
      const [asset] = named(root, name).filter(({ attributes }) => !attributes.has('type'));
      return createHash('sha256').update(asset!.text).digest('base64');
    };
    expect(policy).toBe(
      `default-src 'none'; style-src 'sha256-${hash('style')}'; script-src 'sha256-${hash('script')}'; img-src data:; base-uri 'none'; form-action 'none'`,
    );
  });
});

describe('hostile values', () => {
  const text = page(hostile().run, hostile().history);

  test('create no elements or attributes', () => {
    const root = parseStrictly(text);
    const names = new Set(elements(root).map(({ name }) => name));
    const usual = new Set(Object.values(fixtures).flatMap((make) => elements(read(make())).map(({ name }) => name)));
    expect([...names].filter((name) => !usual.has(name))).toEqual([]);
    const handlers = elements(root).flatMap(({ attributes }) =>
      [...attributes.keys()].filter((name) => name.startsWith('on')),
    );
    expect(handlers).toEqual([]);
    expect(named(root, 'script').filter(({ attributes }) => !attributes.has('type'))).toHaveLength(1);
  });

  test('are shown verbatim', () => {
    const root = parseStrictly(text);
    expect(textOf(named(root, 'h1')[0]!)).toMatch(/Raft violated linearizability\.$/);
    const whole = textOf(root);
    for (const attack of attacks.slice(0, 5)) expect(whole).toContain(attack);
  });

  test('cannot make a link that leaves the folder of the run, apart from that to the index', () => {
    const { run, history } = valid();
    const paths = [
      'javascript:alert(1)',
      '//elsewhere/x',
      '/etc/passwd',
      '../up',
      'a/../../up',
      'https://elsewhere',
      'nodes/n1/node.log',
    ];
    const root = read({ run: { ...run, files: paths.map((path) => ({ path, summary: '' })) }, history });
    const links = named(root, 'a').map(({ attributes }) => attributes.get('href') ?? '');
    expect(links.filter((href) => !href.startsWith('#'))).toEqual(['../../index.html', 'nodes/n1/node.log']);
  });

  test('cannot inflate the page', () => {
    expect(text.length).toBeLessThan(900_000);
  });
});

test('the page size is bounded for a long run', () => {
  const { run, history } = violated();
  const model = run.models[0]!;
  const many = <T>(items: readonly T[], times: number): T[] => Array.from({ length: times }, () => items).flat();
  const long = {
    ...run,
    faults: many(run.faults, 1000),
    incidents: many(run.incidents ?? [], 1000),
    coverage: many(inconclusive().run.coverage, 1000),
    files: many(run.files, 1000),
    outcome: { ...run.outcome, reasons: many(run.outcome.reasons, 1000) },
    models: [{ ...model, counterexamples: many(model.counterexamples, 5) }],
  };
  const text = page(long, history);
  expect(text.length - pageScript.length).toBeLessThan(470_000);
  expect(textOf(parseStrictly(text))).toContain('2,900 more faults in results.json.');
});
