// One MinIO server with one drive.
import { clients, defineStore } from 'harness-ts';

export default defineStore({
  ...clients.s3,
  name: 'minio',
  title: 'MinIO',
  claim: 'linearizable',
  nodeCount: 1,
  ports: { client: 9000, peer: 9001 },
  environment: () => ({ MINIO_BROWSER: 'off', MINIO_UPDATE: 'off' }),
  command: ({ folder }) => ['minio', 'server', '--certs-dir', '/tmp/certs', `${folder}/data`],
});
