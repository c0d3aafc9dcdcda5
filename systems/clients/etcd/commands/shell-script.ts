/** Writes a shell script that repeats a failure with only etcd and curl. */
import type { CommandFailure } from '../../../../src/core/command-steps.ts';
import { type ActiveStep, writeJudgingScript } from '../../judging-script.ts';
import { pastKeys } from './dump.ts';
import { type EtcdCommand, encodeBody } from './requests.ts';

const definitions = String.raw`# Member N listens on PORT + N for clients, and on PORT + 100 + N for its peers.
ETCD=${'${ETCD:-etcd}'} error='"code":'
programs="$ETCD curl"
# These variables could send a member to other data, or curl to a proxy.
unset $(env | sed -n 's/^\(ETCD_[A-Z0-9_]*\)=.*/\1/p') http_proxy HTTP_PROXY all_proxy ALL_PROXY
url() { echo "http://127.0.0.1:$((PORT + ${'${1#n}'} + ${'${2:-0}'}))"; }
post() { printf %s "$3" | curl -q -s -m "$WAIT" "$(url "$1")/v3/$2" -d @-; echo; }
revision() { echo $(($(post "$1" kv/range '{"key":"AA=="}' | sed 's/.*"revision":"\([0-9]*\)".*/\1/') + $2)); }
launch() {
  cluster=$(for member in $nodes; do echo "$member=$(url "$member" 100)"; done | paste -s -d , -)
  exec "$ETCD" --name "$1" --data-dir "$dir/$1" --initial-cluster "$cluster" $flags \
    --listen-client-urls "$(url "$1")" --advertise-client-urls "$(url "$1")" \
    --listen-peer-urls "$(url "$1" 100)" --initial-advertise-peer-urls "$(url "$1" 100)"
}
# curl exits with 7 if the connection is refused.
is_listening() { curl -q -s -m 3 "$(url "$1")" >/dev/null; [ $? != 7 ]; }
# A linearizable read returns once the member has applied every committed request.
is_ready() { post "$1" kv/range '{"key":"AA=="}' | grep -q '"revision"'; }
names() { post "$1" "auth/$2/list" '{}' | sed -n 's/.*\[\(.*\)\].*/\1/p' | tr '",' '  '; }
# Keys and values are in Base64.
data() {
  is_ready "$1" || return
  {
    post "$1" kv/range '{"key":"AA==","range_end":"AA==","serializable":true}'
    for id in $(post "$1" lease/leases '{}' | grep -o '"ID": *"[^"]*"' | cut -d '"' -f 4 | sort); do
      echo "lease $id: $(post "$1" lease/timetolive "{\"ID\":\"$id\"}" | grep -o '"grantedTTL": *"[^"]*"')"
    done
    for name in $(names "$1" user); do echo "user $name: $(post "$1" auth/user/get "{\"name\":\"$name\"}")"; done
    for name in $(names "$1" role); do echo "role $name: $(post "$1" auth/role/get "{\"role\":\"$name\"}")"; done
  } | sed -E 's/"(cluster_id|member_id|raft_term)": *"[0-9]*",? *//g'
}`;

function formatCommand({ type, body }: EtcdCommand, node: string): string {
  const encoded = encodeBody(body, {
    bytes: (bytes) => bytes.toString('base64'),
    revision: (offset) => `'$(revision ${node} ${offset})'`,
  });
  // Write single quotes and non-ASCII or control characters as JSON escapes. User and role names may contain them.
  const json = JSON.stringify(encoded).replaceAll(/'\$\(revision \w+ -?\d+\)'|[^ -&(-~]/g, (text) =>
    text.length > 1 ? text : `\\u${text.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return `post ${node} ${type} '${json}'`;
}

function formatStep(step: ActiveStep<EtcdCommand>): readonly string[] | undefined {
  if (step.type === 'command') return [formatCommand(step.command, step.node ?? 'n1')];
  const { variant, nodes } = step;
  if (variant === 'defragment') return nodes.map((node) => `post ${node} maintenance/defragment '{}'`);
  const compaction: EtcdCommand = { type: 'kv/compaction', body: { revision: '<revision+0>', physical: true } };
  return variant === 'compact' ? nodes.map((node) => formatCommand(compaction, node)) : undefined;
}

/** `raceJudge` defines the shell function `judge_race`, which then runs after the steps. */
export function writeScript(failure: CommandFailure<EtcdCommand>, raceJudge?: string): string {
  const snapshotCount = Number(failure.options['snapshot-count'] ?? 0);
  return writeJudgingScript(failure, {
    definitions: `flags='${snapshotCount > 0 ? `--snapshot-count ${snapshotCount}` : ''}'\n${definitions}\n${raceJudge ?? ''}`,
    setup: [],
    lastCheck: raceJudge && 'judge_race',
    rules: ['race'],
    software: /etcd/i,
    doubt: failure.object === pastKeys ? 'it does not read earlier revisions' : undefined,
    formatStep,
  });
}
