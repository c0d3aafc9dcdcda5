/** ZooKeeper: writes go through a leader, and every node serves reads from its local state. */
import { defineStore } from '../../../src/store-api/define-store.ts';
import type { DefinedStore } from '../../../src/store-api/defined-store.ts';
import { zookeeper as client } from '../../clients/zookeeper/zookeeper.ts';

/**
 * Returns `host:quorumPort:electionPort`. Only the leader listens on the quorum port; all nodes listen on the election
 * port.
 */
function peerPorts(address: string): string {
  const [host, port] = address.split(':');
  return `${host}:${Number(port) + 1000}:${port}`;
}

/**
 * Looks for the jars in ZOOKEEPER_HOME, then next to the zkServer.sh on the PATH, then in Debian's location. It avoids
 * running zkServer.sh, which opens a JMX port on all interfaces. Debian's jar names no logging backend, so one is added.
 */
const startScript = `script=$(command -v zkServer.sh || command -v zkServer)
home=\${ZOOKEEPER_HOME:-\${script:+$(dirname "$(readlink -f "$script")")/..}}
jars=
for folder in \${home:+"$home/lib" "$home/libexec"}; do
  if ls "$folder"/zookeeper*.jar >/dev/null 2>&1; then jars="$folder/*"; fi
done
debian=/usr/share/java/zookeeper.jar
if [ -z "$jars" ] && [ -f $debian ] && { [ -z "$ZOOKEEPER_HOME" ] || [ "$home" -ef /usr/share/zookeeper ]; }; then
  jars=$debian:/usr/share/java/slf4j-log4j12.jar:/usr/share/java/log4j-1.2.jar
fi
if [ -z "$jars" ] && [ -n "$ZOOKEEPER_HOME" ]; then echo "Error: ZOOKEEPER_HOME has no lib/zookeeper*.jar: $home" >&2; exit 1; fi
[ -n "$jars" ] || { echo 'Error: ZooKeeper was not found.' >&2; exit 127; }
exec "\${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx128m -cp "$jars" "-Dlog4j.configuration=file:$1/log4j.properties" \\
  "-Dlogback.configurationFile=$1/logback.xml" org.apache.zookeeper.server.quorum.QuorumPeerMain "$1/zoo.cfg"
`;

export const zookeeper: DefinedStore = defineStore({
  ...client,
  name: 'zookeeper',
  title: 'ZooKeeper',
  summary: 'ZooKeeper: writes are linearizable; reads may be stale but are monotonic.',
  packages: ['zookeeper', 'default-jre-headless'],
  ports: { client: 2181, peer: 3888 },
  options: {
    'snapshot-count': {
      value: 0,
      range: [0, 1_000_000],
      explored: [10, 100],
      summary: 'Number of transactions between snapshots (snapCount). With 0, ZooKeeper uses its default.',
    },
  },
  files: (me, all) => ({
    'data/myid': String(all.findIndex(({ name }) => name === me.name) + 1),
    'log4j.properties': `log4j.rootLogger=INFO, out
log4j.appender.out=org.apache.log4j.ConsoleAppender
log4j.appender.out.layout=org.apache.log4j.PatternLayout
log4j.appender.out.layout.ConversionPattern=%d{ISO8601} %m%n
`,
    'logback.xml': `<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%d %m%n</pattern></encoder></appender>
  <root level="INFO"><appender-ref ref="out"/></root>
</configuration>
`,
    'start.sh': startScript,
    'zoo.cfg': `tickTime=200
initLimit=50
syncLimit=10
dataDir=${me.folder}/data
clientPortAddress=${me.client.split(':')[0]}
clientPort=${me.client.split(':')[1]}
admin.enableServer=false
4lw.commands.whitelist=srvr
${me.options['snapshot-count'] ? `snapCount=${me.options['snapshot-count']}\n` : ''}${all.map(({ peer }, at) => `server.${at + 1}=${peerPorts(peer)}`).join('\n')}
`,
  }),
  command: ({ folder }) => ['sh', `${folder}/start.sh`, folder],
  claim: 'sequential',
});
