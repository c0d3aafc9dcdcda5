/** A failed assertion inside a store or a node program fails its run, in simulation and on local processes. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { assertingProject, expectSurvivingFailure, sortedId, testJson } from './asserting-store.ts';

describe('in simulation', needs(whyNoServers), () => {
  it('a failed assertion survives a power loss, and its text stays text', async () => {
    using project = assertingProject();
    const { name, outcome, symptoms } = await expectSurvivingFailure(project, '--env sim --nemesis power:all');
    expect(outcome.headline).toBe(`Asserting failed its assertion "${sortedId}".`);
    expect(symptoms).toEqual([{ kind: 'finding', finding: 'assertion', message: sortedId, error: sortedId }]);
    const page = readFileSync(project.path('store', name, 'index.html'), 'utf8');
    expect(page).toContain('failed an assertion');
    expect(page).toContain('the &lt;b&gt;log&lt;/b&gt; is sorted');
    expect(page).not.toContain('<b>log</b>');
  });

  it('a node program fails at its own node, and still finishes its run', async () => {
    using project = assertingProject();
    const report = await testJson(project, '--bin ./echo.mjs --workload echo --env sim --node-count 2 --time-limit 3');
    expect(report.findings).toMatchObject([{ kind: 'assertion', node: 'n1', assertion: { position: 'kv.go:7' } }]);
    expect(report.coverage.filter(({ met }) => met).length).toBeGreaterThan(0);
  });
});

it('on local processes, a failed assertion survives a kill', async () => {
  using project = assertingProject();
  expect((await expectSurvivingFailure(project, '--env local --nemesis kill:all')).outcome.exitCode).toBe(1);
});
