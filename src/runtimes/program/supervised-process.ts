/** Runs a node program on virtual time. */
import { UnsupportedError } from '../../core/errors.ts';
import type { ProgramLaunch, ProgramProcess } from './program-process.ts';

export function requireSupervisor(): never {
  throw new UnsupportedError('The simulation cannot run node programs. Use --env local.');
}

export const startSupervised = (
  _launch: ProgramLaunch,
  _seeds: { readonly random: number; readonly pid: number },
): ProgramProcess => requireSupervisor();
