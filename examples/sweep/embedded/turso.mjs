// Turso with `synchronous = full`. Install it first:
//   npm install --no-save --prefix examples/sweep/embedded @tursodatabase/database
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
  // Turso calls some missing features and violated constraints internal errors.
  ordinaryErrors: /not (?:yet )?(?:supported|implemented)|NOT NULL/i,
  options: Object.fromEntries(
    flags.map((flag) => [
      flag,
      { value: false, explored: [true], summary: `Enables the experimental feature ${flag}.` },
    ]),
  ),
  environment: ({ options, folder }) => ({
    TMPDIR: folder,
    EXPERIMENTAL: flags.filter((flag) => options[flag]).join(' '),
  }),
});
