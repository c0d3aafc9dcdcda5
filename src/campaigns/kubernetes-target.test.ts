import { expect, test } from 'vitest';
import { readTarget } from './kubernetes-target.ts';

test.each([
  [{ env: 'kubernetes', namespace: 'db' }, 'needs --context NAME and --namespace NAME'],
  [{ env: 'kubernetes', context: '', namespace: 'db' }, 'needs --context NAME and --namespace NAME'],
  [{ env: 'kubernetes', context: 'dev', namespace: '../kube-system' }, 'lowercase letters'],
  [{ namespace: 'db' }, 'need --env kubernetes'],
])('%j is refused', (options, message) => {
  expect(() => readTarget(options)).toThrow(message);
});
