import { expect, test } from 'vitest';
import { listSections } from './sections.ts';

/** Returns the first line and the words of each section that has any. */
const read = (text: string): string =>
  [...listSections(text)]
    .flatMap((section) => {
      const words = 'text' in section ? section.text.trim().replaceAll(/\s+/g, ' ') : '(undo)';
      return words === '' ? [] : `${section.line} ${words}`;
    })
    .join(' | ');

test.each([
  ['no tool', '-- rollback is manual\nA;\n-- down\nB;', '1 -- rollback is manual A; -- down B;'],
  ['goose', '-- +goose Up\n-- +goose StatementBegin\nA\n-- +goose StatementEnd\n-- +goose Down\nB', '3 A | 5 (undo)'],
  ['sql-migrate, undo first', '-- +migrate Down\nB\n-- +migrate Up\nA', '1 (undo) | 4 A'],
  [
    'dbmate, twice',
    "-- migrate:up\nA\n-- migrate:down\nit's\n-- migrate:up\nC\n-- migrate:down\nD",
    '2 A | 3 (undo) | 6 C | 7 (undo)',
  ],
  ['tern', 'A;\n---- create above / drop below ----\nB;', '1 A; | 2 (undo)'],
  ['node-pg-migrate', '-- Up Migration\nA;\n  --- down  migration\nB;', '2 A; | 3 (undo)'],
  ['node-sqlite', '-- Up\nA;\n-- Down\nB;', '2 A; | 3 (undo)'],
  ['Play', '# Users\n# --- !Ups\nBEGIN A;; END;\n# --- !Downs\nB;', '3 BEGIN A; END; | 4 (undo)'],
  [
    'MyBatis',
    '--// a\nA;\n-- @DELIMITER $\nB; C$\n-- @DELIMITER ;\nD;\n--//@UNDO\nE;',
    '1 A; | 4 B; C | 6 D; | 7 (undo)',
  ],
  [
    'Liquibase',
    '--liquibase formatted sql\n--changeset a:1\nA\n--rollback B;\n--changeset a:2 endDelimiter:\\nGO\nCARGO\ngo\nD\n--changeset a:3\nGO',
    '3 A | 6 CARGO | 8 D | 10 GO',
  ],
  ['Drizzle', 'A;--> statement-breakpoint\nB;\n--> statement-breakpoint\nC;', '1 A; | 2 B; | 4 C;'],
])('a file of %s', (_, text, expected) => {
  expect(read(text)).toBe(expected);
});
