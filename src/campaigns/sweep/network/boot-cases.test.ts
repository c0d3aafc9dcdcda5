import { describe, expect, it } from 'vitest';
import { UsageError } from '../../../core/errors.ts';
import { nodeId } from '../../../core/ids.ts';
import type { SeenSite } from '../../../core/observed/messages.ts';
import { planTest } from '../../run-test.ts';
import { type ServiceOptions, commit, fakeSetup, nameCase, select, site } from '../testing/fake-service.ts';
import { type Moment, type Occurrence, type BootCase, isBootCase, planBootCases } from './boot-cases.ts';

const n1 = nodeId('n1');

/** The node n1 runs the service `api`. */
const seen = (at: SeenSite, moment: Moment = 'steady', to = at.to === 'api' ? n1 : at.to): Occurrence => ({
  site: at,
  moment,
  message: { at: 0, sites: [at], from: at.from, to, link: [n1, n1] },
});

const request = (id: string, more: Partial<SeenSite> = {}) =>
  site(id, { from: 'api', to: 'db', reply: undefined, ...more });

/** The listing has taken 100 s for 20 cycles. */
function plan(occurrences: readonly Occurrence[], service?: ServiceOptions): readonly BootCase[] {
  return planBootCases({ test: planTest(fakeSetup(service), 1), occurrences, seconds: 100, cycles: 20 });
}

describe('the faults of a site', () => {
  it.each([
    ['a durable reply to a node', [seen(commit)], ['reset', 'kill', 'hold']],
    ['a durable request to a node', [seen(site('post', { reply: undefined }))], ['reset', 'hold']],
    ['a durable reply to another service', [seen(site('post', { to: 'proxy' }))], ['reset', 'hold']],
    ['a durable reply to the client of the test', [seen(site('post', { to: 'clients' }))], ['reset']],
    ['a read', [seen(select)], ['reset']],
    ['an HTTP/1 reply to a service', [seen({ ...commit, isHttpReply: true })], ['reset', 'kill', 'hold', 'gateway']],
    ['an HTTP/1 reply to the client', [seen(site('post', { to: 'clients', isHttpReply: true }))], ['reset']],
    [
      'a reply that is only sometimes durable',
      [seen({ ...commit, role: 'read' }), seen(commit)],
      ['reset', 'kill', 'hold'],
    ],
    [
      'a reply that only sometimes goes to a node',
      [seen(commit, 'steady', 'job'), seen(commit)],
      ['reset', 'kill', 'hold'],
    ],
    [
      'a reply that goes to a node only as a read',
      [seen(commit, 'steady', 'job'), seen({ ...commit, role: 'read' })],
      ['reset', 'hold'],
    ],
  ])('depend on its kind: %s', (_, occurrences, effects) => {
    expect(plan(occurrences).map(({ problem }) => problem.effect)).toEqual([...effects, 'reset']);
  });

  it('include no kill if the data need not survive one', () => {
    const cases = plan([seen(commit)], { system: { survives: () => 'nothing' } });
    expect(cases.map(nameCase)).toEqual(['reset commit', 'hold commit', 'reset all']);
  });
});

describe('a case waits for its message', () => {
  it.each<[string, readonly Occurrence[], readonly Moment[]]>([
    ['at a first use if the message occurs at no other moment', [seen(commit, 'first')], ['first']],
    [
      'at each later moment, and then not at a first use',
      [seen(select, 'first'), seen(select), seen(select), seen(select, 'idle')],
      ['steady', 'idle'],
    ],
    [
      'only at the moments at which the message is durable',
      [seen(commit, 'first'), seen({ ...commit, role: 'read' })],
      ['first'],
    ],
  ])('%s', (_, occurrences, moments) => {
    expect(plan(occurrences)[0]?.moments).toEqual(moments);
  });
});

it('plans a case for each fault at a site, and ends with a reset of all connections', () => {
  const cases = plan([seen(select), seen(select)]);
  expect(cases).toMatchInlineSnapshot(`
    [
      {
        "isDurable": false,
        "moments": [
          "steady",
        ],
        "problem": {
          "effect": "reset",
          "site": {
            "from": "db",
            "id": "select",
            "reply": "plain",
            "request": "select",
            "to": "api",
          },
          "type": "message",
        },
        "seconds": 4.5,
        "siteId": "select",
        "stage": 1,
      },
      {
        "isDurable": false,
        "moments": [],
        "problem": {
          "effect": "reset",
          "site": {
            "from": "",
            "id": "all",
            "request": "all connections",
            "to": "",
          },
          "type": "message",
        },
        "seconds": 4,
        "siteId": "all",
        "stage": 1,
      },
    ]
  `);
  expect([...cases, { stage: 2 }].map(isBootCase)).toEqual([true, true, false]);
});

it('starts with two cases without a fault for each idempotent function', () => {
  const cases = plan([seen(select)], { system: { idempotent: ['write', 'unused'] } });
  expect(cases.slice(2).map(nameCase)).toEqual(['reset select', 'reset all']);
  expect(cases.slice(0, 2)).toMatchInlineSnapshot(`
    [
      {
        "isDurable": false,
        "moments": [],
        "problem": {
          "effect": "none",
          "site": {
            "from": "",
            "id": "65aeb2",
            "request": "a call of \`write\` was repeated after its reply, with the same id",
            "to": "",
          },
          "type": "message",
        },
        "repeats": {
          "f": "write",
          "when": "after its reply",
        },
        "seconds": 4,
        "siteId": "65aeb2",
        "stage": 1,
      },
      {
        "isDurable": false,
        "moments": [],
        "problem": {
          "effect": "none",
          "site": {
            "from": "",
            "id": "13d743",
            "request": "a call of \`write\` was repeated at the same time, with the same id",
            "to": "",
          },
          "type": "message",
        },
        "repeats": {
          "f": "write",
          "when": "at the same time",
        },
        "seconds": 4,
        "siteId": "13d743",
        "stage": 1,
      },
    ]
  `);
});

it('orders the cases by how likely they are to show a bug, with lost replies to durable writes first', () => {
  const occurrences = [
    seen(site('ping', { role: 'handshake' }), 'idle'),
    seen(site('create'), 'first'),
    seen(request('query', { role: 'read' })),
    seen(select),
    seen(site('no-rows', { reply: 'empty' })),
    seen(request('insert')),
    seen(commit),
  ];
  expect(plan(occurrences).map(nameCase)).toMatchInlineSnapshot(`
    [
      "reset commit",
      "kill commit",
      "reset insert",
      "reset no-rows",
      "hold insert",
      "hold commit",
      "kill no-rows",
      "hold no-rows",
      "reset select",
      "reset query",
      "reset create",
      "kill create",
      "hold create",
      "reset ping",
      "reset all",
    ]
  `);
});

it('estimates two cycles for a case, and a part of a boot that depends on its fault and its moment', () => {
  const cases = plan([seen(commit), seen({ ...select, id: 'load' }, 'first')]);
  expect(cases.map((one) => [nameCase(one), one.seconds, one.isDurable])).toEqual([
    ['reset commit', 4.5, true],
    ['kill commit', 19, true],
    ['hold commit', 14, true],
    ['reset load', 34, false],
    ['reset all', 4, false],
  ]);
});

it('refuses to sweep a service that has sent no message', () => {
  expect(() => plan([])).toThrow(UsageError);
});
