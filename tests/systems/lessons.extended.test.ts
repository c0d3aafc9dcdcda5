/** Runs every command of docs/lessons.md. */
import { describe, it } from 'vitest';
import { expectRun, lessons } from './lessons.ts';

describe.each(lessons)('$title', ({ runs }) => {
  it.each(runs)('run %$ exits with $code, and its report has the quoted text', expectRun);
});
