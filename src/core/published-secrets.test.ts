import { afterAll, beforeEach, expect, it, vi } from 'vitest';

let secrets: typeof import('./published-secrets.ts');

// The masked values are global, so each test gets its own copy of the module.
beforeEach(async () => {
  vi.resetModules();
  secrets = await import('./published-secrets.ts');
});
afterAll(() => void vi.resetModules());

function mask(text: string, variables: object, settings: object = {}): string {
  secrets.addMaskedValues(secrets.maskVariables(Object.entries(variables)));
  secrets.addMaskedValues(secrets.maskSettings(Object.entries(settings)));
  return secrets.maskValues(text);
}

it('replaces a long value of any variable by its name, also in other encodings', () => {
  const text = `login=made-up 0123456 ${encodeURIComponent('made-up 0123456')} short`;
  expect(mask(text, { LOGIN: 'made-up 0123456', MODE: 'short' })).toBe('login=${LOGIN} ${LOGIN} short');
});

it('replaces a URL, and its password where that appears alone', () => {
  const url = 'postgres://app:made%2Fup-0123456@db/shop';
  expect(mask(`${url} failed for made/up-0123456`, { DATABASE_URL: url })).toBe(
    '${DATABASE_URL} failed for ${DATABASE_URL}',
  );
});

it('replaces a key line by line, and a very long value in parts', () => {
  const long = Array.from({ length: 9000 }, (_, index) => index).join('x');
  const text = mask(`> MIIEvQIBADANBgkq\n> hkiG9w0BAQEFAASC ${long}`, {
    PEM: 'MIIEvQIBADANBgkq\nhkiG9w0BAQEFAASC',
    LONG: long,
  });
  expect(text).toMatch(/^> \$\{PEM\}\n> \$\{PEM\} (?:\$\{LONG\})+$/);
});

it('leaves ordinary variables alone', () => {
  const variables = {
    PATH: '/usr/local/bin:/usr/bin',
    LD_LIBRARY_PATH: '/opt/db/lib:/opt/lib',
    TERM: 'xterm-256color',
  };
  expect(mask(Object.values(variables).join(), variables)).toBe(Object.values(variables).join());
});

it('masks the settings that are named like secrets, and no ordinary word', () => {
  const settings = {
    MYSQL_PWD: 'sunshine',
    STRIPE_KEY: 'sk_test_1',
    URL: 'redis://:moonlight@db',
    SORT_KEY: 'name',
    '--rootpw': 'admin',
  };
  expect(mask('sunshine sk_test_1 moonlight name admin administrator', {}, settings)).toBe(
    '[redacted] [redacted] [redacted] name [redacted] administrator',
  );
});
