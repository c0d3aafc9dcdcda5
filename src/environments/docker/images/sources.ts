/** Chooses among the ways to obtain an image. */
import { UsageError } from '../../../core/errors.ts';
import { engineMessage } from '../../container-engine/engine-failure.ts';
import type { Engine } from '../../container-engine/engine.ts';
import { type BuildOptions, hashImage } from './build.ts';
import { pullAdvice } from './pull.ts';

export interface ImageSource<T> {
  /** Describes the source in messages. */
  readonly name: string;
  /** Downloads or builds whatever is missing. Rejects with the reason on failure. */
  readonly provide: (options: BuildOptions) => Promise<T>;
}

interface SourceFailure {
  /** The first and the last line of the error message. */
  readonly title: string;
  readonly advice: string;
  /** The registry's image that the first source needs. */
  readonly image: string;
}

/**
 * Returns the result of the first source that works. The images of a fallback are no reason to skip the better sources,
 * because a pull may have failed only once.
 * @throws UsageError that lists the reason of each source.
 */
export async function provideFirst<T>(
  engine: Engine,
  sources: readonly ImageSource<T>[],
  options: BuildOptions,
  { title, advice, image }: SourceFailure,
): Promise<T> {
  const reasons: string[] = [];
  for (const { name, provide } of sources) {
    options.signal.throwIfAborted();
    const steps: string[] = [];
    try {
      return await provide({ ...options, progress: (line) => (steps.push(line), options.progress(line)) });
    } catch (error) {
      options.signal.throwIfAborted();
      const reason = `${name}: ${engineMessage(error)}`;
      // A source that was ruled out at once would add the same line to every offline run.
      if (steps.length > 0) options.progress(`cannot use ${reason.split('\n', 1)[0] ?? ''}`);
      reasons.push(`  ${reason}`);
    }
  }
  // If the engine has the image, a build failed, and pulling would not help.
  const isMissing = (await hashImage(engine.docker, image)) === null;
  throw new UsageError(
    [title, ...reasons, ...(isMissing ? [pullAdvice(engine, image, options.pull)] : []), advice].join('\n'),
  );
}
