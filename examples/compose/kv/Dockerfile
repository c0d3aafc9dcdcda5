ARG NODE_IMAGE=node:26-slim
FROM ${NODE_IMAGE}
RUN mkdir -p /var/lib/kv && chown node /var/lib/kv
WORKDIR /app
COPY server.mjs .
USER node
VOLUME /var/lib/kv
EXPOSE 8080
CMD ["node", "server.mjs"]
