import { expect, test } from 'vitest';
import type { TracedMessage } from '../../../src/report/message-trace.ts';
import { findRepeatedSegments } from './repeats.ts';

/** Each line has the sender, the type, the fate, the connection and the text. Returns the lines that are not repeats. */
function withoutRepeats(lines: readonly string[]): readonly string[] {
  const messages = lines.map((line, id): TracedMessage => {
    const [from = '', type = '', fate, connection, text = ''] = line.split(' ');
    const segment = { port: 80, connection: Number(connection), bytes: text.length, isBinary: false, text };
    const to = from === 'n1' ? 'n2' : 'n1';
    return { id, from, to, type, body: '', segment, sentAt: id, receivedAt: null, fate: fate as TracedMessage['fate'] };
  });
  const repeats = findRepeatedSegments(messages);
  return lines.filter((_, id) => !repeats.has(id));
}

test('heartbeats and retransmissions are repeats, except at the start and the end of a partition', () => {
  const fates = ['delivered', 'delivered', 'stalled', 'stalled', 'delivered', 'delivered'];
  expect(withoutRepeats(fates.map((fate, index) => `n1 data ${fate} 1 ping:${index}`))).toEqual([
    'n1 data delivered 1 ping:0',
    'n1 data stalled 1 ping:2',
    'n1 data delivered 1 ping:4',
  ]);
});

test('of many attempts to connect, the first and the successful one are shown', () => {
  const answers = ['refuse', 'refuse', 'accept'];
  const lines = answers.flatMap((answer, id) => [`n1 connect delivered ${id}`, `n2 ${answer} delivered ${id}`]);
  expect(withoutRepeats(lines)).toEqual([...lines.slice(0, 2), ...lines.slice(4)]);
});
