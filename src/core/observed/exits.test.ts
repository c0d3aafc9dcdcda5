import { expect, it } from 'vitest';
import { type Circumstance, type ExitKind, circumstances, exitKinds, judgeExit } from './exits.ts';

const judge = (kind: ExitKind, some: readonly Circumstance[], ...failOn: string[]) =>
  judgeExit({ kind, status: null, circumstances: some }, failOn);

const cases = [[], ...circumstances.map((one) => [one])];

it('judges each kind of exit in each circumstance, without and with --fail-on crash', () => {
  const rows = cases.map((some) => [
    some[0] ?? 'none',
    ...exitKinds.map((kind) => `${judge(kind, some)}/${judge(kind, some, 'crash')}`),
  ]);
  const table = [['', ...exitKinds], ...rows].map((row) =>
    row
      .map((cell) => cell.padEnd(17))
      .join('')
      .trimEnd(),
  );
  expect(`\n${table.join('\n')}`).toMatchInlineSnapshot(`
    "
                     memory-error     assertion        error            clean
    none             fails/fails      fails/fails      fails/fails      fails/fails
    disk-error       excused/fails    excused/fails    excused/fails    excused/fails
    corruption       excused/fails    excused/fails    excused/fails    excused/fails
    lost-data        excused/fails    excused/fails    excused/fails    noted/noted
    first-start      excused/fails    routine/routine  routine/routine  routine/routine
    other-service    excused/fails    excused/fails    excused/fails    noted/noted
    removal          fails/fails      excused/fails    routine/routine  routine/routine
    rejoin           fails/fails      excused/fails    excused/fails    noted/noted
    intended         fails/fails      excused/fails    excused/fails    excused/fails
    thread-stall     fails/fails      fails/fails      excused/fails    excused/fails
    message-fault    fails/fails      excused/fails    excused/fails    noted/noted
    restart-policy   fails/fails      excused/fails    excused/fails    noted/noted
    restart          fails/fails      excused/fails    excused/fails    noted/noted
    shutdown         excused/fails    excused/fails    routine/routine  routine/routine"
  `);
});

it('ignores the other values of --fail-on', () => {
  for (const some of cases)
    for (const kind of exitKinds) expect(judge(kind, some, 'down', 'status')).toBe(judge(kind, some));
});

it.each<[ExitKind, Circumstance[], string]>([
  ['memory-error', ['rejoin', 'disk-error'], 'excused'],
  ['memory-error', ['thread-stall', 'intended', 'restart-policy'], 'fails'],
  ['assertion', ['restart-policy', 'thread-stall'], 'fails'],
  ['assertion', ['thread-stall', 'intended'], 'excused'],
])('gives %s with the circumstances %j the meaning "%s"', (kind, some, meaning) => {
  expect(judge(kind, some)).toBe(meaning);
});

it('excuses a removed node that aborts or prints a stack trace, and expects one that only exits', () => {
  const endings = [{ status: 'SIGABRT' }, { status: 1, position: 'kv.py:3' }, { status: 1 }];
  expect(endings.map((one) => judgeExit({ kind: 'error', circumstances: ['removal'], ...one }))).toEqual([
    'excused',
    'excused',
    'routine',
  ]);
});
