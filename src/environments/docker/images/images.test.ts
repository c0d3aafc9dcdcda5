import type Docker from 'dockerode';
import { describe, expect, it } from 'vitest';
import type { Engine } from '../../container-engine/engine.ts';
import { removeImages } from './images.ts';

interface MockImage {
  readonly id: string;
  readonly tags: readonly string[] | null;
  /** The images or containers that block its removal while they exist. */
  readonly usedBy: readonly string[];
}

/** Returns a mock engine that has these images and refuses to remove any that are in use. */
function mockEngine(...images: readonly MockImage[]): {
  readonly engine: Engine;
  readonly left: () => readonly string[];
} {
  const there = new Map(
    images.flatMap((image) =>
      (image.tags?.[0]?.startsWith('harness') === true ? image.tags : [image.id]).map((name) => [name, image]),
    ),
  );
  const docker = {
    listImages: ({ filters }: { readonly filters: unknown }) => {
      expect(filters).toEqual({ label: ['harness.image'] });
      return Promise.resolve([...new Set(there.values())].map(({ id, tags }) => ({ Id: id, RepoTags: tags })));
    },
    getImage: (name: string) => ({
      remove: () =>
        there.get(name)?.usedBy.some((user) => user === 'a container' || there.has(user)) === true
          ? Promise.reject(new Error('conflict'))
          : Promise.resolve(there.delete(name)),
    }),
  };
  return { engine: { docker: docker as unknown as Docker } as Engine, left: () => [...there.keys()] };
}

describe('removeImages', () => {
  it('removes a parent image after its children', async () => {
    const { engine, left } = mockEngine(
      { id: '1', tags: ['harness-base:1'], usedBy: ['harness-node:2'] },
      { id: '2', tags: ['harness-node:2'], usedBy: [] },
    );
    expect(await removeImages(engine)).toEqual(['harness-node:2', 'harness-base:1']);
    expect(left()).toEqual([]);
  });

  it('keeps an image that a container uses, and terminates', async () => {
    const { engine, left } = mockEngine(
      { id: '1', tags: ['harness-node:1'], usedBy: ['a container'] },
      { id: '2', tags: ['harness-node:2'], usedBy: [] },
    );
    expect(await removeImages(engine)).toEqual(['harness-node:2']);
    expect(left()).toEqual(['harness-node:1']);
  });

  it.each([[null], [[]], [['<none>:<none>']]])('removes an image with the tags %j by its ID', async (tags) => {
    const { engine, left } = mockEngine({ id: 'sha256:3', tags, usedBy: [] });
    expect(await removeImages(engine)).toEqual(['sha256:3']);
    expect(left()).toEqual([]);
  });
});
