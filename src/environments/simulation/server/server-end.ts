/** Explains why a supervised server has ended. */
import type { NodeId } from '../../../core/ids.ts';
import { ProgramError, explainEnd, withOutput } from '../../program-error.ts';
import { type ProgramEnd, maxOutputBytes } from '../../program-process.ts';

export function explainServerEnd(node: NodeId, end: ProgramEnd, output: string, isInImage: boolean): ProgramError {
  if (end.kind === 'exit') {
    const how = end.signal === null ? `exited with code ${end.code}` : `was ended by ${end.signal}`;
    return new ProgramError('exit', withOutput(`${node} ${how}`, output));
  }
  if (end.kind === 'exec' && isInImage) {
    const problem =
      end.code === 'ENOENT' ? 'or its interpreter is not in the image' : `cannot be executed (${end.code})`;
    return new ProgramError('exit', `${node} did not start, because its program ${problem}.`);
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
