# The network sidecar image: the sidecar program on top of Node, iptables, ip and tc.
ARG BASE
FROM ${BASE}
COPY packages/ /harness/node_modules/
COPY program/ /harness/
ENTRYPOINT ["/usr/local/bin/node", "/harness/dist/src/environments/docker/sidecar/sidecar-program.js"]
