#!/bin/bash
# For harnesses that start Apache Kafka by the name of its main class: what those classes do, this folder's commands do.
#   kafka-run-class.sh [-daemon] [-name NAME] [-loggc] kafka.Kafka server.properties [--override property=value]...
#   kafka-run-class.sh kafka.tools.StorageTool format|info|random-uuid ...
#   kafka-run-class.sh org.apache.kafka.tools.TopicCommand --list ...       and so on for every tool of this folder
script=$(readlink -f "${BASH_SOURCE[0]}")
bin=${script%/*}

daemon=()
while [ $# -gt 0 ]; do
  case $1 in
    -daemon) daemon=(-daemon); shift ;;
    -name) shift 2 ;;
    -loggc) shift ;;
    *) break ;;
  esac
done

class=$1
[ $# -eq 0 ] || shift
case $class in
  kafka.Kafka) exec "$bin/kafka-server-start.sh" "${daemon[@]}" "$@" ;;
  *.StorageTool) exec "$bin/kafka-storage.sh" "$@" ;;
esac
case ${class##*.} in
  TopicCommand) tool=topics ;;
  ConsoleProducer) tool=console-producer ;;
  ConsoleConsumer) tool=console-consumer ;;
  GetOffsetShell) tool=get-offsets ;;
  GroupsCommand) tool=groups ;;
  ConsumerGroupCommand) tool=consumer-groups ;;
  ConfigCommand) tool=configs ;;
  AclCommand) tool=acls ;;
  BrokerApiVersionsCommand) tool=broker-api-versions ;;
  ClusterTool) tool=cluster ;;
  FeatureCommand) tool=features ;;
  MetadataQuorumCommand) tool=metadata-quorum ;;
  LogDirsCommand) tool=log-dirs ;;
  LeaderElectionCommand) tool=leader-election ;;
  ReassignPartitionsCommand) tool=reassign-partitions ;;
  DeleteRecordsCommand) tool=delete-records ;;
  TransactionsCommand) tool=transactions ;;
  DumpLogSegments) tool=dump-log ;;
  ClientMetricsCommand) tool=client-metrics ;;
  ProducerPerformance) tool=producer-perf-test ;;
  ConsumerPerformance) tool=consumer-perf-test ;;
  VerifiableProducer) tool=verifiable-producer ;;
  EndToEndLatency) tool=e2e-latency ;;
  JmxTool) tool=jmx ;;
  ShareGroupCommand) tool=share-groups ;;
  StreamsGroupCommand) tool=streams-groups ;;
  StreamsResetter) tool=streams-application-reset ;;
  DelegationTokenCommand) tool=delegation-tokens ;;
  ConsoleShareConsumer) tool=console-share-consumer ;;
  VerifiableConsumer) tool=verifiable-consumer ;;
  VerifiableShareConsumer) tool=verifiable-share-consumer ;;
  ShareConsumerPerformance) tool=share-consumer-perf-test ;;
  ReplicaVerificationTool) tool=replica-verification ;;
  MetadataShell) tool=metadata-shell ;;
  *)
    echo "$class is Java code and is not part of this folder: use the kafka-run-class.sh of the Apache Kafka download, https://kafka.apache.org/downloads." >&2
    exit 1 ;;
esac
exec "$bin/kafka-$tool.sh" "$@"
