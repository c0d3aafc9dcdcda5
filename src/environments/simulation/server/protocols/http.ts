/** HTTP/1 (RFC 9112). Every request counts as durable, because a service may change data even on a GET. */
import {
  type Message,
  type Parser,
  type WireProtocol,
  type Rules,
  answer,
  bodyPart,
  enqueue,
  joinWords,
  readLine,
  skipAll,
  unreadWrite,
} from './protocol.ts';

const requestLine = /^([A-Z]{3,9}) ([^\s?]+)(?:\?\S*)? HTTP\/1/;

/** The headers that affect framing or naming. */
const header = /^(content-length|content-type|transfer-encoding|expect|x-amz-target):(.*)/i;

/** Each pattern captures the operation's name in an API that sends all requests to one path: GraphQL or JSON-RPC. */
const operationNames = [
  /"operationName": ?"(\w+)/,
  /"query": ?"(?:\\n| )*(?:query|mutation)(?:\\n|[ {])+(\w+)/,
  /^(?=[^]*"jsonrpc": ?"2\.0")[^]*?"method": ?"([\w./]+)/,
];

/** Whether a write starts with the status line of a reply. Such a write can be replaced by another reply. */
export const startsHttpReply = (bytes: Buffer): boolean => /^HTTP\/1\.\d \d{3}/.test(bytes.toString('latin1', 0, 12));

export type Headers = ReadonlyMap<string, string>;

/** Returns the mark for each part of a body. Server-sent events are always messages of their own. */
export const markBody = (headers: Headers): Message =>
  /^text\/event-stream/i.test(headers.get('content-type') ?? '') ? unreadWrite : bodyPart;

export const nameRequest = (method: string, path: string, headers: Headers, { hideData }: Rules): string =>
  joinWords(method, hideData(path), headers.get('x-amz-target')?.split('.').at(-1));

/** Whether the body may name the operation. The request's site is then at the write that has the body. */
export const awaitsBody = (method: string, headers: Headers): boolean =>
  method === 'POST' && /[/+]json/.test(headers.get('content-type') ?? '') && !headers.has('expect');

export const addOperation = (name: string, body: string): string =>
  joinWords(name, operationNames.map((pattern) => pattern.exec(body)?.[1]).find(Boolean));

function* readHeaders(): Parser<Headers> {
  const headers = new Map<string, string>();
  for (let line; (line = yield* readLine()) !== '';) {
    const [, name, value = ''] = header.exec(line) ?? [];
    if (name !== undefined) headers.set(name.toLowerCase(), value.trim());
  }
  return headers;
}

/**
 * Returns the start of the body. `defaultLength` applies if the headers give no length. Set `isDeferred` if the message
 * is reported after its body, whose chunks are then no messages of their own.
 */
function* readBody(headers: Headers, defaultLength: number, isDeferred = false): Parser<string> {
  const maxLength = 65_536;
  const mark = markBody(headers);
  if (!headers.has('transfer-encoding')) {
    const length = Number(headers.get('content-length') ?? defaultLength);
    if (length === Infinity) yield* skipAll(mark);
    return (yield length).toString('latin1', 0, maxLength);
  }
  let body = '';
  for (let size; (size = Number.parseInt(yield* readLine(), 16)) !== 0; yield 'line') {
    body += (yield size).toString('latin1', 0, maxLength - body.length);
    if (!isDeferred) yield mark;
  }
  yield* readHeaders();
  return body;
}

export const http: WireProtocol = {
  recognizes: (opening) => requestLine.test(opening.toString('latin1')),
  open({ rules }) {
    const pending: Message[] = [];
    return {
      *requests() {
        for (;;) {
          const line = yield* readLine();
          if (line === '') continue;
          const [, method, path = ''] = requestLine.exec(line) ?? [];
          if (method === undefined) return;
          const headers = yield* readHeaders();
          const request = { name: nameRequest(method, path, headers, rules), role: 'durable' as const };
          enqueue(pending, request);
          const isDeferred = awaitsBody(method, headers);
          if (!isDeferred) yield request;
          const body = yield* readBody(headers, 0, isDeferred);
          if (!isDeferred) continue;
          request.name = addOperation(request.name, body);
          yield request;
        }
      },
      *replies() {
        for (;;) {
          const status = Number(/^HTTP\/1\.\d (\d{3})/i.exec(yield* readLine())?.[1]);
          // Status 101 switches to another protocol, usually a WebSocket.
          if (Number.isNaN(status) || status === 101) return;
          const request = status < 200 ? undefined : pending.shift();
          if (request?.name.startsWith('CONNECT ') === true && status < 300 && !rules.readsStreams) return;
          if (request !== undefined) yield answer(request, status < 400 ? 'plain' : 'error');
          const headers = yield* readHeaders();
          const hasBody = status >= 200 && status !== 204 && status !== 304 && !request?.name.startsWith('HEAD ');
          if (hasBody) yield* readBody(headers, Infinity);
        }
      },
    };
  },
};
