# A primary and a synchronous standby, without failover.
x-postgres: &postgres
  image: postgres:15
  restart: always
  environment: { POSTGRES_PASSWORD: secret, PGPASSWORD: secret }

services:
  primary:
    <<: *postgres
    command: [postgres, -c, 'synchronous_standby_names=*']
  standby:
    <<: *postgres
    command:
      - sh
      - -ec
      - '[ -s $$PGDATA/PG_VERSION ] || pg_basebackup --host primary --pgdata $$PGDATA --checkpoint fast --write-recovery-conf; exec postgres'
