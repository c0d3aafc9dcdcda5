/** Plans every fault for every kind of node in every environment, and checks the advice of the refusals. */
import { expect, it } from 'vitest';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { explainUnsupported, unsupported } from '../../src/environments/capabilities.ts';
import { listDockerFaults, noDiscipline, noFaketime } from '../../src/environments/docker/docker-limitations.ts';
import { local } from '../../src/environments/local/local.ts';
import { findRefusal, kinds } from './fault-support.ts';

const noPause = unsupported('pause', 'there is no freezer', 'Add one.');
const bare = listDockerFaults({ hasFaketime: false, shaping: { delay: false, rate: false }, noPause });
const bareDocker = { name: 'docker', ...bare, reason: '' } as const;
const thisMachine = { ...local(new URL(import.meta.url)), reason: '' };

const faults = Object.values(catalogue.nemeses).flatMap(({ name, variants }) => [
  name,
  ...variants.map((variant) => `${name}:${variant.name}`),
]);

it.for(kinds)('no refusal of a fault for a %s suggests the environment in use', ([kind, parts, environments]) => {
  const systems = { protocol: ['quorum'], store: ['etcd', 'redis'] }[kind] ?? ['program'];
  const wrong = [...environments, thisMachine, bareDocker].flatMap((environment) =>
    systems
      .flatMap((system) => faults.flatMap((fault) => findRefusal(fault, system, parts, environment) ?? []))
      .filter((refusal) => new RegExp(`--env (?:\\w+ or )?${environment.name}\\b`).test(refusal)),
  );
  expect([...new Set(wrong)]).toEqual([]);
});

it.for([
  ['clock', noFaketime],
  ['packets', noDiscipline('delay')],
  ['packets:rate', noDiscipline('rate')],
  ['pause', noPause],
] as const)('the refusal of %s in containers gives the reason of doctor', ([fault, reason]) => {
  expect(findRefusal(fault, 'quorum', catalogue, bareDocker)).toContain(explainUnsupported(reason));
});
