// Turso with `synchronous = full`. Install it first:
//   npm install --no-save --prefix examples/sweep/embedded @tursodatabase/database
import { defineEngine, npmServer } from './engine.mjs';

export default defineEngine({ name: 'turso', title: 'Turso', program: npmServer('turso') });
