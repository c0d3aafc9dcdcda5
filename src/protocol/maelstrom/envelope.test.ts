import { expect, test } from 'vitest';
import { type Envelope, formatLine, fromNetwork, parseLine, toNetwork } from './envelope.ts';

/** Sends a line from n0 through the network's encoding, and returns the line that its recipient reads. */
function relay(line: string): string {
  const envelope = parseLine(line) as Envelope;
  const frame = JSON.stringify(toNetwork(envelope, 'n0'));
  return formatLine(7, fromNetwork('n0', envelope.dest, JSON.parse(frame)));
}

test.each([
  '{"type":"gossip","ids":[9007199254740993,9007199254740992,-18446744073709551615]}',
  '{"type":"gossip","floats":[1.0,2.50,1e+06,0.0000001,0.1],"text":"1.0 \\"12345678901234567890\\""}',
  '{"in_reply_to":3}',
  '{"type":4,"value":null}',
])('the recipient reads the body %s as it was written', (body) => {
  expect(relay(`{"src":"n0","dest":"n1","body":${body}}`)).toBe(`{"id":7,"src":"n0","dest":"n1","body":${body}}\n`);
});

test("a forwarded request keeps the client's name, and gets a new id", () => {
  expect(relay('{"id": 1, "src": "c4", "dest": "n1", "body": {"key": 2, "type": "read"}}\r')).toBe(
    '{"id":7,"src":"c4","dest":"n1","body":{"type":"read","key":2}}\n',
  );
});

test('each kind of malformed line has its own explanation', () => {
  const lines = [
    'got a message',
    '42',
    "{'src': 'n0'}",
    '{',
    '{"src":"n0"}{"src":"n0"}',
    '{"type":"echo_ok"}',
    '{"Src":"n0","Dest":"c1","Body":{}}',
    '{"src":null,"dest":"c1","body":{}}',
    '{"src":"n0","dest":"c1","body":"{}"}',
  ];
  const explained = lines.map((line) => [line, parseLine(line) as string].join(' => '));
  expect(explained).toMatchInlineSnapshot(`
    [
      "got a message => wrote a line to standard output that is not JSON; print debugging output to standard error instead",
      "42 => wrote a line to standard output that has no "src", "dest" and "body"; print debugging output to standard error instead",
      "{'src': 'n0'} => wrote a line to standard output that is not JSON; encode messages with a JSON library, such as json.dumps in Python",
      "{ => wrote a line to standard output that is not JSON; write each message whole and on one line, and let only one thread write at a time",
      "{"src":"n0"}{"src":"n0"} => wrote a line to standard output that is not JSON; end each message with a newline, and let only one thread write at a time",
      "{"type":"echo_ok"} => wrote a line to standard output that has no "src", "dest" and "body"; wrap the body in a message with these fields",
      "{"Src":"n0","Dest":"c1","Body":{}} => wrote a line to standard output that has no "src", "dest" and "body"; these names must be in lower case",
      "{"src":null,"dest":"c1","body":{}} => sent a message whose "src" is missing or not a string",
      "{"src":"n0","dest":"c1","body":"{}"} => sent a message whose "body" is missing or not an object",
    ]
  `);
});
