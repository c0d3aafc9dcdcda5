/** Writes a shell script that repeats a failure with only a server, its command-line client and the usual tools. */
import type { CommandFailure, CommandStep } from '../../../../src/core/command-steps.ts';
import type { RaceFailure } from '../../../../src/core/race.ts';
import { type ActiveStep, describeSoftware, writeJudgingScript } from '../../judging-script.ts';
import { formatOwnStart } from '../../own-start.ts';
import { mayDiffer } from './dump.ts';
import { defineRaceJudge } from './race-script.ts';
import {
  type Batch,
  type RedisCommand,
  type Words,
  isWords,
  largeValue,
  quoteWord,
  serializedValue,
  toWire,
} from './syntax.ts';

const ignoredFields = Object.keys(mayDiffer)
  .map((facet) => facet.slice(facet.indexOf('.') + 1))
  .join(' ');

/**
 * Matches a Unix timestamp from November 2023 to 2096, in seconds or milliseconds. Generated timestamps are later than
 * that.
 */
const absoluteTime = /^(?:1[7-9]|[23]\d)\d{8}(?:\d{3})?$/;

/**
 * The fallback `launch`, with a fixed configuration. It is used if the script cannot reuse the definition's start
 * command.
 */
const plainLaunch = String.raw`launch() {
  mkdir -p "$dir/$1"
  [ -e "$dir/$1/conf" ] || printf "bind 127.0.0.1\nappendonly yes\nrepl-diskless-sync-delay 0\n$settings" >"$dir/$1/conf"
  exec "$SERVER" "$dir/$1/conf" --port "$(port "$1")" --dir "$dir/$1"
}`;

const integrityCheck = `check_integrity() {
  for node in $nodes; do
    count=$(ask "$node" INFO stats | tr -d '\\r' | sed -n 's/^unexpected_error_replies://p')
    [ -n "$count" ] || undecided "$node does not report unexpected_error_replies."
    [ "$count" = 0 ] || found "$node could not run a command from its primary or its append-only file."
  done
}`;

const definitions = String.raw`command -v redis-cli >/dev/null || CLI=${'${CLI:-valkey-cli}'}
CLI=${'${CLI:-redis-cli}'} error='^\(error\)'
programs="$SERVER $CLI timeout"
port() { echo $((PORT + ${'${1#n}'})); }
# send NODE COMMAND... sends the commands on one connection.
send() { to=$1; shift; printf '%s\n' "$@" | timeout "$WAIT" "$CLI" --no-raw -p "$(port "$to")"; }
ask() { timeout 3 "$CLI" -p "$(port "$1")" "$2" $3 2>/dev/null; }
is_listening() { ask "$1" PING >/dev/null || [ $? = 124 ]; }
is_ready() { ask "$1" INFO persistence | grep -q '^loading:0'; }
position() { ask "$1" INFO replication | grep -E '^master_(replid:|repl_offset:|link_status:down)'; }
has_caught_up() { is_ready "$1" && [ "$(position "$1")" = "$(position "$primary")" ]; }
# A node that forwards to another server, or keeps its data elsewhere, must get no command.
require_own_data() {
  for node in $nodes; do
    case $(send "$node" 'CONFIG GET dir') in *"\"$dir/$node"*) ;; *) undecided "$node does not keep its data in $dir." ;; esac
  done
}
follow() { send "$1" "REPLICAOF $2" 'CONFIG REWRITE' >/dev/null; }
has_rewritten() { ! ask "$1" INFO persistence | grep -Eq '^aof_rewrite_(in_progress|scheduled):1'; }
has_compacted() { ! ask "$1" INFO rocksdb | grep -q '^is_compacting:yes'; }
promote() {
  primary=$1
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
# It reads one reply for each of COUNT commands, and exits with 124 if one is overdue: flush NODE COUNT
flush() {
  command -v bash >/dev/null || undecided 'a pipeline needs bash.'
  mv "$dir/pipeline" "$dir/sent"
  timeout "$WAIT" bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$0" && cat >&3 || exit; left=$1
    while ((left-- > 0)); do
      IFS= read -r line <&3 || exit; echo "${'${line:0:300}'}"; size=${'${line:1:${#line}-2}'}
      case $line in [*][1-9]*) ((left += size)) ;; [$][0-9]*) dd bs=1 count=$((size + 2)) <&3 2>/dev/null | cut -c 1-300 ;; esac
    done; true' "$(port "$1")" "$2" <"$dir/sent"
}
# These Lua scripts list each field of a hash with its value and expiry, each vector with its attributes, and each
# stream with its groups. They leave out the fields of XINFO and VINFO that may rightly differ.
fields="local all = redis.call('HKEYS', KEYS[1]) table.sort(all) for i, name in ipairs(all) do \
  all[i] = {name, redis.call('HGET', KEYS[1], name), redis.pcall('HPEXPIRETIME', KEYS[1], 'FIELDS', 1, name)[1]} end return all"
info="local function info(...) local reply, kept = redis.call(...), {} for i = 1, #reply, 2 do \
  if not (' ${ignoredFields} '):find(' ' .. (reply[i].ok or reply[i]) .. ' ', 1, true) then kept[#kept + 1] = {reply[i], reply[i + 1]} end end return kept end"
vectors="local all = redis.call('VRANDMEMBER', KEYS[1], 1000) table.sort(all) for i, name in ipairs(all) do \
  all[i] = {name, redis.call('VEMB', KEYS[1], name), redis.call('VGETATTR', KEYS[1], name)} end \
  $info return {info('VINFO', KEYS[1]), all}"
stream="$info local groups = redis.call('XINFO', 'GROUPS', KEYS[1]) for i, group in ipairs(groups) do \
  local pending, consumers = redis.call('XPENDING', KEYS[1], group[2], '-', '+', 100000), redis.call('XINFO', 'CONSUMERS', KEYS[1], group[2]) \
  for j, entry in ipairs(pending) do pending[j] = {entry[1], entry[2]} end for j, one in ipairs(consumers) do consumers[j] = one[2] end \
  groups[i] = {group, pending, consumers} end return {info('XINFO', 'STREAM', KEYS[1]), redis.call('XRANGE', KEYS[1], '-', '+'), groups}"
data() {
  has_caught_up "$1" || return
  [ -n "$key" ] || return 0
  type=$(send "$1" "SELECT $database" "TYPE $key" | tail -n 1)
  size=EXISTS
  case $type in
    none) printf '%s\n' "$key is missing"; return ;;
    '') return 1 ;;
    string | bitmap) reads="GET $key" ;;
    list) reads="LRANGE $key 0 -1" size=LLEN ;;
    set) reads="SORT_RO $key ALPHA" size=SCARD ;;
    zset) reads="ZRANGE $key 0 -1 WITHSCORES" size=ZCARD ;;
    hash) reads="EVAL \"$fields\" 1 $key" size=HLEN ;;
    vectorset) reads="EVAL \"$vectors\" 1 $key" ;;
    stream) reads="EVAL \"$stream\" 1 $key" ;;
    ReJSON-RL) reads="JSON.GET $key" ;;
    sortedint) reads="SIRANGE $key 0 100000" ;;
    hyperloglog) reads="PFCOUNT $key" ;;
    *) undecided "it cannot read a key of the type $type." ;;
  esac
  value=$(send "$1" "SELECT $database" "$reads" "$size $key" "PEXPIRETIME $key" | tail -n +2 | tr -s ' \n' ' ')
  case $value in '') return 1 ;; '(error)'*) undecided "it cannot read $key: $value" ;; esac
  printf '%s\n' "$type $key, its size and its expiry: $value"
}
# A key or a field may rightly be gone once its expiry, a time in milliseconds, has passed.
excuse_difference() {
  for time in $(cat "$@" | grep -Eo '\(integer\) [0-9]{13}( |$)' | cut -c 11-20); do
    [ "$time" -gt "$(date +%s)" ] || undecided "a part of $key has expired."
  done
}`;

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

/**
 * Removes the expected reply from a pipeline or a change of settings. harness records those as accepted even if the
 * server rejects a part, so the script cannot check them.
 */
function withCheckableReply(step: CommandStep<RedisCommand>): CommandStep<RedisCommand> {
  if (step.type !== 'command' || isWords(step.command)) return step;
  const { reply: _, ...unchecked } = step;
  return 'settings' in step.command || step.command.batch === 'pipeline' ? unchecked : step;
}

class Script {
  readonly #failure: CommandFailure<RedisCommand>;
  #primary: string;

  constructor(failure: CommandFailure<RedisCommand>) {
    this.#failure = failure;
    this.#primary = failure.nodes[0] ?? 'n1';
  }

  /** `raceJudge` defines the function `judge_race`, which takes the place of the steps. */
  write(raceJudge?: string): string {
    const { object = '', options, nodes, steps, rule, starts = [] } = this.#failure;
    // dump.ts names a key of another database `KEY (database N)`, and other objects `library NAME` or `index NAME`.
    const [, key = '', database = '0'] = /^(.*?)(?: \(database (\d+)\))?$/s.exec(object) ?? [];
    const readsObject = !/^(?:library|index) /.test(object);
    const compared = this.#failure.object !== undefined && readsObject ? quoteWord(key) : '';
    const own = formatOwnStart(starts);
    const program =
      own?.program ?? (/valkey/i.test(describeSoftware(this.#failure)) ? 'valkey-server' : 'redis-server');
    const verifies = rule === 'verify';
    return writeJudgingScript(
      { ...this.#failure, steps: steps.map(withCheckableReply) },
      {
        definitions: [
          '# Set SERVER and CLI to use other programs. Node N listens on PORT + N.',
          `SERVER=\${SERVER:-${program}} primary=$first key='${compared}' database=${database}`,
          own?.launch ?? `settings='${formatSettings(options)}'\n${plainLaunch}`,
          definitions,
          ...(verifies ? [integrityCheck] : []),
          ...(raceJudge === undefined ? [] : [raceJudge]),
        ].join('\n'),
        setup: ['require_own_data', ...(nodes.length > 1 ? [`promote ${this.#primary}`] : [])],
        check: verifies ? 'check_integrity' : undefined,
        lastCheck: raceJudge && 'judge_race',
        rules: ['verify', 'unanswered', 'race'],
        software: own === undefined ? /redis|valkey/i : undefined,
        doubt: readsObject ? this.#findTimeDoubt() : 'it reads only keys',
        formatStep: (step) => this.#formatStep(step),
      },
    );
  }

  /**
   * Returns a warning if a command has a timestamp, as in EXPIREAT. It may have been in the future during the original
   * run, and be in the past when the script runs.
   */
  #findTimeDoubt(): string | undefined {
    const words = this.#failure.steps.flatMap((step) => (step.type === 'command' ? toWire(step.command).flat() : []));
    const time = words.find((word) => absoluteTime.test(word));
    return time && `${time} may be a time that has passed since the run`;
  }

  #formatStep(step: ActiveStep<RedisCommand>): readonly string[] | undefined {
    if (step.type === 'command') return this.#formatCommand(step.command, step.node ?? this.#primary);
    const { type, nemesis, variant, nodes } = step;
    if (nemesis === 'pause')
      return nodes.map((node) => `kill -${type === 'inject' ? 'STOP' : 'CONT'} "$(cat "$dir/${node}.pid")"; sleep 1`);
    return nemesis === 'admin' ? this.#formatAdmin(variant, nodes[0] ?? this.#primary) : undefined;
  }

  #formatCommand(command: RedisCommand, node: string): readonly string[] {
    const lines = toWire(command).map((words) => formatLine(words, node));
    if (!isWords(command) && 'settings' in command)
      return this.#failure.nodes.map((one) => `send ${one} ${lines.join(' ')} 'CONFIG REWRITE'`);
    const promotion = node === this.#primary ? [] : this.#promote(node);
    const sent = toWire(command);
    // `queue` cannot ask for a serialized value, so such a pipeline is sent one command at a time.
    if (isWords(command) || command.batch !== 'pipeline' || sent.flat().some((word) => serializedValue.test(word)))
      return [...promotion, `send ${node} ${lines.join(' ')}`];
    return [
      ...promotion,
      ...sent.map((words) => `queue ${words.map(formatQueued).join(' ')}`),
      `flush ${node} ${sent.length}`,
    ];
  }

  #formatAdmin(name: string, node: string): readonly string[] | undefined {
    const replica = node === this.#primary ? this.#failure.nodes.find((other) => other !== node) : node;
    if (name === 'rewrite')
      return [`send ${node} BGREWRITEAOF; retry has_rewritten ${node} || undecided 'the rewrite did not end.'`];
    if (name === 'compact')
      return [`accepted send ${node} COMPACT; retry has_compacted ${node} || undecided 'the compaction did not end.'`];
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

/** All sessions of a race use the primary, so the script needs only one node. */
export function writeRaceScript(failure: RaceFailure<Words | Batch>): string {
  const { nodes, options, starts } = failure;
  const alone = { nodes: nodes.slice(0, 1), options, starts: starts?.slice(0, 1) };
  return new Script({ ...alone, steps: [], object: undefined, hasCrashed: false, rule: 'race' }).write(
    defineRaceJudge(failure),
  );
}
