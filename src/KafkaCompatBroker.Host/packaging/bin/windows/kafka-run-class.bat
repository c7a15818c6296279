@echo off
rem For harnesses that start Apache Kafka or one of its tools by the name of the main class.
setlocal
set "command="
if "%~1"=="kafka.Kafka" set "command=start"
if "%~x1"==".StorageTool" set "command=storage"
if "%~x1"==".TopicCommand" set "command=topics"
if "%~x1"==".ConsoleProducer" set "command=console-producer"
if "%~x1"==".ConsoleConsumer" set "command=console-consumer"
if "%~x1"==".GetOffsetShell" set "command=get-offsets"
if "%~x1"==".GroupsCommand" set "command=groups"
if "%~x1"==".ConsumerGroupCommand" set "command=consumer-groups"
if "%~x1"==".ConfigCommand" set "command=configs"
if "%~x1"==".AclCommand" set "command=acls"
if "%~x1"==".BrokerApiVersionsCommand" set "command=broker-api-versions"
if "%~x1"==".ClusterTool" set "command=cluster"
if "%~x1"==".FeatureCommand" set "command=features"
if "%~x1"==".MetadataQuorumCommand" set "command=metadata-quorum"
if "%~x1"==".LogDirsCommand" set "command=log-dirs"
if "%~x1"==".LeaderElectionCommand" set "command=leader-election"
if "%~x1"==".ReassignPartitionsCommand" set "command=reassign-partitions"
if "%~x1"==".DeleteRecordsCommand" set "command=delete-records"
if "%~x1"==".TransactionsCommand" set "command=transactions"
if "%~x1"==".DumpLogSegments" set "command=dump-log"
if "%~x1"==".ClientMetricsCommand" set "command=client-metrics"
if "%~x1"==".ProducerPerformance" set "command=producer-perf-test"
if "%~x1"==".ConsumerPerformance" set "command=consumer-perf-test"
if "%~x1"==".VerifiableProducer" set "command=verifiable-producer"
if "%~x1"==".EndToEndLatency" set "command=e2e-latency"
if "%~x1"==".JmxTool" set "command=jmx"
if "%~x1"==".ShareGroupCommand" set "command=share-groups"
if "%~x1"==".StreamsGroupCommand" set "command=streams-groups"
if "%~x1"==".StreamsResetter" set "command=streams-application-reset"
if "%~x1"==".DelegationTokenCommand" set "command=delegation-tokens"
if "%~x1"==".ConsoleShareConsumer" set "command=console-share-consumer"
if "%~x1"==".VerifiableConsumer" set "command=verifiable-consumer"
if "%~x1"==".VerifiableShareConsumer" set "command=verifiable-share-consumer"
if "%~x1"==".ShareConsumerPerformance" set "command=share-consumer-perf-test"
if "%~x1"==".ReplicaVerificationTool" set "command=replica-verification"
if "%~x1"==".MetadataShell" set "command=metadata-shell"
if not defined command (
  echo %1 is Java code and is not part of this folder: use the kafka-run-class.bat of the Apache Kafka download, https://kafka.apache.org/downloads. 1>&2
  exit /b 1
)

rem SHIFT would split arguments at = and commas, so the class is cut from the text instead.
set arguments=%*
call set arguments=%%arguments:*%1=%%
"%~dp0..\..\kafka-broker.exe" --require-server %command% %arguments%
