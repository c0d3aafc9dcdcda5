import { Readable } from 'node:stream';
import Docker from 'dockerode';
import { expect, it } from 'vitest';
import { followProgress } from './build.ts';

it.each([{ error: 'The step failed.' }, { errorDetail: { message: 'The step failed.' } }])(
  'a build fails with the event %j',
  async (event) => {
    const stream = Readable.from([`${JSON.stringify(event)}\n`]);
    await expect(followProgress(new Docker(), stream, new AbortController().signal)).rejects.toThrow(
      'The step failed.',
    );
  },
);
