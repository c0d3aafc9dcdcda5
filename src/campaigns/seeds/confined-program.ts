/**
 * The entry point of the process in which a confined run on local processes is recorded. See `run/confined-record.ts`.
 */
import { getEachMessage, sendMessage } from 'execa';
import { invariant } from '../../core/errors.ts';
import { local } from '../../environments/local/local.ts';
import { type Instruction, toFailure } from '../../run/confined-messages.ts';
import { serveRecord } from '../../run/confined-recorder.ts';
import { onUnownedError } from '../../environments/client-isolation.ts';
import { nodeProgram } from '../environments.ts';
import { loadCatalogue } from './serve-jobs.ts';

const send = (report: object): void => void sendMessage(report).catch(() => null);

onUnownedError((error) => send(toFailure(error)));

// harness closes the channel to stop this process. If nodes are still running, the janitor removes them.
process.on('disconnect', () => process.exit(0));

const instructions = getEachMessage() as AsyncIterableIterator<Instruction>;
const { value: first } = (await instructions.next()) as { readonly value: Instruction };
invariant(first.kind === 'job', () => 'the job must come first');
const { plan } = first.job;
await serveRecord(first.job, {
  instructions,
  send,
  environment: local(nodeProgram),
  loadCatalogue: () => loadCatalogue({ system: plan.system, source: plan.source ?? undefined }),
});
