using System.Diagnostics;

namespace KafkaCompatBroker.Network;

/// <summary>The threads that serve the connections of a broker, one per processor. Each starts with its first connection.</summary>
internal sealed class ReadinessLoops
{
    private readonly Lock _gate = new();
    private readonly ReadinessLoop?[] _loops = new ReadinessLoop?[Environment.ProcessorCount];
    private int _next;
    private bool _isStopped;

    /// <summary>How long the threads have worked, each since its start, in ticks of <see cref="Stopwatch"/>.</summary>
    public long[] BusyTicks
    {
        get
        {
            lock (_gate) return [.. _loops.Select(static loop => loop?.BusyTicks ?? 0)];
        }
    }

    public ThreadLoad[] Loads
    {
        get
        {
            lock (_gate) return Array.ConvertAll(_loops, static loop => loop?.Load ?? default);
        }
    }

    /// <summary>The loop for a new connection; null after <see cref="Stop"/>.</summary>
    public ReadinessLoop? Next()
    {
        lock (_gate)
        {
            if (_isStopped) return null;
            int index = _next;
            _next = (index + 1) % _loops.Length;
            return _loops[index] ??= new ReadinessLoop($"network-{index}");
        }
    }

    /// <summary>Ends the threads; connections must have been closed.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            if (_isStopped) return;
            _isStopped = true;
        }
        foreach (ReadinessLoop? loop in _loops) loop?.Stop();
    }
}
