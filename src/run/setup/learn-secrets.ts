/** Collects the values that the logs and the bug report of a test must not show; see `core/published-secrets.ts`. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { parseEnv } from 'node:util';
import { ignoreErrors } from '../../core/errors.ts';
import { addMaskedValues, maskSettings, maskVariables } from '../../core/published-secrets.ts';
import { listSettings } from '../../protocol/members.ts';
import { membersOf, projectOf } from '../../protocol/store-accessors.ts';
import type { Test } from '../plan/plan.ts';
import { listLaunches } from './node-starts.ts';

/** Compose reads `.env` in the folder of the first file, unless `COMPOSE_ENV_FILES` names other files. */
function readComposeVariables([first]: readonly string[]): readonly NodeJS.Dict<string>[] {
  if (first === undefined) return [];
  const paths = [join(dirname(first), '.env'), ...(process.env['COMPOSE_ENV_FILES']?.split(',') ?? [])];
  return paths.map((path) => parseEnv((ignoreErrors(() => readFileSync(path, 'utf8')) ?? '').trimStart()));
}

export function learnSecrets({ system, plan }: Test): void {
  // A protocol's nodes print only what harness has sent them.
  if (system.kind === 'protocol') return;
  const variables = [process.env, ...readComposeVariables(projectOf(system)?.files ?? [])]
    .flatMap((some) => Object.entries(some))
    .map(([name, value = '']) => [name, value] as const)
    .filter(([, value]) => !(isAbsolute(value) && existsSync(value)));
  addMaskedValues(maskVariables(variables));
  addMaskedValues(
    maskSettings(listSettings([...membersOf(system), { environment: Object.fromEntries(variables), command: null }])),
  );
  // Building a node's command registers its secrets.
  if (system.kind === 'store' && system.origin.kind === 'launched') listLaunches(system, plan);
}
