using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using KafkaCompatBroker.Network.Transports;
using KafkaCompatBroker.Threading;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Network.Sockets;

/// <summary>
/// A thread that waits until sockets are ready and calls their transports, which do all work of a request on it. If a request blocks it,
/// another thread can take the loop over; the blocked one ends when its request does.
/// </summary>
internal sealed class ReadinessLoop : IInbox
{
    private const int EventsAtOnce = 256;
    private const long BellToken = -1;
    private const int BlockedThreadsMax = 64;

    private static readonly ThreadLocal<ReadinessLoop?> OfThread = new();

    private readonly ConcurrentQueue<(HomeThread Home, Action Work)> _inbox = new();
    private readonly SafeFileHandle _epoll = NativeEpoll.Open();
    private readonly SafeFileHandle _bell = NativeEpoll.OpenBell();
    private readonly Lock _gate = new();
    private readonly Stack<int> _free = [];
    private EpollTransport?[] _transports = new EpollTransport?[16];
    private readonly byte[] _events = new byte[EventsAtOnce * NativeEpoll.EventBytes];
    private readonly string _name;
    private uint _generation;
    private int _eventCount;
    private long _lastEventNumber;

    // The number of the event being handled, else 0. The thread that resets it to 0 owns the loop.
    private long _eventInService;
    private int _blockedThreads;
    private long _busyTicks;
    private long _wokenTicks;
    private int _waiting;
    private int _isRung;
    private volatile bool _isStopped;

    /// <param name="name">Name of the thread.</param>
    public ReadinessLoop(string name)
    {
        for (int slot = _transports.Length; slot-- > 0;) _free.Push(slot);
        NativeEpoll.TryAdd(_epoll, _bell, BellToken);
        _name = name;
        NewThread(Run).StartDetached();
    }

    /// <summary>The loop that the calling thread runs, or null.</summary>
    public static ReadinessLoop? Current => OfThread.Value;

    /// <summary>How long it has worked since its start, in ticks of <see cref="Stopwatch"/>.</summary>
    public long BusyTicks => Volatile.Read(ref _busyTicks);

    public ThreadLoad Load => Volatile.Read(ref _wokenTicks) is not 0 and var woken
        ? new(Volatile.Read(ref _waiting), Stopwatch.GetElapsedTime(woken)) : default;

    /// <summary>
    /// Registers a transport's socket. Returns false when the socket is closed, the loop has stopped, or the kernel refuses.
    /// </summary>
    public bool TryAdd(EpollTransport transport, SafeHandle socket)
    {
        long token;
        lock (_gate)
        {
            int slot = TakeSlot();
            // An event for the slot's previous socket may still be pending.
            token = ((long)(_generation++ & int.MaxValue) << 32) | (uint)slot;
            transport.Token = token;
            _transports[slot] = transport;
        }
        if (NativeEpoll.TryAdd(_epoll, socket, token)) return true;
        Forget(token);
        return false;
    }

    /// <summary>Frees the slot of a closed socket.</summary>
    public void Forget(long token)
    {
        int slot = (int)(uint)token;
        lock (_gate)
        {
            _transports[slot] = null;
            _free.Push(slot);
        }
    }

    public void Post(HomeThread home, Action work) => _inbox.Enqueue((home, work));

    public void Wake()
    {
        if (Interlocked.Exchange(ref _isRung, 1) != 0 && !_isStopped) return;
        lock (_gate)
        {
            if (_isStopped) PassInboxToWorkers();
            else NativeEpoll.Ring(_bell);
        }
    }

    /// <summary>Gives the loop to a new thread if its own has been serving events for so long.</summary>
    public void ReplaceThreadIfBlocked(TimeSpan longerThan)
    {
        long inService = Volatile.Read(ref _eventInService);
        if (inService == 0 || Load.Working < longerThan || Volatile.Read(ref _blockedThreads) >= BlockedThreadsMax) return;
        _ = NewThread(TakeOver).TryStartDetached();

        // The new thread takes the loop itself, so the old one keeps it if the system refuses a thread.
        void TakeOver()
        {
            if (Interlocked.CompareExchange(ref _eventInService, 0, inService) != inService) return;
            Interlocked.Increment(ref _blockedThreads);
            Run();
        }
    }

    /// <summary>Ends the thread, after what it is doing.</summary>
    public void Stop()
    {
        // A thread that is awake sees the flag at once, and must not close the descriptor before it is written to.
        lock (_gate)
        {
            if (_isStopped) return;
            _isStopped = true;
            NativeEpoll.Ring(_bell);
        }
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

    private Thread NewThread(Action run) => Supervisor.Current.NewThread(_name, run);

    private void Run()
    {
        OfThread.Value = this;

        // A replacement thread first handles the events that the blocked one left.
        while (TryServeEvents())
        {
            if (_isStopped)
            {
                _epoll.Dispose();
                lock (_gate) _bell.Dispose();
                PassInboxToWorkers();
                return;
            }

            _waiting = _eventCount = NativeEpoll.Wait(_epoll, _events);
        }

        Interlocked.Decrement(ref _blockedThreads);
    }

    // False when another thread has the loop now.
    private bool TryServeEvents()
    {
        long wokenTicks = _wokenTicks = Stopwatch.GetTimestamp();
        while (_waiting > 0)
        {
            (uint mask, long token) = NativeEpoll.Event(_events, _eventCount - _waiting--);
            if (token == BellToken) continue;
            long number = BeginEvent();
            Dispatch(mask, token, wokenTicks);
            if (!TryEndEvent(number)) return false;
        }

        // Whoever posts from now on rings again, so the sockets get their turn before that work.
        if (_isRung != 0) Interlocked.Exchange(ref _isRung, 0);
        for (int left = _inbox.IsEmpty ? 0 : _inbox.Count; left > 0 && _inbox.TryDequeue(out var posted); left--)
        {
            long number = BeginEvent();
            posted.Home.Run(posted.Work);
            if (!TryEndEvent(number)) return false;
        }

        _wokenTicks = 0;
        Volatile.Write(ref _busyTicks, _busyTicks + Stopwatch.GetTimestamp() - wokenTicks);
        return true;
    }

    private long BeginEvent()
    {
        long number = ++_lastEventNumber;
        Volatile.Write(ref _eventInService, number);
        return number;
    }

    private bool TryEndEvent(long number) => Interlocked.CompareExchange(ref _eventInService, 0, number) == number;

    private void PassInboxToWorkers()
    {
        while (_inbox.TryDequeue(out var posted)) Workers.Queue(static posted => posted.Home.Run(posted.Work), posted);
    }

    private void Dispatch(uint mask, long token, long wokenTicks)
    {
        EpollTransport? transport = Volatile.Read(ref _transports)[(int)(uint)token];
        if (transport is not null && transport.Token == token) transport.OnEvent(mask, wokenTicks);
    }
}
