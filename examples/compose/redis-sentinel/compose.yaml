x-redis: &redis
  image: ${REDIS_IMAGE:-redis:7}

services:
  redis-primary:
    <<: *redis
    command: redis-server --appendonly yes --protected-mode no --repl-diskless-sync-delay 0
    ports: ['6379:6379']
    healthcheck:
      test: [CMD, redis-cli, ping]
      interval: 1s

  redis-replica:
    <<: *redis
    command: redis-server --appendonly yes --protected-mode no --replicaof redis-primary 6379
    deploy:
      replicas: 2
    depends_on:
      redis-primary:
        condition: service_healthy

  sentinel:
    <<: *redis
    # Sentinel keeps its state in its configuration file.
    command: sh -c 'cp -n /etc/sentinel.conf /data/; exec redis-server /data/sentinel.conf --sentinel'
    volumes: ['./sentinel.conf:/etc/sentinel.conf']
    ports: ['26379']
    deploy:
      replicas: 3
    depends_on: [redis-replica]
