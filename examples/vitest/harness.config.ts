// The defaults for the tests in this folder, and for commands such as: npx harness explore --nemesis kill
import { defineConfig } from 'harness-ts';

export default defineConfig({ defaults: { system: './mykv.ts', 'node-count': 1 } });
