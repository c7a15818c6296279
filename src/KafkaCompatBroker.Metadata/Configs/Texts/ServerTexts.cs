namespace KafkaCompatBroker.Metadata.Configs.Texts;

/// <summary>What the properties of the node, its network and its controllers do.</summary>
internal static class ServerTexts
{
    public const string All = """
        advertised.listeners: Addresses that clients and other brokers connect to, as NAME://HOST:PORT. The default is the value of
          listeners, which works only when every client can reach those addresses.
        alter.config.policy.class.name: Class that may refuse changes of settings.
        auto.create.topics.enable: Whether a topic is created when a client requests one that does not exist. Disable it where a
          typing error must not create a topic.
        auto.leader.rebalance.enable: Whether leadership returns to the preferred replica when that is in sync again. If disabled,
          leaders stay where failures have put them until an operator runs a preferred leader election.
        background.threads: Threads for housekeeping. No effect in this broker.
        broker.heartbeat.interval.ms: How often a broker sends a heartbeat to the controller, in milliseconds. It must fit several
          times into broker.session.timeout.ms.
        broker.id: Old name of node.id; when both are set they must be the same.
        broker.rack: Rack of the broker, such as an availability zone. Replicas of a partition are spread over racks, and consumers
          may read from a replica in their own rack.
        broker.session.timeout.ms: A broker that sends no heartbeat for this many milliseconds is fenced and loses its leaderships.
          A shorter timeout detects failures sooner, but may mistake a long pause for a failure.
        client.quota.callback.class: Class that decides which quota applies to a client.
        config.providers: Names of sources from which other settings may take their values, such as env, file or directory.
        connections.max.idle.ms: Connections that are idle for this many milliseconds are closed. -1 never closes them.
        controlled.shutdown.enable: Whether a broker moves its leaderships to other brokers before it shuts down. If disabled,
          clients see each restart as a failure.
        controller.listener.names: Names of the listeners that controllers use, separated by commas; the first is the one by which
          they are reached.
        controller.performance.always.log.threshold.ms: Work of the controller that takes longer than this many milliseconds is
          always logged.
        controller.performance.sample.period.ms: How often the slowest work of the controller is logged, in milliseconds.
        controller.quorum.append.linger.ms: How long the leader of the quorum gathers records before it writes them, in
          milliseconds.
        controller.quorum.auto.join.enable: Whether a controller that is no voter yet adds itself to the quorum.
        controller.quorum.bootstrap.servers: Some controllers, as HOST:PORT, from which a node learns of all others. With it
          voters can be added and removed while the cluster runs.
        controller.quorum.election.backoff.max.ms: Maximum backoff after an election without a winner, in milliseconds.
        controller.quorum.election.timeout.ms: A candidate that has no majority after this many milliseconds starts another
          election.
        controller.quorum.fetch.max.bytes: Maximum bytes of metadata in one fetch response between controllers.
        controller.quorum.fetch.snapshot.max.bytes: Maximum bytes in one FetchSnapshot response.
        controller.quorum.fetch.timeout.ms: A voter that has no contact with the leader for this many milliseconds starts an
          election. If it is too short, busy nodes hold elections constantly.
        controller.quorum.request.timeout.ms: How long a node waits for a response from another member of the quorum, in
          milliseconds.
        controller.quorum.retry.backoff.ms: Backoff before a request to the quorum is retried, in milliseconds.
        controller.quorum.voters: All voters, as ID@HOST:PORT, the same on every node. Leave it empty and use
          controller.quorum.bootstrap.servers where voters are to change.
        controller.quota.window.num: Number of sample windows for the controller mutation quota.
        controller.quota.window.size.seconds: Length in seconds of one sample window for the controller mutation quota.
        controller.socket.timeout.ms: How long a broker waits on its connection to the controller, in milliseconds.
        create.topic.policy.class.name: Class that may refuse new topics.
        delete.topic.enable: Whether topics can be deleted at all.
        early.start.listeners: Listeners that accept connections before authorization is ready. Without it these are the listeners
          of controllers.
        initial.broker.registration.timeout.ms: A broker that is not registered with the controller after this many milliseconds
          fails to start.
        inter.broker.listener.name: Listener by which brokers reach each other. Set it or security.inter.broker.protocol, not
          both.
        internal.metadata.delete.delay.millis: Old snapshots and segments of the metadata log leave the disk this many milliseconds
          after they are dropped.
        internal.metadata.log.segment.bytes: Size of a segment of the metadata log, for tests that want small ones.
        internal.metadata.max.batch.size.in.bytes: Maximum bytes of metadata that are written as one batch.
        kafka.metrics.polling.interval.secs: How often metrics reporters are polled, in seconds. No effect in this broker.
        kafka.metrics.reporters: Classes that report metrics in the old way. No effect in this broker.
        leader.imbalance.check.interval.seconds: How often the controller checks for partitions whose leadership can return to the
          preferred replica, in seconds.
        listeners: Addresses on which this node accepts connections, as NAME://HOST:PORT; an empty host is every interface. They
          can be opened and closed while the broker runs.
        max.connection.creation.rate: New connections a second of all listeners together; more wait.
        max.connections.per.ip.overrides: Other limits for some addresses, as ADDRESS:COUNT separated by commas.
        max.connections.per.ip: Connections from one address; more are closed at once. 0 lets in only those of
          max.connections.per.ip.overrides.
        max.connections: Connections of all listeners together. At the limit new ones wait, and those of brokers take the place of
          the most idle.
        max.request.partition.size.limit: Maximum number of partitions in one DescribeTopicPartitions response; clients page through
          the rest.
        metadata.log.dir: Directory of the metadata log; the default is the first of log.dirs. Use fast and reliable storage: if it
          fails, the node shuts down.
        metadata.log.max.record.bytes.between.snapshots: After this many bytes of new metadata a snapshot is written. Smaller starts
          faster and writes more.
        metadata.log.max.snapshot.interval.ms: A snapshot of changed metadata is written at the latest after this many milliseconds.
          0 leaves it to the size alone.
        metadata.log.segment.bytes: Size at which a new segment of the metadata log begins, in bytes.
        metadata.log.segment.ms: Age at which a new segment of the metadata log begins, in milliseconds.
        metadata.max.idle.interval.ms: While nothing changes the active controller writes an empty record every this many
          milliseconds, by which others see that it works. 0 writes none.
        metadata.max.retention.bytes: Old snapshots and segments are deleted when the metadata log takes more than this many bytes.
        metadata.max.retention.ms: Old snapshots and segments of the metadata log are deleted after this many milliseconds.
        metric.reporters: Classes that report metrics elsewhere.
        metrics.num.samples: How many samples are kept to compute a metric. No effect in this broker.
        metrics.recording.level: Least important metrics that are recorded: INFO, DEBUG or TRACE. No effect in this broker.
        metrics.sample.window.ms: How long one sample of a metric lasts, in milliseconds. No effect in this broker.
        node.id: Number of this node, unique in the cluster. It belongs to the data: a node that comes back under another number
          is a new one.
        num.io.threads: Threads that handle requests. No effect in this broker.
        num.network.threads: Threads per listener that read requests and send responses. No effect in this broker.
        num.partitions: Partition count of topics that are created without one. Partitions can be added later, but never removed.
        process.roles: What the node is: broker, controller, or both separated by a comma.
        queued.max.request.bytes: Bytes of all requests that are being read or wait; at the limit no more are read. -1 leaves it to
          the broker.
        queued.max.requests: Requests that may wait before no more are read. No effect in this broker.
        quota.window.num: Number of sample windows for client quotas. More windows make throttling smoother and slower to react.
        quota.window.size.seconds: Length in seconds of one sample window for client quotas.
        request.timeout.ms: How long this node waits for the response to a request that it sends, in milliseconds.
        server.max.startup.time.ms: A node that is not serving after this many milliseconds fails to start.
        socket.connection.setup.timeout.max.ms: Longest time for a connection to another node, however often it failed, in
          milliseconds.
        socket.connection.setup.timeout.ms: Time for the first try to connect to another node, in milliseconds; it doubles with
          each failure.
        socket.listen.backlog.size: Connections that the operating system queues until the broker accepts them. If it is too small,
          bursts of new clients are refused.
        socket.receive.buffer.bytes: Receive buffer of the sockets in bytes. -1 leaves it to the system, which is best for most
          networks.
        socket.request.max.bytes: Largest request in bytes; a larger one closes its connection. It must hold the largest batch of
          records.
        socket.send.buffer.bytes: Send buffer of the sockets in bytes. -1 leaves it to the system, which is best for most
          networks.
        telemetry.max.bytes: Maximum size of a push of client metrics after decompression, in bytes.
        unclean.leader.election.interval.ms: How often the controller looks for partitions that may get a leader that is not in
          sync, in milliseconds.
        unstable.api.versions.enable: Whether versions of requests are offered that are still being worked on. For tests only.
        unstable.feature.versions.enable: Whether features can be set to levels that are still being worked on. For tests only:
          there is no way back.
        """;
}
