/** Explains why a supervised server has ended. */
import type { NodeId } from '../../../core/ids.ts';
import { ProgramError, describeEnd, explainEnd } from '../../program-error.ts';
import { type ProgramEnd, maxOutputBytes } from '../../program-process.ts';
import { readExit } from '../../read-exit.ts';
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
  if (failure !== null) {
    const status = end.kind === 'exit' ? (end.signal ?? end.code) : null;
    return new ProgramError('exit', describeProblem(node, failure), readExit(status, failure.log ?? ''));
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
