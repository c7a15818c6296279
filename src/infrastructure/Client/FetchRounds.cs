using System.Diagnostics;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Client;

/// <summary>Sends fetch requests to the leaders of partitions, to all of them in parallel, round after round.</summary>
internal sealed class FetchRounds(ClusterClient client, FetcherSettings settings)
{
    // A round takes as long as its slowest leader, so the wait for an idle leader must be short.
    private const int SharedWaitMs = 100;
    private const int IdleMs = 25;

    private Dictionary<TopicPartition, int> _leaders = [];
    private bool _wasRefused;

    /// <summary>Whether the last round returned records. If so, a next round with several leaders does not wait for data.</summary>
    public bool HadRecords { get; set; }

    public FetchStatistics Statistics { get; } = new();

    /// <summary>Takes the next complete batch from the fetched bytes.</summary>
    /// <exception cref="ServerErrorException">It is damaged.</exception>
    public bool TryTake(scoped ref ReadOnlySpan<byte> rest, TopicPartition partition, out RecordBatchView batch)
    {
        if (RecordBatchView.TryRead(rest, out batch) != RecordBatchStatus.Ok) return false;
        if (settings.ChecksCrcs && !batch.IsCrcValid())
        {
            throw new ServerErrorException(ErrorCode.CorruptMessage, $"The records of {partition} are damaged.");
        }

        rest = rest[batch.SizeInBytes..];
        return true;
    }

    /// <summary>Runs one round. Its records are valid until the next. Partitions without a reachable leader are skipped.</summary>
    public List<(ServerConnection Leader, TResponse Response)> Send<TResponse>(
        IReadOnlyCollection<TopicPartition> partitions, int waitMs, short highest,
        Func<ServerConnection, IEnumerable<TopicPartition>, int, IRequestFor<TResponse>> createRequest)
        where TResponse : IMessage<TResponse>
    {
        if (_wasRefused && !HadRecords) Thread.Sleep(client.Settings.RetryBackoffMs);
        if (_wasRefused || partitions.Any(partition => _leaders.GetValueOrDefault(partition, -1) < 0))
        {
            _leaders = client.Leaders("fetch", partitions.Select(static partition => partition.Topic));
        }

        // Stays set if a connection fails below, so that the next round refreshes the leaders.
        _wasRefused = true;
        bool isAnyLost = false;
        List<(ServerConnection Leader, IGrouping<int, TopicPartition> Partitions)> requested = [];
        foreach (IGrouping<int, TopicPartition> own in partitions.GroupBy(partition => _leaders.GetValueOrDefault(partition, -1)))
        {
            if (own.Key < 0) continue;
            if (client.BrokerIfReachable(own.Key) is { } leader) requested.Add((leader, own));
            else isAnyLost = true;
        }

        if (requested.Count == 0) Thread.Sleep(Math.Min(waitMs, partitions.Count == 0 ? IdleMs : SharedWaitMs));
        if (requested.Count > 1) waitMs = HadRecords ? 0 : Math.Min(waitMs, SharedWaitMs);
        waitMs = Math.Min(waitMs, Math.Min(settings.WaitMsMax, client.Settings.RequestTimeoutMs / 2));
        long sentAt = Stopwatch.GetTimestamp();
        List<(ServerConnection Leader, IRequestFor<TResponse> Request, short Version)> sent = [];
        foreach ((ServerConnection leader, IGrouping<int, TopicPartition> own) in requested)
        {
            IRequestFor<TResponse> request = createRequest(leader, own, waitMs);
            sent.Add((leader, request, leader.VersionOf(request.ApiKey, highest)));
            leader.Send(request, sent[^1].Version);
        }

        List<(ServerConnection, TResponse)> responses = [];
        foreach (var (leader, request, version) in sent)
        {
            responses.Add((leader, leader.Receive(request, version, isBorrowed: true)));
            Statistics.LatencyMs.Add(Stopwatch.GetElapsedTime(sentAt).TotalMilliseconds);
        }

        _wasRefused = isAnyLost;
        return responses;
    }

    /// <summary>Returns false for a retriable error.</summary>
    /// <exception cref="ServerErrorException">The error is not retriable.</exception>
    public bool IsSuccess(ErrorCode error, string? text = null)
    {
        if (error == ErrorCode.None) return true;
        if (!error.IsRetriable() || error == ErrorCode.CorruptMessage) throw new ServerErrorException(error, text);
        _wasRefused = true;
        return false;
    }
}
