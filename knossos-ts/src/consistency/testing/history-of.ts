/** Builds histories in the notation used in papers, with one line per process. */
import type { HistoryEvent, Value } from '../../history/operation.ts';

/**
 * Each line lists the operations of one process, separated by semicolons:
 * - `w x 1`: write 1 to x.
 * - `r x 1`: read 1 from x.
 * - `c x 1 2`: successful cas from 1 to 2.
 * - `f x 1 2`: failed cas that expected 1 and saw 2.
 * - `a x 1`: append 1 to x.
 * - `l x 1,2`: read the list [1, 2]. `l x -` reads the empty list.
 *
 * A leading `?` makes an operation indeterminate. The processes take turns: all first operations run, then all second
 * operations, and so on.
 */
export function historyOf(...lines: readonly string[]): HistoryEvent[] {
  const sessions = lines.map((line) => line.split(';').map((step) => step.trim()));
  const columns = Math.max(...sessions.map(({ length }) => length));
  const events: Omit<HistoryEvent, 'index'>[] = [];
  for (let column = 0; column < columns; column++) {
    sessions.forEach((steps, process) => {
      const step = steps[column];
      if (step === undefined || step === '') return;
      const { f, key, input, output } = parseStep(step.replace('?', ''));
      const isIndeterminate = step.startsWith('?');
      const time = events.length;
      events.push({ time, process, type: 'invoke', f, key, value: input });
      const type = isIndeterminate ? 'info' : 'ok';
      events.push({ time: time + 1, process, type, f, key, value: isIndeterminate ? null : output });
    });
  }
  return events.map((event, index) => ({ index, ...event }));
}

function parseStep(step: string): { f: string; key: string; input: Value; output: Value } {
  const [letter = '', key = '', first = '', second = ''] = step.split(' ');
  const value = first === 'null' ? null : Number(first);
  if (letter === 'w') return { f: 'write', key, input: value, output: null };
  if (letter === 'a') return { f: 'append', key, input: value, output: null };
  if (letter === 'r') return { f: 'read', key, input: null, output: value };
  if (letter === 'c') return { f: 'cas', key, input: [value, Number(second)], output: { swapped: true } };
  if (letter === 'f') return { f: 'cas', key, input: [value, -1], output: { swapped: false, current: Number(second) } };
  return { f: 'read', key, input: null, output: first === '-' ? [] : first.split(',').map(Number) };
}
