namespace KafkaCompatBroker.Host;

/// <summary>What --help prints.</summary>
internal static class Usage
{
    public const string Text = """
        kafka-broker: a broker that Apache Kafka's clients and tools talk to. --version shows its release, and --help this text.

          kafka-broker                      one node on localhost:9092 (clients) and localhost:9093 (controller), data in ./data
          kafka-broker start [FILE] [--override property=value]... [--auto-format] [--default-log-dir DIRECTORY]
                                            the node that FILE describes, in Java properties syntax and with Apache Kafka's names;
                                            without FILE the node above. KAFKA_* variables win over FILE, --override over both.
                                            --auto-format formats empty data directories; a controller whose bootstrap servers name others
                                            also needs initial.controllers. DIRECTORY stands in for the shipped log.dirs in /tmp.
          kafka-broker check [FILE] [--override property=value]...
                                            says what is wrong in properties, key stores and users; writes a test object to a remote store.
          kafka-broker scrub DIRECTORY...   checks every batch of log or partition directories; names damaged offsets, and exits with 1.
          kafka-broker doctor [--json]      says what is wrong or unsafe in a running cluster, and the commands that cure it.
          kafka-broker login | logout       logs the tools in or out at your company's issuer; kafka-broker whoami shows your principal.
          kafka-broker cluster COMMAND ...  init | add | renew | trust: the files of secured nodes; local: three nodes here
          kafka-broker user COMMAND ...     add | grant | list | remove: passwords, rights, and the files of clients
          kafka-broker nodes [COMMAND]      shows the nodes; install | restart | grow | maintenance | drain | decommission | ...
          kafka-broker recover COMMAND      disk | voters | majority | accept-loss | restored | metadata: after a loss, on the node.
          kafka-broker balance [--dry-run]  evens out replicas, disks and leaders; --replication-factor changes that of topics.
          kafka-broker backup --to STORE    copies what is new to a directory or to s3://BUCKET/PREFIX; also: backup list | verify
          kafka-broker restore --from STORE brings back the topics that the cluster lacks; with --deleted or --stray, from kept logs.
          kafka-broker mirror COMMAND ...   run | describe | verify | promote | stop: a copy of another cluster at the same offsets.
          kafka-broker storage COMMAND ...  format | info | random-uuid | version-mapping | feature-dependencies
          kafka-broker tier rebuild ...     restores lost records of __remote_log_metadata from the remote store.
          kafka-broker TOOL ...             Apache Kafka's tools without "kafka-" and ".sh": topics, console-producer, consumer-groups, ...

        SIGTERM, SIGHUP, Ctrl-C and kafka-broker stop shut down in order, with exit code 0; a second Ctrl-C exits at once.
        """;
}
