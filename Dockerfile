# The published folder, with the paths, user and start script of the apache/kafka image.
FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev
WORKDIR /source
COPY . .
# For kafka-broker --version: the build context has no .git.
ARG COMMIT=
RUN SourceRevisionId="$COMMIT" dotnet publish src/KafkaCompatBroker.Host -c Release -p:Native=true -p:RunAnalyzers=false -o /opt/kafka

FROM docker.io/library/debian:13-slim
# OpenSSL for TLS and passwords, GSSAPI for Kerberos, nc and pgrep for the health checks of compose files and pods.
# Group 0 may write, too: OpenShift runs an image as any user of it. A new volume gets the mode of the directory that it is mounted
# on, so every user may write where data is kept.
RUN apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates libgssapi-krb5-2 netcat-openbsd openssl procps \
 && apt-get clean && rm -rf /var/lib/apt/lists/* \
 && useradd --uid 1000 --create-home --shell /bin/bash appuser \
 && install -d -o appuser -g root -m 775 /etc/kafka /etc/kafka/secrets /var/lib/kafka /mnt/shared/config \
      /bitnami /bitnami/kafka /opt/kafka /etc/kafka/docker /etc/confluent/docker \
 && install -d -o appuser -g root -m 1777 /var/lib/kafka/data /bitnami/kafka/data /kafka /kafka/data
# Pods for other images mount volumes on /etc/kafka, /opt/kafka and below, so all that a start needs is under /usr.
COPY --from=build --chown=1000:0 /opt/kafka /usr/lib/kafka-compat-broker
COPY src/KafkaCompatBroker.Host/docker/ /usr/libexec/kafka-compat-broker/
# The paths of Apache's and Confluent's images. No directory is a link, because a mount on it would hide its target. /opt/kafka has hard
# links, so that it is still a whole folder when it is copied out of the image.
RUN cp -al /usr/lib/kafka-compat-broker/* /opt/kafka \
 && ln -s /usr/libexec/kafka-compat-broker/* /etc/kafka/docker && ln -s /usr/libexec/kafka-compat-broker/* /etc/confluent/docker \
 && ln -s /usr/libexec/kafka-compat-broker/cub /usr/lib/kafka-compat-broker/kafka-broker /usr/lib/kafka-compat-broker/bin/kafka-* /usr/bin
# Commands for Bitnami's image, for Strimzi's, which works in Kafka's folder, and for Confluent's, whose sh is Bash. There is no
# /opt/bitnami/kafka/config, because a file in it would replace all of Bitnami's variables.
RUN mkdir -p /opt/bitnami/kafka/bin /opt/bitnami/scripts/kafka && ln -s /usr/lib/kafka-compat-broker/bin/*.sh /opt/bitnami/kafka/bin \
 && ln -s /usr/libexec/kafka-compat-broker/bitnami-entrypoint /opt/bitnami/scripts/kafka/entrypoint.sh \
 && ln -s /usr/libexec/kafka-compat-broker/run /opt/bitnami/scripts/kafka/run.sh \
 && cp -a /usr/lib/kafka-compat-broker/config /config && install -d -o appuser -g root /config/kraft \
 && sed -i 's|^log.dirs=.*|log.dirs=/tmp/kraft-combined-logs|' /config/server.properties && cp -a /config/server.properties /config/kraft \
 && ln -sf bash /bin/sh
USER 1000
# The build stage has a newer C library, so the executable might need a symbol that this image lacks.
RUN kafka-broker --version
EXPOSE 9092 9404
ENV KAFKA_HTTP_LISTENER=0.0.0.0:9404 PATH=/opt/kafka/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
VOLUME ["/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"]
HEALTHCHECK --interval=5s --timeout=5s --start-period=10s CMD ["/usr/libexec/kafka-compat-broker/is-healthy"]
CMD ["/usr/libexec/kafka-compat-broker/run"]
