// `harness list` still has the systems, bugs, options, workloads, nemeses and reports of frozen/names.json.
import { answer, cached, check, harness, hasAll } from '../lib.mjs';

const runOnce = cached(harness);

const listWords = ({ bugs = [], options = [], variants = [], operations = [], decides = [] }) => [
  ...[...bugs, ...options, ...variants].map(({ name }) => name),
  ...options.flatMap(({ name, choices = [] }) => choices.map((choice) => `${name}=${choice}`)),
  ...operations,
  ...decides,
];

export function addChecks({ frozen, keepsFields }) {
  const names = frozen('names');
  const lists = names?.list ?? names;
  // 4764323 has frozen its names as flags, and checks them in its part `commands`.
  if (lists?.systems === undefined) return;
  check('the names that harness list shows', () => {
    const list = answer(0, runOnce('list --json'));
    if ('list' in frozen('fields')) keepsFields('list', list);
    for (const [kind, wanted] of Object.entries(lists)) {
      hasAll(
        list[kind].map(({ name }) => name),
        Array.isArray(wanted) ? wanted : Object.keys(wanted),
        kind,
      );
      for (const one of list[kind]) hasAll(listWords(one), wanted[one.name] ?? [], `names of ${one.name}`);
    }
  });
}
