import { UsageError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { OptionValues } from '../../generators/workload.ts';
import type { Claim, System } from '../../protocol/system.ts';
import { withFallbacks } from './options.ts';

/** A configuration of a system that is worth comparing with others, because claims and behavior depend on it. */
export interface OptionSet {
  /** The options that differ from the defaults. */
  readonly values: OptionValues;
  /** The options in `--set` syntax, such as `read=1 write=1`, or `defaults`. */
  readonly title: string;
  readonly claims: readonly Claim[];
}

/**
 * Lists the defaults, each alternative choice of a single option, and the combinations that the system declares. Omits
 * sets that the system rejects for this number of nodes.
 */
export function systemOptionSets(
  system: Pick<System, 'options' | 'combinations' | 'claims'>,
  nodes: readonly NodeId[],
): readonly OptionSet[] {
  const { options, combinations = [] } = system;
  const choices = options.flatMap(({ name, fallback, choices: allowed = [] }) =>
    allowed.filter((value) => value !== fallback).map((value): OptionValues => ({ [name]: value })),
  );
  return [{}, ...choices, ...combinations].flatMap((values) => {
    const claims = claimsUnder(system, values, nodes);
    return claims === null ? [] : [{ values, title: formatOptionSet(values), claims }];
  });
}

/** Returns the system's claims under these options, or null if it rejects them. */
function claimsUnder(
  system: Pick<System, 'options' | 'claims'>,
  values: OptionValues,
  nodes: readonly NodeId[],
): readonly Claim[] | null {
  try {
    return system.claims({ bug: null, values: withFallbacks(system.options, values) }, nodes);
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}

function formatOptionSet(values: OptionValues): string {
  const args = Object.entries(values).map(([name, value]) => `${name}=${value}`);
  return args.length === 0 ? 'defaults' : args.join(' ');
}
