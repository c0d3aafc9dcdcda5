/** The text, meta and binary protocols of memcached. Writes count as durable, because they may hold locks or counters. */
import type { MessageRole, ReplyKind } from '../../../../core/observed/messages.ts';
import {
  type Message,
  type Parser,
  type WireProtocol,
  type Rules,
  answer,
  enqueue,
  joinWords,
  readLine,
} from './protocol.ts';

const textCommand =
  /^(?:(?:gets?|gats?|set|add|replace|append|prepend|cas|delete|incr|decr|touch|m[gsdae]) \S.*|(?:mn|version|stats|flush_all)\b.*)\r\n/;

/** The binary commands, by opcode. A trailing `q` marks a quiet command, whose usual reply is left out. */
const opcodes =
  'get,set,add,replace,delete,incr,decr,quit,flush_all,getq,noop,version,get,getq,append,prepend,stats,setq,addq,replaceq,deleteq,incrq,decrq,quitq,flush_allq,appendq,prependq,verbosity,touch,gat,gatq,,login,login,login'.split(
    ',',
  );

function toRequest({ hideData }: Rules, command: string, key: string, ...flags: readonly string[]): Message {
  if (/^(?:version|stats|verbosity|quit|noop|mn|login)$/.test(command)) return { name: command, role: 'handshake' };
  const role: MessageRole = /^(?:gets?|mg|me)$/.test(command) && flags.length === 0 ? 'read' : 'durable';
  return { name: joinWords(command, hideData(key), ...flags), role };
}

function* readTextRequest(rules: Rules): Parser<readonly [Message, isQuiet: boolean]> {
  const [command = '', ...words] = (yield* readLine()).split(/ +/);
  const [key = '', ...args] = command.startsWith('gat') ? words.slice(1) : words;
  if (/^(?:set|add|replace|append|prepend|cas|ms)$/.test(command)) yield Number(args[command === 'ms' ? 0 : 2]) + 2;
  if (!command.startsWith('m')) return [toRequest(rules, command, key), args.at(-1) === 'noreply'];
  // The flags that change what a meta command does are its mode (M), a comparison (C), creation on a miss (N), and a
  // new lifetime (T) on a read. The flag b marks a key in Base64.
  const flags = args.flatMap((flag) => (command === 'mg' ? /^[NT]/ : /^(?:M.|[CN])/).exec(flag)?.[0] ?? []);
  return [toRequest(rules, command, args.includes('b') ? '*' : key, ...flags), args.includes('q')];
}

function* readTextReply(): Parser<readonly [ReplyKind, isNoop: boolean]> {
  for (let hasValues = false; ; hasValues = true) {
    const [word = '', ...args] = (yield* readLine()).split(' ');
    if (word === 'VALUE' || word === 'VA') yield Number(args[word === 'VA' ? 0 : 2]) + 2;
    if (word === 'VALUE' || word === 'STAT') continue;
    const isEmpty = !hasValues && /^(?:END|NOT_STORED|NOT_FOUND|EXISTS|EN|NS|NF|EX)$/.test(word);
    return [word.endsWith('ERROR') ? 'error' : isEmpty ? 'empty' : 'plain', word === 'MN'];
  }
}

function* readBinaryRequest(rules: Rules): Parser<readonly [Message, isQuiet: boolean]> {
  const header = yield 24;
  const key = (yield header.readUInt32BE(8)).subarray(header[4]).toString('latin1', 0, header.readUInt16BE(2));
  const command = opcodes[header.readUInt8(1)] ?? `command ${header[1]}`;
  return [
    toRequest(rules, command.replace(/q$/, ''), key, ...(header.readBigUInt64BE(16) === 0n ? [] : ['cas'])),
    command.endsWith('q'),
  ];
}

function* readBinaryReply(): Parser<readonly [ReplyKind, isNoop: boolean]> {
  for (;;) {
    const header = yield 24;
    yield header.readUInt32BE(8);
    const command = opcodes[header.readUInt8(1)];
    const status = header.readUInt16BE(6);
    // Statistics end with a packet that has no key. The statuses 1, 2 and 5 mean not found, exists and not stored.
    if (command !== 'stats' || header.readUInt16BE(2) === 0)
      return [status === 0 ? 'plain' : [1, 2, 5].includes(status) ? 'empty' : 'error', command === 'noop'];
  }
}

const openWith =
  (readRequest: typeof readTextRequest, readReply: typeof readTextReply): WireProtocol['open'] =>
  ({ rules }) => {
    const pending: Message[] = [];
    let lastQuiet: Message | undefined;
    return {
      *requests() {
        for (;;) {
          const [request, isQuiet] = yield* readRequest(rules);
          if (isQuiet) lastQuiet = request;
          else enqueue(pending, request);
          yield request;
        }
      },
      *replies() {
        for (;;) {
          const [kind, isNoop] = yield* readReply();
          // Clients end a batch of quiet requests with a no-op, so the replies before its own belong to the batch.
          const request = !isNoop && /^(?:mn|noop)$/.test(pending[0]?.name ?? 'mn') ? lastQuiet : pending.shift();
          if (request !== undefined) yield answer(request, kind);
        }
      },
    };
  };

export const memcachedText: WireProtocol = {
  recognizes: (opening) => textCommand.test(opening.toString('latin1')),
  open: openWith(readTextRequest, readTextReply),
};

export const memcachedBinary: WireProtocol = {
  // A request starts with the byte 0x80. Its data type is 0, and its body includes its extras and its key.
  recognizes: (opening) =>
    opening.length >= 24 &&
    opening[0] === 0x80 &&
    opening.readUInt8(1) < opcodes.length &&
    opening.readUIntBE(5, 4) === 0 &&
    opening.readUInt8(4) + opening.readUInt16BE(2) <= opening.readUInt32BE(8),
  open: openWith(readBinaryRequest, readBinaryReply),
};
