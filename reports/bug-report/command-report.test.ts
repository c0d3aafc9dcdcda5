import { afterAll, expect, test, vi } from 'vitest';
import type { CommandSteps, ReportedStart, StoreSetup } from '../../src/core/command-steps.ts';

// The secrets are global, so this file has its own copy of the modules.
vi.resetModules();
const { formatCommandReport } = await import('./command-report.ts');
(await import('../../src/core/published-secrets.ts')).addMaskedValues([['sunshine', '[redacted]']]);
afterAll(() => void vi.resetModules());

type Run = Parameters<typeof formatCommandReport>[0];

const run = {
  plan: { system: 'lists', nodes: ['n1', 'n2'], environment: 'sim' },
  versions: { store: '1.0 <beta>' },
  outcome: { headline: 'Lists failed.' },
  incidents: [{ anomaly: 'replicas differ', sentence: 'The replicas differ.' }],
  models: [{ valid: false, refutation: { sentence: `The list is <b> & \`\`\`${'x'.repeat(300)}.` } }],
  findings: [],
} as unknown as Run;

const start = (node: string, more: Partial<ReportedStart> = {}): ReportedStart => ({
  node,
  folder: `/tmp/data/${node}`,
  client: '127.0.0.1:7701',
  command: ['sh', '-c', `cd /tmp/data/${node}\nexec lists`, '$HOME'],
  environment: { PASSWORD: '[redacted]' },
  fileNames: ['conf'],
  ...more,
});

const setupOf = (starts: readonly ReportedStart[], composeFiles: readonly string[] = []): StoreSetup => ({
  starts,
  definingFiles: [...composeFiles, 'lists.mjs'],
});

const lines = ['n1> push a 1', '(stop n1)', '(start n1)', '(read all data)'];
const format = (steps: Partial<CommandSteps>, more: Partial<Run> = {}): string =>
  formatCommandReport({ ...run, ...more }, { lines, ...steps });

test('without a script, the report has the start of each node and names the files to attach', () => {
  expect(format({ rule: 'replicas', setup: setupOf([start('n1'), start('n2')]) })).toMatchSnapshot();
});

test('the report of a crash in a Compose project has the end of the log, the files and the images', () => {
  const text = `n1 crashed: boom\nIts log ends with\n    at ${import.meta.filename}:1`;
  const setup = setupOf([start('n1', { service: 'db', image: 'lists:1', fileNames: [] })], ['compose.yaml']);
  const findings = [{ kind: 'exit', node: 'n1', at: 0, text }];
  expect(format({ setup, script: 'exit 1', scriptJudges: true }, { models: [], findings })).toMatchSnapshot();
});

test('if a node does not start again, the report quotes its error before the failed dump', () => {
  const findings = [{ kind: 'no-restart', node: 'n1', at: 0, text: 'n1 did not start again: bad schema' }];
  const models = [{ valid: false, refutation: { sentence: 'n1 gave no dump' } }] as unknown as Run['models'];
  expect(format({}, { models, findings })).toMatch(
    /## Seen\s+```text\nn1 did not start again: bad schema\n[^#]+no dump/,
  );
});

test('a node in an image gets a command for Docker', () => {
  expect(format({ setup: setupOf([start('n1', { image: 'lists:1', command: ['lists', '-v'] })]) })).toContain(
    "docker run --rm --network host -v /tmp/data/n1:/tmp/data/n1 -e 'PASSWORD=[redacted]' --entrypoint lists lists:1 -v\n",
  );
});

test.each([
  ['shown', 'and it showed the bug'],
  ['not-shown', 'did not show the bug'],
  ['undecided', 'could not tell'],
] as const)('the report says that its script had the outcome %s', (scriptOutcome, text) => {
  expect(format({ script: 'exit 1', scriptOutcome })).toContain(text);
});

test('a password is masked in the steps, in the quoted log and in a race', () => {
  const findings = [{ kind: 'exit', node: 'n1', at: 0, text: 'n1 crashed: cannot bind with sunshine' }];
  const report = format({ lines: ['login sunshine'] }, { findings });
  expect(report).toContain('cannot bind with [redacted]');
  expect(report).toContain('login [redacted]');
  const race = {
    setup: ['login sunshine'],
    sessions: ['A'],
    steps: [],
    orders: [{ order: [], subject: 'sunshine', serial: 'sunshine', race: 'sunshine' }],
    data: ['user: sunshine'],
    hits: 1,
    runs: 1,
  };
  const raceReport = format({}, { commandEvidence: { breach: { race } } } as unknown as Run);
  expect(raceReport).toContain('user: [redacted]');
  expect(raceReport).not.toContain('sunshine');
});
