// Turso with `synchronous = full`. Install it first:
//   npm install --no-save --prefix examples/sweep/embedded @tursodatabase/database
import { readFileSync } from 'node:fs';
import { findPackageJSON } from 'node:module';
import { sqlDialects } from 'harness-ts';
import { defineSqlEngine, npmServer } from './engine.mjs';

const flags = [
  'views',
  'strict',
  'triggers',
  'generated_columns',
  'without_rowid',
  'index_method',
  'vacuum',
  'autovacuum',
];

export default defineSqlEngine({
  name: 'turso',
  title: 'Turso',
  program: npmServer('turso'),
  dialect: sqlDialects.turso,
  version: () => JSON.parse(readFileSync(findPackageJSON('@tursodatabase/database', import.meta.url))).version,
  // Turso calls some missing features and violated constraints internal errors.
  ordinaryErrors: /not (?:yet )?(?:supported|implemented)|NOT NULL/i,
  options: {
    ...Object.fromEntries(
      flags.map((flag) => [
        flag,
        { value: false, explored: [true], summary: `Enables the experimental feature ${flag}.` },
      ]),
    ),
    mvcc: { value: false, summary: 'Starts in the journal mode mvcc, which allows concurrent writers.' },
  },
  environment: ({ options, folder }) => ({
    TMPDIR: folder,
    MVCC: String(options.mvcc),
    EXPERIMENTAL: flags.filter((flag) => options[flag]).join(' '),
  }),
});
