/** Checks the form of every lesson in systems/lessons.md, and runs the first lesson. The extended test runs all of them. */
import { expect, it } from 'vitest';
import { lessons, runLesson } from './lessons.ts';

it.each(lessons)('$title has one command, and a different run for each verdict that it states', ({ text, runs }) => {
  expect(text.match(/\.\/bin\/harness/g)).toHaveLength(1);
  expect(text.match(/exits \d/gi)).toHaveLength(new Set(runs.map(({ command }) => command)).size);
});

it.each(lessons.slice(0, 1).flatMap(({ runs }) => runs))(
  'run %$ of the first lesson exits with $code, and its report has the quoted text',
  async (run) => {
    expect(await runLesson(run)).toEqual({ code: run.code, missing: [] });
  },
);
