using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// Compares a follower's last batch with the leader's before the follower fetches more. Raft takes two logs for equal if they agree in an
/// offset and its epoch. But a majority that was wiped or rolled back uses the same epochs again, for other records. The comparison is an
/// ordinary fetch without a replica id, so it acknowledges nothing, and Apache Kafka serves it too. Used on the driver's thread only.
/// </summary>
/// <param name="log">This node's log.</param>
/// <param name="send">Sends a request, and delivers its response on the driver's thread.</param>
internal sealed class LastBatchCheck(RaftLogAdapter log, Action<RaftMessage, Action<RaftMessage>> send)
{
    private static readonly ReplicaKey NoReplica = new(-1, DirectoryId.Zero);

    // The leader whose log is known to continue this one.
    private Leadership? _matching;

    /// <summary>Sends a fetch to the leader. If the logs differ, the response tells the core that they diverge.</summary>
    public void Fetch(RaftFetchRequest fetch, Action<RaftMessage> receive)
    {
        Leadership leader = new(fetch.Epoch, fetch.Destination);
        if (_matching == leader || ReadLast(fetch.Position) is not { } last)
        {
            send(fetch, Receive);
            return;
        }

        send(fetch with { Replica = NoReplica, Position = new(last.BaseOffset, last.Epoch), WaitMs = 0 }, message =>
        {
            var response = (RaftFetchResponse)message;
            if (response.Error != RaftError.None || response.Diverging is not null)
            {
                Receive(response);
            }
            else if (response.Entries is not [var other, ..] || other.Epoch > last.Epoch)
            {
                // The leader has no such batch, or no longer has it. It responds to the fetch itself with what to do about that.
                send(fetch, Receive);
            }
            else if (other.Bytes.Span.SequenceEqual(last.Bytes.Span))
            {
                _matching = leader;
                send(fetch, Receive);
            }
            else
            {
                Receive(response with { Entries = [], Diverging = BeforeEpochOf(last) });
            }
        });

        void Receive(RaftMessage response)
        {
            // The leader may have restarted, with another disk.
            if (response is not RaftFetchResponse { Error: RaftError.None }) _matching = null;
            receive(response);
        }
    }

    // The epoch before is compared next. Without one, nothing could show that a snapshot fits the leader's log.
    private LogPosition BeforeEpochOf(RaftEntry last) => log.FirstEpoch < last.Epoch ? new(last.BaseOffset, last.Epoch - 1) : default;

    private RaftEntry? ReadLast(LogPosition end)
    {
        try
        {
            return end.Offset > log.StartOffset && log.Read(end.Offset - 1, bytesMax: 1) is [var last, ..] ? last : null;
        }
        catch (MetadataDamageException)
        {
            // The node repairs the damage when it needs that batch, or when the scrub finds it.
            return null;
        }
    }
}
