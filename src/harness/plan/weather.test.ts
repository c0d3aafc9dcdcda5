import { describe, expect, it } from 'vitest';
import { microseconds, milliseconds } from '../../core/time.ts';
import { formatWeather, parseWeather } from './weather.ts';

describe('the weather', () => {
  it('is read from one word, and written as the same word', () => {
    const text = 'delay=0.5-20,slow=0.05,slowest=80,loss=0.01,duplicate=0.02,old=0.1,oldest=900,late=0.2,latest=700';
    const weather = parseWeather(text);
    expect(weather).toEqual({
      delay: [microseconds(500), milliseconds(20)],
      slowShare: 0.05,
      slowest: milliseconds(80),
      loss: 0.01,
      duplication: 0.02,
      oldShare: 0.1,
      oldest: milliseconds(900),
      lateShare: 0.2,
      latest: milliseconds(700),
    });
    expect(formatWeather(weather)).toBe(text);
  });

  it('holds only what was named', () => {
    expect(parseWeather('loss=0')).toEqual({ loss: 0 });
    expect(formatWeather({})).toBe('');
  });

  it.each([
    [
      'storm',
      '--weather must be name=value, or several with commas between them; got "storm". Example: --weather delay=1-20,loss=0.01',
    ],
    [
      'los=0.1',
      'Unknown kind of weather "los". Did you mean loss? Known: delay, duplicate, echo, echoing, late, latest, loss, old, oldest, slow, slowest.',
    ],
    ['late=0.1', '--weather needs both late and latest, for example late=0.1,latest=500.'],
    ['loss=2', '--weather loss must be a share from 0 to 1; got "2". Example: --weather delay=1-20,loss=0.01'],
    ['loss=0,loss=0', '--weather names loss twice. Keep one.'],
    [
      'delay=5',
      '--weather delay must be two times, for example 1-20, in milliseconds, up to 60000. Example: --weather delay=1-20,loss=0.01',
    ],
    [
      'delay=5-1',
      '--weather delay must have the shorter time first; got "5-1". Example: --weather delay=1-20,loss=0.01',
    ],
    [
      'slowest=x',
      '--weather slowest must be a time in milliseconds, up to 60000. Example: --weather delay=1-20,loss=0.01',
    ],
  ])('refuses %s and says what would be right', (text, message) => {
    expect(() => parseWeather(text)).toThrow(message);
  });
});
