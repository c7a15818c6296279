# The published folder at /opt/kafka, with the paths, user and start script of the apache/kafka image.
FROM mcr.microsoft.com/dotnet/sdk:10.0 AS build
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev
WORKDIR /source
COPY . .
# For kafka-broker --version: the build context has no .git.
ARG COMMIT=
RUN SourceRevisionId="$COMMIT" dotnet publish src/KafkaCompatBroker.Host -c Release -p:Native=true -p:RunAnalyzers=false -o /opt/kafka

FROM docker.io/library/debian:13-slim
# OpenSSL for TLS and passwords, GSSAPI for Kerberos, nc for the health checks that compose files have.
# Group 0 may write, too: OpenShift runs an image as any user of it.
RUN apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates libgssapi-krb5-2 netcat-openbsd openssl \
 && apt-get clean && rm -rf /var/lib/apt/lists/* \
 && useradd --uid 1000 --create-home --shell /bin/bash appuser \
 && install -d -o appuser -g root -m 775 /etc/kafka /etc/kafka/secrets /var/lib/kafka /var/lib/kafka/data /mnt/shared/config \
      /bitnami /bitnami/kafka
COPY --from=build --chown=1000:0 /opt/kafka /opt/kafka
COPY src/KafkaCompatBroker.Host/docker/ /etc/kafka/docker/
# What is written for Confluent's images looks for the start script and the tools under these names.
RUN mkdir /etc/confluent && ln -s /etc/kafka/docker /etc/confluent/docker && ln -s /etc/kafka/docker/cub /usr/bin/cub \
 && for tool in /opt/kafka/bin/kafka-*.sh; do ln -s "$tool" "/usr/bin/$(basename "$tool" .sh)"; done
USER 1000
EXPOSE 9092 9404
ENV KAFKA_HTTP_LISTENER=0.0.0.0:9404 PATH=/opt/kafka/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
VOLUME ["/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"]
HEALTHCHECK --interval=5s --timeout=5s --start-period=10s CMD ["/etc/kafka/docker/is-ready"]
CMD ["/etc/kafka/docker/run"]
