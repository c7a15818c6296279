using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Network;

/// <summary>A thread that waits until sockets are ready and calls their transports, which do all work of a request on it.</summary>
internal sealed class ReadinessLoop
{
    private const int EventsAtOnce = 256;
    private const long BellToken = -1;

    private readonly SafeFileHandle _epoll = NativeEpoll.Open();
    private readonly SafeFileHandle _bell = NativeEpoll.OpenBell();
    private readonly Lock _gate = new();
    private readonly Stack<int> _free = [];
    private EpollTransport?[] _transports = new EpollTransport?[16];
    private uint _generation;
    private long _busyTicks;
    private long _wokenTicks;
    private int _waiting;
    private volatile bool _isStopped;

    /// <param name="name">Name of the thread.</param>
    public ReadinessLoop(string name)
    {
        for (int slot = _transports.Length; slot-- > 0;) _free.Push(slot);
        NativeEpoll.TryAdd(_epoll, _bell, BellToken);
        new Thread(Run) { IsBackground = true, Name = name }.Start();
    }

    /// <summary>How long it has worked since its start, in ticks of <see cref="Stopwatch"/>.</summary>
    public long BusyTicks => Volatile.Read(ref _busyTicks);

    public ThreadLoad Load => Volatile.Read(ref _wokenTicks) is not 0 and var woken
        ? new(Volatile.Read(ref _waiting), Stopwatch.GetElapsedTime(woken)) : default;

    /// <summary>Watches a transport's socket. False: the socket is closed, this loop has stopped, or the kernel has no room.</summary>
    public bool TryAdd(EpollTransport transport, SafeHandle socket)
    {
        long token;
        lock (_gate)
        {
            int slot = TakeSlot();
            // An event of whoever had the slot before may still be under way.
            token = ((long)(_generation++ & int.MaxValue) << 32) | (uint)slot;
            transport.Token = token;
            _transports[slot] = transport;
        }
        if (NativeEpoll.TryAdd(_epoll, socket, token)) return true;
        Forget(token);
        return false;
    }

    /// <summary>The socket is closed.</summary>
    public void Forget(long token)
    {
        int slot = (int)(uint)token;
        lock (_gate)
        {
            _transports[slot] = null;
            _free.Push(slot);
        }
    }

    /// <summary>Ends the thread, after what it is doing.</summary>
    public void Stop()
    {
        _isStopped = true;
        NativeEpoll.Ring(_bell);
    }

    private int TakeSlot()
    {
        if (_free.TryPop(out int slot)) return slot;
        int count = _transports.Length;
        EpollTransport?[] larger = new EpollTransport?[count * 2];
        _transports.CopyTo(larger, 0);
        Volatile.Write(ref _transports, larger);
        for (slot = larger.Length; slot-- > count + 1;) _free.Push(slot);
        return count;
    }

    private void Run()
    {
        byte[] events = new byte[EventsAtOnce * NativeEpoll.EventBytes];
        while (!_isStopped)
        {
            int count = NativeEpoll.Wait(_epoll, events);
            long wokenTicks = _wokenTicks = Stopwatch.GetTimestamp();
            for (int index = 0; index < count; index++)
            {
                _waiting = count - index - 1;
                (uint mask, long token) = NativeEpoll.Event(events, index);
                if (token != BellToken) Tell(mask, token, wokenTicks);
            }

            _wokenTicks = 0;
            Volatile.Write(ref _busyTicks, _busyTicks + Stopwatch.GetTimestamp() - wokenTicks);
        }

        _epoll.Dispose();
        _bell.Dispose();
    }

    private void Tell(uint mask, long token, long wokenTicks)
    {
        EpollTransport? transport = Volatile.Read(ref _transports)[(int)(uint)token];
        if (transport is not null && transport.Token == token) transport.OnEvent(mask, wokenTicks);
    }
}
