"""Plays an operator's bad days on real nodes, and compares the outcome with Apache Kafka's. The command is `run`."""
