apiVersion: v2
name: kafka-compat-broker
description: A cluster that speaks the Apache Kafka protocol, with TLS, passwords and ACLs
version: 1.2.0
kubeVersion: ">=1.28.0-0"
