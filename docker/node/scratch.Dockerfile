# Only Node, the shell and libfaketime, copied with their shared libraries from the host that runs harness.
FROM scratch
COPY root/ /
# If a library is missing, fail during the build rather than in the first run.
RUN ["/usr/local/bin/node", "--version"]
