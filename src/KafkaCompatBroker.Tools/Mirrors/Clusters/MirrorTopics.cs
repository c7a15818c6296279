using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;
using TopicData = KafkaCompatBroker.Protocol.Messages.AlterMirrorsRequest.TopicData;
using TopicResult = KafkaCompatBroker.Protocol.Messages.AlterMirrorsResponse.TopicResult;

namespace KafkaCompatBroker.Tools.Mirrors.Clusters;

/// <summary>The topics of a destination that are being copied: creates them, keeps their notes, and ends the copying.</summary>
internal sealed class MirrorTopics
{
    private const int TopicsPerRequest = 200;
    private const int PauseMs = 50;

    private readonly ClusterAccess _cluster;
    private readonly CopyReport _report;
    private int? _brokers;

    /// <exception cref="ToolFailure">The cluster cannot be a destination.</exception>
    public MirrorTopics(ClusterAccess cluster, CopyReport report)
    {
        _cluster = cluster;
        _report = report;
        if (cluster.Serves(ApiKey.AlterMirrors)) return;
        throw new ToolFailure("--bootstrap-server names Apache Kafka or an older release, which cannot take records at given offsets.");
    }

    /// <summary>The request that creates a copy of a topic.</summary>
    public static TopicData Creation(
        MirrorSourceKind kind, string clusterId, PointTopic source, string name, IReadOnlyDictionary<string, string> properties) => new()
        {
            Name = name,
            PartitionCount = source.Partitions.Count,
            Configs = properties.ToArray(static each => new AlterMirrorsRequest.ConfigData { Name = each.Key, Value = each.Value }),
            SourceKind = (sbyte)kind,
            SourceClusterId = clusterId,
            SourceTopicId = source.Id,
            SourceTopic = source.Name,
        };

    public static bool IsOf(MirrorData note, MirrorSourceKind kind, string clusterId, PointTopic source) =>
        note.SourceKind == (sbyte)kind && note.SourceClusterId == clusterId && source.Continues(note.SourceTopic, note.SourceTopicId);

    /// <summary>The given factor, or else the source's as far as there are brokers. A single replica becomes the default, -1.</summary>
    public short ReplicationFactor(PointTopic source, short given)
    {
        if (given > 0 || source.ReplicationFactor <= 1) return given;
        _brokers ??= _cluster.Admin.Describe(withFenced: true).Brokers.Length;
        if (source.ReplicationFactor > _brokers)
        {
            _report.Warn($"Topics with {source.ReplicationFactor} replicas get {_brokers}, because the cluster has no more brokers.");
        }

        return (short)Math.Min(source.ReplicationFactor, _brokers.Value);
    }

    public DescribeMirrorsResponse Describe() => _cluster.Needing(
        "DESCRIBE on the cluster",
        () => _cluster.Admin.Call<DescribeMirrorsRequest, DescribeMirrorsResponse>(
            "describeMirrors", new(), static response => (response.ErrorCode, response.ErrorMessage)));

    /// <summary>Creates the copies that do not exist, and returns the notes of all once the broker knows them; none in a dry run.</summary>
    public MirrorData[] Create(IEnumerable<TopicData> topics)
    {
        Dictionary<string, TopicResult> results = Alter(MirrorOperation.Create, topics);
        foreach (TopicResult topic in results.Values.OrderBy(static topic => topic.Name, StringComparer.Ordinal))
        {
            string verb = _report.IsDryRun ? "Would copy" : topic.IsCreated ? "Copying" : "Continuing";
            _report.Say($"{verb} {topic.Name} with {CopyReport.Count(topic.PartitionCount, "partition")}.");
        }

        if (results.Count == 0 || _report.IsDryRun) return [];
        for (long deadlineMs = _report.NowMs + _cluster.Admin.Settings.ApiTimeoutMs; ; _report.Pause(PauseMs))
        {
            MirrorData[] notes = Array.FindAll(Describe().Topics, note => results.GetValueOrDefault(note.Name)?.TopicId == note.TopicId);
            if (notes.Length == results.Count) return notes;
            if (_report.NowMs < deadlineMs) continue;
            string[] missing = [.. results.Keys.Except(notes.Select(static note => note.Name))];
            throw new ToolFailure(
                $"These topics have been deleted again, or the user lacks DESCRIBE on them: {string.Join(", ", missing)}");
        }
    }

    /// <summary>Returns the topics for which it succeeded, and reports the others. A dry run only validates.</summary>
    public Dictionary<string, TopicResult> Alter(MirrorOperation operation, IEnumerable<TopicData> topics)
    {
        Dictionary<string, TopicResult> done = [];
        foreach (TopicData[] chunk in topics.Chunk(TopicsPerRequest))
        {
            for (TopicData[] rest = chunk; rest.Length > 0;)
            {
                AlterMirrorsResponse response = Send(new() { Operation = (sbyte)operation, Topics = rest });
                ILookup<ErrorCode, TopicResult> results = response.Topics.ToLookup(static result => result.ErrorCode);
                foreach (TopicResult result in response.Topics.Except(results[ErrorCode.ThrottlingQuotaExceeded]))
                {
                    if (result.ErrorCode == ErrorCode.None) done[result.Name] = result;
                    else if (Explain(operation, result) is { } problem) _report.Problem($"{result.Name}: {problem}");
                }

                IEnumerable<string> throttled = results[ErrorCode.ThrottlingQuotaExceeded].Select(static result => result.Name);
                rest = [.. rest.IntersectBy(throttled, static topic => topic.Name)];
                if (rest.Length > 0) _report.Pause(Math.Max(PauseMs, response.ThrottleTimeMs));
            }
        }

        return done;
    }

    public AlterMirrorsResponse Send(AlterMirrorsRequest request)
    {
        request.ValidateOnly = _report.IsDryRun;
        request.TimeoutMs = _cluster.Admin.Settings.RequestTimeoutMs;
        return _cluster.Needing("ALTER on the cluster", () => _cluster.Admin.Call<AlterMirrorsRequest, AlterMirrorsResponse>(
            "alterMirrors", request, static response => (response.ErrorCode, response.ErrorMessage)));
    }

    /// <summary>Makes topics writable, says which transactions that aborts, and waits until their leaders accept producers.</summary>
    /// <returns>The names of those that were stopped.</returns>
    public string[] Stop(IReadOnlyList<MirrorData> topics)
    {
        if (topics.Count == 0) return [];
        List<(TopicPartition Partition, long Offset)> open = FindOpenTransactions(topics);
        Dictionary<string, TopicResult> stopped =
            Alter(MirrorOperation.Stop, topics.Select(static topic => new TopicData { Name = topic.Name, TopicId = topic.TopicId }));
        foreach ((TopicPartition partition, long offset) in open.Where(each => stopped.ContainsKey(each.Partition.Topic)))
        {
            _report.Say($"{partition}: the transaction that is open at offset {offset} {(_report.IsDryRun ? "would be" : "is")} aborted.");
        }

        if (!_report.IsDryRun) AwaitLeaders([.. stopped.Values]);
        return [.. stopped.Keys.Order(StringComparer.Ordinal)];
    }

    private string? Explain(MirrorOperation operation, TopicResult result) => (operation, result.ErrorCode) switch
    {
        // Another command has just stopped or deleted the topic.
        (MirrorOperation.Update, ErrorCode.PolicyViolation or ErrorCode.UnknownTopicOrPartition or ErrorCode.InconsistentTopicId) => null,
        (_, ErrorCode.TopicAlreadyExists) => "The topic exists here and is no copy of this source. Delete it, or leave it out.",
        _ => _cluster.Explain(
            result.ErrorCode, result.ErrorMessage,
            $"{(operation == MirrorOperation.Create ? "CREATE" : "ALTER")} on the topic {result.Name}"),
    };

    /// <summary>Only for the report, so a leader that does not respond is passed over.</summary>
    private List<(TopicPartition, long)> FindOpenTransactions(IReadOnlyList<MirrorData> topics)
    {
        List<(TopicPartition, long)> open = [];
        Dictionary<TopicPartition, LedPartition> leaders = Leaders(topics.Select(static topic => topic.Name));
        foreach (IGrouping<int, LedPartition> led in leaders.Values.GroupBy(static partition => partition.Leader))
        {
            DescribeProducersRequest request = new()
            {
                Topics = led.Select(static partition => partition.Key)
                    .ByTopic(
                        static (name, numbers) => new DescribeProducersRequest.TopicRequest { Name = name, PartitionIndexes = numbers }),
            };
            _cluster.Admin.Attempt(() => open.AddRange(
                from topic in _cluster.Admin.Broker(led.Key).Call<DescribeProducersRequest, DescribeProducersResponse>(request).Topics
                from partition in topic.Partitions
                from producer in partition.ActiveProducers
                where producer.CurrentTxnStartOffset >= 0 && (producer.ProducerId & MirrorNote.ProducerIdBit) != 0
                select (new TopicPartition(topic.Name, partition.PartitionIndex), producer.CurrentTxnStartOffset)));
        }

        return open;
    }

    /// <summary>A leader refuses AppendMirrored once it has aborted the open transactions.</summary>
    private void AwaitLeaders(TopicResult[] topics)
    {
        HashSet<TopicPartition> waiting =
            [.. topics.SelectMany(static each => PartitionLists.Of(each.Name, Enumerable.Range(0, each.PartitionCount)))];
        for (long deadlineMs = _report.NowMs + _cluster.Admin.Settings.ApiTimeoutMs; waiting.Count > 0 && _report.NowMs < deadlineMs;)
        {
            foreach (IGrouping<int, LedPartition> led in Leaders(waiting.Select(static partition => partition.Topic)).Values
                .Where(partition => waiting.Contains(partition.Key)).GroupBy(static partition => partition.Leader))
            {
                MirroredAppend[] probes = led.ToArray(static partition => new MirroredAppend(partition, null));
                foreach (MirroredResult result in MirroredAppend.SendAsync(_cluster, probes).GetAwaiter().GetResult())
                {
                    // A user who may not ask has to take the controller's word.
                    if (result.Error == ErrorCode.PolicyViolation || ClusterAccess.IsDenied(result.Error)) waiting.Remove(result.Partition);
                }
            }

            if (waiting.Count > 0) _report.Pause(PauseMs);
        }

        if (waiting.Count > 0)
        {
            _report.Warn($"These partitions accept producers as soon as they have a leader: {string.Join(", ", waiting)}");
        }
    }

    private Dictionary<TopicPartition, LedPartition> Leaders(IEnumerable<string> topics) =>
        _cluster.Admin.Retry("metadata", () => _cluster.FindLeaders(topics));
}
