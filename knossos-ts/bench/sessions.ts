/** Measures the time to decide the isolation levels of register transactions without real time. */
import { seeded } from '../src/testing/seeded.ts';
import { checkTransactions } from '../src/transactions/check-transactions.ts';
import {
  defaultSessionShape,
  eventsOfSessions,
  runSessions,
  type SessionShape,
} from '../src/transactions/isolation/testing/session-history.ts';

const shapes: readonly (readonly [string, Partial<SessionShape>])[] = [
  ['10 sessions, 400 keys', {}],
  ['200 sessions', { sessions: 200 }],
  ['one transaction per session, mostly', { sessions: 3_000, keys: 100, parts: 4 }],
  ['90% blind writes', { writes: 0.9, parts: 4 }],
  ['skewed keys, 15 parts', { sessions: 20, keys: 10_000, parts: 15, skew: 3 }],
  ['200 sessions, 20 keys', { sessions: 200, keys: 20, parts: 4 }],
  ['snapshots', { sessions: 30, keys: 30, parts: 4, writes: 0.25, lag: 20 }],
  ['snapshots that miss their session', { keys: 50, parts: 4, lag: 30, missesOwn: true }],
  ['10,000 transactions', { transactions: 10_000, sessions: 20, keys: 1_000 }],
];

console.log('| history | strongest level | undecided | CPU time |\n| --- | --- | --: | --: |');
for (const [title, shape] of shapes) {
  const events = eventsOfSessions(runSessions({ ...defaultSessionShape, transactions: 3_000, ...shape }, seeded(1)));
  const before = process.cpuUsage();
  const { holds = [], undecided = [] } = checkTransactions(events).isolation ?? {};
  const seconds = (process.cpuUsage(before).user / 1e6).toFixed(1);
  const strongest = holds.filter((level) => !level.includes('read-')).join(', ');
  console.log(`| ${title} | ${strongest} | ${undecided.length} | ${seconds} s |`);
}
