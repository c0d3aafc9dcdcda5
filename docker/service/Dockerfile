# An existing service, installed from the Debian packages listed in /harness/packages.
ARG BASE
FROM ${BASE}
COPY root/ /
RUN ["/bin/sh", "-c", "xargs /bin/sh /harness/install.sh < /harness/packages"]
