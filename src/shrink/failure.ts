/**
 * Identifies the failure of a run, so that other runs can be tested for the same kind of failure. Keys, nodes, values
 * and times are ignored, because they change when a run is repeated or made smaller.
 */
import { modelNoun } from '../report/labels.ts';
import type { FindingReport, ModelReport } from '../report/run-report.ts';

/** Plain data, so that it can be sent to a worker thread. */
export type Failure =
  /** A violation of a claim whose assumptions held. */
  | { readonly kind: 'violation'; readonly model: string }
  | { readonly kind: 'divergence' }
  | { readonly kind: 'stall' }
  /** Any other finding: an exception, an exit, a message storm or a failed client. */
  | {
      readonly kind: 'crash';
      /** `FindingReport.kind`. */
      readonly finding: string;
      /** The position in the system's source, such as `systems/raft/node.ts:120:7`. Null if unknown. */
      readonly location: string | null;
      /** The first line of the finding, without its location and with `N` for each number. */
      readonly message: string;
    };

/** The parts of a `RunReport` that determine its failures. */
export interface Verdicts {
  readonly models: readonly Pick<ModelReport, 'model' | 'judged' | 'valid'>[];
  readonly findings: readonly Pick<FindingReport, 'kind' | 'at' | 'text'>[];
}

/** Returns the strongest violated claim, or else the earliest finding. Returns null if the run did not fail. */
export const findFailure = (report: Verdicts): Failure | null => listFailures(report)[0] ?? null;

/** Whether the report shows this kind of failure. It may show others too. */
export const showsFailure = (report: Verdicts, failure: Failure): boolean =>
  listFailures(report).some((found) => isSameFailure(found, failure));

/** Returns a noun phrase, such as `a violation of linearizability`. */
export function describeFailure(failure: Failure): string {
  if (failure.kind === 'violation') return `a violation of ${modelNoun(failure.model)}`;
  if (failure.kind !== 'crash') return failure.kind === 'stall' ? 'a stall' : 'diverged replicas';
  const noun = findingNouns.get(failure.finding) ?? 'a crash';
  return failure.location === null ? noun : `${noun} at ${failure.location}`;
}

const findingNouns: ReadonlyMap<string, string> = new Map([
  ['exit', 'an unexpected exit'],
  ['storm', 'a message storm'],
  ['client', 'a client failure'],
]);

const listFailures = ({ models, findings }: Verdicts): readonly Failure[] => [
  ...models.flatMap(({ model, judged, valid }): Failure[] =>
    judged && valid === false ? [{ kind: 'violation', model }] : [],
  ),
  ...findings.toSorted((one, other) => one.at - other.at).map(classifyFinding),
];

/** Matches the source position at the end of a crash summary (see `crashSummary`). */
const trailingLocation = / \(([^()]+:\d+:\d+)\)$/;

function classifyFinding({ kind, text }: Verdicts['findings'][number]): Failure {
  if (kind === 'divergence') return { kind };
  if (kind === 'liveness') return { kind: 'stall' };
  const summary = text.split('\n', 1)[0] ?? '';
  return {
    kind: 'crash',
    finding: kind,
    location: trailingLocation.exec(summary)?.[1] ?? null,
    message: summary.replace(trailingLocation, '').replaceAll(/\d+(?:[.,]\d+)*/g, 'N'),
  };
}

function isSameFailure(one: Failure, other: Failure): boolean {
  if (one.kind === 'violation' && other.kind === 'violation') return one.model === other.model;
  if (one.kind !== 'crash' || other.kind !== 'crash') return one.kind === other.kind;
  const isSameLocation = one.location !== null && one.location === other.location;
  return one.finding === other.finding && (isSameLocation || one.message === other.message);
}
