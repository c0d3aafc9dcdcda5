# The node image: the node program on top of Node. This layer is kept thin because it changes with the program.
ARG BASE
FROM ${BASE}
COPY packages/ /harness/node_modules/
COPY program/ /harness/
ENTRYPOINT ["/usr/local/bin/node", "/harness/dist/src/cli/node-bundle.js"]
