// Tkrzw. Install Debian's libtkrzw-dev, and build the server into a folder on the PATH:
//   c++ -std=c++17 -o DIR/tkrzw-server examples/sweep/embedded/tkrzw.cc -ltkrzw
import { defineEngine } from './engine.mjs';

export default defineEngine({ name: 'tkrzw', title: 'Tkrzw', program: ['tkrzw-server'] });
