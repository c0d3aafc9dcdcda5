import { expect, test } from 'vitest';
import { canMaskEverywhere, findInSettings, findInSource, hidePasswords } from './passwords.ts';

test.each([
  "const password = 'sunshine';",
  "const password: string | undefined = 'sunshine';",
  'const rootPw = `sunshine`;',
  "const password =\n  process.env.UNSET ?? process.env['OTHER'] ??\r\n  'sunshine';",
  "login(process.env.DB_PASSWORD || 'sunshine');",
  "login(process.env['DB_PASSWORD'] ?? 'sunshine');",
  "{ user: 'admin', 'password': \"sunshine\" }",
  "['db', '--password', 'sunshine']",
  "login(os.environ.get('DB_PWD', 'sunshine'))",
  "connect('postgres://app:sunshine@db/x')",
  "const dbPass = 'sunshine';",
  "const password2 = process.env.UNSET! ?? 'sunshine';",
  "const password = isCi ? other : 'sunshine';",
  "connect('host=db password=sunshine')",
  'const password = process.env.LOGIN;',
  'const { LDAP_PASSWORD } = process.env;',
])('the password of %j is found', (code) => {
  const variables = { LOGIN: 'sunshine', LDAP_PASSWORD: 'sunshine', OTHER_TOKEN: 'unused' };
  expect([...new Set(findInSource(code, variables))]).toEqual(['sunshine']);
});

test.each([
  "const token = await client.get('lock-key');",
  "if (typeof token === 'string') return;",
  "const SORT_KEY = 'sort', token = 'SELECT';",
  "const columns = ['password', 'email'];",
  'const password = `${prefix}-one`;',
  "fetch(url, { credentials: 'include' }); cd(process.env.PWD);",
])('%j has no password', (code) => expect(findInSource(code, { PWD: '/home/me' })).toEqual([]));

test.each([
  { files: { conf: '# The password is below.\r\nrootpw  "sunshine"\r\n' } },
  { files: { conf: 'syncrepl rid=1 credentials=sunshine retry=1' } },
  { files: { conf: '{\n  "password": "sunshine",\n  "port": 1\n}' } },
  { files: { conf: '{"user":"a","password":"sunshine"}' } },
  { files: { conf: 'requirepass sunshine # login\nauth-token simple' } },
  { files: { conf: 'password = sunshine ; admin' } },
  { files: { conf: "CREATE USER app WITH PASSWORD 'sunshine';" } },
  { files: { conf: '<login><password>sunshine</password></login>' } },
  { files: { conf: 'user default off\r\nuser app >sunshine on +@all\r\n' } },
  { command: ['redis-server', '--user', 'app', 'on', '>sunshine', '+@all'] },
  { environment: { MYSQL_PWD: 'sunshine', PWD: 'folder' } },
  { command: ['db', '--password', 'sunshine', '--ask-pass', '--verbose'] },
])('the password of the settings %j is found', (settings) => {
  const found = findInSettings({ command: [], environment: {}, files: {}, ...settings });
  expect([...new Set(found)]).toEqual(['sunshine']);
});

test('a password is found with its spaces, and decoded if it is in a URL', () => {
  const files = { conf: 'password: two words\nurl: redis://app:p%40ss@db' };
  expect(findInSettings({ command: [], environment: {}, files })).toEqual(['two words', 'p%40ss', 'p@ss']);
});

test('values that commands and code also use are not masked everywhere', () => {
  const values = [
    'abc',
    'true',
    'None',
    'password',
    'a'.repeat(20_000),
    '$PW',
    '${PW}',
    '$(cat pw)',
    'root',
    '$2a$10$abc',
  ];
  expect(values.filter(canMaskEverywhere)).toEqual(['root', '$2a$10$abc']);
});

test.each([
  ['admin', 'bind admin -padmin administrator sysadmin', 'bind [redacted] -p[redacted] administrator sysadmin'],
  ['a$b/c', String.raw`"a\$b/c" a%24b%2fc x\na$b/c`, String.raw`"[redacted]" [redacted] x\n[redacted]`],
  ['hunter2', 'xhunter2x', 'x[redacted]x'],
  ["it's me", String.raw`'it'\''s me' it's%20me`, "'[redacted]' [redacted]"],
])('the password %j is masked in %j', (password, text, hidden) => {
  expect(hidePasswords(text, [password])).toBe(hidden);
});
