import { expect, it } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import type { Circumstance, ExitKind } from '../../core/observed/exits.ts';
import type { MarkEvent } from '../history/marks.ts';
import { faultLog } from './fault-log.ts';

const node = nodeId('n1');
const faults = {
  eio: { kind: 'disk', nodes: [node], trouble: { type: 'call', effect: 'eio' } },
  kill: { kind: 'disk', nodes: [node], trouble: { type: 'call', effect: 'kill' } },
  start: { kind: 'disk', nodes: [node], trouble: { type: 'call', effect: 'eio', atStart: true } },
  reset: { kind: 'packets', links: [] },
};

type Exit = readonly [ExitKind, Circumstance, at?: number];

/** The fault is injected at time 10. By default, the exits follow it. */
function listReactions(name: keyof typeof faults, exits: readonly Exit[]): readonly string[] {
  const marks = [
    { at: 10, mark: { mark: 'begin', id: 1, fault: faults[name] } },
    { at: 11, mark: { mark: 'begun', id: 1, held: true, effects: [{ kind: 'affected-call', node }] } },
    ...exits.map(([kind, circumstance, at = 20]) => {
      const exit = { kind, status: 1, circumstances: [circumstance] };
      const observation = { kind: 'exit', node, at, text: 'n1 exited.', exit, ...(name === 'reset' && { fault: 1 }) };
      return { at, mark: { mark: 'observation', observation } };
    }),
  ];
  return faultLog(marks.map((one, index) => ({ ...one, index })) as MarkEvent[]).flatMap(({ effects }) =>
    effects.slice(1).map(({ kind }) => kind),
  );
}

it.each<[keyof typeof faults, Exit[], string[]]>([
  ['eio', [['memory-error', 'disk-error']], ['crashed']],
  ['eio', [['assertion', 'disk-error']], ['crashed']],
  ['eio', [['error', 'disk-error']], ['exited']],
  ['eio', [['clean', 'disk-error']], ['exited']],
  [
    'eio',
    [
      ['error', 'disk-error'],
      ['assertion', 'restart'],
      ['error', 'restart'],
    ],
    ['exited', 'crashed'],
  ],
  ['kill', [['assertion', 'restart']], ['crashed']],
  ['kill', [['error', 'restart']], ['exited']],
  ['kill', [['assertion', 'restart', 5]], []],
  ['start', [['assertion', 'disk-error', 5]], ['crashed']],
  ['reset', [['error', 'message-fault']], ['crashed']],
  ['reset', [['clean', 'message-fault']], ['exited']],
])('after the fault %s, the exits %j are the reactions %j', (name, exits, reactions) => {
  expect(listReactions(name, exits)).toEqual(reactions);
});
