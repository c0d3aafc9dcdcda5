// Every value of frozen/exports.json is still exported, with the same `typeof` if the file gives one.
import { check, hasAll, load } from '../lib.mjs';

export function addChecks({ frozen }) {
  const exported = frozen('exports') ?? {};
  if ('harness-ts' in exported) exported['harness-ts/knossos'] = exported['knossos-ts'];
  for (const [name, values] of Object.entries(exported))
    check(`all values of ${name}`, async () => {
      const found = Object.entries(await load(name)).flatMap(([key, value]) => [key, `${key} ${typeof value}`]);
      hasAll(found, Array.isArray(values) ? values : Object.entries(values).map((entry) => entry.join(' ')), 'exports');
    });
}
