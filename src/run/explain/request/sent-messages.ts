/** Records the named TCP messages of a simulated service, and keeps them in the run's folder for `harness check`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { ignoreErrors } from '../../../core/errors.ts';
import { messageRoles } from '../../../core/observed/messages.ts';
import type { Environment, SentMessage } from '../../../environments/environment.ts';
import { messageSiteSchema } from '../../history/marks.ts';

export const sentMessagesFile = 'requests.json';

export type RecordedMessage = Omit<SentMessage, 'link'>;

/** A recording of this length may lack the run's later messages. */
export const maxRecordedMessages = 100_000;

/** Adds the messages to `recorded`. The first start is left out, because installing a database sends thousands. */
export const recordMessages = (environment: Environment, recorded: RecordedMessage[]): Environment => ({
  ...environment,
  async deploy(deployment, signal) {
    const onTcpMessage = ({ at, from, to, sites }: SentMessage): void => {
      if (sites.length === 0 || recorded.length >= maxRecordedMessages) return;
      recorded.push({ at, from, to, sites });
    };
    const cluster = await environment.deploy({ ...deployment, onTcpMessage }, signal);
    recorded.length = 0;
    return cluster;
  },
});

export const formatSentMessages = (messages: readonly RecordedMessage[]): string =>
  `[\n${messages.map((one) => JSON.stringify(one)).join(',\n')}\n]\n`;

const text = v.string();
const site = v.intersect([messageSiteSchema, v.object({ role: v.picklist(messageRoles) })]);
const schema = v.array(v.object({ at: v.number(), from: text, to: text, sites: v.pipe(v.array(site), v.nonEmpty()) }));

/** Returns null if the file is missing or damaged. The verdict does not need it. */
export const readSentMessages = (folder: string): readonly RecordedMessage[] | null =>
  ignoreErrors(() => v.parse(schema, JSON.parse(readFileSync(join(folder, sentMessagesFile), 'utf8'))));
