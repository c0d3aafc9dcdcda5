import { describe, expect, test } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { TempProject } from '../integration/temp-project.ts';
import { createNamespace, whyNoCluster } from './cluster.ts';
import { allowed, images, targetFlags } from './store.ts';

describe('a pod in CrashLoopBackOff', needs(whyNoCluster), () => {
  test('is named with its last line', async () => {
    await using namespace = await createNamespace(allowed);
    using project = new TempProject();
    const pod = ['run', 'api', `--image=${images.agentImage}`, '--image-pull-policy=Never', '--command', '--'];
    await namespace.kubectl([...pod, 'sh', '-c', 'echo FATAL: bad FOO; exit 3']);
    await namespace.kubectl([
      'wait',
      'pod/api',
      '--for=jsonpath={.status.containerStatuses[0].lastState.terminated}',
      '--timeout=120s',
    ]);
    const words = 'test --client etcd --claim linearizable --nemesis none'.split(' ');
    const { code, err } = await project.harness(...words, ...targetFlags(namespace.name));
    expect(err).toMatch(/^api exited .* code 3 .*: FATAL: bad FOO$/m);
    expect(err).not.toContain('credentials');
    expect(code).toBe(254);
  });
});
