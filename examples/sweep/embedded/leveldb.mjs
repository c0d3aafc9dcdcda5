// LevelDB. Install conda-forge's leveldb, and build the server into a folder on the PATH:
//   c++ -std=c++17 -o DIR/leveldb-server examples/sweep/embedded/leveldb.cc -lleveldb \
//     -I$CONDA_PREFIX/include -L$CONDA_PREFIX/lib -Wl,-rpath,$CONDA_PREFIX/lib
import { defineEngine } from './engine.mjs';

export default defineEngine({ name: 'leveldb', title: 'LevelDB', program: ['leveldb-server'] });
