import { expect, it } from 'vitest';
import type { NodeLaunch } from '../../../../protocol/store-node.ts';
import { needsImage } from './store-images.ts';

it.each<[Partial<NodeLaunch>, boolean]>([
  [{}, false],
  [{ build: '/kv' }, true],
  [{ data: ['/kv'] }, true],
  [{ command: [] }, true],
  [{ command: ['missing-kv'] }, true],
  [{ command: ['sh', '/missing/kv.sh'] }, true],
  [{ command: ['sh', '/data/kv.sh'] }, false],
  [{ command: ['sh', '-c', 'missing-kv --port 1'] }, true],
  [{ command: ['sh', '-c', 'cd /data && exec missing-kv --port 1'] }, true],
  [{ command: ['sh', '-c', "require 'missing-kv'\nwait"] }, true],
  [{ command: ['sh', '-c', 'exec cat'] }, false],
  [{ command: ['sh', '-c', 'cd /opt/kv && exec bin/kv'] }, false],
  [{ command: ['sh', '-c', '. /opt/kv/activate && exec missing-kv'] }, false],
  [{ command: ['sh', '-c', 'PATH=/opt/kv; exec missing-kv'] }, false],
])('a store with an image and %j needs the image: %s', (fields, expected) => {
  expect(needsImage({ image: 'kv', command: ['cat'], ...fields }, '/bin')).toBe(expected);
});
