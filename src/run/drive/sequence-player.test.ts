import { expect, it } from 'vitest';
import type { GeneratorContext } from '../../generators/generator.ts';
import type { Action } from '../plan/script.ts';
import type { FaultRecord } from '../schedule/fault-record.ts';
import { call, heal, inject, kill, scriptOf } from '../testing/scripts.ts';
import { SequencePlayer } from './sequence-player.ts';

const second = 1e9;

/** A fault takes 2 s to start and to heal. A call takes 3 s, and does not end while a fault is active. */
function play(actions: readonly Action[]): readonly string[] {
  const log: string[] = [];
  const timers = new Set<{ at: number; fire: () => void }>();
  let now = 0;
  let active: FaultRecord[] = [];
  const note = (text: string) => log.push(`${now / second} ${text}`);
  const after = (delay: number, fire: () => void) => {
    const timer = { at: now + delay, fire };
    timers.add(timer);
    return () => void timers.delete(timer);
  };
  const change = (during: object, then: object[]) => {
    active = [{ fault: kill('n1'), ...during } as FaultRecord];
    after(2 * second, () => ((active = then as FaultRecord[]), player.advance()));
  };
  const answer = () => (active.length > 0 ? after(second, answer) : player.ended());
  const player: SequencePlayer = new SequencePlayer(
    scriptOf({ actions }),
    { after, activeFaults: () => active },
    {
      poll() {
        const step = player.next({ free: [{ process: 0 }] } as unknown as GeneratorContext);
        if (step.kind !== 'call') return;
        note(step.call.f);
        after(3 * second, answer);
      },
      order({ inject: injected }) {
        note(injected === null ? 'heal' : 'inject');
        if (injected === null) change({ startedAt: 0, endAt: now }, []);
        else change({ startedAt: null, endAt: null }, [{ fault: kill('n1'), startedAt: now, endAt: null }]);
      },
      startMain: () => {},
      endMain: () => note('end'),
    },
  );
  player.start('main');
  for (let left = 100; left > 0 && timers.size > 0; left--) {
    const [next] = [...timers].toSorted((one, other) => one.at - other.at);
    timers.delete(next!);
    now = next!.at;
    next!.fire();
  }
  return log;
}

it('starts each action after the previous one and its own pause', () => {
  const actions = [call(0, 'a'), inject(0, 1, kill('n1')), heal(10 * second, 1), call(10 * second, 'b')];
  expect(play(actions)).toEqual(['0 a', '3 inject', '15 heal', '17 b', '20 end']);
});

it('heals a fault early if a call waits for it', () => {
  const actions = [inject(0, 1, kill('n1')), call(0, 'a'), call(0, 'b'), heal(0, 1)];
  expect(play(actions)).toEqual(['0 inject', '2 a', '3 heal', '6 b', '9 end']);
});
