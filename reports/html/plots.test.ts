import { expect, test } from 'vitest';
import { runOperations } from '../operations/run-operations.ts';
import type { Outline } from '../plots/plotted-run.ts';
import { type Fixture, violated } from '../testing/runs.ts';
import { type StrictElement, elements, parseStrictly, textOf } from '../testing/strict-html.ts';
import { plotsSection } from './plots.ts';

const section = ({ run, history }: Fixture): StrictElement =>
  parseStrictly(`<!doctype html>\n${plotsSection(run, runOperations(run, history)).toString()}`);

const texts = (root: StrictElement, name: string): readonly string[] =>
  elements(root)
    .filter((element) => element.name === name)
    .map(textOf);

test('each plot has a title and a caption, and the menu lists every incident and fault', () => {
  const root = section(violated());
  expect(texts(root, 'figcaption')).toMatchInlineSnapshot(`
    [
      "Latency Median latency: 5.13 ms for reads, 7.10 ms for writes, 50.0 ms for cas operations. 2 operations were indeterminate.",
      "Latency quantiles of successful operations p99 latency: 7.78 ms without faults, 297 ms during faults.",
      "Throughput and availability 0% of writes succeeded while nodes were paused.",
    ]
  `);
  expect(texts(root, 'option')).toEqual([
    'Zoom to…',
    '18.94 s: 20 keys',
    '38.62 s: key 23',
    '18.06 s: partition n1 (primary) n2 | n3 n4 n5',
    '33.12 s: kill n2 n5',
    '43.14 s: pause n3 (primary)',
  ]);
});

test('the outline has the incidents, the end time and the counts of all completed operations', () => {
  const [data] = elements(section(violated())).filter(({ attributes }) => attributes.has('data-outline'));
  const outline = JSON.parse(data!.text) as Outline;
  expect(outline).toMatchObject({ end: 53.171, total: 25 });
  expect(outline.incidents[1]).toEqual({ from: 33.1043, to: 38.6244, name: 'key 23' });
  expect(outline.summary?.completed.flat(2).reduce((sum, count) => sum + count)).toBe(24);
});

test('the fallback text links to the PNG files', () => {
  const { run, history } = violated();
  const files = [...run.files, { path: 'rate.png', summary: '' }];
  expect(texts(section({ run: { ...run, files }, history }), 'a')).toEqual(['rate.png']);
  expect(texts(section({ run, history }), 'a')).toEqual([]);
});

test('a run without operations has no plots', () => {
  const { run } = violated();
  expect(plotsSection(run, runOperations(run, []))).toBe(false);
});
