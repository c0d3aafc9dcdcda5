/**
 * Stand-ins for the actions that the workflows use. Each is a shell script that runs as a step, and gets its inputs in
 * variables such as `INPUT_NODE_VERSION`.
 */
import type { Step, Strings } from './workflow.ts';

interface Action {
  /** The inputs that the stand-in implements, or that make no difference here. */
  readonly inputs: readonly string[];
  readonly script: string;
}

/** The repository that the stand-in for `actions/checkout` clones, in the machine. */
export const origin = '/var/origin';
/** The folder in the machine that lists the files of each uploaded artifact. */
export const artifacts = '/home/runner/artifacts';

const actions: { readonly [name: string]: Action } = {
  'actions/checkout': {
    inputs: ['fetch-depth'],
    script: `
      [ "$INPUT_FETCH_DEPTH" = 0 ] || depth=--depth=\${INPUT_FETCH_DEPTH:-1}
      git clone --quiet --no-tags $depth file://${origin} .`,
  },
  'actions/setup-node': {
    inputs: ['node-version'],
    script: 'ls -d "$RUNNER_TOOL_CACHE/node/$INPUT_NODE_VERSION/bin" >>"$GITHUB_PATH"',
  },
  // The cache is a file in the machine, so a job on a new machine finds none.
  'actions/cache/restore': {
    inputs: ['path', 'key', 'restore-keys'],
    script: '[ ! -e ~/cache.tar ] || tar --extract --file ~/cache.tar',
  },
  'actions/cache/save': { inputs: ['path', 'key'], script: 'tar --create --file ~/cache.tar "$INPUT_PATH"' },
  // Like the real action, this one follows symbolic links, omits hidden files, and rejects names that Windows forbids.
  // It is stricter in one respect: an empty artifact is always an error.
  'actions/upload-artifact': {
    inputs: ['name', 'path', 'if-no-files-found', 'retention-days'],
    script: `
      set -o pipefail
      included=() excluded=()
      while read -r pattern; do
        if [[ $pattern = !* ]]; then excluded+=(-o -path "\${pattern:1}"); else included+=($pattern); fi
      done <<<"$INPUT_PATH"
      mkdir -p ${artifacts}
      list=${artifacts}/$INPUT_NAME
      find -L "\${included[@]}" '(' -name '.*' "\${excluded[@]}" ')' -prune -o ! -type d -print >"$list"
      [ -s "$list" ]
      if grep '[":<>|*?]' "$list"; then exit 1; fi
      xargs --delimiter='\\n' cat <"$list" | wc --bytes`,
  },
};

/** Returns the script of a step, and the inputs of its action. Throws if the stand-ins do not cover the step. */
export function resolveStep(step: Step): { readonly script: string; readonly inputs: Strings } {
  if ('run' in step) return { script: step.run, inputs: {} };
  const action = actions[step.uses.replace(/@.*/, '')];
  if (action === undefined) throw new Error(`${step.uses} has no stand-in. Add one to actions.ts.`);
  const inputs = Object.entries(step.with).map(([name, value]) => {
    if (!action.inputs.includes(name)) throw new Error(`The stand-in for ${step.uses} lacks the input ${name}.`);
    return [`INPUT_${name.toUpperCase().replaceAll('-', '_')}`, value];
  });
  return { script: action.script, inputs: Object.fromEntries(inputs) };
}
