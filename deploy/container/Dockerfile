# Build in the unpacked archive:  docker build -f deploy/container/Dockerfile -t lockstep .
FROM eclipse-temurin:25-jre

# evict-pod needs curl.
RUN apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/*
RUN useradd --uid 10001 --user-group --no-create-home --home-dir /var/lib/lockstep lockstep \
    && install -d -o lockstep -g lockstep -m 0700 /var/lib/lockstep

COPY LICENSE NOTICE /opt/lockstep/
COPY licenses /opt/lockstep/licenses
COPY lib /opt/lockstep/lib
COPY bin deploy/container/*-replica deploy/container/evict-pod deploy/container/schedule-backups /opt/lockstep/bin/

ENV PATH="/opt/lockstep/bin:${PATH}"
USER 10001:10001
WORKDIR /var/lib/lockstep
# Peers, clients, admin endpoint.
EXPOSE 7000 7001 7002
ENTRYPOINT ["lockstep"]
CMD ["--help"]
