/** Explains why a supervised server has ended. */
import type { Reaction } from '../../../core/fault-effects.ts';
import type { NodeId } from '../../../core/ids.ts';
import { findCrash } from '../../crash-excerpt.ts';
import {
  ProgramError,
  type ProgramExit,
  describeEnd,
  explainEnd,
  quoteCause,
  quoteLine,
  quotedLogLines,
  summarizeEnd,
} from '../../program-error.ts';
import { type ProgramEnd, maxOutputBytes } from '../../program-process.ts';
import { type StartFailure, classifyExit, describeProblem } from '../../stores/start-failure.ts';

/** Describes the end of a server as a failure. Returns null if the simulation itself has stopped the server. */
export function toFailure(node: NodeId, end: ProgramEnd, log: string, isInImage: boolean): StartFailure | null {
  if (end.kind === 'exit') return { node, problem: classifyExit({ code: end.code, how: describeEnd(end) }), log };
  if (end.kind !== 'exec') return null;
  const how = isInImage ? describeImageError(end.code) : describeEnd(end);
  return { node, problem: classifyExit({ code: null, how, launchError: end.code }), log: null };
}

function describeImageError(code: string): string {
  const why = code === 'ENOENT' ? 'or its interpreter is not in the image' : `cannot be executed (${code})`;
  return `did not start, because its program ${why}`;
}

export function explainServerEnd(node: NodeId, end: ProgramEnd, output: string, isInImage: boolean): ProgramError {
  const failure = toFailure(node, end, output, isInImage);
  if (failure !== null && (end.kind === 'exit' || end.kind === 'exec')) {
    const crash = findCrash(failure.log ?? '', quotedLogLines);
    const { cause, heading = '' } = findCrash(output, quotedLogLines);
    return new ProgramError('exit', describeProblem(node, failure), {
      end,
      how: end.kind === 'exec' && isInImage ? describeImageError(end.code) : summarizeEnd(end),
      cause: crash.cause === null ? null : quoteCause(crash),
      lines: crash.lines,
      causeLine: isAssertion(heading) ? heading : (cause ?? ''),
      isSilent: output.trim() === '',
    });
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

/** Classifies an exit as a crash if its signal or the program's output matches `crashSigns`, and else as deliberate. */
export function classifyReaction({ end, how, cause, lines, isSilent }: ProgramExit): Exit {
  if (end.kind === 'exit' && end.signal !== null && crashSigns.test(end.signal)) {
    if (isSilent === true) return crashed(`${end.signal}. It printed nothing`);
    return crashed(cause === null ? end.signal : `${end.signal}: ${cause}`);
  }
  const line = [cause ?? '', ...lines.map(quoteLine)].find((one) => crashSigns.test(one));
  return line === undefined ? { kind: 'exited', text: how } : crashed(line.slice(line.search(crashSigns)));
}

const crashed = (evidence: string): Exit => ({
  kind: 'crashed',
  text: `crashed (${evidence.replace(/[.:]? ?$/, '')})`,
});

/** The first lines of a failed assertion or a panic in C, Go, Rust and Java. */
const assertionSigns = [
  /Assertion .*failed/,
  /^(?:panic|fatal error): /,
  /^thread '.*panicked at/,
  /\bAssertionError\b/,
];

/** Whether the line that explains an exit reports a failed assertion or a panic. */
export const isAssertion = (causeLine: string): boolean => assertionSigns.some((sign) => sign.test(causeLine));
