/** The Redis protocol, RESP2 and RESP3. */
import { createHash } from 'node:crypto';
import type { MessageRole } from '../../../../core/observed/messages.ts';
import {
  type Message,
  type Parser,
  type WireProtocol,
  type Rules,
  Transaction,
  answer,
  enqueue,
  joinWords,
  readLine,
} from './protocol.ts';

/** The commands that are named without their first argument, because it is not a key and may be a password. */
const keyless = /^(?:AUTH|HELLO|ECHO|PING|SELECT|SCAN|WAIT|WAITAOF|MIGRATE)$/;

const handshakes =
  /^(?:AUTH|HELLO|ECHO|PING|SELECT|CLIENT|INFO|COMMAND|QUIT|RESET|READONLY|ROLE|SCRIPT|[PS]?(?:UN)?SUBSCRIBE)$/;

const reads =
  /^(?:[HM]?GET|HMGET|HGETALL|GETRANGE|GETBIT|BITCOUNT|H?EXISTS|H?KEYS|HVALS|TYPE|P?TTL|TIME|DBSIZE|(?:STR|[HLX])LEN|[HSZ]?SCAN|[SZ]CARD|LINDEX|LPOS|[LXZ](?:REV)?RANGE(?:BYSCORE|BYLEX)?|SMEMBERS|SM?ISMEMBER|SRANDMEMBER|[SZ](?:INTER|UNION|DIFF)|ZM?SCORE|Z(?:REV)?RANK|ZCOUNT|XREAD|XINFO|XPENDING|(?:UN)?WATCH)$/;

function nameCommand(command: string, args: readonly string[], { hideData }: Rules): string {
  const [key = '', keyCount, scriptKey = ''] = args;
  if (keyless.test(command)) return command;
  if (/^(?:EVAL|FCALL)/.test(command)) {
    // Name a script by its SHA-1, so that EVAL and EVALSHA get the same name. Client libraries send a script's text
    // once, and only its hash from then on.
    const hash = command.includes('SHA') ? key : createHash('sha1').update(key, 'latin1').digest('hex');
    const script = command.startsWith('EVAL') ? `EVAL ${hash.slice(0, 6)}` : `FCALL ${key}`;
    return joinWords(script, keyCount === '0' ? '' : hideData(scriptKey));
  }
  const upper = args.map((arg) => arg.slice(0, 8).toUpperCase());
  if (command.startsWith('XREAD')) return joinWords(command, hideData(args[upper.indexOf('STREAMS') + 1] ?? ''));
  const condition = command === 'SET' ? upper.slice(2).find((arg) => /^(?:NX|XX|IFEQ)$/.test(arg)) : undefined;
  return joinWords(command, hideData(key), condition);
}

interface Value {
  /** The first byte of the encoding, such as `*` for an array. */
  readonly type: string;
  /** The first few scalars, from any depth. Only bulk strings are decoded. */
  readonly scalars: readonly string[];
  /** Whether all scalars are null, false, 0 or the empty string. */
  readonly isEmpty: boolean;
}

function* readValue(): Parser<Value> {
  const scalars: string[] = [];
  let outer = '';
  let isEmpty = true;
  for (let left = 1; left > 0; left--) {
    const line = yield* readLine();
    const type = line.charAt(0);
    const size = Number(line.slice(1));
    outer ||= type;
    // An attribute (`|`) is a map that precedes the actual value.
    if (/[*~>%|]/.test(type)) left += Math.max(0, size) * (/[%|]/.test(type) ? 2 : 1) + (type === '|' ? 1 : 0);
    else {
      const isBulk = /[$=!]/.test(type) && size >= 0;
      const bulk = isBulk ? yield size + 2 : undefined;
      if (scalars.length < 16) scalars.push(bulk?.toString('latin1', 0, size) ?? line);
      isEmpty &&= /^(?:\$0|\$-1|:0|_|#f)$/.test(line);
    }
  }
  return { type: outer, scalars, isEmpty };
}

export const redis: WireProtocol = {
  recognizes: (opening) => /^\*\d+\r\n\$/.test(opening.toString('latin1')),
  open({ rules }) {
    const pending: Message[] = [];
    let hasSubscribed = false;
    return {
      *requests() {
        for (let transaction: Transaction | null = null; ;) {
          const {
            type,
            scalars: [first = '', ...args],
          } = yield* readValue();
          if (type !== '*') return;
          const command = first.toUpperCase();
          // After these commands, the server sends a stream of data or of other clients' commands instead of replies.
          if (/^(?:P?SYNC|MONITOR)$/.test(command) && !rules.readsStreams) return;
          hasSubscribed ||= command.endsWith('SUBSCRIBE');
          if (command === 'MULTI') transaction = new Transaction();
          const write: MessageRole = transaction === null ? 'durable' : 'in-transaction';
          const role = handshakes.test(command) ? 'handshake' : reads.test(command) ? 'read' : write;
          let request: Message = { name: nameCommand(command, args, rules), role };
          if (command === 'EXEC') request = transaction?.commit(command) ?? request;
          if (command === 'EXEC' || command === 'DISCARD') transaction = null;
          if (command !== 'MULTI') transaction?.add(request);
          enqueue(pending, request);
          yield request;
        }
      },
      *replies() {
        for (;;) {
          const {
            type,
            scalars: [event = '', channel = ''],
            isEmpty,
          } = yield* readValue();
          const isPushed =
            type === '>' || (type === '*' && hasSubscribed && /^[ps]?(?:message|(?:un)?subscribe)$/.test(event));
          if (isPushed && !event.endsWith('subscribe')) {
            yield {
              name: joinWords(event.endsWith('message') ? 'PUBLISH' : event, rules.hideData(channel)),
              role: 'durable',
              reply: 'push',
            };
            continue;
          }
          // A subscription to several channels is confirmed once for each.
          if (isPushed && pending[0]?.name.startsWith(event.toUpperCase()) !== true) continue;
          const request = pending.shift();
          if (request === undefined) continue;
          // The reply to EXEC counts as empty only if WATCH has aborted the transaction.
          const isNothing = isEmpty && (!request.name.startsWith('EXEC') || type === '_' || event === '');
          yield answer(request, /[-!]/.test(type) ? 'error' : isNothing ? 'empty' : 'plain');
        }
      },
    };
  },
};
