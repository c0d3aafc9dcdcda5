import type { Call } from '../protocol/client.ts';
import type { Generator, GeneratorContext } from './generator.ts';

/** An endless generator. It gets each call from `make`, and assigns it to a random free thread. */
export const calls = (make: (context: GeneratorContext) => Call): Generator => ({
  next(context) {
    const { process } = context.random.pick(context.free);
    return { kind: 'call', process, call: make(context), rest: this };
  },
});
