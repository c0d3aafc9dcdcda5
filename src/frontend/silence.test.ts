import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { waitingFor } from '../core/waits.ts';
import { breakSilence, reportWaits } from './silence.ts';

let lines: string[];
let reporter: Disposable;
const pass = (seconds: number): void => void vi.advanceTimersByTime(seconds * 1000);

function wait(...args: Parameters<typeof waitingFor>): void {
  const registered = waitingFor(...args);
  onTestFinished(() => registered[Symbol.dispose]());
}

beforeEach(() => {
  vi.useFakeTimers();
  breakSilence();
  lines = [];
  reporter = reportWaits((text) => lines.push(text));
});

afterEach(() => {
  reporter[Symbol.dispose]();
  vi.useRealTimers();
});

test('short waits print nothing, even after a long silence', () => {
  pass(60);
  for (let count = 0; count < 5; count++) {
    using _ = waitingFor('the nodes to start', 'start');
    pass(9);
  }
  expect(lines).toEqual([]);
});

test('a long start names its most specific waits every 10 s', () => {
  wait('the nodes to start', 'start');
  let why: string | null = null;
  wait(() => why && `n1 to become ready: ${why}`);
  pass(11);
  why = 'connection refused';
  wait('init to finish');
  pass(10);
  expect(lines).toEqual([
    'After 10 s, still waiting for the nodes to start',
    'After 20 s, still waiting for n1 to become ready: connection refused, and for init to finish',
  ]);
});

test('an unchanged wait is repeated only once a minute', () => {
  wait('init to finish');
  pass(75);
  expect(lines).toEqual([10, 70].map((time) => `After ${time} s, still waiting for init to finish`));
});

test('a phase is named only after 30 s without other output', () => {
  wait('the final reads', 'run');
  pass(25);
  breakSilence();
  pass(29);
  expect(lines).toEqual([]);
  pass(1);
  expect(lines).toEqual(['After 54 s, still waiting for the final reads']);
});

test('a problem is named alone, within seconds and despite other output', () => {
  wait('n1 to become ready');
  pass(3);
  wait('api to stay up', 'problem');
  breakSilence();
  pass(9);
  expect(lines).toEqual(['After 4 s, still waiting for api to stay up']);
});

test('the other waits are named again once a problem is over', () => {
  wait('n1 to become ready');
  wait(() => null, 'problem');
  pass(11);
  expect(lines).toEqual(['After 10 s, still waiting for n1 to become ready']);
});

test('nodes in the same state share a phrase, and each error is printed once', () => {
  let attempt = 0;
  for (const subject of ['n1', 'n2'])
    wait(() => ({ subject, text: 'to become ready', details: [`${subject}: connection ${++attempt} was denied`] }));
  pass(75);
  expect(lines).toEqual([
    expect.stringMatching(/^After 10 s, still waiting for n1, n2 to become ready\n {2}n1: connection \d+ was denied$/),
    'After 70 s, still waiting for n1, n2 to become ready',
  ]);
});

test('a long line is cut after two lines of a terminal, and its full text is printed once', () => {
  const text = `api to stay up: ${'very '.repeat(40)}long`;
  wait(text);
  pass(75);
  const [first, second] = [10, 70].map((time) => `${`After ${time} s, still waiting for ${text}`.slice(0, 159)}…`);
  expect(lines).toEqual([`${first}\n  ${text}`, second]);
});
