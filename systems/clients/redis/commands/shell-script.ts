/** Writes a shell script that repeats a failure with only a server, its command-line client and the usual tools. */
import type { CommandFailure, CommandStep } from '../../../../src/core/store-commands.ts';
import { type RedisCommand, type Words, isWords, largeValue, quoteWord, serializedValue, toWire } from './syntax.ts';

const functions = String.raw`SERVER=${'${SERVER:-redis-server}'} CLI=${'${CLI:-redis-cli}'} PORT=${'${PORT:-7700}'}
dir=$(mktemp -d)
port() { echo $((PORT + ${'${1#n}'})); }
# send NODE COMMAND... sends the commands on one connection.
send() { to=$1; shift; printf '%s\n' "$@" | "$CLI" --no-raw -p "$(port "$to")"; }
start() {
  if "$CLI" -p "$(port "$1")" PING >/dev/null 2>&1; then echo "The port $(port "$1") is in use. Set PORT." >&2; exit 2; fi
  mkdir -p "$dir/$1"
  [ -e "$dir/$1/conf" ] || printf "bind 127.0.0.1\nappendonly yes\nrepl-diskless-sync-delay 0\n$settings" >"$dir/$1/conf"
  "$SERVER" "$dir/$1/conf" --port "$(port "$1")" --dir "$dir/$1" >>"$dir/$1/log" 2>&1 &
  echo $! >"$dir/$1/pid"
  sleep 1
}
signal() {
  pid=$(cat "$dir/$2/pid")
  kill "-$1" "$pid"
  case $1 in TERM | KILL) wait "$pid" ;; *) sleep 1 ;; esac
}
follow() { send "$1" "REPLICAOF $2" 'CONFIG REWRITE' >/dev/null; }
promote() {
  follow "$1" 'NO ONE'
  for node in $nodes; do [ "$node" = "$1" ] || follow "$node" "127.0.0.1 $(port "$1")"; done
}
x() { head -c "$1" /dev/zero | tr '\0' x; }
digits() { seq 99999 | tr -d '\n' | head -c "$1"; }
# queue WORD... adds a command to a pipeline, and flush NODE sends the pipeline at once.
queue() {
  printf '*%d\r\n' $#
  for word; do printf '$%d\r\n%b\r\n' "$(printf %b "$word" | wc -c)" "$word"; done
} >>"$dir/pipeline"
# flush needs bash for /dev/tcp. The CLI's --pipe would send one more command, which can wake a server that has stalled.
flush() {
  echo "Replies received within 3 s (expect one per command):"
  bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$0"; cat >&3; timeout 3 cat <&3' "$(port "$1")" <"$dir/pipeline" | cut -c 1-300
  rm "$dir/pipeline"
}
# These Lua scripts list each field of a hash with its value and expiry, and each vector with its attributes.
fields="local all = redis.call('HKEYS', KEYS[1]) table.sort(all) for i, name in ipairs(all) do \
  all[i] = {name, redis.call('HGET', KEYS[1], name), redis.pcall('HPEXPIRETIME', KEYS[1], 'FIELDS', 1, name)[1]} end return all"
vectors="local all = redis.call('VRANDMEMBER', KEYS[1], 1000) table.sort(all) for i, name in ipairs(all) do \
  all[i] = {name, redis.call('VEMB', KEYS[1], name), redis.call('VGETATTR', KEYS[1], name)} end return all"
# shorten replaces the end of each long line with its checksum and length.
shorten() {
  while IFS= read -r line; do
    if [ ${'${#line}'} -le 100 ]; then printf '%s\n' "$line"; else printf '%.60s... (%s)\n' "$line" "$(printf %s "$line" | cksum)"; fi
  done
}
# show KEY prints the key on every node.
show() {
  sleep 2
  for node in $nodes; do
    case $(send "$node" "TYPE $1") in
      string) reads="GET $1" ;;
      list) reads="LRANGE $1 0 -1" ;;
      set) reads="SORT_RO $1 ALPHA" ;;
      zset) reads="ZRANGE $1 0 -1 WITHSCORES" ;;
      hash) reads="EVAL \"$fields\" 1 $1" ;;
      vectorset) reads="EVAL \"$vectors\" 1 $1" ;;
      stream) reads="XINFO STREAM $1 FULL" ;;
      *) reads="DUMP $1" ;;
    esac
    printf '%s\n' "$node: $(send "$node" "$reads" "PEXPIRETIME $1" | shorten | tr -s ' \n' ' ')"
  done
}
trap 'kill -9 $(cat "$dir"/*/pid) 2>/dev/null; echo "The logs are in $dir."' EXIT`;

/** Formats a command as one argument of the shell. `quoteWord` has escaped every single quote. */
function formatLine(words: Words, node: string): string {
  const formatWord = (word: string): string => {
    const large = largeValue.exec(word);
    if (large !== null) return `'"$(${large[1]} ${large[2]})"'`;
    const key = serializedValue.exec(word)?.[1];
    return key === undefined ? quoteWord(word) : `'"$(send ${node} 'DUMP ${quoteWord(key)}')"'`;
  };
  return `'${words.map(formatWord).join(' ')}'`;
}

/** Formats a word for `queue`, which reads octal escapes. */
function formatQueued(word: string): string {
  const large = largeValue.exec(word);
  if (large !== null) return `"$(${large[1]} ${large[2]})"`;
  return `'${word.replaceAll(/[^ -&(-[\]-~]/g, (byte) => `\\0${byte.charCodeAt(0).toString(8).padStart(3, '0')}`)}'`;
}

/** Formats the options of the built-in store that affect its files, as lines of redis.conf for `printf`. */
function formatSettings({ fsync, 'rewrite-bytes': rewriteBytes }: CommandFailure['options']): string {
  const rewrites = Number(rewriteBytes) > 0 ? String.raw`auto-aof-rewrite-min-size ${Number(rewriteBytes)}\n` : '';
  return String.raw`appendfsync ${fsync === 'everysec' ? fsync : 'always'}\n${rewrites}`;
}

const signals: Readonly<Record<string, string>> = { stop: 'TERM', kill: 'KILL', power: 'KILL' };

class Script {
  readonly #failure: CommandFailure<RedisCommand>;
  #primary: string;

  constructor(failure: CommandFailure<RedisCommand>) {
    this.#failure = failure;
    this.#primary = failure.nodes[0] ?? 'n1';
  }

  write(): string {
    const { nodes, steps, options } = this.#failure;
    return [
      '#!/bin/sh',
      '# Set SERVER and CLI to other programs, such as valkey-server. The steps run one after another, without their timing.',
      functions,
      `nodes='${nodes.join(' ')}'`,
      `settings='${formatSettings(options)}'`,
      'for node in $nodes; do start "$node"; done',
      `promote ${this.#primary}`,
      '',
      ...steps.flatMap((step) => this.#formatStep(step)),
    ].join('\n');
  }

  #formatStep(step: CommandStep<RedisCommand>): readonly string[] {
    const { object } = this.#failure;
    if (step.type === 'command') return this.#formatCommand(step.command, step.node ?? this.#primary);
    if (step.type === 'dump') return [object === undefined ? 'sleep 2' : `show '${quoteWord(object)}'`];
    const { type, nemesis, variant, nodes } = step;
    const signal = signals[nemesis];
    if (signal !== undefined)
      return nodes.map((node) => (type === 'inject' ? `signal ${signal} ${node}` : `start ${node}`));
    if (nemesis === 'pause') return nodes.map((node) => `signal ${type === 'inject' ? 'STOP' : 'CONT'} ${node}`);
    if (nemesis === 'admin' && type === 'heal') return [];
    const calls = nemesis === 'admin' ? this.#formatAdmin(variant, nodes[0] ?? this.#primary) : undefined;
    return calls ?? [`# This script cannot ${type} the fault ${nemesis}:${variant} on ${nodes.join(' ')}.`];
  }

  #formatCommand(command: RedisCommand, node: string): readonly string[] {
    const lines = toWire(command).map((words) => formatLine(words, node));
    if (!isWords(command) && 'settings' in command)
      return [`for node in $nodes; do send "$node" ${lines.join(' ')} 'CONFIG REWRITE'; done`];
    const promotion = node === this.#primary ? [] : this.#promote(node);
    const sent = toWire(command);
    // `queue` cannot ask for a serialized value, so such a pipeline is sent one command at a time.
    if (isWords(command) || command.batch !== 'pipeline' || sent.flat().some((word) => serializedValue.test(word)))
      return [...promotion, `send ${node} ${lines.join(' ')}`];
    return [...promotion, ...sent.map((words) => `queue ${words.map(formatQueued).join(' ')}`), `flush ${node}`];
  }

  #formatAdmin(name: string, node: string): readonly string[] | undefined {
    const replica = node === this.#primary ? this.#failure.nodes.find((other) => other !== node) : node;
    if (name === 'rewrite') return [`send ${node} BGREWRITEAOF; sleep 1`];
    if (replica === undefined) return undefined;
    if (name === 'promote') return this.#promote(replica);
    return name === 'resync'
      ? [`follow ${replica} 'NO ONE'; follow ${replica} "127.0.0.1 $(port ${this.#primary})"`]
      : undefined;
  }

  #promote(node: string): readonly string[] {
    this.#primary = node;
    return [`promote ${node}`];
  }
}

export const writeScript = (failure: CommandFailure<RedisCommand>): string => new Script(failure).write();
