/** Derives from a definition what a store claims, and what a report says about its settings and the likely cause of a violation. */
import { messageOf } from '../core/errors.ts';
import { redact } from '../core/secrets.ts';
import { type Claim, plainClaim, survivalAssumptions } from '../protocol/claim.ts';
import { commandFunctions, runCommand } from '../core/store-commands.ts';
import type { Violation } from '../protocol/system.ts';
import { followsPowerLoss } from '../protocol/violation-kinds.ts';
import type { StoreDefinition, Options } from './definition.ts';
import { claimedIsolation, claimedModels, claimedSurvival, normalizeOptions } from './options.ts';
import { type OwnFunctions, listOwnFunctions } from './own-functions.ts';

type ClaimFields = Pick<StoreDefinition, 'name' | 'claim' | 'isolation'>;

export const listClaims = (store: ClaimFields, options: Options, claim: string | undefined): readonly string[] =>
  claim === undefined ? [...claimedModels(store, options), claimedIsolation(store, options) ?? []].flat() : [claim];

/** Calls the store's `settings`. It never throws, because a faulty function must not prevent the report. */
export function listSettings(
  store: ClaimFields & Pick<StoreDefinition, 'options' | 'settings'>,
  options: Options,
  claim: string | undefined,
  functions: readonly string[],
): Options {
  try {
    const modes = normalizeOptions(store.options).filter(({ choices }) => choices !== undefined);
    const settings =
      store.settings?.({ options, claims: listClaims(store, options, claim), functions }) ??
      Object.fromEntries(modes.map(({ name, fallback }) => [name, options[name] ?? fallback]));
    return Object.fromEntries(
      Object.entries(settings).map(([name, value]) => [name, typeof value === 'string' ? redact(value) : value]),
    );
  } catch (error) {
    return { settings: `unknown (${redact(messageOf(error))})` };
  }
}

/** Converts the `claim` and `isolation` of a store into claims about its operations. */
export function storeClaims(
  store: Pick<StoreDefinition, 'name' | 'claim' | 'isolation' | 'locksExpire' | 'survives'> & OwnFunctions<never>,
  all: readonly string[],
  options: Options,
): readonly Claim[] {
  const { locksExpire = false } = store;
  const own = listOwnFunctions(store);
  const operations = all.filter((f) => !own.includes(f) && !commandFunctions.includes(f));
  const models = claimedModels(store, options);
  const isExpiring = (f: string): boolean => locksExpire && (f === 'acquire' || f === 'release');
  const expiring = operations.filter(isExpiring);
  const isolationLevel = claimedIsolation(store, options);
  const assumed = survivalAssumptions[claimedSurvival(store, options)];
  return [
    ...models.flatMap((model) => [
      plainClaim(
        model,
        operations.filter((f) => !isExpiring(f)),
      ),
      // Claims about expiring locks hold only in runs without faults, because any fault can make a lock expire: even a
      // slow disk or delayed packets can hold up its renewal.
      ...(expiring.length === 0 ? [] : [{ ...plainClaim(model, expiring), assumes: { noFaults: true } as const }]),
    ]),
    ...(isolationLevel === undefined ? [] : [plainClaim(isolationLevel, ['txn'])]),
    ...(own.length === 0 ? [] : [plainClaim('invariants', own)]),
    ...(all.includes(runCommand) ? [plainClaim('data-integrity', commandFunctions)] : []),
  ].map((claim) => ({ ...claim, assumes: { ...claim.assumes, ...assumed } }));
}

/**
 * Suggests `survives: 'kill'` if a power loss may have erased or damaged the data. Without `survives`, harness expects
 * the data to survive power losses.
 */
const suggestSurvival = (violation: Violation): string | undefined =>
  followsPowerLoss(violation) || (violation.model === 'data-integrity' && violation.faults.includes('power'))
    ? "A node lost power, which discards data that was not synced. If the store does not promise to sync before it replies, add survives: 'kill' to its definition."
    : undefined;

/**
 * Returns a hint for a violation, from the store's `likelyCause` if it has one. It never throws, because a faulty hint
 * must not prevent the report.
 */
export function findLikelyCause(
  store: Pick<StoreDefinition, 'name' | 'likelyCause' | 'survives'>,
  violation: Violation,
  options: Options,
): string | undefined {
  if (store.likelyCause === undefined) return store.survives === undefined ? suggestSurvival(violation) : undefined;
  try {
    const cause: unknown = store.likelyCause(violation, options);
    if (cause instanceof Promise) cause.catch(() => {});
    if (!cause) return undefined;
    if (typeof cause === 'string') return cause;
    return `Unknown: likelyCause of the store ${store.name} must return a string or undefined, and must not be async.`;
  } catch (error) {
    return `Unknown: likelyCause of the store ${store.name} failed: ${messageOf(error)}`;
  }
}
