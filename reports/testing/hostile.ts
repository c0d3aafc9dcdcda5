/** A run in which every string and value tries to break the page, the terminal or their size limits. */
import type { HistoryEvent } from 'knossos-ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { crashed, diverged, stuck, transactions } from './incident-runs.ts';
import { type Fixture, finding, inconclusive, planted } from './runs.ts';
import { traced } from './traced-run.ts';

/** Strings that would execute if they were treated as HTML or as script. */
export const attacks: readonly string[] = [
  '</script><img src=x onerror="globalThis.hostile=1">',
  '"><svg onload=globalThis.hostile=1>',
  "' onfocus='globalThis.hostile=1' autofocus='",
  '${globalThis.hostile=1}`',
  '<!--<script>globalThis.hostile=1//',
  'line\u2028and\u2029paragraph \u202egnihton \u001b[31mred\u0007',
  `javascript:globalThis.hostile=1`,
  'שלום "עולם" (12, 34) ',
  `${'9'.repeat(400)}&lt;&#60;`,
];

const huge = 'x'.repeat(1_000_000);

/** Strings without HTML that can still disrupt the surrounding text. */
export const oddities: readonly string[] = [
  'null \0 byte',
  'lone \ud800 surrogate',
  '\u202eright to left',
  '\u05e9\u05dc\u05d5\u05dd 17',
  '__proto__',
  huge,
];

/** Fields whose values are fixed by the report schema. A system under test cannot put hostile text in them. */
const fixed: ReadonlySet<string> = new Set(['kind', 'type', 'rule', 'valid', 'state', 'fate', 'startedAt']);

/** Returns a run in which every string contains an attack, and some are huge. Numbers and structure are unchanged. */
export function hostile(): Fixture {
  let next = 0;
  const poison = (text: string): string => {
    next++;
    return next % 37 === 0 ? `${attacks[1]}${huge}` : `${attacks[next % attacks.length]}${text}`;
  };
  const poisoned = (value: unknown, name: string): unknown => {
    if (typeof value === 'string') return fixed.has(name) ? value : poison(value);
    if (Array.isArray(value)) return value.map((item) => poisoned(item, name));
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(
      Object.entries(value).map(([field, part]) => [
        name.endsWith('Options') ? poison(field) : field,
        poisoned(part, field),
      ]),
    );
  };
  const { run, history } = planted();
  const others = [transactions(), diverged(), crashed(), stuck()];
  const whole: RunReport = {
    ...run,
    messageTrace: traced(500).run.messageTrace!,
    shrunk: traced(500).run.shrunk!,
    findings: finding().run.findings,
    incidents: [...run.incidents, ...others.flatMap((other) => other.run.incidents)],
    coverage: inconclusive().run.coverage,
    operationErrors: [{ type: 'info', text: '', count: 3 }],
    faults: [...run.faults, { ...run.faults[0]!, kind: attacks[1]!, begunAt: 18.1e9, endedAt: null }],
  };
  const key = `${attacks[0]}17`;
  const value = `${attacks[1]}41`;
  const swap = (text: string): string => text.replace('41', value);
  const poisonedRun = poisoned(whole, '') as RunReport;
  const values = [...attacks, ...oddities];
  const events = history.map((event, index): HistoryEvent => {
    const odd = values[index % values.length]!;
    // Give all operations of a process the same key, so that each completion matches its invocation.
    const own = { 0: huge, 5: '__proto__' }[Number(event.process)];
    return {
      ...event,
      key: own ?? key,
      f: swap(event.f),
      value: odd,
      ...(event.error === undefined ? {} : { error: { code: null, text: odd } }),
      ...(event.node === undefined ? {} : { node: values[event.index % values.length]! }),
    };
  });
  return {
    run: {
      ...poisonedRun,
      models: poisonedRun.models.map((model) => ({
        ...model,
        counterexamples: model.counterexamples.map((counterexample) => ({
          ...counterexample,
          key,
          sentence: `Process 7 read ${JSON.stringify(value)} from key ${key}. ${huge}`,
          operations: counterexample.operations.map((operation) => ({
            ...operation,
            key,
            output: value,
            input: 2n ** 4000n,
          })),
        })),
      })),
    },
    history: events,
  };
}
