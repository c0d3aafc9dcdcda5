/**
 * Writes the part of a bug report's script that repeats a race. It uses Perl, because a shell cannot send on two connections
 * within microseconds of each other. Like harness, it learns the allowed results from serial runs.
 */
import { type RaceFailure, listOwners } from '../../../../src/core/race.ts';
import { type Batch, type Words, toWire } from './syntax.ts';

/**
 * The commands that dump the key `@`. All are sent for every key, and those for other types just fail. The reply to
 * PERSIST shows whether the key had a TTL.
 */
const reads = [
  ...['TYPE', 'GET', 'LLEN', 'SMEMBERS', 'SCARD', 'HGETALL', 'HLEN', 'ZCARD', 'XLEN', 'PFCOUNT', 'JSON.GET'].map(
    (name) => `${name} @`,
  ),
  'LRANGE @ 0 -1',
  'ZRANGE @ 0 -1 WITHSCORES',
  'XRANGE @ - +',
  'XINFO GROUPS @',
  'XPENDING @ g0',
  'PERSIST @',
];

const program = String.raw`use IO::Socket::INET;
my ($port, $runs) = @ARGV;
my @sockets;
sub connect_all { @sockets = map { IO::Socket::INET->new("127.0.0.1:$port") or exit 2 } 0 .. @sessions }
sub encode { join '', map { '*' . @$_ . "\r\n" . join '', map { '$' . length($_) . "\r\n$_\r\n" } @$_ } @_ }
sub reply {
  my ($socket) = @_;
  my ($type, $rest) = (<$socket> // exit 2) =~ /^(.)(.*)\r/s;
  if ($type eq '$' && $rest >= 0) { read $socket, my $text, $rest + 2; return '"' . substr($text, 0, $rest) . '"' }
  return '[' . join(',', map { reply($socket) } 1 .. $rest) . ']' if $type eq '*';
  $type eq '-' ? 'error' : $rest;
}
sub replies { my $socket = shift; map { reply($socket) } @_ }
sub ask { my $socket = shift; syswrite $socket, encode(@_); replies($socket, @_) }
sub prepare { alarm $ENV{WAIT}; ask($sockets[-1], @setup) }
sub data { 'data: ' . join ' ', grep { $_ ne 'error' } ask($sockets[-1], @reads) }
connect_all();
my (%allowed, @may_fail);
for my $order (@orders) {
  prepare();
  my @replies;
  $replies[$_] = (ask($sockets[0], @{ $commands[$_] }))[-1] for @$order;
  $may_fail[$_] ||= $replies[$_] eq 'error' for @$order;
  $allowed{ join(' | ', @replies, data()) } = 1;
}
my @sent = map { encode(map { @{ $commands[$_] } } @$_) } @sessions;
$sent[-1] x= $copies;
for my $run (1 .. $runs) {
  # A server may serve two connections on one thread.
  connect_all() if $run % 20 == 0;
  prepare();
  syswrite $sockets[$_], $sent[$_] for $run % 2 ? 0 .. $#sessions : reverse 0 .. $#sessions;
  my @replies = map { my $socket = $sockets[$_]; map { (replies($socket, @{ $commands[$_] }))[-1] } @{ $sessions[$_] } } 0 .. $#sessions;
  my @last = (pop @replies, map { reply($sockets[$#sessions]) } 2 .. $copies);
  my $data = data();
  # An error that no serial order gives may be an abort, so it does not prove the bug.
  next if grep({ $replies[$_] eq 'error' && !$may_fail[$_] } 0 .. $#replies) || !$may_fail[-1] && grep { $_ eq 'error' } @last;
  for my $result (map { join ' | ', @replies, $_, $data } @last) {
    next if $allowed{$result};
    print "Run $run gave these replies and data:\n  $result\nThe serial orders give:\n", map { "  $_\n" } sort keys %allowed;
    exit 1;
  }
}`;

/**
 * Formats an argument, with one character per byte, as a Perl string. Any byte that could end the string or the script is
 * escaped.
 */
const formatWord = (word: string): string =>
  `"${word.replaceAll(/[^\w .,:+*()=#[\]<>-]/g, (byte) => `\\x{${byte.charCodeAt(0).toString(16)}}`)}"`;

const formatList = (items: readonly string[]): string => `[${items.join(', ')}]`;

const formatCommands = (commands: readonly Words[]): readonly string[] =>
  commands.map((words) => formatList(words.map(formatWord)));

const declare = (name: string, items: readonly string[]): string =>
  `my @${name} = (\n${items.map((item) => `  ${item},\n`).join('')});`;

/** Returns the shell function `judge_race`. */
export function defineRaceJudge({ race, orders, objects }: RaceFailure<Words | Batch>): string {
  const owners = listOwners(race);
  const indexesOf = (session: number): readonly string[] =>
    owners.flatMap((owner, index) => (owner === session ? String(index) : []));
  const keyReads = objects.flatMap((key) =>
    reads.map((read) => read.split(' ').map((word) => (word === '@' ? key : word))),
  );
  return [
    '# RUNS is how often to try the race.',
    'judge_race() {',
    `  command -v perl >/dev/null || undecided 'a race needs perl.'`,
    `  WAIT=$WAIT perl - "$(port "$first")" "\${RUNS:-5000}" <<'RACE'`,
    declare('setup', formatCommands([['FLUSHDB'], ...race.setup.flatMap(toWire)])),
    declare(
      'commands',
      race.sessions.flat().map((command) => formatList(formatCommands(toWire(command)))),
    ),
    '# Each session and each order lists indexes of commands. The last session sends its command $copies times.',
    `my @sessions = (${race.sessions.map((_, session) => formatList(indexesOf(session))).join(', ')});`,
    `my @orders = (${orders.map((order) => formatList(order.map(String))).join(', ')});`,
    `my $copies = ${race.copies ?? 1};`,
    `my @reads = (${formatCommands(keyReads).join(', ')});`,
    program,
    'RACE',
    `  case $? in 0) ;; 1) found 'no serial order gives that result.' ;; *) check_running; undecided 'the race did not finish.' ;; esac`,
    '}',
  ].join('\n');
}
