import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { consoleReport, summaryText } from './console.ts';
import { fixtures } from './testing/fixtures.ts';
import { diverged, shrunkViolation, withIncident } from './testing/incident-runs.ts';
import { hostile } from './testing/hostile.ts';
import {
  faultFree,
  finding,
  weakerClaimViolated,
  inconclusive,
  missed,
  planted,
  weakerClaim,
  violated,
} from './testing/runs.ts';

const brief = { folder: 'store/raft-register-partition+kill+pause/20261120T134502.123Z', colour: false };
const plain = { ...brief, verbose: true };

/** Matches all control characters except newline. */
const controls = /(?!\n)[\p{Cc}\p{Cf}]/u;

test('with --verbose, prints a violation, from the verdict to the repeat command', () => {
  expect(summaryText(violated().run, plain)).toMatchInlineSnapshot(`
    "
    ✗ Raft violated linearizability.
      21 of 51 keys have reads that no order can explain.

      models      ✗ linearizable  violated (claimed): 21 of 51 keys are not linearizable
                  ✓ sequential    holds (not claimed): one order explains all 51 keys
      operations  9,787 total: 8,182 ok, 1,547 fail, 58 info
                  read 4,410 of 4,893 ok, write 2,360 of 2,936 ok, cas 1,412 of 1,958 ok
                  ran for 60.0 s, checked in 90.0 ms; 4 leader changes
      served      availability 93.8% (3,207 of 3,215 reads, 408 of 639 writes): the fraction of operations that succeeded during faults, from the confirmation of a fault until its healing
                  recovery 1.2 s: the longest time from the end of a healing until a value was written again
      faults      3 injected, all confirmed and healed: partition once, kill once, pause once
      incident    Process 7 read 41 from key 17 at node n1, which a partition had cut off, 431 ms after process 3’s write of 42 was acknowledged.
                  at 18.94 s on n1, during partition n1 (primary) n2 | n3 n4 n5
                  also affects 19 other keys
                  1 more incident: violation on n4 at 38.6 s
      report      store/raft-register-partition+kill+pause/20261120T134502.123Z/index.html
      repeat      harness test --system raft --nemesis partition,kill,pause --time-limit 60 --env local --seed 42"
  `);
});

test('only a shrunk run has a cause, and its needed faults are not listed as "during"', () => {
  const [found, shrunk] = [violated(), shrunkViolation()].map(({ run }) =>
    summaryText(run, plain)
      .split('\n')
      .filter((line) => /^ +(at|cause) /.test(line))
      .map((line) => line.trim()),
  );
  expect(found).toEqual(['at 18.94 s on n1, during partition n1 (primary) n2 | n3 n4 n5']);
  expect(shrunk).toEqual([
    'at 18.94 s on n1',
    'cause       The failure needs a partition that cuts n1 and n2 off from n3, n4 and n5.',
  ]);
});

test('diverged replicas are shown even if another incident comes first', () => {
  const { run } = withIncident(diverged(), { sentence: 'Replicas diverged on key k5.' });
  const incidents = [...violated().run.incidents, ...run.incidents];
  expect(summaryText({ ...run, incidents }, plain)).toContain(
    '\n  replicas    the nodes agree on 9 of 10 keys\n              Replicas diverged on key k5.\n',
  );
});

test('lost writes are counted', () => {
  expect(summaryText(diverged().run, plain)).toContain('lost        at least 1 acknowledged write\n');
  expect(summaryText(violated().run, plain)).not.toContain('replicas');
});

test('a pass under a weaker claim shows which models hold and how stale the reads were', () => {
  expect(summaryText(weakerClaim().run, plain)).toContain(`
  models      ✗ linearizable  does not hold (not claimed): 21 of 51 keys are not linearizable
              ✓ sequential    holds (claimed): no anomalies found
              1 model implied by sequential consistency also holds (pram)
  staleness   380 of 4,410 reads were stale, by up to 9 writes and 165 ms
              lag of all reads: p50 0 writes and 0 ns, p99 3 writes and 44.2 ms
              The history is linearizable if reads may be 188 ms stale (Delta-atomicity).
`);
  expect(summaryText(weakerClaim().run, plain)).toContain('\n  example     Process 7 read 41');
});

test('a whole-history violation is explained in one sentence, with the node and the fault', () => {
  expect(summaryText(weakerClaimViolated().run, plain)).toContain(`
  incident    Process 7 read 41 from key 17, although the same process had already read 42.
              at 18.94 s on n1, during partition n1 (primary) n2 | n3 n4 n5
              this also violates a weaker model: read-your-writes
  report `);
});

test('overlapping faults with the same targets are named once', () => {
  const { run } = weakerClaimViolated();
  const incidents = run.incidents.map((one) => ({ ...one, faults: [...one.faults, ...one.faults] }));

  expect(incidents[0]?.faults).toHaveLength(2);
  expect(summaryText({ ...run, incidents }, plain)).toBe(summaryText(run, plain));
});

test('an inconclusive run says what is missing and what to do about it', () => {
  expect(summaryText(inconclusive().run, plain)).toContain(`
  faults      2 injected, 1 confirmed, 1 healed: partition once, kill once
              ? kill n2 n5: no probe answered within 2 s
  coverage    2 of 4 requirements not met
              ? cas: no cas swapped; raise --time-limit or the fraction of cas
              ? fault 3: kill n2 n5 was never confirmed: no probe answered within 2 s
`);
});

test('lists operation errors with their counts', () => {
  expect(summaryText(inconclusive().run, plain)).toContain(`
  errors      1,361 fail: connect ECONNREFUSED <address>
              58 info: no response in time
`);
});

test("prints the system's counters", () => {
  const { run } = faultFree();
  const figures = ['Of 100 reads 20.0% were answered at the tail.'];

  expect(summaryText({ ...run, figures }, plain)).toMatch(
    /\n {2}counters {4}Of 100 reads 20\.0% were answered at the tail\.\n/u,
  );
  expect(summaryText(run, plain)).not.toContain('counters');
});

test('a crash is explained in one sentence, even if it has a stack trace', () => {
  expect(summaryText(finding().run, plain)).toContain(`
  incident    n3 failed: Invariant broken: commit index 811 beyond the last entry 809
              at 12.30 s on n3
  report `);
});

test('a missed planted bug is the headline, instead of the pass', () => {
  expect(summaryText(missed().run, plain)).toMatch(
    /^\n\? The planted bug stale-read was not found\.\n {2}Raft with the bug stale-read passed: the history is linearizable\.\n/u,
  );
});

test('a run without faults says so', () => {
  expect(summaryText(faultFree().run, plain)).toContain('\n  faults      none\n');
});

describe('color', () => {
  test('is omitted if the output is not a terminal', () => {
    for (const make of Object.values(fixtures)) expect(summaryText(make().run, plain)).not.toMatch(controls);
  });

  test('does not change the text', () => {
    for (const make of Object.values(fixtures)) {
      const { run } = make();
      const coloured = summaryText(run, { ...plain, colour: true });
      expect(coloured).toContain('\u001b[');
      expect(stripVTControlCharacters(coloured)).toBe(summaryText(run, plain));
    }
  });

  test('is red for a violation, but not for a planted bug that was found', () => {
    const red = '\u001b[31m✗\u001b[39m \u001b[1mRaft violated';
    expect(summaryText(violated().run, { ...plain, colour: true })).toContain(red);
    expect(summaryText(planted().run, { ...plain, colour: true })).not.toContain(red);
  });
});

test('values from a system can neither control the terminal nor flood the summary', () => {
  const lines = summaryText(hostile().run, plain);
  expect(lines).not.toMatch(controls);
  expect(lines.split('\n').length).toBeLessThan(40);
  expect(lines.length).toBeLessThan(20_000);
});

test("every fixture's summary fits on one screen", () => {
  for (const make of Object.values(fixtures)) {
    expect(summaryText(make().run, plain).split('\n').length).toBeLessThanOrEqual(25);
  }
});

test('the reporter prints the summary and writes no files', async () => {
  const printed: string[] = [];
  const { run, history } = faultFree();
  await consoleReport.write(run, history, {
    write: () => Promise.reject(new Error('no file was expected')),
    print: (text) => printed.push(text),
    ...plain,
  });
  expect(printed).toEqual([summaryText(run, plain)]);
});

test('a fault that ended while the offending operation was pending is not listed as "during"', () => {
  const { run } = withIncident(violated(), { onset: 18e9 });
  const faults = run.faults.map((fault) => ({ ...fault, endedAt: 18.5e9 }));
  expect(summaryText({ ...run, faults }, plain)).toMatch(
    /at 18.94 s on n1, after partition .* \(ended 436 ms earlier\)/,
  );
});

test('stale reads of no measurable age are described by their missed writes only', () => {
  const { run } = weakerClaim();
  const staleness = { ...run.staleness!, age: { p50: 0, p99: 0, max: 0, histogram: [] } };
  expect(summaryText({ ...run, staleness }, plain)).toContain('were stale, by up to 9 writes\n');
});

describe('without --verbose', () => {
  test('a failure gives the verdict, the incident, its cause, the report and the command', () => {
    expect(summaryText(shrunkViolation().run, brief)).toMatchInlineSnapshot(`
      "✗ Raft violated linearizability.
        incident    Process 7 read 41 from key 17 at node n1, 431 ms after process 3’s write of 42 was acknowledged.
        cause       The failure needs a partition that cuts n1 and n2 off from n3, n4 and n5.
        note        21 of 51 keys have reads that no order can explain.
        report      store/raft-register-partition+kill+pause/20261120T134502.123Z/index.html
        repeat      harness test --system raft --nemesis partition,kill,pause --time-limit 60 --env local --seed 42"
    `);
  });

  test('a pass says what was tested, and which stronger model does not hold', () => {
    expect(summaryText(weakerClaim().run, brief)).toMatchInlineSnapshot(`
      "✓ Raft passed: the history is sequentially consistent.
        tested      5 nodes, 8,182 of 9,787 operations ok, 4 leader changes; faults: 3 injected, all confirmed and healed: partition once, kill once, pause once; availability during faults 93.8% (3,207 of 3,215 reads, 408 of 639 writes); recovery of writes at most 1.2 s after a healing
        note        All 51 keys have an order that explains them. 3,615 operations succeeded while a fault was active. The history violates linearizability, which is not claimed.
        report      store/raft-register-partition+kill+pause/20261120T134502.123Z/index.html"
    `);
  });

  test('an inconclusive run says why, and what to do', () => {
    const { run } = inconclusive();
    const reasons = run.coverage.filter(({ met }) => !met).map(({ text }) => text);
    expect(summaryText({ ...run, outcome: { ...run.outcome, reasons } }, brief)).toMatchInlineSnapshot(`
      "? Inconclusive: the second fault was never confirmed.
        why         no cas swapped; raise --time-limit or the fraction of cas
                    kill n2 n5 was never confirmed: no probe answered within 2 s
        tested      5 nodes, 8,182 of 9,787 operations ok, 4 leader changes; faults: 2 injected, 1 confirmed, 1 healed: partition once, kill once; ? kill n2 n5: no probe answered within 2 s
        models      ✓ linearizable  holds (claimed): 51 of 51 keys are linearizable
        errors      1,361 fail: connect ECONNREFUSED <address>
        report      store/raft-register-partition+kill+pause/20261120T134502.123Z/index.html
        repeat      harness test --system raft --nemesis partition,kill,pause --time-limit 60 --env local --seed 42"
    `);
  });

  test('a pass lists its settings, and warns if it could hardly have failed', () => {
    const { run } = faultFree();
    const pass = { outcome: { ...run.outcome, reasons: [] }, settings: { w: 1, reads: 'primary' }, leaderChanges: 1 };
    expect(summaryText({ ...run, ...pass, caveats: [{ kind: 'invisible-loss' }] }, brief)).toMatchInlineSnapshot(`
      "✓ Raft passed: the history is linearizable.
        tested      5 nodes, 8,182 of 9,787 operations ok, 1 leader change; no faults
        settings    w=1, reads=primary
        warnings    A lost write could hardly have shown: no write from the second before a fault was read afterward.
        report      store/raft-register-partition+kill+pause/20261120T134502.123Z/index.html
        repeat      harness test --system raft --nemesis partition,kill,pause --time-limit 60 --env local --seed 42"
    `);
  });

  test('a pass keeps every caveat', () => {
    const { run } = faultFree();
    const outcome = { ...run.outcome, reasons: ['One.', 'Two.', 'Three.', 'Four.', 'Five.'] };
    const models = [{ ...run.models[0]!, judged: false, exceeded: 'a clock exceeded its bound' }];
    const warnings = [
      { kind: 'multiple-leaders', at: 1e9, term: 1, nodes: [], text: 'n1 and n2 both led term 1.' },
    ] as const;
    const brokenRing = { at: 0, summary: 'the nodes form 2 rings', nodes: [] };
    expect(summaryText({ ...run, outcome, models, warnings, brokenRing }, brief)).toMatchInlineSnapshot(`
      "✓ Raft passed: the history is linearizable.
        tested      5 nodes, 8,182 of 9,787 operations ok; no faults
        note        One. Two. Three. Four. Five. The claim of linearizability was not enforced: a clock exceeded its bound. The nodes form 2 rings.
        warnings    ! at 1.00 s: n1 and n2 both led term 1.
        report      store/raft-register-partition+kill+pause/20261120T134502.123Z/index.html"
    `);
  });

  test.each(Object.entries({ ...fixtures, hostile }))(
    '%s is printable, and leaves two lines to the command',
    (_, make) => {
      const { run } = make();
      const text = summaryText(run, brief);
      expect(text).not.toMatch(controls);
      // A failure of another kind is printed even if the first incident fills the summary.
      expect(text.split('\n').filter((line) => !line.startsWith('  also ')).length + 2).toBeLessThanOrEqual(
        run.outcome.exitCode === 0 ? 6 : 10,
      );
    },
  );
});
