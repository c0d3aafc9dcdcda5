import { expect, test } from 'vitest';
import { milliseconds, seconds } from '../../core/time.ts';
import { serviceRequirement, recoversWithin, recoveryGuarantee } from './recovery.ts';
import { fakeTest } from '../testing/fake-test.ts';

const simulated = { trace: () => ({ events: 0, hash: '' }) };
const real = { trace: () => null };

test('a claimed recovery time applies only in simulation, and only if the network allows progress', () => {
  const silent = fakeTest({});
  const claims = (): ReturnType<typeof silent.system.claims> =>
    silent.system.claims({ bug: null, values: {} }, []).map((claim) => ({ ...claim, recoversWithin: seconds(9) }));
  const promising = { ...silent, system: { ...silent.system, claims } };
  const stormy = { ...promising, plan: { ...promising.plan, weather: { loss: 0.5 } } };
  const breezy = { ...promising, plan: { ...promising.plan, weather: { loss: 0.05, slowest: milliseconds(300) } } };

  expect(recoversWithin(promising, simulated)).toBe(seconds(9));
  expect(recoversWithin(breezy, simulated)).toBe(seconds(9));
  expect(recoversWithin(promising, real)).toBeNull();
  expect(recoversWithin(stormy, simulated)).toBeNull();
  expect(recoversWithin(silent, simulated)).toBeNull();
  expect(recoveryGuarantee(promising)).toEqual({ kind: 'guaranteed', within: seconds(9) });
  expect([stormy, silent].map(recoveryGuarantee)).toMatchInlineSnapshot(`
    [
      {
        "kind": "none",
        "why": "recovery is not guaranteed on such an unreliable network (--network)",
      },
      {
        "kind": "none",
        "why": "ledger claims no recovery time with these options",
      },
    ]
  `);
});

test('a system that fails to restore its membership must still serve if it had twice its claimed recovery time', () => {
  const dutyOf = (within: number, isHealed: boolean, isHealedButForMembers: boolean) => {
    const { system, ...rest } = fakeTest({});
    const claims = (): ReturnType<typeof system.claims> =>
      system.claims({ bug: null, values: {} }, []).map((claim) => ({ ...claim, recoversWithin: seconds(within) }));
    return serviceRequirement({ ...rest, system: { ...system, claims } }, simulated, {
      isHealed,
      isHealedExceptMembership: isHealedButForMembers,
    });
  };
  expect(dutyOf(30, true, true)).toBe('healed');
  expect(dutyOf(10, false, true)).toBe('members');
  expect(dutyOf(11, false, true)).toBeNull();
  expect(dutyOf(10, false, false)).toBeNull();
});
