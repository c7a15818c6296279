using System.Runtime.CompilerServices;

namespace KafkaCompatBroker.Threading;

/// <summary>A thread that other threads can give work to. Thread-safe.</summary>
public interface IInbox
{
    /// <summary>The thread may not notice the work before <see cref="Wake"/>. It must run it with <see cref="HomeThread.Run"/>.</summary>
    void Post(HomeThread home, Action work);

    void Wake();
}

/// <summary>
/// The thread of one connection. A request that has waited continues on the thread that ends its wait, because a hand-off costs more than
/// most responses. But one fetch of a follower can end the waits of all clients. So a thread continues only a few requests of other
/// connections in each turn, and sends the rest home.
/// </summary>
public sealed class HomeThread
{
    /// <summary>An acknowledgement counts once, and a fetch twice: for its read and for its response.</summary>
    public const int InlinePerTurn = 4;

    private static readonly ThreadLocal<ThreadTurns> Turns = new(static () => new());

    /// <summary>The connection whose turn it is on the calling thread, or null.</summary>
    public static HomeThread? Current => Turns.Value!.Home;

    /// <summary>Null if any worker will do.</summary>
    public IInbox? Inbox { get; set; }

    /// <summary>Begins a turn in which each other thread is woken only once, at the end. It must be short, and must not wait.</summary>
    public static Turn BeginBatch() => Turns.Value!.Begin(home: null, isBatch: true);

    /// <summary>Awaiting the result leaves the calling thread if that has done enough for other connections.</summary>
    /// <param name="home">With null, the caller always stays.</param>
    public static Return ReturnIfBusy(HomeThread? home) => new(home is null || Turns.Value!.TryStay(home) ? null : home);

    public Turn BeginTurn() => Turns.Value!.Begin(this, isBatch: false);

    public void Run(Action work)
    {
        using (BeginTurn()) work();
    }

    /// <summary>Turns may be nested. The outermost has the budget.</summary>
    public readonly struct Turn : IDisposable
    {
        private readonly ThreadTurns? _turns;
        private readonly HomeThread? _outerHome;
        private readonly bool _isInBatch;

        internal Turn(ThreadTurns turns, HomeThread? outerHome, bool isInBatch) =>
            (_turns, _outerHome, _isInBatch) = (turns, outerHome, isInBatch);

        public void Dispose() => _turns?.End(_outerHome, _isInBatch);
    }

    /// <summary>The awaitable of <see cref="ReturnIfBusy"/>.</summary>
    public readonly struct Return(HomeThread? home) : ICriticalNotifyCompletion
    {
        public bool IsCompleted => home is null;

        public Return GetAwaiter() => this;

        public void OnCompleted(Action continuation) => throw new NotSupportedException("Only await may use it.");

        public void UnsafeOnCompleted(Action continuation) => Turns.Value!.Send(home!, continuation);

        public void GetResult()
        {
        }
    }

    internal sealed class ThreadTurns
    {
        private readonly List<IInbox> _toWake = [];
        private int _depth;
        private int _inlineLeft;
        private bool _isInBatch;

        public HomeThread? Home { get; private set; }

        public Turn Begin(HomeThread? home, bool isBatch)
        {
            Turn turn = new(this, Home, _isInBatch);
            if (_depth++ == 0) _inlineLeft = InlinePerTurn;
            Home = home ?? Home;
            _isInBatch |= isBatch;
            return turn;
        }

        public void End(HomeThread? outerHome, bool isInBatch)
        {
            _depth--;
            (Home, _isInBatch) = (outerHome, isInBatch);
            if (isInBatch || _toWake.Count == 0) return;
            foreach (IInbox inbox in _toWake) inbox.Wake();
            _toWake.Clear();
        }

        public bool TryStay(HomeThread home) => _depth == 0 || home == Home || _inlineLeft-- > 0;

        public void Send(HomeThread home, Action work)
        {
            if (home.Inbox is not { } inbox)
            {
                Workers.Queue(static sent => sent.home.Run(sent.work), (home, work));
                return;
            }

            inbox.Post(home, work);
            if (!_isInBatch) inbox.Wake();
            else if (!_toWake.Contains(inbox)) _toWake.Add(inbox);
        }
    }
}
