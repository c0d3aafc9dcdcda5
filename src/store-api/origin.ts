/** Converts the fields of a definition, and the flags that override them, into a store's origin. */
import { resolve } from 'node:path';
import type { KubernetesTarget, Origin } from '../protocol/origin.ts';
import type { OriginFields } from './definition.ts';
import { launchVersion } from './launch.ts';

/** Returns the origin that a definition specifies. The default is a running cluster, whose addresses must be given. */
export function readOrigin(fields: OriginFields & { readonly name: string }): Origin {
  const { compose, services = [], skipServices = [], roles = {}, packages } = fields;
  if (compose !== undefined)
    return {
      kind: 'compose',
      files: [compose].flat().map((file) => resolve(file)),
      listed: services,
      skipped: skipServices,
    };
  const isLaunched = [fields, ...Object.values(roles)].some(
    (one) => one.command !== undefined || (one.image ?? one.build) !== undefined,
  );
  if (!isLaunched) return { kind: 'addresses' };
  return { kind: 'launched', launch: (context) => launchVersion(fields, context), packages };
}

/** The flags with which a command, or the plan of a saved run, tests nodes that already run. */
export interface OriginFlags {
  /** The pods of `--env kubernetes`. */
  readonly kubernetes: KubernetesTarget | undefined;
  /** Whether `--nodes` gives addresses. */
  readonly hasAddresses: boolean;
}

/** Returns the origin that a command tests. The flags take precedence over the definition's own origin. */
export function chooseOrigin(own: Origin, { kubernetes, hasAddresses }: OriginFlags): Origin {
  if (kubernetes !== undefined)
    return { kind: 'pods', target: kubernetes, listed: own.kind === 'compose' ? own.listed : [] };
  return hasAddresses ? { kind: 'addresses' } : own;
}
