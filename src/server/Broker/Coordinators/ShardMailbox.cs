using System.Collections.Concurrent;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>
/// Runs posted work items one at a time and in order, without a thread of its own. A thread that posts to an empty mailbox runs the
/// mailbox; other threads only enqueue. After a fixed number of items the remainder moves to the thread pool, so that a socket callback
/// never serves other clients for long. Work may append to the shard's log, so while its disk is slow the mailbox runs on the threads of
/// that log directory.
/// </summary>
/// <param name="ran">Called after each work item that did not throw, before the next one.</param>
/// <param name="failed">Receives the exception of a work item; the mailbox continues.</param>
/// <param name="disk">The disk of the shard's log; null while there is none.</param>
internal sealed class ShardMailbox(Action ran, Action<Exception> failed, Func<DiskActivity?> disk) : IThreadPoolWorkItem
{
    private const int ItemsAtOnceMax = 64;

    private readonly ConcurrentQueue<IShardWork> _items = new();
    private int _count;

    /// <summary>Whether more work is queued behind the running item. Read it from inside that item.</summary>
    public bool HasMore => Volatile.Read(ref _count) > 1;

    // A stalled disk does not count, because it rejects appends at once.
    private DiskActivity? SlowDisk => disk() is { IsSlow: true, IsStalled: false } slow ? slow : null;

    /// <summary>Posts work.</summary>
    /// <param name="work">Must not block.</param>
    /// <param name="mayRunHere">False on shared threads that must not be delayed: the timer thread and the metadata publisher's.</param>
    public void Post(IShardWork work, bool mayRunHere)
    {
        // The mailbox is usually empty, and then the work can bypass the queue.
        if (mayRunHere && SlowDisk is null && Interlocked.CompareExchange(ref _count, 1, 0) == 0)
        {
            Run(work);
            if (Interlocked.Decrement(ref _count) != 0) Execute();
            return;
        }

        _items.Enqueue(work);
        if (Interlocked.Increment(ref _count) != 1) return;

        if (mayRunHere)
        {
            Execute();
        }
        else
        {
            Workers.Queue(this);
        }
    }

    public void Execute() => Drain(isDiskThread: false);

    private void Drain(bool isDiskThread)
    {
        for (int count = 0; count < ItemsAtOnceMax; count++)
        {
            if (!isDiskThread && SlowDisk is { } slow)
            {
                slow.Start(() => Drain(isDiskThread: true));
                return;
            }

            if (!_items.TryDequeue(out IShardWork? work))
            {
                throw new InvalidOperationException("The mailbox counts more work items than it holds.");
            }

            Run(work);
            if (Interlocked.Decrement(ref _count) == 0) return;
        }

        Workers.Queue(this);
    }

    private void Run(IShardWork work)
    {
        try
        {
            work.Run();
            ran();
        }
        catch (Exception cause)
        {
            Recover(cause);
        }
    }

    // A failure reloads one shard. If even that fails, the mailbox would never run again.
    private void Recover(Exception failure)
    {
        try
        {
            failed(failure);
        }
        catch (Exception cause)
        {
            Supervisor.Current.Fail(cause);
            throw;
        }
    }
}
