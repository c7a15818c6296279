# One node. Clients on this machine: localhost:9092; in other containers: kafka:19092.
#
# After its first connection a client uses the address that the listener advertises. In a container, localhost is that container itself,
# so containers have a listener of their own.
name: kafka-single

services:
  kafka:
    image: kafka-compat-broker
    pull_policy: never
    read_only: true
    restart: unless-stopped
    healthcheck: { start_period: 60s, start_interval: 250ms }
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["data:/var/lib/kafka/data"]
    environment:
      KAFKA_LISTENERS: PLAINTEXT://:19092,HOST://:9092,CONTROLLER://localhost:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:19092,HOST://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT

volumes:
  data:
