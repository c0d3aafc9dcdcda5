// NeDB, which does not sync its appends. Install it first:
//   npm install --no-save --prefix examples/sweep/embedded @seald-io/nedb
import { defineEngine, npmServer } from './engine.mjs';

export default defineEngine({ name: 'nedb', title: 'NeDB', survives: 'kill', program: npmServer('nedb') });
