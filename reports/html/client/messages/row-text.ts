/** Describes the rows of the message diagram: briefly next to the lanes, and in full below the diagram. */
import { formatDuration, formatExactTime } from '../../../../src/core/time-format.ts';
import type { DiagramMessage } from '../../messages/diagram.ts';
import { describeFate } from '../../messages/message-text.ts';
import type { Row } from './rows.ts';

export interface Caption {
  /** The emphasized start of the caption. */
  readonly lead: string;
  readonly rest: string;
}

/** Returns the caption of a row. Both parts are empty for a row that needs none, such as a normal arrival. */
export function captionOf(row: Row): Caption {
  if (row.kind === 'gap') return { lead: '', rest: row.text };
  if (row.kind === 'event') return { lead: '', rest: row.event.text };
  if (row.kind === 'send') {
    const [{ from, type }] = row.messages;
    return { lead: `${type} `, rest: `${from} → ${row.messages.map(formatRecipient).join(', ')}` };
  }
  const { from, to, type, fate, sentAt } = row.message;
  if (fate === 'delivered') return { lead: '', rest: '' };
  const age = formatDuration(row.at - sentAt);
  return { lead: `${to} receives ${from}'s ${fate} ${type} after ${age}`, rest: '' };
}

const formatRecipient = ({ to, fate }: DiagramMessage): string => (fate === 'delivered' ? to : `${to} (${fate})`);

/** Returns the title and the content of a row. */
export function describeRow(row: Row): readonly [title: string, content: string] {
  if (row.kind === 'gap') return [row.text, ''];
  if (row.kind === 'event') return [formatExactTime(row.at), row.event.text];
  const messages = row.kind === 'send' ? row.messages : ([row.message] as const);
  const [{ type, from, sentAt, body }] = messages;
  const recipients = messages.map((message) => `to ${message.to}: ${describeFate(message)}`);
  return [`${type} from ${from} at ${formatExactTime(sentAt)} · ${recipients.join(' · ')}`, body];
}
