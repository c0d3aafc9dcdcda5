/** Single servers for the built-in clients that have no built-in store. */
import type { StoreSystem } from '../../src/protocol/system.ts';
import { toDefinedStore } from '../../src/store-api/defined-store.ts';
import { clients } from '../../systems/clients/index.ts';
import { password } from '../../systems/stores/password.ts';

const login = { user: 'harness', password };

export const minio: StoreSystem = toDefinedStore({
  ...clients.s3,
  name: 'minio',
  claim: 'linearizable',
  options: { ...clients.s3.options, ...login },
  startWithin: 200,
  ports: { client: 9000, peer: 9001 },
  environment: () => ({ MINIO_ROOT_USER: login.user, MINIO_ROOT_PASSWORD: password, MINIO_UPDATE: 'off' }),
  command: ({ client, peer, folder }) => [
    ...`minio server --address ${client} --console-address ${peer}`.split(' '),
    '--certs-dir',
    `${folder}/certs`,
    `${folder}/objects`,
  ],
}).standalone;

export const rabbitmq: StoreSystem = toDefinedStore({
  ...clients.amqp,
  name: 'rabbitmq',
  claim: 'total-queue',
  options: { ...clients.amqp.options, ...login },
  startWithin: 200,
  ports: { client: 5672, peer: 4369 },
  files: ({ client }) => ({
    'rabbitmq.conf': `listeners.tcp.1 = ${client}
distribution.listener.interface = 127.0.0.1
default_user = ${login.user}
default_pass = ${password}
`,
  }),
  environment: ({ folder, peer }) => ({
    HOME: folder,
    ERL_EPMD_ADDRESS: '127.0.0.1',
    ERL_EPMD_PORT: peer.replace(/.*:/, ''),
    RABBITMQ_NODENAME: 'rabbit@localhost',
    RABBITMQ_CONFIG_FILE: `${folder}/rabbitmq.conf`,
    RABBITMQ_ENABLED_PLUGINS_FILE: `${folder}/plugins`,
    RABBITMQ_MNESIA_BASE: `${folder}/data`,
    RABBITMQ_LOG_BASE: folder,
    RABBITMQ_LOGS: '-',
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: '+S 1:1 +sbwt none -start_epmd false',
  }),
  // Erlang would start epmd as a daemon, which outlives the test.
  command: () => ({ epmd: ['epmd'], server: ['rabbitmq-server'] }),
}).standalone;
