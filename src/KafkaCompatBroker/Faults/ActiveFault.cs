using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Faults;

/// <summary>A validated request fault and its counts. The nodes of a cluster share one instance. Thread-safe.</summary>
internal sealed class ActiveFault
{
    private readonly Completion _ended = new();
    private long _remaining;
    private int _affected;

    /// <exception cref="ArgumentException">The fault could never take effect.</exception>
    public ActiveFault(KafkaRequestFault fault)
    {
        if (FindProblem(fault) is { } problem) throw new ArgumentException(problem, nameof(fault));
        Settings = fault;
        Error = fault.Error is { } name ? ParseError(name) : ErrorCode.None;
        _remaining = fault.Count;
    }

    public KafkaRequestFault Settings { get; }

    public ErrorCode Error { get; }

    public int Affected => Volatile.Read(ref _affected);

    public Task Ended => _ended.Task;

    public bool IsOver => Ended.IsCompleted || Volatile.Read(ref _remaining) <= 0;

    /// <summary>Uses up one of the fault's requests if it applies to this one.</summary>
    /// <param name="api">The request's API.</param>
    /// <param name="topics">The topics that it names; null for an API without topics.</param>
    public bool TryTake(KafkaApi api, IEnumerable<string?>? topics)
    {
        if (IsOver || (Settings.Api ?? api) != api) return false;
        // An API with topics has no place for the error in a response without any.
        bool applies = Settings.Topic is { } topic ? topics?.Contains(topic) == true : Error == ErrorCode.None || topics?.Any() != false;
        return applies && Interlocked.Decrement(ref _remaining) >= 0;
    }

    public void CountAffected() => Interlocked.Increment(ref _affected);

    public void End() => _ended.TrySetResult();

    private static string? FindProblem(KafkaRequestFault fault) => fault switch
    {
        { Api: null, Topic: null } => "A fault needs an Api, a Topic or both.",
        { Api: { } api } when !Enum.IsDefined(api) => $"Requests with the API key {api} cannot have faults.",
        { Api: { } api, Topic: not null } when !ErrorResponses.NamesTopics(api) => $"A fault of {api} cannot be limited to a Topic.",
        { Count: < 1 } => "Count must be at least 1.",
        { Delay.TotalMilliseconds: < 0 or > int.MaxValue } when fault.Delay != Timeout.InfiniteTimeSpan =>
            "Delay must be between zero and 24 days, or Timeout.InfiniteTimeSpan.",
        { Error: null, Delay.Ticks: 0, DropResponse: false } => "A fault needs an Error, a Delay or DropResponse.",
        _ => null,
    };

    private static ErrorCode ParseError(string name)
    {
        Dictionary<string, ErrorCode> errors =
            Enum.GetValues<ErrorCode>().Where(static code => code != ErrorCode.None).ToDictionary(static code => code.WireName());
        if (errors.TryGetValue(name, out ErrorCode error)) return error;
        string hint = Spelling.Nearest(name.ToUpperInvariant(), errors.Keys) is { } nearest
            ? $"did you mean {nearest}?" : "expected a name such as NOT_LEADER_OR_FOLLOWER.";
        throw new ArgumentException($"The Kafka protocol has no error {name}; {hint}");
    }
}
