namespace KafkaCompatBroker.Coordination.Configs.Texts;

/// <summary>What the properties of the node, its network and its controllers do.</summary>
internal static class ServerTexts
{
    public const string All = """
        advertised.listeners: Addresses that clients and other brokers are told to connect to, as NAME://HOST:PORT. Without it
          they are told those of listeners, which only works when every client can reach them.
        alter.config.policy.class.name: Class that may refuse changes of settings.
        auto.create.topics.enable: Whether a topic is created when a client asks for one that does not exist. Off is safer where a
          typing error must not become a topic.
        auto.leader.rebalance.enable: Whether partitions go back to their first replica when that is in sync again. Off, load
          stays where failures have put it until somebody elects preferred leaders.
        background.threads: Threads for housekeeping. No effect in this broker.
        broker.heartbeat.interval.ms: How often a broker tells the controller that it lives, in milliseconds. It must come several
          times within broker.session.timeout.ms.
        broker.id: Old name of node.id; when both are set they must be the same.
        broker.rack: Where the broker stands, such as an availability zone. Replicas of a partition are spread over racks, and
          consumers may read from a replica in their own.
        broker.session.timeout.ms: A broker that is not heard of for so many milliseconds is fenced and loses its leaderships.
          Shorter finds failures sooner, and takes long pauses for failures.
        client.quota.callback.class: Class that decides which quota applies to a client.
        config.providers: Names of sources from which other settings may take their values, such as env, file or directory.
        connections.max.idle.ms: Connections over which nothing went for so many milliseconds are closed. -1 never closes them.
        controlled.shutdown.enable: Whether a broker that stops gives its leaderships away first. Off, clients notice each restart
          as a failure.
        controller.listener.names: Names of the listeners that controllers use, separated by commas; the first is the one by which
          they are reached.
        controller.performance.always.log.threshold.ms: Work of the controller that takes longer than so many milliseconds is
          always logged.
        controller.performance.sample.period.ms: How often the slowest work of the controller is logged, in milliseconds.
        controller.quorum.append.linger.ms: How long the leader of the quorum gathers records before it writes them, in
          milliseconds.
        controller.quorum.auto.join.enable: Whether a controller that is no voter yet adds itself to the quorum.
        controller.quorum.bootstrap.servers: Some controllers, as HOST:PORT, from which a node learns of all others. With it
          voters can be added and removed while the cluster runs.
        controller.quorum.election.backoff.max.ms: Longest pause after an election that nobody won, in milliseconds.
        controller.quorum.election.timeout.ms: A candidate that has no majority after so many milliseconds starts another
          election.
        controller.quorum.fetch.max.bytes: Most bytes of metadata that one fetch between controllers brings.
        controller.quorum.fetch.snapshot.max.bytes: Most bytes that one request for a part of a snapshot brings.
        controller.quorum.fetch.timeout.ms: A voter that hears nothing of the leader for so many milliseconds stands for election.
          Too short, busy nodes elect all the time.
        controller.quorum.request.timeout.ms: How long a node waits for the answer of another member of the quorum, in
          milliseconds.
        controller.quorum.retry.backoff.ms: Pause before a request to the quorum is sent again, in milliseconds.
        controller.quorum.voters: All voters, as ID@HOST:PORT, the same on every node. Leave it empty and use
          controller.quorum.bootstrap.servers where voters are to change.
        controller.quota.window.num: How many windows are remembered to measure how fast clients change partitions.
        controller.quota.window.size.seconds: Length in seconds of one window by which it is measured how fast clients change
          partitions.
        controller.socket.timeout.ms: How long a broker waits on its connection to the controller, in milliseconds.
        create.topic.policy.class.name: Class that may refuse new topics.
        delete.topic.enable: Whether topics can be deleted at all.
        early.start.listeners: Listeners that accept connections before authorization is ready. Without it these are the listeners
          of controllers.
        initial.broker.registration.timeout.ms: A broker that the controller has not registered after so many milliseconds ends
          its start with an error.
        inter.broker.listener.name: Listener by which brokers reach each other. Set it or security.inter.broker.protocol, not
          both.
        internal.metadata.delete.delay.millis: Old snapshots and segments of the metadata log leave the disk so many milliseconds
          after they are dropped.
        internal.metadata.log.segment.bytes: Size of a segment of the metadata log, for tests that want small ones.
        internal.metadata.max.batch.size.in.bytes: Most bytes of metadata that are written as one batch.
        kafka.metrics.polling.interval.secs: How often metrics reporters are asked, in seconds. No effect in this broker.
        kafka.metrics.reporters: Classes that report metrics in the old way. No effect in this broker.
        leader.imbalance.check.interval.seconds: How often the controller looks for partitions that can go back to their first
          replica, in seconds.
        listeners: Addresses on which this node accepts connections, as NAME://HOST:PORT; an empty host is every interface. They
          can be opened and closed while the broker runs.
        max.connection.creation.rate: New connections a second of all listeners together; more wait.
        max.connections.per.ip.overrides: Other limits for some addresses, as ADDRESS:COUNT separated by commas.
        max.connections.per.ip: Connections from one address; more are closed at once. 0 lets in only those of
          max.connections.per.ip.overrides.
        max.connections: Connections of all listeners together. At the limit new ones wait, and those of brokers take the place of
          the most idle.
        max.request.partition.size.limit: Most partitions that one DescribeTopicPartitions answers; clients ask on for the rest.
        metadata.log.dir: Directory of the metadata log; without it the first of log.dirs. Fast and safe storage is worth it: if
          it fails, the node ends.
        metadata.log.max.record.bytes.between.snapshots: After so many bytes of new metadata a snapshot is written. Smaller starts
          faster and writes more.
        metadata.log.max.snapshot.interval.ms: A snapshot of changed metadata is written at the latest after so many milliseconds.
          0 leaves it to the size alone.
        metadata.log.segment.bytes: Size at which a new segment of the metadata log begins, in bytes.
        metadata.log.segment.ms: Age at which a new segment of the metadata log begins, in milliseconds.
        metadata.max.idle.interval.ms: While nothing changes the active controller writes an empty record every so many
          milliseconds, by which others see that it works. 0 writes none.
        metadata.max.retention.bytes: Old snapshots and segments are deleted when the metadata log takes more than so many bytes.
        metadata.max.retention.ms: Old snapshots and segments of the metadata log are deleted after so many milliseconds.
        metric.reporters: Classes that report metrics elsewhere.
        metrics.num.samples: How many samples are kept to compute a metric. No effect in this broker.
        metrics.recording.level: Least important metrics that are recorded: INFO, DEBUG or TRACE. No effect in this broker.
        metrics.sample.window.ms: How long one sample of a metric lasts, in milliseconds. No effect in this broker.
        node.id: Number of this node, unique in the cluster. It belongs to the data: a node that comes back under another number
          is a new one.
        num.io.threads: Threads that handle requests. No effect in this broker.
        num.network.threads: Threads that read requests and send answers, for each listener. No effect in this broker.
        num.partitions: Partitions of a topic that is created without saying how many. They can be added later, never taken away.
        process.roles: What the node is: broker, controller, or both separated by a comma.
        queued.max.request.bytes: Bytes of all requests that are being read or wait; at the limit no more are read. -1 leaves it to
          the broker.
        queued.max.requests: Requests that may wait before no more are read. No effect in this broker.
        quota.window.num: How many windows are remembered to measure what clients use. More make throttling smoother and slower.
        quota.window.size.seconds: Length in seconds of one window by which it is measured what clients use.
        request.timeout.ms: How long this node waits for the answer to a request that it sends, in milliseconds.
        server.max.startup.time.ms: A node that does not serve after so many milliseconds ends its start with an error.
        socket.connection.setup.timeout.max.ms: Longest time for a connection to another node, however often it failed, in
          milliseconds.
        socket.connection.setup.timeout.ms: Time for the first try to connect to another node, in milliseconds; it doubles with
          each failure.
        socket.listen.backlog.size: Connections that the system holds until the broker accepts them. Too few, clients that come
          all at once are refused.
        socket.receive.buffer.bytes: Receive buffer of the sockets in bytes. -1 leaves it to the system, which is best for most
          networks.
        socket.request.max.bytes: Largest request in bytes; a larger one closes its connection. It must hold the largest batch of
          records.
        socket.send.buffer.bytes: Send buffer of the sockets in bytes. -1 leaves it to the system, which is best for most
          networks.
        telemetry.max.bytes: Largest push of client metrics in bytes, after it is unpacked.
        unclean.leader.election.interval.ms: How often the controller looks for partitions that may get a leader that is not in
          sync, in milliseconds.
        unstable.api.versions.enable: Whether versions of requests are offered that are still being worked on. For tests only.
        unstable.feature.versions.enable: Whether features can be set to levels that are still being worked on. For tests only:
          there is no way back.
        """;
}
