/** Reports stored by version 0.1.0 have no incidents. Their page must still explain the failure. */
import { readFileSync } from 'node:fs';
import type { HistoryEvent } from 'knossos-ts';
import { expect, test } from 'vitest';
import { page } from '../../reports/html/page.ts';
import { readReport } from '../../src/run/results/read-report.ts';
import { StoredProject } from './stored-data.ts';

test('a report from version 0.1.0 renders with the violation, its node and its fault', () => {
  using project = new StoredProject('format-1/first-runs');
  const stored = (name: string): string => readFileSync(project.path('broken', name), 'utf8');
  const lines = stored('history.jsonl').trim().split('\n');
  const text = page(
    readReport(project.path('broken'))!,
    lines.map((line) => JSON.parse(line) as HistoryEvent),
  );
  expect(text).toContain('<div class="lede">Process 5 read 2 from key k2 at node n1, 716 ms after');
  expect(text).toMatch(/n1<small\s*>at 2\.58 s</);
  expect(text).toContain('partition n1 (primary) | n2 n3 n4 n5');
});
