/** The Docker engine for these tests, or the reason to skip them. */
import { UsageError } from '../../src/core/errors.ts';
import { openDocker } from '../../src/environments/docker/docker.ts';
import { type Engine, requireEngine } from '../../src/environments/container-engine/engine.ts';
import type { Environment } from '../../src/environments/environment.ts';
import { ledgerNode } from '../local/programs.ts';

interface Containers {
  readonly engine: Engine | null;
  readonly ledgers: Environment | null;
  readonly reason: string | null;
}

/**
 * An engine is not enough. Tests do not pull, so the images are built from this machine's programs, which fails on a
 * Mac or without iptables.
 */
async function openContainers(): Promise<Containers> {
  let advice = '';
  try {
    const engine = await requireEngine();
    advice = '\nSet HARNESS_PULL=missing to let the tests pull a base image.';
    return { engine, ledgers: await openDocker(engine, ledgerNode), reason: null };
  } catch (error) {
    if (error instanceof UsageError) return { engine: null, ledgers: null, reason: error.message + advice };
    throw error;
  }
}

const containers = await openContainers();

export const whyNoEngine: string | null = containers.reason;

/** Null if containers cannot run here. */
export const engine: Engine | null = containers.engine;

/** An environment for the ledger fixture, or null if containers cannot run here. */
export const ledgers: Environment | null = containers.ledgers;
