// goleveldb. Install Debian's golang-github-syndtr-goleveldb-dev, and build the server into a folder on the PATH:
//   GO111MODULE=off GOPATH=/usr/share/gocode go build -o DIR/goleveldb-server examples/sweep/embedded/goleveldb.go
import { defineEngine } from './engine.mjs';

export default defineEngine({ name: 'goleveldb', program: ['goleveldb-server'] });
