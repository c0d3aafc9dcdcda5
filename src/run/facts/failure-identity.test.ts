import { expect, it } from 'vitest';
import { areAllAmong, describeSymptom, distinctSymptoms, isSilentExit } from '../../report/failure-id.ts';
import type { RunReport } from '../../report/run-report.ts';
import { listFailures } from './failure-identity.ts';

const listSymptoms = (...report: Parameters<typeof listFailures>) => distinctSymptoms(listFailures(...report));
const ofFinding = (kind: string, text: string) =>
  listSymptoms({ models: [], incidents: [], findings: [{ kind, node: 'n1', at: 0, text }] });
const ofExit = (first: string, ...log: string[]) =>
  ofFinding('exit', [first, 'Its log ends with', ...log.map((line) => `    ${line}`)].join('\n'));
const ofIncidents = (...incidents: object[]) =>
  listSymptoms({
    models: [
      { model: 'linearizable', judged: true, valid: false },
      { model: 'sequential', judged: false, valid: false },
    ],
    findings: [],
    incidents: incidents.map((one) => ({ promised: true, models: ['linearizable'], ...one })),
  } as unknown as RunReport);

it('a violation has one symptom for each anomaly of an enforced claim', () => {
  const anomalies = ['lost write', 'stale read', 'stale read'].map((anomaly) => ({ anomaly }));
  expect(ofIncidents(...anomalies).map(describeSymptom)).toEqual([
    'linearizability violated (lost write)',
    'linearizability violated (stale read)',
  ]);
});

it('a broken rule replaces the anomaly, but a stale read still does not cover a lost write', () => {
  const after = (anomaly: string) => ofIncidents({ anomaly, warning: { kind: 'double-vote' } });
  expect(
    ['non-monotonic read', 'lost write'].map((anomaly) => areAllAmong(after(anomaly), after('stale read'))),
  ).toEqual([true, false]);
});

it('a crash keeps its message and file, without numbers, addresses and folders', () => {
  const crash = (values: string, position: string) =>
    ofExit(`n1 exited with code 2: boom (${position})`, `panic: bad entry ${values}`);
  const first = crash('12 of 8e9e05c52164694d at 0xc000a1 in /tmp/a1/wal-0003.log', 'raft/log.go:120');
  expect(first).toEqual([
    { kind: 'finding', finding: 'exit', message: 'panic: bad entry N of N at N in wal-N.log', file: 'log.go' },
  ]);
  expect(crash('-1 of deadbeefcafe at 0x7f in /home/b/data/wal-00ff.log', 'log.go:131')).toEqual(first);
  expect(crash('12 of 8e9e05c52164694d at 0xc000a1 in /tmp/a1/wal-0003.log', 'wal.go:120')).not.toEqual(first);
});

it('an ordinary last line of the log is no message', () => {
  const exits = [ofExit('n1 was ended by SIGSEGV: ready', 'ready'), ofFinding('exit', 'n1 exited with code 1.')];
  expect(exits.flat().map(isSilentExit)).toEqual([true, true]);
});

it('a stall does not name its nodes', () => {
  expect(ofFinding('liveness', 'n1 and n2 served nothing.')).toEqual([{ kind: 'finding', finding: 'liveness' }]);
});

it('an error that the server has survived is no message', () => {
  const log = ['started', 'dial error: refused', 'connected', 'elected', 'serving'];
  expect(ofExit('n1 was ended by SIGSEGV.', ...log).map(isSilentExit)).toEqual([true]);
});

it("a crash of Redis has the message at its report's start, and not the advice at its end", () => {
  const crash = (line: string) =>
    ofExit('n1 exited.', `7:M 01 Jan 2027 10:00:00.1 # ${line}`, 'Suspect RAM error? Test it.');
  expect(
    ["==> db.c:88 'de != NULL' is not true", 'Redis 7.0.15 crashed by signal: 11'].flatMap(crash).map(describeSymptom),
  ).toEqual(["exit: ==> db.c:N 'de != NULL' is not true (db.c)", 'exit without a message']);
});

it('an incident contributes all of its anomalies, also after a warning that is not about a rule', () => {
  const incident = { anomaly: 'lost write', otherAnomalies: ['aborted read'], warning: { kind: 'dead-thread' } };
  expect(ofIncidents(incident)).toMatchObject([{ anomaly: 'lost write' }, { anomaly: 'aborted read' }]);
});
