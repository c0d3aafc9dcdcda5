import { describe, expect, test } from 'vitest';
import { seeded } from '../../../src/core/random.ts';
import { listStatements } from './command.ts';
import type { Grammar } from './dialect.ts';
import { mayReachOutside, parseSql } from './file.ts';
import { createGenerator, toTables } from './generator.ts';
import { sqlDialects } from './registry.ts';

function draw(grammar: Grammar, seed: number, count: number) {
  const columns = [...new Set(grammar['kind'])].map((kind, index) => `${kind}${index + 1}`);
  const next = createGenerator(grammar, seeded(seed));
  return Array.from({ length: count }, () => next([{ name: 't0', columns: ['i0', 'i20g', ...columns] }]));
}

describe.each(Object.entries(sqlDialects))('the grammar of %s', (_, dialect) => {
  const commands = [1, 2, 3, 4].flatMap((seed) => draw(dialect.grammar, seed, 500));

  test('leaves no placeholder in a statement', () => {
    expect(commands.flatMap(listStatements).filter((sql) => /\{[\w.]+[?,]?\}|\{[^{}]*\|[^{}]*\}/.test(sql))).toEqual(
      [],
    );
  });

  test("draws no statement that a bug report's script would refuse", () => {
    expect(commands.flatMap(listStatements).filter((sql) => mayReachOutside(`${sql};`, dialect))).toEqual([]);
  });

  test("draws single statements that a user's file could have too", () => {
    const statements = commands.flatMap((command) => command.statements).filter((sql) => !sql.startsWith('SAVEPOINT'));
    expect([...parseSql(`${statements.join(';\n')};\n`, dialect)]).toMatchObject(
      statements.map((sql) => ({ command: { statements: [sql] } })),
    );
  });

  test('gives the same commands for the same seed', () => {
    expect(draw(dialect.grammar, 1, 100)).toEqual(commands.slice(0, 100));
  });
});

test('MySQL gets no schema change in a transaction, because that would commit it', () => {
  const inside = [1, 2, 3].flatMap((seed) => draw(sqlDialects.mysql.grammar, seed, 1000)).filter(({ begin }) => begin);
  expect(inside.length).toBeGreaterThan(100);
  expect(inside.flatMap(listStatements).filter((sql) => /^(?:CREATE|ALTER|DROP|TRUNCATE)/.test(sql))).toEqual([]);
});

test("only the generator's own columns are used", () => {
  const rows = [
    ['t0', 'i0'],
    ['kv', 'value'],
    ['t0', 't1g'],
  ];
  expect(toTables(rows)).toEqual([{ name: 't0', columns: ['i0', 't1g'] }]);
});

test('a cycle in a grammar is reported', () => {
  expect(() => createGenerator({ setup: ['{a}'], a: ['{a}'] }, seeded(1))).toThrow('cycle');
});
