/**
 * The client of a store that deduplicates requests by session (Ongaro's dissertation, 6.3; `sessions.ts`).
 *
 * Before its first write or transaction, it opens a session. Every attempt carries the session ID and the operation's
 * sequence number. Single-key reads need no session. If the session has expired, a retry in a new session would count as
 * a new operation, so the client retries only if no earlier attempt can have taken effect.
 *
 * A store that serves reads from any replica adds `index`, the log position that a response reflects. The client sends
 * the highest index it has seen with each read, so it never reads an older state.
 */
import type { ClientContext, ClientMachine } from '../../src/protocol/client.ts';
import { requestOf } from '../../src/protocol/key-value.ts';
import type { OptionDefinition } from '../../src/protocol/option-definition.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { System } from '../../src/protocol/system.ts';
import { RetryingClient } from './retrying-client.ts';

/** Selects the RPC semantics: exactly once, at most once or at least once. */
const retryOption: OptionDefinition = {
  name: 'retry',
  summary:
    'What a client does if the outcome of a write is unknown: dedupe retries it in its session; once gives up; blind retries it as a new request, so it may take effect twice.',
  fallback: 'dedupe',
  choices: ['dedupe', 'once', 'blind'],
};

/** Adds the option `retry` to a system that uses `sessionClient`. With `retry=blind`, the system claims nothing. */
export const withRetryOption = <S extends System>(system: S): S => ({
  ...system,
  options: [...system.options, retryOption],
  claims: (options, nodes, roundTrip) => {
    // Compute the system's claims even with `retry=blind`, because doing so validates its options.
    const claims = system.claims(options, nodes, roundTrip);
    return options.values['retry'] === 'blind' ? [] : claims;
  },
  likelyCause: (violation, options, nodes) =>
    system.likelyCause?.(violation, options, nodes) ??
    (options.bug === null && options.values['retry'] === 'blind'
      ? 'With retry=blind, a client repeats a write whose reply was lost as a new request, so the write can take effect twice.'
      : undefined),
});

export function sessionClient(context: ClientContext): ClientMachine {
  const retry = context.options.values['retry'] ?? retryOption.fallback;
  let session: number | null = null;
  let sequence = 0;
  /** The highest log index in any response so far. */
  let sessionToken = 0;
  return new RetryingClient(context, {
    retriesInDoubt: retry !== 'once',
    onInvoke: () => void sequence++,
    request: (call) => {
      if (call.f === 'read') return sessionToken === 0 ? requestOf(call) : { ...requestOf(call), after: sessionToken };
      if (session === null) return { type: 'open_session' };
      return { ...requestOf(call), session, sequence: retry === 'blind' ? ++sequence : sequence };
    },
    preparation: {
      type: 'open_session',
      accept: (_call, reply) => {
        if (session !== null || typeof reply['session'] !== 'number') return false;
        session = reply['session'];
        return true;
      },
    },
    onResult: (_call, { index }) => {
      if (typeof index === 'number') sessionToken = Math.max(sessionToken, index);
    },
    resets: ({ code }) => {
      if (code === codes.abort) session = null;
      return code === codes.abort;
    },
  });
}
