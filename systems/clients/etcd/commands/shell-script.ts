/** Writes a shell script that repeats a failure with only etcd and curl. */
import type { CommandFailure, CommandStep } from '../../../../src/core/store-commands.ts';
import { type EtcdCommand, encodeBody } from './requests.ts';

const functions = String.raw`ETCD=${'${ETCD:-etcd}'} PORT=${'${PORT:-7700}'}
dir=$(mktemp -d)
url() { echo "http://127.0.0.1:$((PORT + ${'${1#n}'} + ${'${2:-0}'}))"; }
post() { printf %s "$3" | curl -s "$(url "$1")/v3/$2" -d @-; echo; }
revision() { echo $(($(post "$1" kv/range '{"key":"AA=="}' | sed 's/.*"revision":"\([0-9]*\)".*/\1/') + $2)); }
start() {
  if curl -s "$(url "$1")" >/dev/null; then echo "$(url "$1") is in use. Set PORT." >&2; exit 2; fi
  cluster=$(for member in $nodes; do echo "$member=$(url "$member" 100)"; done | paste -s -d , -)
  "$ETCD" --name "$1" --data-dir "$dir/$1" --initial-cluster "$cluster" $flags \
    --listen-client-urls "$(url "$1")" --advertise-client-urls "$(url "$1")" \
    --listen-peer-urls "$(url "$1" 100)" --initial-advertise-peer-urls "$(url "$1" 100)" >>"$dir/$1.log" 2>&1 &
  echo $! >"$dir/$1.pid"
}
signal() {
  pid=$(cat "$dir/$2.pid")
  kill "-$1" "$pid"
  case $1 in TERM | KILL) wait "$pid" ;; *) sleep 2 ;; esac
}
# Prints the data of every member. Keys and values are in Base64.
show() {
  sleep 3
  for node in $nodes; do
    echo "$node:"
    post "$node" kv/range '{"key":"AA==","range_end":"AA==","serializable":true}'
    for list in lease/leases auth/user/list auth/role/list; do post "$node" "$list" '{}'; done
  done | sed 's/"cluster_id":"[0-9]*","member_id":"[0-9]*",//' | cut -c 1-1000
}
trap 'kill -9 $(cat "$dir"/*.pid) 2>/dev/null; echo "The logs are in $dir."' EXIT`;

const signals: Readonly<Record<string, string>> = { stop: 'TERM', kill: 'KILL', power: 'KILL' };

function formatCommand({ type, body }: EtcdCommand, node: string): string {
  const encoded = encodeBody(body, {
    bytes: (bytes) => bytes.toString('base64'),
    revision: (offset) => `'$(revision ${node} ${offset})'`,
  });
  return `post ${node} ${type} '${JSON.stringify(encoded)}'`;
}

function formatStep(step: CommandStep<EtcdCommand>): readonly string[] {
  if (step.type === 'command') return [formatCommand(step.command, step.node ?? 'n1')];
  if (step.type === 'dump') return ['show'];
  const { type, nemesis, variant, nodes } = step;
  const signal = signals[nemesis];
  if (signal !== undefined)
    return type === 'inject'
      ? nodes.map((node) => `signal ${signal} ${node}`)
      : [...nodes.map((node) => `start ${node}`), 'sleep 4'];
  if (nemesis === 'admin' && type === 'heal') return [];
  if (variant === 'defragment') return nodes.map((node) => `post ${node} maintenance/defragment '{}'`);
  if (variant !== 'compact')
    return [`# This script cannot ${type} the fault ${nemesis}:${variant} on ${nodes.join(' ')}.`];
  const compaction: EtcdCommand = { type: 'kv/compaction', body: { revision: '<revision+0>', physical: true } };
  return nodes.map((node) => formatCommand(compaction, node));
}

export function writeScript({ nodes, options, steps }: CommandFailure<EtcdCommand>): string {
  const snapshotCount = Number(options['snapshot-count'] ?? 0);
  return [
    '#!/bin/sh',
    '# The steps run one after another, without their timing. The script prints the data, but does not judge it.',
    '# Member N listens on PORT + N for clients, and on PORT + 100 + N for its peers.',
    functions,
    `nodes='${nodes.join(' ')}' flags='${snapshotCount > 0 ? `--snapshot-count ${snapshotCount}` : ''}'`,
    'for node in $nodes; do start "$node"; done',
    'sleep 4',
    '',
    ...steps.flatMap(formatStep),
  ].join('\n');
}
