/** Derives the symptoms of a failed run from its violations and findings. */
import { basename } from 'node:path';
import { isErrorLine, logMessage } from '../../core/log-message.ts';
import { splitPosition } from '../../core/stack-trace.ts';
import { findCrash } from '../../environments/crash-excerpt.ts';
import { type FailureSymptom, distinctSymptoms, exitFindings } from '../../report/failure-symptom.ts';
import type { Incident } from '../../report/incident.ts';
import type { FindingReport, RunReport } from '../../report/run-report.ts';
import { changesData } from '../facts/anomalies.ts';
import { findSourceLocation } from '../facts/findings.ts';

type Failures = Pick<RunReport, 'models' | 'findings' | 'incidents'>;

/** Returns the symptoms of the violations, worst first, and then those of the findings. */
export function listSymptoms({ models, findings, incidents = [] }: Failures): readonly FailureSymptom[] {
  const violations = models.flatMap(({ model: claim, judged, valid }): readonly FailureSymptom[] => {
    if (!judged || valid !== false) return [];
    const own = incidents.filter((one) => one.promised && one.models.includes(claim));
    return own.length === 0 ? [{ kind: 'violation', claim }] : own.flatMap((one) => fromIncident(claim, one));
  });
  return distinctSymptoms([...violations, ...findings.map(fromFinding)]);
}

/** The warnings that are not about a rule of the protocol. */
const otherWarnings = new Set(['dead-thread', 'exit-after-stall']);

const fromIncident = (claim: string, { warning, anomaly: worst, otherAnomalies = [] }: Incident): FailureSymptom[] =>
  [worst, ...otherAnomalies].map((anomaly) =>
    warning === undefined || otherWarnings.has(warning.kind)
      ? { kind: 'violation', claim, ...(anomaly !== undefined && { anomaly }) }
      : { kind: 'violation', claim, rule: warning.kind, ...(changesData(anomaly) && { changesData: true }) },
  );

/** The findings whose first line is an error message. The other findings list nodes and keys, which vary by seed. */
const errorFindings = ['crash', 'client', 'protocol', 'status'];

function fromFinding({ kind: finding, text }: FindingReport): FailureSymptom {
  const { summary, position } = splitPosition(text);
  const message = exitFindings.includes(finding)
    ? findExitMessage(text)
    : errorFindings.includes(finding)
      ? summary
      : null;
  if (message === null || message === '') return { kind: 'finding', finding };
  const file = (position ?? findSourceLocation(text))?.replace(/(?::\d+)+$/, '');
  return {
    kind: 'finding',
    finding,
    message: generalize(message),
    ...(file !== undefined && { file: basename(file) }),
  };
}

/** Returns the error in the program's output, which a finding quotes in its indented lines. Null if there is none. */
function findExitMessage(text: string): string | null {
  const quoted = text.split('\n').filter((line) => /^ +\S/.test(line));
  const indent = Math.min(...quoted.map((line) => line.search(/\S/)));
  const lines = quoted.map((line) => line.slice(indent));
  const { cause, frame } = findCrash(lines.join('\n'), lines.length);
  if (cause === null) return null;
  // A crash report is quoted from its start. In an ordinary log, only an error at the very end can explain the exit.
  const candidates = [...lines.slice(0, 1), ...lines.filter((line) => /^\S/.test(line)).slice(-3)];
  const isError = isErrorLine(cause) || /assert|is not true|guru meditation/i.test(cause);
  const isMessage = frame !== undefined || (isError && candidates.some((line) => cause.startsWith(line.trim())));
  return isMessage ? logMessage(cause) : null;
}

/** Removes the parts of a message that differ between runs, builds and machines: folders, addresses and numbers. */
const generalize = (message: string): string =>
  message
    .replaceAll(/(?<![\w.-])(?:\/[\w.@+-]+)+\//g, '')
    .replaceAll(/0x[\da-f]+|\b[\da-f]{8}(?:-?[\da-f]{4,})*\b|\b(?=[a-f]*\d)[\da-f]+\b|\d+/gi, 'N')
    .replaceAll(/(?<!\w)-?N(?:[.,] ?N)*/g, 'N');
