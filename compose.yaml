# Three nodes for trying and for development, without authentication: docker compose up
# Clients on this machine connect to 127.0.0.1:9092, and other containers to node1:9092. The console is at http://127.0.0.1:9404/.
# SCHEMA_REGISTRY_PORT=8081 docker compose up also serves the schema registry, at that port of 127.0.0.1 and at node1:8081.
name: barnabas

x-node: &node
  image: barnabas:compose
  pull_policy: never
  read_only: true
  tmpfs: ["/tmp:exec,mode=1777"]
  stop_grace_period: 1m

x-settings: &settings
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@node1:9093,2@node2:9093,3@node3:9093
  KAFKA_LISTENERS: INTERNAL://:9092,CONTROLLER://:9093,HOST://:19092
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,HOST:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_CONSOLE_LISTENER_NAME: INTERNAL
  KAFKA_CONSOLE_ANONYMOUS_ACCESS: changes
  KAFKA_SCHEMA_REGISTRY_LISTENER: ${SCHEMA_REGISTRY_PORT:+http://:8081}

services:
  node1:
    <<: *node
    build: .
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://node1:9092,HOST://127.0.0.1:9092
    ports: ["127.0.0.1:9092:19092", "127.0.0.1:9404:9404", "127.0.0.1:${SCHEMA_REGISTRY_PORT:-0}:8081"]
    volumes: ["node1:/var/lib/kafka/data"]
  node2:
    <<: *node
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://node2:9092,HOST://127.0.0.1:9093
    ports: ["127.0.0.1:9093:19092", "127.0.0.1:9405:9404"]
    volumes: ["node2:/var/lib/kafka/data"]
  node3:
    <<: *node
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://node3:9092,HOST://127.0.0.1:9094
    ports: ["127.0.0.1:9094:19092", "127.0.0.1:9406:9404"]
    volumes: ["node3:/var/lib/kafka/data"]

volumes:
  node1:
  node2:
  node3:
