namespace KafkaCompatBroker.Storage.ProducerState;

/// <summary>The verifications of one log that have begun, and have not led to an append yet. Not thread-safe.</summary>
internal sealed class VerificationGuards
{
    // So many stay, however many other logs have.
    private const int CountMin = 16;

    private readonly Dictionary<long, VerificationGuard> _byProducer = [];

    /// <summary>Where the guards are counted, if anywhere.</summary>
    public ProducerMemory? Memory
    {
        get;
        set
        {
            field?.AddGuards(-_byProducer.Count);
            field = value;
            field?.AddGuards(_byProducer.Count);
        }
    }

    public VerificationGuard? Find(long producerId) => _byProducer.GetValueOrDefault(producerId);

    public VerificationGuard Put(long producerId, VerificationGuard guard)
    {
        // A verification that fails would leave its guard until it expires.
        if (_byProducer.Count > CountMin && Memory is { HasManyGuards: true })
        {
            foreach ((long id, _) in _byProducer.OrderBy(static each => each.Value.CreatedMs).Take(_byProducer.Count / 2)) Remove(id);
        }

        if (!_byProducer.ContainsKey(producerId)) Memory?.AddGuards(1);
        return _byProducer[producerId] = guard;
    }

    public void Remove(long producerId)
    {
        if (_byProducer.Remove(producerId)) Memory?.AddGuards(-1);
    }

    public void RemoveExpired(long wallClockMs, long expirationMs)
    {
        foreach ((long producerId, VerificationGuard guard) in _byProducer)
        {
            if (wallClockMs - guard.CreatedMs >= expirationMs) Remove(producerId);
        }
    }

    public void Clear()
    {
        Memory?.AddGuards(-_byProducer.Count);
        _byProducer.Clear();
    }
}
