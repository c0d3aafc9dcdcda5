# Adds the tools of a network sidecar, iptables and tc, from Debian packages.
ARG BASE
FROM ${BASE}
COPY root/ /
RUN ["/bin/sh", "/harness/install.sh", "iptables", "iproute2"]
RUN ["/bin/sh", "/harness/try-tools.sh"]
