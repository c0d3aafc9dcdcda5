/** Explains why a supervised server has ended. */
import type { Reaction } from '../../../core/fault-effects.ts';
import type { NodeId } from '../../../core/ids.ts';
import { findCrash } from '../../crash-excerpt.ts';
import { ProgramError, describeEnd, explainEnd, quotedLogLines } from '../../program-error.ts';
import { type ProgramEnd, maxOutputBytes } from '../../program-process.ts';
import { type StartFailure, classifyExit, describeProblem } from '../../stores/start-failure.ts';

/** Describes the end of a server as a failure. Returns null if the simulation itself has stopped the server. */
export function toFailure(node: NodeId, end: ProgramEnd, log: string, isInImage: boolean): StartFailure | null {
  if (end.kind === 'exit') return { node, problem: classifyExit({ code: end.code, how: describeEnd(end) }), log };
  if (end.kind !== 'exec') return null;
  const why = end.code === 'ENOENT' ? 'or its interpreter is not in the image' : `cannot be executed (${end.code})`;
  const how = isInImage ? `did not start, because its program ${why}` : describeEnd(end);
  return { node, problem: classifyExit({ code: null, how, launchError: end.code }), log: null };
}

export function explainServerEnd(node: NodeId, end: ProgramEnd, output: string, isInImage: boolean): ProgramError {
  const failure = toFailure(node, end, output, isInImage);
  if (failure !== null) {
    const isClean = end.kind === 'exit' && end.code === 0;
    const { cause, heading = '' } = findCrash(output, quotedLogLines);
    return new ProgramError(
      'exit',
      describeProblem(node, failure),
      isClean,
      isAssertion(heading) ? heading : (cause ?? ''),
    );
  }
  // Report too much log output as a limitation of the simulation, and not as a protocol violation.
  const reason = `it wrote more than ${maxOutputBytes / 2 ** 20} MiB of output within a second`;
  return explainEnd(
    node,
    end.kind === 'flood' ? { kind: 'unsupported', reason } : end,
    output,
    isInImage ? 'docker' : 'local',
  );
}

export interface Exit {
  readonly kind: Reaction;
  /** How the node ended, as a phrase that follows the node's name, such as `crashed (SIGSEGV)`. */
  readonly text: string;
}

/** The signs of an invalid memory access or an unhandled null, as opposed to a deliberate exit or panic. */
const crashSigns = /\bSIG(?:SEGV|BUS|ILL|FPE)\b|runtime error: |NullPointerException/;

/**
 * Classifies a node's exit as a crash or a deliberate exit. `message` describes the exit, and it is a crash if the
 * signal or the program's output in `message` matches `crashSigns`. The returned text quotes a part of `message`.
 */
export function classifyReaction(message: string): Exit {
  const sign = crashSigns.exec(message);
  if (sign === null) return { kind: 'exited', text: /^\S+ (.*?)(?:[.:]|$)/m.exec(message)?.[1] ?? 'exited' };
  const [line = ''] = message.slice(sign.index).split('\n', 1);
  return { kind: 'crashed', text: `crashed (${line.replace(/[.:]? ?$/, '')})` };
}

/** The first lines of a failed assertion or a panic in C, Go, Rust and Java. */
const assertionSigns = [
  /Assertion .*failed/,
  /^(?:panic|fatal error): /,
  /^thread '.*panicked at/,
  /\bAssertionError\b/,
];

/** Whether the line that explains an exit reports a failed assertion or a panic. */
export const isAssertion = (causeLine: string): boolean => assertionSigns.some((sign) => sign.test(causeLine));
