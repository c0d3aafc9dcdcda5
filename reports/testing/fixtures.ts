/** All run fixtures for the report tests, by name. */
import { crashed, diverged, stuck, transactions } from './incident-runs.ts';
import {
  type Fixture,
  faultFree,
  finding,
  weakerClaimViolated,
  inconclusive,
  missed,
  bare,
  planted,
  unknown,
  weakerClaim,
  valid,
  violated,
} from './runs.ts';
import { traced } from './traced-run.ts';

/** One run per kind of incident. */
export const incidentRuns: { readonly [name: string]: () => Fixture } = {
  violated,
  transactions,
  diverged,
  crashed,
  stuck,
};

export const fixtures: { readonly [name: string]: () => Fixture } = {
  valid,
  ...incidentRuns,
  traced,
  bare,
  planted,
  missed,
  unknown,
  inconclusive,
  finding,
  faultFree,
  weakerClaim,
  weakerClaimViolated,
};
