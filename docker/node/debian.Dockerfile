# Debian with Node and libfaketime. BASE is the image given with --base, or else the official Node image.
ARG BASE
FROM ${BASE}
COPY root/ /
RUN ["/bin/sh", "/harness/install.sh", "libfaketime"]
RUN ["/bin/sh", "/harness/settle-node.sh"]
