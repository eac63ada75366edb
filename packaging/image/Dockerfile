# An image that behaves like apache/kafka. Build it in the unpacked archive that has its own Java runtime:
#   docker build --tag barnabas --file image/Dockerfile .

FROM maven:3-eclipse-temurin-21 AS kafka-tools
COPY image/kafka-tools.xml /tmp/pom.xml
RUN mvn --batch-mode --file /tmp/pom.xml dependency:copy-dependencies -DoutputDirectory=/libs

FROM debian:12-slim
# The health checks of many compose files call `nc -z`.
RUN apt-get update && apt-get install --yes --no-install-recommends netcat-openbsd && rm -rf /var/lib/apt/lists/*
COPY . /opt/barnabas
COPY --from=kafka-tools /libs /opt/kafka/libs
RUN /opt/barnabas/image/install
USER appuser
WORKDIR /home/appuser
EXPOSE 9092 9404
VOLUME ["/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"]
# No ENTRYPOINT: Testcontainers gives a command of its own.
CMD ["/etc/kafka/docker/run"]
