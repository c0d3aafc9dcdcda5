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
    return own.length === 0 ? [{ kind: 'violation', claim }] : own.map((one) => fromIncident(claim, one));
  });
  return distinctSymptoms([...violations, ...findings.map(fromFinding)]);
}

function fromIncident(claim: string, { warning, anomaly }: Incident): FailureSymptom {
  if (warning === undefined) return { kind: 'violation', claim, ...(anomaly !== undefined && { anomaly }) };
  return { kind: 'violation', claim, rule: warning.kind, ...(changesData(anomaly) && { changesData: true }) };
}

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
  const output = quoted.map((line) => line.slice(indent)).join('\n');
  const { cause, frame } = findCrash(output, quoted.length);
  // Without an error, `cause` is merely the last line of the log.
  return cause !== null && (frame !== undefined || isErrorLine(cause) || /assert/i.test(cause))
    ? logMessage(cause)
    : null;
}

/** Removes the parts of a message that differ between runs, builds and machines: folders, addresses and numbers. */
const generalize = (message: string): string =>
  message
    .replaceAll(/(?<![\w.-])(?:\/[\w.@+-]+)+\//g, '')
    .replaceAll(/0x[\da-f]+|\b[\da-f]{8}(?:-?[\da-f]{4,})*\b|\b(?=[a-f]*\d)[\da-f]+\b|\d+/gi, 'N')
    .replaceAll(/(?<!\w)-?N(?:[.,] ?N)*/g, 'N');
