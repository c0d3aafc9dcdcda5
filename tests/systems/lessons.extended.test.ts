/** Runs every command of systems/lessons.md. */
import { describe, expect, it } from 'vitest';
import { lessons, runLesson } from './lessons.ts';

describe.each(lessons)('$title', ({ runs }) => {
  it.each(runs)('run %$ exits with $code, and its report has the quoted text', async (run) => {
    expect(await runLesson(run)).toEqual({ code: run.code, missing: [] });
  });
});
