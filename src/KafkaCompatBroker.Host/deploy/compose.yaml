# Three nodes, each broker and controller. Clients on this machine: localhost:9092; in other containers: kafka-1:19092.
#
# A rolling restart, also for a new image or new variables:
#   for id in 1 2 3; do
#     docker compose exec kafka-$id /opt/kafka/kafka-broker nodes maintenance $id --bootstrap-server kafka-$id:19092 || break
#     docker compose up --wait --force-recreate kafka-$id || break
#     docker compose exec kafka-$id /opt/kafka/kafka-broker nodes resume $id --bootstrap-server kafka-$id:19092 || break
#   done
#
# To add a broker, which gets its share of replicas by itself:
#   docker compose up --wait kafka-4
#
# To remove it:
#   docker compose exec kafka-1 /opt/kafka/kafka-broker nodes decommission 4 --bootstrap-server kafka-1:19092 &&
#   docker compose rm --stop --force kafka-4
name: kafka

x-node: &node
  image: kafka-compat-broker
  pull_policy: never
  read_only: true
  restart: unless-stopped
  # Services that wait for these (depends_on: service_healthy) start at once. Needs Docker 25.
  healthcheck: { start_period: 60s, start_interval: 250ms }

x-cluster: &cluster
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LISTENERS: PLAINTEXT://:19092,HOST://:9092,CONTROLLER://:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_DEFAULT_REPLICATION_FACTOR: "3"
  KAFKA_MIN_INSYNC_REPLICAS: "2"
  # A node that is added gets its share of replicas, and one that restarts gets its leaderships back.
  KAFKA_BALANCE_MODE: auto
  # A deleted topic can be restored for a day.
  KAFKA_DELETE_TOPIC_KEEP_MS: "86400000"

services:
  kafka-1:
    <<: *node
    hostname: kafka-1
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["data-1:/var/lib/kafka/data"]
    environment:
      <<: *cluster
      KAFKA_NODE_ID: "1"
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-1:19092,HOST://localhost:9092
  kafka-2:
    <<: *node
    hostname: kafka-2
    ports: ["127.0.0.1:9192:9092"]
    volumes: ["data-2:/var/lib/kafka/data"]
    environment:
      <<: *cluster
      KAFKA_NODE_ID: "2"
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-2:19092,HOST://localhost:9192
  kafka-3:
    <<: *node
    hostname: kafka-3
    ports: ["127.0.0.1:9292:9092"]
    volumes: ["data-3:/var/lib/kafka/data"]
    environment:
      <<: *cluster
      KAFKA_NODE_ID: "3"
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-3:19092,HOST://localhost:9292
  # A broker without a controller. It starts only when it is named; copy it for more.
  kafka-4:
    <<: *node
    profiles: [more]
    hostname: kafka-4
    ports: ["127.0.0.1:9392:9092"]
    volumes: ["data-4:/var/lib/kafka/data"]
    environment:
      <<: *cluster
      KAFKA_NODE_ID: "4"
      KAFKA_PROCESS_ROLES: broker
      KAFKA_LISTENERS: PLAINTEXT://:19092,HOST://:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-4:19092,HOST://localhost:9392

volumes:
  data-1:
  data-2:
  data-3:
  data-4:
