# Four replicas of the key-value store on one host, for trying Lockstep out. They share one volume
# that holds all keys, so they do not fail independently. See docs/operate/deployment.md.
name: lockstep

x-lockstep: &lockstep
  image: lockstep
  pull_policy: never
  volumes:
    - data:/var/lib/lockstep

x-replica: &replica
  <<: *lockstep
  depends_on:
    init:
      condition: service_completed_successfully
  environment:
    LOCKSTEP_JAVA_OPTS: -Xmx512m
  restart: unless-stopped
  stop_grace_period: 30s
  healthcheck:
    # Needs only bash, which the lockstep script needs too.
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/127.0.0.1/7002
        && printf 'GET /ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
        && read -r _ status _ <&3 && [ "$$status" = 200 ]
    interval: 5s
    timeout: 3s
    start_period: 2m

services:
  init:
    <<: *lockstep
    entrypoint:
      - bash
      - -c
      - >-
        test -f cluster/cluster.yaml
        || lockstep init cluster --heap 512MiB --host-list replica-0,replica-1,replica-2,replica-3
  replica-0:
    <<: *replica
    command: [replica, cluster/replica-0, --service, kv]
  replica-1:
    <<: *replica
    command: [replica, cluster/replica-1, --service, kv]
  replica-2:
    <<: *replica
    command: [replica, cluster/replica-2, --service, kv]
  replica-3:
    <<: *replica
    command: [replica, cluster/replica-3, --service, kv]
  # docker compose run --rm client kv put cluster greeting hello
  client:
    <<: *lockstep
    profiles: [client]

volumes:
  data:
