/** The reasons for a verdict as data, and their wording. `RunOutcome.reasons` is derived from them. */
import { capitalize, formatCount, pluralize } from '../core/format.ts';
import { serviceLabel } from '../core/ids.ts';
import { describeObservation } from '../core/observed/observation-text.ts';
import type { Observation } from '../core/observed/observations.ts';
import { formatElapsed } from '../core/time-format.ts';
import { modelNoun } from './labels.ts';

export interface Advice {
  /** A whole sentence. */
  readonly text: string;
  /**
   * The flag that the advice suggests changing, without the leading `--`. Set only for flags that control load or
   * timing.
   */
  readonly flag?: 'time-limit' | 'rate' | 'nemesis-interval' | 'attempt-timeout' | 'fault-pattern';
}

/** What a check has found, in whole sentences, and what to do about it. */
export interface Statement {
  readonly text: string;
  readonly advice?: readonly Advice[];
}

/**
 * The most frequent error among a set of failed calls, with the number of calls that had it and the nodes that they
 * were sent to.
 */
export interface CommonError {
  readonly text: string;
  readonly count: number;
  readonly nodes: readonly string[];
}

/**
 * The nodes that did not serve at the end of a run. All fields except `nodes` describe the first of these nodes. Times
 * are in nanoseconds.
 */
export interface UnservingNodes {
  readonly kind: 'unserving-nodes';
  readonly nodes: readonly { readonly name: string; readonly service?: string | undefined }[];
  /** Whether the node did not respond at all. False if it responded with errors. */
  readonly isSilent: boolean;
  /** When the node last answered a call. Null if it never did. */
  readonly servedAt: number | null;
  /**
   * The fault that probably stopped the node, chosen from the faults that hit it after it last answered a call. It is
   * the first kill among them, or the first fault if none is a kill. If the node is silent and never served a call, the
   * last kill of the node is used.
   */
  readonly fault: { readonly kind: string; readonly at: number } | null;
  readonly error: CommonError | null;
  readonly log:
    | { readonly kind: 'repeated'; readonly text: string; readonly count: number }
    | { readonly kind: 'last-error' | 'last-line'; readonly text: string }
    | null;
}

export type VerdictReason =
  | UnservingNodes
  /** A finding, such as a crash, that occurred `count` times. `error` is the first line of the finding's text. */
  | {
      readonly kind: 'finding';
      readonly finding: string;
      readonly nodes: readonly string[];
      readonly count: number;
      readonly error: string;
    }
  /** A finding that does not count against the system. `why` completes the sentence "Not a finding, because ...". */
  | { readonly kind: 'excused-finding'; readonly why: string; readonly error: string }
  /** An unmet `CoverageItem`, with the observations that caused it. */
  | ({
      readonly kind: 'coverage';
      readonly name: string;
      readonly f?: string;
      readonly observations?: readonly Observation[];
    } & Statement)
  /** A remark that does not affect the verdict. */
  | ({ readonly kind: 'remark' } & Statement)
  /**
   * The system failed after the simulation had refused the unsupported system calls in `calls`. `environment` names a
   * real-time environment in which the system can be tested instead.
   */
  | { readonly kind: 'refused-calls'; readonly calls: readonly string[]; readonly environment: 'local' | 'docker' }
  /** The system claims nothing with the run's options. */
  | { readonly kind: 'no-claim' }
  /**
   * None of the system's claims applies to the run. `functions` lists the workload's functions that no claim covers. An
   * empty list means that the run's faults are the reason: no claim covers them.
   */
  | { readonly kind: 'unclaimed'; readonly subject: string; readonly functions: readonly string[] }
  /** The checker gave up on a model, or no checker can decide it on this workload. */
  | { readonly kind: 'undecided-model' | 'unchecked-model'; readonly model: string; readonly summary: string }
  | { readonly kind: 'exceeded-assumption'; readonly clause: string }
  /**
   * No model is enforced, because the run exceeded the assumptions of all claims. `violated` lists the claimed models
   * that the history violates, and `model` is the model to suggest for `--claim`.
   */
  | { readonly kind: 'unenforced'; readonly model: string; readonly violated: readonly string[] }
  /** The finding may be intended. The text of `observation` says how a definition declares that. */
  | { readonly kind: 'declarable'; readonly observation: Observation }
  /** A command that repeats an inconclusive run, with a change that should make it conclusive. */
  | { readonly kind: 'rerun'; readonly change: 'more-time' | 'minority-kills'; readonly command: string };

/** Returns the advice to run longer, followed by its alternatives, such as `use fewer keys`. */
export const runLonger = (...alternatives: readonly string[]): Advice => ({
  flag: 'time-limit',
  text: `${['Run longer', ...alternatives.map((one, index) => (index === alternatives.length - 1 ? `or ${one}` : one))].join(', ')}.`,
});

export const moreRounds: Advice = { text: 'Raise --set rounds.' };

/** Replaces the advice to run longer. The length of a run with rounds does not depend on its time limit. */
export const withRoundAdvice = <One extends Statement>(statement: One): One =>
  statement.advice?.some(({ flag }) => flag === 'time-limit') === true
    ? { ...statement, advice: [moreRounds] }
    : statement;

/** Converts a hint from a system's definition into advice. An empty hint gives no advice. */
export const toAdvice = (hint: string = ''): readonly Advice[] => (hint === '' ? [] : [{ text: hint.trim() }]);

export const describeStatement = ({ text, advice = [] }: Statement): string =>
  [text, ...advice.map((one) => one.text)].join(' ');

export const listModels = (models: readonly string[]): string => models.map(modelNoun).join(' and ');

/** Lowercases the article of a title such as "The solution". */
export const midSentence = (subject: string): string => subject.replace(/^The /, 'the ');

export function describeReason(reason: VerdictReason): string {
  switch (reason.kind) {
    case 'finding':
      return describeFinding(reason);
    case 'unserving-nodes': {
      const { nodes, servedAt, error } = reason;
      const last = servedAt === null ? 'answered no call' : `last answered a call at ${formatElapsed(servedAt)}`;
      const failed = error === null ? '.' : `, and ${pluralize(error.count, 'call')} to it failed with: ${error.text}`;
      return `${nodes[0]?.name} ${last}${failed}`;
    }
    case 'excused-finding':
      return `Not a finding, because ${reason.why}: ${reason.error}`;
    case 'refused-calls':
      return `The failure may be due to the simulation, which does not support ${reason.calls.join(' or ')}. Test on real time with --env ${reason.environment}.`;
    case 'no-claim':
      return 'The system claims nothing with these options, so no consistency model is enforced. Add --claim MODEL to enforce one.';
    case 'unclaimed':
      return reason.functions.length === 0
        ? `No claim of ${midSentence(reason.subject)} applies to this run. Use --claim MODEL to enforce a model regardless of its assumptions.`
        : `${reason.subject} makes no claim about ${reason.functions.join(', ')}, so there was nothing to check. Name a model with --claim.`;
    case 'undecided-model':
      return `${reason.model}: ${reason.summary}.`;
    case 'unchecked-model':
      return `Could not check ${modelNoun(reason.model)}: ${reason.summary}.`;
    case 'exceeded-assumption':
      return `${capitalize(reason.clause)}.`;
    case 'unenforced': {
      const advice = `Use --claim ${reason.model} to enforce the model regardless of its assumptions.`;
      return reason.violated.length === 0
        ? `No claim applies to such a run. ${advice}`
        : `The history violates ${listModels(reason.violated)}, which is not claimed for such a run. ${advice}`;
    }
    case 'declarable':
      return describeObservation(reason.observation);
    case 'rerun':
      return reason.change === 'more-time'
        ? `To give the store more time: ${reason.command}`
        : `The store may need an operator after it has lost most nodes. To kill only minorities: ${reason.command}`;
    case 'coverage':
    case 'remark':
      break;
  }
  return describeStatement(reason);
}

/** Returns a reason such as `crash on n1, n2 (12 times): an entry is missing`. */
function describeFinding({ finding, nodes, count, error }: Extract<VerdictReason, { kind: 'finding' }>): string {
  // For these kinds of finding, `error` is already a full sentence, so it needs no prefix.
  if (['liveness', 'availability', 'unsettled', 'status'].includes(finding)) return error;
  if (['no-restart', 'unreadable'].includes(finding) && count === 1) return error;
  const times = count === 1 ? '' : ` (${pluralize(count, 'time')})`;
  return `${finding}${nodes.length === 0 ? '' : ` on ${nodes.join(', ')}`}${times}: ${error}`;
}

/** Returns a headline such as `n2 (replica) did not come back after the kill at 27 s. Its log ends with: ...`. */
export function describeUnserving({ nodes, isSilent, fault, error, log }: UnservingNodes): string {
  const names = nodes.map(({ name, service }) => (service === undefined ? name : `${name} (${serviceLabel(service)})`));
  const isDown = isSilent && fault?.kind === 'kill';
  const when = fault === null ? 'at the end of the run' : `after the ${fault.kind} at ${formatElapsed(fault.at)}`;
  const subject = `${names[0]} did not ${isDown ? 'come back' : isSilent ? 'respond' : 'serve'} ${when}.`;
  const rest = names.length === 1 ? '' : ` ${names.slice(1).join(', ')} did not serve at the end either.`;
  const owner = names.length === 1 ? 'Its log' : `The log of ${nodes[0]?.name}`;
  // If the node responds with errors, quote an error instead of the log, because the error states the problem.
  if (log === null || (!isSilent && error !== null))
    return `${subject}${rest}${error === null ? '' : ` Calls failed with: ${error.text}`}`;
  if (log.kind === 'repeated') return `${subject}${rest} ${owner} repeats ${formatCount(log.count)} times: ${log.text}`;
  return `${subject}${rest} ${owner} ${log.kind === 'last-error' ? 'last reports' : 'ends with'}: ${log.text}`;
}
