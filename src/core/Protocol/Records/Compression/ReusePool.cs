namespace KafkaCompatBroker.Protocol.Records.Compression;

/// <summary>
/// Pools a few idle objects, as ArrayPool does with arrays, because native contexts and their windows are too costly to create for every
/// batch. An object has one user at a time; objects that do not fit are dropped.
/// </summary>
internal sealed class ReusePool<T>
    where T : class
{
    private readonly T?[] _idle = new T?[Math.Clamp(Environment.ProcessorCount, 2, 16)];

    internal T? TryTake()
    {
        for (int index = 0; index < _idle.Length; index++)
        {
            if (_idle[index] is not null && Interlocked.Exchange(ref _idle[index], null) is { } taken) return taken;
        }

        return null;
    }

    internal bool TryReturn(T item)
    {
        for (int index = 0; index < _idle.Length; index++)
        {
            if (_idle[index] is null && Interlocked.CompareExchange(ref _idle[index], item, null) is null) return true;
        }

        return false;
    }
}
