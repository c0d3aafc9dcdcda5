import { expect, test } from 'vitest';
import { milliseconds, seconds } from '../../core/time.ts';
import { servingRequirement, recoversWithin, recoveryGuarantee } from './recovery.ts';
import { fakeTest } from '../testing/fake-test.ts';
import { FakeCluster } from '../testing/fake-cluster.ts';

const simulated = new FakeCluster({ trace: { events: 0, hash: '' } });
const real = new FakeCluster();

test('a claimed recovery time applies only in simulation, and only if the network allows progress', () => {
  const unclaimed = fakeTest({});
  const claims = (): ReturnType<typeof unclaimed.system.claims> =>
    unclaimed.system.claims({ bug: null, values: {} }, []).map((claim) => ({ ...claim, recoversWithin: seconds(9) }));
  const claiming = { ...unclaimed, system: { ...unclaimed.system, claims } };
  const lossy = { ...claiming, plan: { ...claiming.plan, network: { loss: 0.5 } } };
  const tolerable = { ...claiming, plan: { ...claiming.plan, network: { loss: 0.05, slowest: milliseconds(300) } } };

  expect(recoversWithin(claiming, simulated)).toBe(seconds(9));
  expect(recoversWithin(tolerable, simulated)).toBe(seconds(9));
  expect(recoversWithin(claiming, real)).toBeNull();
  expect(recoversWithin(lossy, simulated)).toBeNull();
  expect(recoversWithin(unclaimed, simulated)).toBeNull();
  expect(recoveryGuarantee(claiming)).toEqual({ kind: 'guaranteed', within: seconds(9) });
  expect([lossy, unclaimed].map(recoveryGuarantee)).toMatchInlineSnapshot(`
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
  const requirementFor = (within: number, isHealed: boolean, isHealedButForMembers: boolean) => {
    const { system, ...rest } = fakeTest({});
    const claims = (): ReturnType<typeof system.claims> =>
      system.claims({ bug: null, values: {} }, []).map((claim) => ({ ...claim, recoversWithin: seconds(within) }));
    return servingRequirement({ ...rest, system: { ...system, claims } }, simulated, {
      isHealed,
      isHealedExceptMembership: isHealedButForMembers,
    });
  };
  expect(requirementFor(30, true, true)).toBe('healed');
  expect(requirementFor(10, false, true)).toBe('members');
  expect(requirementFor(11, false, true)).toBeNull();
  expect(requirementFor(10, false, false)).toBeNull();
});
