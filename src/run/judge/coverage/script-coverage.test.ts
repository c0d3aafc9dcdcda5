import type { Operation } from 'knossos-ts';
import { expect, it } from 'vitest';
import { call, inject, kill, scriptOf } from '../../testing/scripts.ts';
import { faultLog } from '../../facts/fault-log.ts';
import { checkScriptCoverage } from './script-coverage.ts';

const down = inject(1, 1, kill('n1'));
const script = scriptOf({ actions: [down, call(2, 'write', 1), call(3, 'read'), call(2000, 'read')] });

function cover({ operations = 2, held = true, end = {} }): readonly string[] {
  const faults = faultLog([
    { index: 0, at: 1, mark: { mark: 'begin', ...down } },
    { index: 1, at: 2, mark: { mark: 'begun', id: 1, kind: 'kill', held, text: 'n1 still responded' } },
  ]);
  const failed = Array.from({ length: operations }, () => ({ type: 'fail' }) as Operation);
  return checkScriptCoverage(script, failed, faults, end, []).map(({ met, text }) => `${met}: ${text}`);
}

it('a script needs no successful operation, and none of the calls after its main phase', () => {
  expect(cover({})).toEqual(['true: The script was performed: 1 fault and 2 calls.']);
});

it('a script is not covered if a call was not made, a fault had no effect, or the run was interrupted', () => {
  expect([{ operations: 1 }, { held: false }, { end: { interrupted: true } }].flatMap(cover)).toEqual([
    "false: Only 1 of the script's 2 calls could be made.",
    "false: The script's kill fault (n1) did not take effect: n1 still responded",
    'false: The run ended before the script did. Run it again.',
  ]);
});

it('a script that tests consistency is not covered if none of its calls succeeds', () => {
  const covers = (...types: string[]) =>
    checkScriptCoverage(
      { ...script, needsSuccess: true },
      types.map((type) => ({ type }) as Operation),
      [],
      {},
      [],
    )[0]?.met;
  expect([covers('fail', 'info'), covers('fail', 'ok')]).toEqual([false, true]);
});

it('a sequential script is not covered if the store left its commands unanswered', () => {
  const covers = (...types: string[]) => {
    const operations = [{ f: 'readDump', type: 'ok' }, ...types.map((type) => ({ f: 'runCommand', type }))];
    return checkScriptCoverage(scriptOf({ isSequential: true }), operations as Operation[], [], {}, [])[0]?.met;
  };
  expect([covers('ok', 'fail'), covers('info'), covers('ok', 'info'), covers()]).toEqual([false, false, true, true]);
});
