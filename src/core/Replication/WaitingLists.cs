using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Replication;

/// <summary>The delayed produces and fetches of one partition, in intrusive lists so that parking allocates nothing.</summary>
internal sealed class WaitingLists
{
    private readonly Chain<ProduceWait> _produces = new();
    private readonly Chain<FetchWait> _fetches = new();

    public bool IsEmpty => _produces.First is null && _fetches.First is null;

    public bool HasFetches => _fetches.First is not null;

    /// <summary>Adds a produce in the order of offsets; nearly always that is the end.</summary>
    public void Add(ProduceWait wait)
    {
        ProduceWait? previous = _produces.Last;
        while (previous is not null && previous.RequiredOffset > wait.RequiredOffset) previous = previous.Previous;

        _produces.Insert(wait, previous);
    }

    public void Add(FetchWait wait) => _fetches.Insert(wait, previous: null);

    public bool Remove(FetchWait wait) => _fetches.Remove(wait);

    public bool Remove(ProduceWait wait) => _produces.Remove(wait);

    /// <summary>Unlinks the produces whose offset is reached: the list is in the order of offsets.</summary>
    public ProduceWait? TakeProduces(long highWatermark, ErrorCode result)
    {
        ProduceWait? first = null;
        ProduceWait? last = null;
        while (_produces.First is { } wait && wait.RequiredOffset <= highWatermark)
        {
            Remove(wait);
            wait.Result = result;
            wait.NextReady = null;
            if (last is null)
            {
                first = wait;
            }
            else
            {
                last.NextReady = wait;
            }

            last = wait;
        }

        return first;
    }

    /// <summary>Removes the fetches that have more bytes to read or whose known high watermark is out of date.</summary>
    public FetchWait? TakeFetches(in ReadableByteCounts readable, long highWatermark)
    {
        FetchWait? ready = null;
        FetchWait? next;
        for (FetchWait? wait = _fetches.First; wait is not null; wait = next)
        {
            next = wait.Next;
            if (readable.Of(wait.Limit) == wait.SeenBytes && wait.KnownHighWatermark >= highWatermark) continue;

            Remove(wait);
            wait.NextReady = ready;
            ready = wait;
        }

        return ready;
    }
}
