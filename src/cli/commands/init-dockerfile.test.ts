import { expect, test } from 'vitest';
import { readLastStage } from './init-dockerfile.ts';

const plain = 'FROM base\nEXPOSE 80 \\\n  81/tcp\nVOLUME ["/a", \\\n  "/b"]\n';

test.for(
  Object.entries({
    'continuation lines': plain,
    CRLF: plain.replaceAll('\n', '\r\n'),
    'a byte order mark': `\uFEFF${plain}`,
    'lower case': plain.toLowerCase(),
    'tabs and trailing spaces': plain.replaceAll(' ', '\t').replaceAll('\n', ' \n'),
    'comments inside an instruction': plain.replaceAll('\\\n', '\\\n  # 99\n\n'),
    'another escape character': `\uFEFF# escape=\`\n${plain.replaceAll('\\', '`')}`,
    'a here-document': `${plain}RUN cat <<END\nFROM other\nEXPOSE 99\nEND\n`,
    'UDP, ONBUILD and duplicates': `${plain}EXPOSE 53/udp 80\nONBUILD EXPOSE 99\nVOLUME "/a"`,
    'an unrelated stage': `FROM golang AS build\nEXPOSE 99\nVOLUME /cache\n${plain}`,
    'a parent stage':
      'FROM x as Base\nEXPOSE 80\nFROM base AS debug\nEXPOSE 99\nFROM --platform=x base\nEXPOSE 81\nVOLUME /a /b',
    variables:
      'ARG P=80\nFROM x\nARG P\nENV PORT=$P A="/a"\nENV B /b\nARG B=/c\nEXPOSE $PORT ${Q:-81}\nVOLUME ["${A}", "$B"]',
  }),
)('reads a Dockerfile with %s', ([, text]) => {
  expect(readLastStage(text)).toEqual({ ports: [80, 81], volumes: ['/a', '/b'], unresolved: [] });
});

test('reports the arguments that it cannot resolve', () => {
  expect(readLastStage('ARG PORT=80\nFROM x\nEXPOSE $PORT 70000\nVOLUME /home/$USER')).toEqual({
    ports: [],
    volumes: [],
    unresolved: ['EXPOSE $PORT', 'EXPOSE 70000', 'VOLUME /home/$USER'],
  });
});

test('finds no stage without FROM', () => {
  expect(readLastStage('EXPOSE 80')).toBeNull();
});
