import { describe, expect, it } from 'vitest';
import { microseconds, milliseconds } from '../../core/time.ts';
import { formatNetwork, parseNetwork, splitNetwork } from './network.ts';

describe('a network profile', () => {
  it('round-trips through parsing and formatting', () => {
    const text =
      'delay=0.5-20,client=5,slow=0.05,slow-max=80,loss=0.01,duplicate=0.02,late-duplicate=0.1,late-duplicate-max=900,late-request=0.2,late-request-max=700';
    const network = parseNetwork(splitNetwork(text));
    expect(network).toEqual({
      delay: [microseconds(500), milliseconds(20)],
      clientDelay: milliseconds(5),
      slowShare: 0.05,
      slowest: milliseconds(80),
      loss: 0.01,
      duplication: 0.02,
      oldShare: 0.1,
      oldest: milliseconds(900),
      lateShare: 0.2,
      latest: milliseconds(700),
    });
    expect(formatNetwork(network)).toBe(text);
  });

  it('contains only the settings that were given', () => {
    expect(parseNetwork({ loss: 0 })).toEqual({ loss: 0 });
    expect(formatNetwork({})).toBe('');
  });

  it.each([
    [
      'storm',
      '--network must be a comma-separated list of name=value pairs; got "storm". Example: --network delay=1-20,loss=0.01',
    ],
    [
      'los=0.1',
      'Unknown network setting "los". Did you mean loss? Known: client, delay, duplicate, exponential, hold, hold-max, late-duplicate, late-duplicate-max, late-init, late-request, late-request-max, loss, repair-loss, replay, replay-max-age, slow, slow-max, stale, stale-max.',
    ],
    [
      'late-request=0.1',
      '--network needs both late-request and late-request-max, for example late-request=0.1,late-request-max=500.',
    ],
    ['loss=2', '--network loss must be a probability from 0 to 1; got "2". Example: --network delay=1-20,loss=0.01'],
    ['loss=0,loss=0', '--network sets loss twice. Keep one.'],
    [
      'delay=5-',
      '--network delay must be a time, or a range such as 1-20, in milliseconds, up to 60000. Example: --network delay=1-20,loss=0.01',
    ],
    [
      'delay=5-1',
      '--network delay must have the shorter time first; got "5-1". Example: --network delay=1-20,loss=0.01',
    ],
    [
      'slow-max=x',
      '--network slow-max must be a time in milliseconds, up to 60000. Example: --network delay=1-20,loss=0.01',
    ],
  ])('rejects %s and describes the accepted values', (text, message) => {
    expect(() => parseNetwork(splitNetwork(text))).toThrow(message);
  });
});
