# An image that behaves like apache/kafka; see docs/getting-started/container.md.
#   docker build --tag barnabas .                           in a clone
#   docker build --tag barnabas --file image/Dockerfile .   in the unpacked archive that has its own Java runtime

# packaging/release gives /release and /libs as a build context of this name, so that this stage does not run.
FROM maven:3.10-eclipse-temurin-25 AS build
ARG REVISION=unknown
WORKDIR /source
COPY . .
# Maven keeps its local repository below user.home.
ENV MAVEN_OPTS=-Duser.home=/cache
RUN --mount=type=cache,target=/cache \
    if [ -f pom.xml ]; then \
      mvn --batch-mode --no-transfer-progress -pl apps/cli -am package -Dmaven.test.skip=true && \
      packaging/make image --unpacked && \
      mv packaging/target/barnabas-image /release && \
      echo "$REVISION" >/release/commit; \
    else \
      cp -R . /release; \
    fi && \
    mvn --batch-mode --no-transfer-progress --file /release/image/kafka-tools.xml \
      org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies -DoutputDirectory=/libs

FROM debian:12-slim
# The health checks of many compose files call `nc -z`.
RUN apt-get update && apt-get install --yes --no-install-recommends netcat-openbsd && rm -rf /var/lib/apt/lists/*
COPY --from=build /libs /opt/kafka/libs
COPY --from=build /release /opt/barnabas
RUN /opt/barnabas/image/install

ARG REVISION=unknown
LABEL org.opencontainers.image.title="Barnabas" \
      org.opencontainers.image.description="A replicated message log that speaks the Apache Kafka protocol" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="0.5.0-SNAPSHOT" \
      org.opencontainers.image.revision="$REVISION"
# appuser. Kubernetes can tell that the user is not root only from a number.
USER 1000
WORKDIR /home/appuser
EXPOSE 9092 9404
VOLUME ["/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"]
HEALTHCHECK --interval=5s --timeout=5s --start-period=5m --retries=6 CMD ["/etc/kafka/docker/health"]
# No ENTRYPOINT: Testcontainers gives a command of its own.
CMD ["/etc/kafka/docker/run"]
