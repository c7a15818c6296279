using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client.Partitions;

/// <summary>A response to a fetch of many partitions. One without an entry has nothing new, or has found no room.</summary>
/// <param name="Error">An error of the whole response.</param>
/// <param name="ThrottleMs">How long the broker asks to wait before the next request.</param>
/// <param name="Partitions">The entries.</param>
public sealed record FetchResults(ErrorCode Error, int ThrottleMs, Dictionary<TopicPartition, FetchResponse.PartitionData> Partitions);

/// <summary>
/// Builds one fetch after the other for many partitions of one leader, with read_uncommitted, and reads the responses. In a fetch session
/// (KIP-227) both name only the partitions that have changed. Not thread-safe.
/// </summary>
/// <param name="leader">The broker.</param>
/// <param name="bytesMax">The first <see cref="BytesMax"/>.</param>
/// <param name="waitMsMax">How long the broker waits for a first record.</param>
/// <param name="usesSession">Whether to ask for a session. The broker may refuse one.</param>
public sealed class FetchSeries(int leader, int bytesMax, int waitMsMax, bool usesSession = false)
{
    private const int NoSession = 0;

    private readonly Dictionary<TopicPartition, PartitionFetch> _sent = [];
    private readonly Dictionary<Uuid, string> _names = [];
    private int _sessionId = NoSession;
    private int _epoch;
    private bool _isAwaitingResponse;

    public int Leader => leader;

    /// <summary>The limit of a response, which has at least one batch.</summary>
    public int BytesMax { get; set; } = bytesMax;

    internal FetchRequest CreateRequest(IReadOnlyList<PartitionFetch> fetches)
    {
        // After a lost response nobody knows what the session holds. A request with the epoch 0 replaces it.
        if (_isAwaitingResponse || _sessionId == NoSession) _epoch = 0;
        if (_epoch == 0)
        {
            _sent.Clear();
            _names.Clear();
        }

        _isAwaitingResponse = true;
        PartitionFetch[] changed = [.. fetches.Where(fetch => fetch != _sent.GetValueOrDefault(fetch.Partition.Key))];
        foreach (PartitionFetch fetch in changed)
        {
            _sent[fetch.Partition.Key] = fetch;
            _names[fetch.Partition.TopicId] = fetch.Partition.Topic;
        }

        return new()
        {
            MaxWaitMs = waitMsMax,
            MinBytes = waitMsMax > 0 ? 1 : 0,
            MaxBytes = BytesMax,
            SessionId = _sessionId,
            SessionEpoch = usesSession ? _epoch : -1,
            Topics = changed.GroupBy(static fetch => (fetch.Partition.Topic, fetch.Partition.TopicId))
                .ToArray(static topic => new FetchRequest.FetchTopic
                {
                    Topic = topic.Key.Topic,
                    TopicId = topic.Key.TopicId,
                    Partitions = topic.ToArray(static fetch => fetch.CreateEntry()),
                }),
            ForgottenTopicsData = _sent.Count == fetches.Count ? [] : Forget(fetches),
        };
    }

    internal FetchResults ResultsOf(FetchResponse response)
    {
        _isAwaitingResponse = false;
        _sessionId = usesSession && response.ErrorCode == ErrorCode.None ? response.SessionId : NoSession;
        _epoch = _epoch == int.MaxValue ? 1 : _epoch + 1;
        Dictionary<TopicPartition, FetchResponse.PartitionData> partitions = [];
        foreach (FetchResponse.FetchableTopicResponse topic in response.Responses)
        {
            string name = topic.TopicId == Uuid.Zero ? topic.Topic : _names.GetValueOrDefault(topic.TopicId, "");
            foreach (FetchResponse.PartitionData partition in topic.Partitions) partitions[new(name, partition.PartitionIndex)] = partition;
        }

        // The next request begins a new session.
        bool hasLostSession = response.ErrorCode
            is ErrorCode.FetchSessionIdNotFound or ErrorCode.InvalidFetchSessionEpoch or ErrorCode.FetchSessionTopicIdError;
        return new(hasLostSession ? ErrorCode.None : response.ErrorCode, response.ThrottleTimeMs, partitions);
    }

    private FetchRequest.ForgottenTopic[] Forget(IReadOnlyList<PartitionFetch> wanted)
    {
        LedPartition[] gone = _sent.Keys.Except(wanted.Select(static fetch => fetch.Partition.Key)).ToArray(key => _sent[key].Partition);
        foreach (LedPartition partition in gone) _sent.Remove(partition.Key);
        return gone.GroupBy(static partition => (partition.Topic, partition.TopicId), static partition => partition.Index).ToArray(
            static topic =>
                new FetchRequest.ForgottenTopic { Topic = topic.Key.Topic, TopicId = topic.Key.TopicId, Partitions = [.. topic] });
    }
}
