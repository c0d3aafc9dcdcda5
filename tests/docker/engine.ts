/** The Docker engine for these tests. If there is none, the tests are skipped and the reason is printed. */
import { type Engine, probeEngine } from '../../src/environments/docker/engine.ts';
import { openDocker } from '../../src/environments/docker/docker.ts';
import type { Environment } from '../../src/environments/environment.ts';
import { ledgerNode } from '../local/programs.ts';

const probe = await probeEngine();

/** Null if no engine is available. */
export const engine: Engine | null = probe.available ? probe : null;

/** An environment for the ledger fixture, or null without an engine. Opening it builds the images for all tests. */
export const ledgers: Environment | null = engine === null ? null : await openDocker(engine, ledgerNode);

if (!probe.available) process.stderr.write(`Skipping the container tests: ${probe.reason}. ${probe.advice}\n`);
