namespace KafkaCompatBroker.Metadata.Configs.Texts;

/// <summary>What the properties of the node, its network and its controllers do.</summary>
internal static class ServerTexts
{
    public const string All = """
        advertised.listeners: Addresses that clients and other brokers connect to, as NAME://HOST:PORT. The default is the value of
          listeners, which works only when every client can reach those addresses.
        alter.config.policy.class.name: Policy class that can reject configuration changes.
        auto.create.topics.enable: Whether a topic is created when a client requests one that does not exist. Disable it so that a
          mistyped name does not create a topic.
        auto.leader.rebalance.enable: Whether leadership returns to the preferred replica once it is back in sync. If disabled,
          leadership stays where it moved after a failure until an operator runs a preferred leader election.
        background.threads: Number of threads for background tasks. No effect in this broker.
        broker.heartbeat.interval.ms: How often a broker sends a heartbeat to the controller, in milliseconds. It must be several
          times shorter than broker.session.timeout.ms.
        broker.id: Old name for node.id. If both are set, they must have the same value.
        broker.rack: Rack of the broker, such as an availability zone. Replicas of a partition are spread over racks, and consumers
          may read from a replica in their own rack.
        broker.session.timeout.ms: A broker that sends no heartbeat for this many milliseconds is fenced and loses leadership of its
          partitions. A shorter timeout detects failures sooner, but may mistake a long pause for a failure.
        client.quota.callback.class: Class that decides which quota applies to a client.
        config.providers: Names of the config providers from which other properties can take their values, such as env, file or
          directory.
        connections.max.idle.ms: Connections that are idle for this many milliseconds are closed. -1 disables the timeout.
        controlled.shutdown.enable: Whether a broker transfers leadership of its partitions to other brokers before it shuts down.
          If disabled, clients see each restart as a failure.
        controller.listener.names: Comma-separated names of the controller listeners. Nodes use the first one to connect to
          controllers.
        controller.performance.always.log.threshold.ms: Controller operations that take longer than this many milliseconds are
          always logged.
        controller.performance.sample.period.ms: How often the slowest controller operation is logged, in milliseconds.
        controller.quorum.append.linger.ms: How long the quorum leader batches records before it writes them, in milliseconds.
        controller.quorum.auto.join.enable: Whether a controller that is not yet a voter adds itself to the quorum.
        controller.quorum.bootstrap.servers: Controllers that a node contacts to discover the rest of the quorum, as HOST:PORT.
          Using this property lets you add and remove voters while the cluster is running.
        controller.quorum.election.backoff.max.ms: Maximum backoff after an election without a winner, in milliseconds.
        controller.quorum.election.timeout.ms: A candidate that has not won a majority within this many milliseconds starts another
          election.
        controller.quorum.fetch.max.bytes: Maximum bytes of metadata in one fetch response between controllers.
        controller.quorum.fetch.snapshot.max.bytes: Maximum bytes in one FetchSnapshot response.
        controller.quorum.fetch.timeout.ms: A voter that has no contact with the leader for this many milliseconds starts an
          election. If it is too short, busy nodes hold elections constantly.
        controller.quorum.request.timeout.ms: How long a node waits for a response from another member of the quorum, in
          milliseconds.
        controller.quorum.retry.backoff.ms: Backoff before a request to the quorum is retried, in milliseconds.
        controller.quorum.voters: List of all voters, as ID@HOST:PORT, which must be the same on every node. To be able to add or
          remove voters, leave it empty and set controller.quorum.bootstrap.servers instead.
        controller.quota.window.num: Number of sample windows for the controller mutation quota.
        controller.quota.window.size.seconds: Length in seconds of one sample window for the controller mutation quota.
        controller.socket.timeout.ms: Timeout for a broker's connection to the controller, in milliseconds.
        create.topic.policy.class.name: Policy class that can reject the creation of a topic.
        delete.topic.enable: Whether topics can be deleted.
        early.start.listeners: Listeners that accept connections before the authorizer is ready. The default is the controller
          listeners.
        initial.broker.registration.timeout.ms: A broker fails to start if it cannot register with the controller within this many
          milliseconds.
        inter.broker.listener.name: Listener that brokers use to connect to each other. Set either this or
          security.inter.broker.protocol, not both.
        internal.metadata.delete.delay.millis: Delay before the files of deleted metadata snapshots and segments are removed from
          disk, in milliseconds.
        internal.metadata.log.segment.bytes: Segment size of the metadata log, for tests that need small segments.
        internal.metadata.max.batch.size.in.bytes: Maximum size of a batch of metadata records, in bytes.
        kafka.metrics.polling.interval.secs: How often metrics reporters are polled, in seconds. No effect in this broker.
        kafka.metrics.reporters: Legacy metrics reporter classes. No effect in this broker.
        leader.imbalance.check.interval.seconds: How often the controller checks for partitions whose leadership can return to the
          preferred replica, in seconds.
        listeners: Addresses on which this node accepts connections, as NAME://HOST:PORT; an empty host binds to all interfaces.
          Listeners can be added and removed while the broker is running.
        max.connection.creation.rate: Maximum number of new connections per second, across all listeners. Connections above this
          rate are delayed.
        max.connections.per.ip.overrides: Connection limits that override max.connections.per.ip for specific addresses, as a
          comma-separated list of ADDRESS:COUNT.
        max.connections.per.ip: Maximum number of connections from one IP address; additional connections are closed immediately.
          With 0, only the addresses in max.connections.per.ip.overrides can connect.
        max.connections: Maximum number of connections across all listeners. At the limit, new connections wait, except on a
          separate inter-broker listener: the client connections that have been idle the longest are closed to make room for those.
        max.request.partition.size.limit: Maximum number of partitions in one DescribeTopicPartitions response; clients page through
          the rest.
        metadata.log.dir: Directory of the metadata log; the default is the first of log.dirs. Use fast and reliable storage: if it
          fails, the node shuts down.
        metadata.log.max.record.bytes.between.snapshots: A snapshot is written after this many bytes of new metadata. A lower value
          makes startup faster, but writes snapshots more often.
        metadata.log.max.snapshot.interval.ms: Maximum time between snapshots if the metadata has changed, in milliseconds. With 0,
          only the amount of new metadata triggers a snapshot.
        metadata.log.segment.bytes: Size at which the metadata log rolls to a new segment, in bytes.
        metadata.log.segment.ms: Segment age at which the metadata log rolls to a new segment, in milliseconds.
        metadata.max.idle.interval.ms: How often the active controller writes a no-op record while the metadata is not changing, in
          milliseconds, so that other nodes can tell that it is alive. 0 disables these records.
        metadata.max.retention.bytes: Old snapshots and segments are deleted when the metadata log exceeds this many bytes.
        metadata.max.retention.ms: Old snapshots and segments of the metadata log are deleted after this many milliseconds.
        metric.reporters: Classes that export metrics to other systems.
        metrics.num.samples: How many samples are kept to compute a metric. No effect in this broker.
        metrics.recording.level: Level of detail of the recorded metrics: INFO, DEBUG or TRACE. No effect in this broker.
        metrics.sample.window.ms: Length of one metrics sample window, in milliseconds. No effect in this broker.
        node.id: ID of this node, which must be unique in the cluster. The ID is tied to the node's data: a node that restarts with
          a different ID is a new node.
        num.io.threads: Number of request handler threads. No effect in this broker.
        num.network.threads: Number of threads per listener that read requests and send responses. No effect in this broker.
        num.partitions: Default number of partitions for a new topic. Partitions can be added later, but never removed.
        process.roles: Roles of this node: broker, controller, or both separated by a comma.
        queued.max.request.bytes: Maximum total size in bytes of the requests that are being received or are queued; at the limit,
          the broker stops reading requests. With -1, the broker chooses the limit.
        queued.max.requests: Maximum number of queued requests before the broker stops reading new ones. No effect in this broker.
        quota.window.num: Number of sample windows for client quotas. More windows make throttling smoother and slower to react.
        quota.window.size.seconds: Length in seconds of one sample window for client quotas.
        request.timeout.ms: How long this node waits for the response to a request that it sends, in milliseconds.
        server.max.startup.time.ms: Maximum time for a node to start serving requests, in milliseconds, after which startup fails.
        socket.connection.setup.timeout.max.ms: Upper limit for socket.connection.setup.timeout.ms as it doubles after repeated
          timeouts, in milliseconds.
        socket.connection.setup.timeout.ms: Initial timeout for connecting to another node, in milliseconds. It doubles each time an
          attempt times out.
        socket.listen.backlog.size: Maximum number of connections that the operating system queues until the broker accepts them. If
          it is too small, connections are refused when many clients connect at once.
        socket.receive.buffer.bytes: Size of each socket's receive buffer, in bytes. With -1 the operating system enlarges all
          buffers; unless it is set, Linux enlarges only as many as fit into the node's memory, and the others get the default.
        socket.request.max.bytes: Maximum size of a request, in bytes; the broker closes a connection that sends a larger one. It
          must be large enough for the largest record batch.
        socket.send.buffer.bytes: Size of each socket's send buffer, in bytes. Unless it is set, or with -1, the operating system
          chooses, and Linux holds at most 128 KiB for a client that does not read.
        telemetry.max.bytes: Maximum uncompressed size of the metrics that a client pushes in one request, in bytes.
        unclean.leader.election.interval.ms: How often the controller checks for partitions that are eligible for an unclean leader
          election, in milliseconds.
        unstable.api.versions.enable: Whether the node offers API versions that are still in development. For testing only.
        unstable.feature.versions.enable: Whether features can be set to levels that are still in development. For testing only,
          because such an upgrade cannot be undone.
        """;
}
