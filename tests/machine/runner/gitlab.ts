/** Reads the template for GitLab. The schema is strict, so that a key which the tests do not implement is an error. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { parse } from 'yaml';
import { checkout } from './workflow.ts';

const strings = v.array(v.string());
const jobKeys = { extends: v.literal('.harness'), rules: v.unknown(), timeout: v.string(), script: strings };

const schema = v.strictObject({
  '.harness': v.strictObject({
    // The machine is Debian 13, and has this Node.
    image: v.literal('node:26-trixie'),
    services: v.strictTuple([v.pipe(v.string(), v.regex(/^docker:.*-dind$/))]),
    variables: v.record(v.string(), v.string()),
    before_script: strings,
    artifacts: v.object({ paths: strings, reports: v.strictObject({ junit: v.string() }) }),
  }),
  'harness-replay': v.strictObject(jobKeys),
  'harness-nightly': v.strictObject({ ...jobKeys, cache: v.object({ paths: strings }) }),
});

export const readGitlabTemplate = (): v.InferOutput<typeof schema> =>
  v.parse(schema, parse(readFileSync(join(checkout, 'examples/ci/gitlab.yml'), 'utf8')));
