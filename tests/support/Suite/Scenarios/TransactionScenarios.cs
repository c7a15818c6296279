namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>Idempotent and transactional producers.</summary>
internal static class TransactionScenarios
{
    private const int TimeoutMs = 60_000;

    public static IEnumerable<Check> Checks =>
    [
        .. Check.Versions(Feature.Transactions, Initialize, ApiKey.InitProducerId),
        .. Check.Versions(Feature.Transactions, AbortAndCommit, ApiKey.AddPartitionsToTxn, ApiKey.EndTxn),
        .. Check.Versions(Feature.Transactions, CommitOffsets, ApiKey.AddOffsetsToTxn, ApiKey.TxnOffsetCommit),
        .. Check.Versions(Feature.Transactions, Describe, ApiKey.DescribeProducers, ApiKey.DescribeTransactions),
        .. Check.Versions(Feature.Transactions, List, ApiKey.ListTransactions),
        .. Check.Versions(Feature.Transactions, WriteMarker, ApiKey.WriteTxnMarkers),
        new(Feature.Idempotence, "a retry is stored once, and a gap in the sequence is refused", Deduplicate),
    ];

    private static void Initialize(Session session)
    {
        Producer producer = new(session);
        session.True(producer.Id >= 0);
        session.Equal(0, producer.Epoch);
        var again = producer.Initialize();
        session.Equal((producer.Id, (short)1), (again.ProducerId, again.ProducerEpoch));
        session.Refused(ErrorCode.InvalidTransactionTimeout, () => producer.Initialize(int.MaxValue));
        long idempotent = session.Call(new InitProducerIdRequest { TransactionalId = null }).ProducerId;
        session.True(idempotent >= 0 && idempotent != producer.Id);
    }

    private static void AbortAndCommit(Session session)
    {
        Topic topic = Topic.Create(session);
        Producer producer = new(session);
        producer.Write(topic, "dropped");
        var open = topic.Fetch(0, Topic.ReadCommitted);
        session.Equal((0L, 1L), (open.LastStableOffset, open.HighWatermark));
        session.Same([], FetchedRecord.Texts(open.Records));
        producer.End(commits: false);
        producer.Write(topic, "kept");
        producer.End(commits: true);
        session.Until(() =>
        {
            var fetched = topic.Fetch(0, Topic.ReadCommitted);
            session.Same(["0:dropped", "1:Abort", "2:kept", "3:Commit"], FetchedRecord.Texts(fetched.Records));
            session.Same([(producer.Id, 0L)], fetched.AbortedTransactions!.Select(aborted => (aborted.ProducerId, aborted.FirstOffset)));
        });

        // Twice, because a request with the previous epoch may be a retry.
        producer.Initialize();
        producer.Initialize();
        session.Refused(
            session.Version(ApiKey.EndTxn) < 2 ? ErrorCode.InvalidProducerEpoch : ErrorCode.ProducerFenced, () =>
                producer.End(commits: true));
    }

    private static void CommitOffsets(Session session)
    {
        Topic topic = Topic.Create(session);
        Producer producer = new(session);
        string group = session.Target.NewName();
        producer.Commit(group, topic, 7);
        session.Equal(-1, OffsetScenarios.Committed(session, group, topic).Offset);
        session.Refused(ErrorCode.UnstableOffsetCommit, () => OffsetScenarios.Committed(session, group, topic, isStable: true));
        producer.End(commits: true);
        session.Until(() => session.Equal(7, OffsetScenarios.Committed(session, group, topic, isStable: true).Offset));
        producer.Commit(group, topic, 9);
        producer.End(commits: false);
        session.Until(() => session.Equal(7, OffsetScenarios.Committed(session, group, topic, isStable: true).Offset));
    }

    private static void Describe(Session session)
    {
        Topic topic = Topic.Filled(session);
        Producer producer = new(session);
        producer.Write(topic, "open");
        var state = session.Call(
            new DescribeTransactionsRequest { TransactionalIds = [producer.Name] }, producer.Coordinator).TransactionStates.Single();
        session.Equal(
            ("Ongoing", producer.Id, producer.Epoch, TimeoutMs),
            (state.TransactionState, state.ProducerId, state.ProducerEpoch, state.TransactionTimeoutMs));
        session.Same([(topic.Name, 0)], state.Topics.Select(added => (added.Topic, added.Partitions.Single())));
        var active = session.Call(
            new DescribeProducersRequest { Topics = [new() { Name = topic.Name, PartitionIndexes = [0] }] }, topic.Leader)
            .Topics.Single().Partitions.Single().ActiveProducers.Single();
        session.Equal((producer.Id, 0, 3L), (active.ProducerId, active.LastSequence, active.CurrentTxnStartOffset));
        producer.End(commits: false);
    }

    private static void List(Session session)
    {
        short version = session.Version(ApiKey.ListTransactions);
        Producer producer = new(session);
        producer.Write(Topic.Create(session), "open");
        session.Same([(producer.Name, "Ongoing")], Listed(new()));
        session.Same([], Listed(new() { StateFilters = ["CompleteCommit"] }));
        if (version >= 1) session.Same([], Listed(new() { DurationFilter = 3_600_000 }));
        if (version >= 2) session.Same([], Listed(new() { TransactionalIdPattern = "another.*" }));
        if (version >= 2) session.Equal(1, Listed(new() { TransactionalIdPattern = ".*-[0-9]+" }).Count());
        producer.End(commits: false);

        IEnumerable<(string, string)> Listed(ListTransactionsRequest request)
        {
            request.ProducerIdFilters = [producer.Id];
            return session.Call(request, producer.Coordinator)
                .TransactionStates.Select(state => (state.TransactionalId, state.TransactionState));
        }
    }

    private static void WriteMarker(Session session)
    {
        Topic topic = Topic.Create(session);
        Producer producer = new(session);
        producer.Write(topic, "hanging");
        WriteTxnMarkersRequest.WritableTxnMarker abort = new()
        {
            ProducerId = producer.Id,
            ProducerEpoch = producer.Epoch,
            Topics = [new() { Name = topic.Name, PartitionIndexes = [0] }],
        };
        var written = session.Call(new WriteTxnMarkersRequest { Markers = [abort] }, topic.Leader).Markers.Single();
        session.Equal((producer.Id, topic.Name), (written.ProducerId, written.Topics.Single().Name));
        session.Same(["0:hanging", "1:Abort"], FetchedRecord.Texts(topic.Fetch(0, Topic.ReadCommitted).Records));
        producer.End(commits: false);
    }

    private static void Deduplicate(Session session)
    {
        Topic topic = Topic.Create(session);
        var producer = session.Call(new InitProducerIdRequest { TransactionalId = null });
        session.Same([0L, 1L, 0L, 1L], [Write(0), Write(1), Write(0), Write(1)], "the offsets");
        session.Refused(ErrorCode.OutOfOrderSequenceNumber, () => Write(3));
        session.Same(["0:0", "1:1"], topic.Read());

        long Write(int sequence) => topic.Produce(topic.Batch(
            new() { ProducerId = producer.ProducerId, ProducerEpoch = producer.ProducerEpoch, BaseSequence = sequence }, $"{sequence}"))
            .BaseOffset;
    }

    /// <summary>A transactional producer. It uses the protocol of KIP-890 when the version under test belongs to that.</summary>
    private sealed class Producer
    {
        private readonly Session _session;
        private readonly bool _addsImplicitly;
        private int _sequence;

        public Producer(Session session)
        {
            _session = session;
            Name = session.Target.NewName();
            _addsImplicitly = session.Tests(ApiKey.EndTxn, 5) || session.Tests(ApiKey.TxnOffsetCommit, 5);
            if (_addsImplicitly)
            {
                session.RequireFeature("transaction.version", 2);
            }
            else
            {
                session.Limit(ApiKey.Produce, 11);
                session.Limit(ApiKey.AddPartitionsToTxn, 3);
                session.Limit(ApiKey.TxnOffsetCommit, 4);
                session.Limit(ApiKey.EndTxn, 4);
            }

            var initialized = Initialize();
            (Id, Epoch) = (initialized.ProducerId, initialized.ProducerEpoch);
        }

        public string Name { get; }

        public long Id { get; }

        public short Epoch { get; private set; }

        public Route Coordinator => _session.Coordinator(Name, ClusterRequests.TransactionKey);

        public InitProducerIdResponse Initialize(int timeoutMs = TimeoutMs) => _session.Call(
            new InitProducerIdRequest { TransactionalId = Name, TransactionTimeoutMs = timeoutMs }, Coordinator);

        public void Write(Topic topic, string value)
        {
            if (!_addsImplicitly) Add(topic);
            topic.Produce(
                topic.Batch(new() { ProducerId = Id, ProducerEpoch = Epoch, BaseSequence = _sequence++, IsTransactional = true }, value),
                    Name);
        }

        public void Commit(string group, Topic topic, long offset)
        {
            // This creates the topic of the offsets, if nobody has used a group yet.
            _session.FindCoordinator(group, ClusterRequests.GroupKey);
            if (!_addsImplicitly)
            {
                _session.Call(
                    new AddOffsetsToTxnRequest { TransactionalId = Name, ProducerId = Id, ProducerEpoch = Epoch, GroupId = group },
                    Coordinator);
            }

            _session.Call(
                new TxnOffsetCommitRequest
                {
                    TransactionalId = Name,
                    GroupId = group,
                    ProducerId = Id,
                    ProducerEpoch = Epoch,
                    Topics = [new() { Name = topic.Name, TopicId = topic.Id, Partitions = [new() { CommittedOffset = offset }] }],
                },
                _session.Coordinator(group));
        }

        public void End(bool commits)
        {
            var ended = _session.Call(
                new EndTxnRequest { TransactionalId = Name, ProducerId = Id, ProducerEpoch = Epoch, Committed = commits }, Coordinator);
            if (!_addsImplicitly) return;
            _session.Equal((Id, Epoch + 1), (ended.ProducerId, ended.ProducerEpoch));
            (Epoch, _sequence) = (ended.ProducerEpoch, 0);
        }

        private void Add(Topic topic)
        {
            // Only brokers send the batched versions.
            bool isBatched = _session.Version(ApiKey.AddPartitionsToTxn) >= 4;
            if (isBatched) _ = _session.Own;
            AddPartitionsToTxnRequest.AddPartitionsToTxnTopic[] topics = [new() { Name = topic.Name, Partitions = [0] }];
            var response = _session.Call(
                isBatched
                    ? new AddPartitionsToTxnRequest
                    {
                        Transactions = [new() { TransactionalId = Name, ProducerId = Id, ProducerEpoch = Epoch, Topics = topics }],
                    }
                    : new()
                    {
                        V3AndBelowTransactionalId = Name,
                        V3AndBelowProducerId = Id,
                        V3AndBelowProducerEpoch = Epoch,
                        V3AndBelowTopics = topics,
                    },
                Coordinator);
            _session.Equal(topic.Name, (isBatched ? response.ResultsByTransaction.Single().TopicResults : response.ResultsByTopicV3AndBelow)
                .Single().Name);
        }
    }
}
