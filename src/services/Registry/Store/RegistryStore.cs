using KafkaCompatBroker.Client;
using KafkaCompatBroker.Registry.Commands;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Schemas;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Registry.Store;

/// <summary>
/// Runs operations against the schemas topic. Every broker decides for itself: it reads the committed records, and the leader of the topic
/// appends the result only if the log still ends there. If not, the broker reads again and decides again. Thread-safe.
/// </summary>
internal sealed class RegistryStore : IDisposable
{
    // Enough to serve a schema that is parsed already, or is small.
    private const long StepsAtOnce = 1_000;
    private const int BackoffMsMax = 100;

    /// <summary>How long a schema is served by its id without checking whether it was permanently deleted.</summary>
    private static readonly TimeSpan RecentAge = TimeSpan.FromSeconds(1);

    /// <summary>How long a read waits for an unavailable topic before it is served from the last state.</summary>
    private static readonly TimeSpan StaleReadDelay = TimeSpan.FromSeconds(2);

    private readonly RegistryNode _node;
    private readonly SchemasTopic _topic;
    private readonly TopicReader _reader;
    private readonly OtherRegistries _others;
    private readonly ParsedSchemas _parsed = new();
    private readonly SemaphoreSlim _writing = new(1, 1);
    private volatile string? _lastFailure;
    private volatile bool _isDisposed;
    private long _changes;
    private long _restoredAtOffset;

    public RegistryStore(RegistryNode node)
    {
        _node = node;
        _topic = new(node);
        _reader = new(_topic, node);
        _others = new(node);
    }

    /// <summary>Null until the topic has been read.</summary>
    public RegistryStatistics? Statistics => _reader.Latest is not { State: var state } latest ? null : new(
        state.Subjects.Count, state.Subjects.Values.Sum(static versions => versions.Count),
        (double)state.Size / RegisterSchema.RegistrySizeMax, Interlocked.Read(ref _changes), latest.BadRecords);

    /// <summary>
    /// The response for a state that is at most a second old; null if there is none, or if the response is an error or needs a turn.
    /// </summary>
    public Outcome? TryReadRecent(Func<Catalog, Outcome?> decide)
    {
        try
        {
            return _reader.Latest is { } latest && _node.Time.GetElapsedTime(latest.ReadAtTicks) < RecentAge
                ? TryRead(latest.State, decide, new(StepsAtOnce)) : null;
        }
        catch (WorkBudgetException)
        {
            return null;
        }
    }

    /// <inheritdoc cref="SchemasTopic.FindProblemAsync"/>
    public Task<string?> FindProblemAsync() => _topic.FindProblemAsync();

    public Outcome ReadWithoutState(Func<Catalog, Outcome> decide) => decide(CatalogOf(RegistryState.Empty, new(StepsAtOnce)));

    /// <summary>Returns the response when the operation's records, if it has any, are committed.</summary>
    /// <exception cref="RegistryException">The operation is refused, or the topic was unavailable for too long.</exception>
    public async Task<Outcome> RunAsync(StoreRequest request, CancellationToken cancellation)
    {
        int timeoutMs = _node.Config.Registry.TimeoutMs;
        long beganTicks = _node.Time.GetTimestamp();
        using CancellationTokenSource timeout = new(TimeSpan.FromMilliseconds(timeoutMs), _node.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        CancellationToken token = either.Token;
        try
        {
            Task<Snapshot> reading = RetryAsync(() => _reader.CatchUpAsync(token), token);
            if (request.MayBeStale && await ReadStaleIfLateAsync(reading, request, token).WithoutHostPool() is { } stale) return stale;
            Snapshot snapshot = await reading.WaitAsync(token).WithoutHostPool();
            RestoreOverwritten(snapshot);
            Outcome outcome = await DecideAsync(snapshot.State, request, token).WithoutHostPool();
            return outcome.Records.Count == 0 ? outcome
                : await WriteAsync(snapshot.State, outcome, request, beganTicks, token).WaitAsync(token).WithoutHostPool();
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new RegistryException(
                RegistryError.OperationTimeout,
                $"The request timed out after {timeoutMs} ms; a change may still take effect. {_lastFailure}".TrimEnd());
        }
        finally
        {
            // Ends the retries of a read that is no longer awaited.
            await either.CancelOnWorkerAsync().WithoutHostPool();
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        _topic.Dispose();
        _others.Dispose();
    }

    // Tried once for each end of the topic. Nobody waits for it, and the record that caused it has been logged.
    private void RestoreOverwritten(Snapshot snapshot)
    {
        if (snapshot.State.Overwritten.IsEmpty) return;
        if (Interlocked.Exchange(ref _restoredAtOffset, snapshot.EndOffset) == snapshot.EndOffset) return;
        RunAsync(new(Restore, Sender: ""), CancellationToken.None).IgnoreFailure();

        static Outcome Restore(Catalog catalog) => new("", [.. catalog.State.Overwritten.Select(catalog.State.Restore)]);
    }

    /// <summary>An outdated state may confirm what it has. It never causes an error, which clients would take as final.</summary>
    private async Task<Outcome?> ReadStaleIfLateAsync(Task reading, StoreRequest request, CancellationToken cancellation)
    {
        TimeSpan delay = TimeSpan.FromMilliseconds(Math.Min(StaleReadDelay.TotalMilliseconds, _node.Config.Registry.TimeoutMs / 2));
        await reading.WaitAsync(delay, _node.Time, cancellation).SuppressThrowing();
        if (reading.IsCompleted || _reader.Latest is not { } latest) return null;
        return await InTurnAsync(request, budget => TryRead(latest.State, request.Decide, budget), cancellation).WithoutHostPool();
    }

    private Outcome? TryRead(RegistryState state, Func<Catalog, Outcome?> decide, WorkBudget budget)
    {
        try
        {
            return decide(CatalogOf(state, budget)) is { Records: [] } outcome ? outcome : null;
        }
        catch (Exception cause) when (cause is RegistryException or InvalidSchemaException)
        {
            return null;
        }
    }

    private async Task<Outcome> WriteAsync(
        RegistryState decidedOn, Outcome outcome, StoreRequest request, long beganTicks, CancellationToken cancellation)
    {
        // Records that were sent are followed even if the sender leaves, so that the audit log has their outcome.
        double leftMs = _node.Config.Registry.TimeoutMs - _node.Time.GetElapsedTime(beganTicks).TotalMilliseconds;
        using CancellationTokenSource timeout = new(TimeSpan.FromMilliseconds(Math.Max(0, leftMs)), _node.Time);
        TopicWriter writer = new(_topic, _reader, _others, DecideAgainAsync);
        Outcome? written = null;
        await _writing.EnterAsync(cancellation).WithoutHostPool();
        try
        {
            written = await RetryAsync(() => writer.AttemptAsync(writer.Sent is null ? cancellation : timeout.Token), timeout.Token)
                .WithoutHostPool();
            if (writer.Sent is not null) Interlocked.Increment(ref _changes);
            return written;
        }
        finally
        {
            _writing.Release();
            if (writer.Sent is { } sent) request.OnChange?.Invoke(sent.Outcome, written is not null);
        }

        async Task<Outcome> DecideAgainAsync(RegistryState state)
        {
            if (!ReferenceEquals(state, decidedOn)) outcome = await DecideAsync(state, request, cancellation).WithoutHostPool();
            decidedOn = state;
            return outcome;
        }
    }

    private Task<Outcome> DecideAsync(RegistryState state, StoreRequest request, CancellationToken cancellation) =>
        InTurnAsync(request, budget => request.Decide(CatalogOf(state, budget)), cancellation);

    private Catalog CatalogOf(RegistryState state, WorkBudget budget) => new(state, _parsed, _node.Config.Registry, budget);

    private async Task<T> RetryAsync<T>(Func<Task<T>> attempt, CancellationToken cancellation)
    {
        RetryPause backoff = new(TimeSpan.FromMilliseconds(2), TimeSpan.FromMilliseconds(BackoffMsMax));
        while (true)
        {
            try
            {
                T result = await attempt().WithoutHostPool();
                _lastFailure = null;
                return result;
            }
            catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
            {
                if (_isDisposed) throw new RegistryException(RegistryError.Unavailable, "This broker is stopping.");
                _lastFailure = cause.Message;
            }

            // Random, so that brokers which conflict do not do so again.
            TimeSpan pause = TimeSpan.FromMilliseconds(Random.Shared.Next(1, (int)backoff.Next().TotalMilliseconds));
            await Task.Delay(pause, _node.Time, cancellation).OnWorker().WithoutHostPool();
        }
    }

    private Task<T> InTurnAsync<T>(StoreRequest request, Func<WorkBudget, T> work, CancellationToken cancellation) =>
        request.IsLookUp
            ? _node.Work.LookUpAsync(request.Sender, work, cancellation) : _node.Work.RunAsync(request.Sender, work, cancellation);
}
