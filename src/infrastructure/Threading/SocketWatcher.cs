using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker.Threading;

/// <summary>
/// Waits on one thread until non-blocking sockets are ready, on any system, and continues on a worker. A wait may end without a reason, so
/// the caller retries its call. The cost of a wait grows with the number of sockets. Thread-safe.
/// </summary>
internal sealed class SocketWatcher
{
    private readonly Dictionary<(Socket Socket, SelectMode Mode), TaskCompletionSource> _waits = [];

    // The sockets of the Select that is in progress.
    private readonly HashSet<Socket> _selected = [];

    // Sends datagrams to itself, which end a Select. Null while there is no thread.
    private Socket? _wakeup;
    private bool _isSelecting;

    public Task WaitAsync(Socket socket, SelectMode mode)
    {
        lock (_waits)
        {
            _wakeup ??= StartThread();
            if (!_waits.TryGetValue((socket, mode), out TaskCompletionSource? wait)) _waits.Add((socket, mode), wait = new());
            Interrupt();
            return wait.Task;
        }
    }

    /// <summary>Disposes a socket and ends its waits. During a Select with that socket, .NET would reset the connection.</summary>
    public void Close(Socket socket)
    {
        List<TaskCompletionSource> ended = [];
        lock (_waits)
        {
            while (true)
            {
                Take(socket, SelectMode.SelectRead, ended);
                Take(socket, SelectMode.SelectWrite, ended);
                if (!_selected.Contains(socket)) break;
                Interrupt();
                Monitor.Wait(_waits);
            }

            socket.Dispose();
        }

        Complete(ended);
    }

    private static void Complete(List<TaskCompletionSource> waits)
    {
        foreach (TaskCompletionSource wait in waits)
        {
            Workers.RetryWithoutMemory(static wait => Workers.Queue(static wait => wait.TrySetResult(), wait), wait);
        }
    }

    private Socket StartThread()
    {
        Socket wakeup = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };
        wakeup.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        wakeup.Connect(wakeup.LocalEndPoint!);
        Workers.StartShared("kafka-sockets", () => Work(wakeup));
        return wakeup;
    }

    private void Interrupt()
    {
        if (_isSelecting) _wakeup!.Send([0], SocketFlags.None, out _);
        _isSelecting = false;
    }

    private void Take(Socket socket, SelectMode mode, List<TaskCompletionSource> ended)
    {
        if (_waits.Remove((socket, mode), out TaskCompletionSource? wait)) ended.Add(wait);
    }

    private void Work(Socket wakeup)
    {
        while (SelectOnce(wakeup))
        {
        }

        wakeup.Dispose();
    }

    /// <summary>Returns false if the thread is to end.</summary>
    private bool SelectOnce(Socket wakeup)
    {
        List<Socket> readable = [wakeup];
        List<Socket> writable = [];
        lock (_waits)
        {
            foreach ((Socket socket, SelectMode mode) in _waits.Keys)
            {
                (mode == SelectMode.SelectRead ? readable : writable).Add(socket);
                _selected.Add(socket);
            }

            _isSelecting = true;
        }

        // Windows reports a failed connect only here.
        List<Socket> failed = [.. writable];
        try
        {
            Socket.Select(readable, writable, failed, TimeSpan.FromMilliseconds(WorkerPool.IdleMsMax));
        }
        catch (Exception cause) when (cause is ObjectDisposedException or SocketException)
        {
            // The lists are unchanged, so all waits end, and the next call on the faulty socket finds the cause.
            Thread.Sleep(1);
        }

        // Allocated first, so that a full heap loses no wait that has been taken.
        writable.AddRange(failed);
        List<TaskCompletionSource> ended = new(readable.Count + writable.Count);
        lock (_waits)
        {
            bool isIdle = _isSelecting && _selected.Count == 0;
            _isSelecting = false;
            _selected.Clear();
            Monitor.PulseAll(_waits);
            if (isIdle)
            {
                _wakeup = null;
                return false;
            }

            foreach (Socket socket in readable) Take(socket, SelectMode.SelectRead, ended);
            foreach (Socket socket in writable) Take(socket, SelectMode.SelectWrite, ended);
        }

        if (readable.Contains(wakeup)) wakeup.Receive(stackalloc byte[1], SocketFlags.None, out _);
        Complete(ended);
        return true;
    }
}
