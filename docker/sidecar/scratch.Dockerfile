# Adds the tools of a network sidecar, iptables and tc, copied with their libraries from the host that runs harness.
ARG BASE
FROM ${BASE}
COPY root/ /
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
RUN ["/bin/sh", "/harness/try-tools.sh"]
