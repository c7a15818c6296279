using System.ComponentModel;
using System.Diagnostics;

namespace KafkaCompatBroker.Network.Sockets;

/// <summary>Threads that serve connections. Each starts with its first connection.</summary>
/// <param name="name">What the names of the threads begin with.</param>
/// <param name="count">How many there are at most.</param>
internal sealed class ReadinessLoops(string name, int count)
{
    private readonly Lock _gate = new();
    private readonly ReadinessLoop?[] _loops = new ReadinessLoop?[count];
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

    /// <summary>The loop for a new connection; null after <see cref="Stop"/>, or if none can be started.</summary>
    public ReadinessLoop? Next()
    {
        lock (_gate)
        {
            if (_isStopped) return null;
            int index = _next;
            _next = (index + 1) % _loops.Length;
            try
            {
                return _loops[index] ??= new ReadinessLoop($"{name}-{index}");
            }
            catch (Exception cause) when (cause is Win32Exception or OutOfMemoryException)
            {
                // The system has no descriptor or thread for another loop now.
                return Array.Find(_loops, static loop => loop is not null);
            }
        }
    }

    /// <inheritdoc cref="ReadinessLoop.ReplaceThreadIfBlocked"/>
    public void ReplaceBlockedThreads(TimeSpan longerThan)
    {
        lock (_gate)
        {
            foreach (ReadinessLoop? loop in _loops) loop?.ReplaceThreadIfBlocked(longerThan);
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
