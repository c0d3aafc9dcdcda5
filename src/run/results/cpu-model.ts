/** Names the processor, because programs choose their code by it, and may then take other steps in a simulation. */
import { readFileSync } from 'node:fs';
import { ignoreErrors } from '../../core/errors.ts';

/** Virtual machines give several generations the same name, so the numbers of x86-64 or arm64 are added. */
const numberFields = ['cpu family', 'model', 'CPU implementer', 'CPU part'];

/** Returns a text such as `AMD EPYC (cpu family 26, model 2)`, given the content of /proc/cpuinfo. */
export function describeCpu(cpuinfo: string): string {
  const read = (field: string): string | undefined =>
    new RegExp(`^${field}\\s*: *(.+)`, 'm').exec(cpuinfo)?.[1]?.trim();
  const numbers = numberFields.flatMap((field) => (read(field) === undefined ? [] : `${field} ${read(field)}`));
  return `${read('model name') ?? 'an unnamed model'}${numbers.length === 0 ? '' : ` (${numbers.join(', ')})`}`;
}

let known: string | undefined;

export const readCpuModel = (): string =>
  (known ??= describeCpu(ignoreErrors(() => readFileSync('/proc/cpuinfo', 'utf8')) ?? ''));
