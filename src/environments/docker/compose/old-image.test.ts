import { expect, test } from 'vitest';
import type { ComposeProject } from '../../../protocol/compose-project.ts';
import { findOldImage } from './old-image.ts';

const volume = { kind: 'volume', name: 'data', target: '/data' };

function find(secondImage: string, secondMounts: readonly object[]): string | undefined {
  const services = [
    { name: 'a', node: 'n1', mounts: [volume] },
    { name: 'b', node: 'n2', mounts: secondMounts },
    { name: 'init', node: null, mounts: [] },
  ];
  const images = new Map(Object.entries({ a: 'kv:2', b: secondImage, init: 'busybox' }));
  return findOldImage(
    { upgradeFrom: true },
    { upgradeFrom: { image: 'kv:1' } },
    { services } as unknown as ComposeProject,
    images,
  );
}

test('a mounted file does not count as a volume', () => {
  const bind = (source: string) => [{ kind: 'bind', source, target: '/kv', isReadOnly: false }];
  expect(find('kv:2', bind(import.meta.dirname))).toBe('kv:1');
  expect(() => find('kv:2', bind(import.meta.filename))).toThrow('the container of b, which has no volume');
});

test('only the nodes must share an image and have volumes', () => {
  expect(find('kv:2', [volume])).toBe('kv:1');
  expect(() => find('proxy', [volume])).toThrow('An upgrade needs nodes with the same image.');
  expect(() => find('kv:2', [{ ...volume, isReadOnly: true }])).toThrow('the container of b, which has no volume');
});
