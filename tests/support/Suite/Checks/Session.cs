using System.Diagnostics;
using System.Net;
using System.Runtime.CompilerServices;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Suite.Targets;

namespace KafkaCompatBroker.Suite.Checks;

/// <summary>Finds the connection for a request; called again for every retry.</summary>
internal delegate ServerConnection Route();

/// <summary>The connections and assertions of one check. Every request of the suite goes through it.</summary>
internal sealed class Session(Target target, ApiVersion? subject, CancellationToken token) : IDisposable
{
    private const int PauseMs = 40;

    /// <summary>The only APIs that are sent to somebody's cluster. They read, or change nothing but the topics and ids they name.</summary>
    private static readonly HashSet<ApiKey> Harmless =
    [
        ApiKey.Produce, ApiKey.Fetch, ApiKey.ListOffsets, ApiKey.Metadata, ApiKey.OffsetCommit, ApiKey.OffsetFetch, ApiKey.FindCoordinator,
        ApiKey.JoinGroup, ApiKey.Heartbeat, ApiKey.LeaveGroup, ApiKey.SyncGroup, ApiKey.DescribeGroups, ApiKey.ListGroups,
        ApiKey.SaslHandshake, ApiKey.SaslAuthenticate, ApiKey.ApiVersions, ApiKey.CreateTopics, ApiKey.DeleteTopics, ApiKey.DeleteRecords,
        ApiKey.InitProducerId, ApiKey.OffsetForLeaderEpoch, ApiKey.AddPartitionsToTxn, ApiKey.AddOffsetsToTxn, ApiKey.EndTxn,
        ApiKey.TxnOffsetCommit, ApiKey.DescribeConfigs, ApiKey.AlterConfigs, ApiKey.IncrementalAlterConfigs, ApiKey.DescribeLogDirs,
        ApiKey.CreatePartitions, ApiKey.DeleteGroups, ApiKey.OffsetDelete, ApiKey.DescribeQuorum, ApiKey.DescribeCluster,
        ApiKey.DescribeProducers, ApiKey.DescribeTransactions, ApiKey.ListTransactions, ApiKey.ConsumerGroupHeartbeat,
        ApiKey.ConsumerGroupDescribe, ApiKey.ListConfigResources, ApiKey.DescribeTopicPartitions, ApiKey.ShareGroupHeartbeat,
        ApiKey.ShareGroupDescribe, ApiKey.ShareFetch, ApiKey.ShareAcknowledge, ApiKey.StreamsGroupHeartbeat, ApiKey.StreamsGroupDescribe,
        ApiKey.DescribeShareGroupOffsets, ApiKey.AlterShareGroupOffsets, ApiKey.DeleteShareGroupOffsets,
    ];

    private static readonly HashSet<ErrorCode> Retriable =
    [
        ErrorCode.CoordinatorLoadInProgress, ErrorCode.CoordinatorNotAvailable, ErrorCode.NotCoordinator, ErrorCode.NotController,
        ErrorCode.ConcurrentTransactions, ErrorCode.NotLeaderOrFollower, ErrorCode.LeaderNotAvailable, ErrorCode.OffsetNotAvailable,
        ErrorCode.ThrottlingQuotaExceeded,
    ];

    private static readonly HashSet<ErrorCode> Unauthorized =
    [
        ErrorCode.ClusterAuthorizationFailed, ErrorCode.TopicAuthorizationFailed, ErrorCode.GroupAuthorizationFailed,
        ErrorCode.TransactionalIdAuthorizationFailed,
    ];

    private readonly Dictionary<object, ServerConnection> _connections = [];
    private readonly Dictionary<ApiKey, short> _limits = [];
    private readonly List<Action> _undo = [];
    private bool _isSubjectSent;

    public Target Target => target;

    public ApiVersion LastRequest { get; private set; } = new(ApiKey.ApiVersions, 3);

    /// <summary>Whether an assertion was made after the API version under test got a response.</summary>
    public bool HasChecked { get; private set; }

    /// <summary>Whether the API version under test got a response without errors.</summary>
    public bool HasSubjectSucceeded { get; private set; }

    public Dictionary<string, string> Observed { get; } = [];

    /// <summary>The broker that the suite has started; on somebody's cluster the check is skipped.</summary>
    public FolderBroker Own => target.Own ?? throw new CheckSkippedException(Target.NeedsFolder);

    public Route Controller => To(Own.Controller);

    public static void RequireAllowed(Target target, ApiKey api)
    {
        if (target.Own is not null || Harmless.Contains(api)) return;
        throw new CheckSkippedException(ApiTable.Find(api)!.Listeners == ApiListeners.Controller
            ? Target.NeedsFolder : "its check would change the cluster's security, quotas, replicas, nodes or internal state");
    }

    /// <summary>Whether the check is about this API, in at least this version.</summary>
    public bool Tests(ApiKey api, int fromVersion = 0) => subject?.Api == api && subject?.Version >= fromVersion;

    /// <summary>The version in which an API is sent.</summary>
    public short Version(ApiKey api)
    {
        if (subject is { } tested && tested.Api == api) return tested.Version;
        ApiVersionRange offered = target.Served(api) ?? throw new CheckSkippedException($"needs {api}");
        return Math.Min(Math.Min(offered.Highest, ApiVersionRange.Stable(api).Highest), _limits.GetValueOrDefault(api, short.MaxValue));
    }

    /// <summary>Keeps an API that is not under test at or below a version.</summary>
    public void Limit(ApiKey api, short highest) => _limits[api] = highest;

    public void RequireFeature(string name, short level)
    {
        if (target.Features.GetValueOrDefault(name) < level) throw new CheckSkippedException($"needs {name} {level}");
    }

    public Route To(Endpoint endpoint) => () => Connection(endpoint, () => target.Connect(endpoint));

    public Route To(string host, int port) => () =>
        Connection((host, port), () => ServerConnection.Open(new DnsEndPoint(host, port), target.Settings(target.Client)));

    /// <summary>Sends a request whose response must have no error code.</summary>
    public TResponse Call<TResponse>(IRequestFor<TResponse> request, Route? route = null)
        where TResponse : IMessage<TResponse>
    {
        TResponse response = Send(request, route);
        return Errors.Of(response) is { Count: > 0 } errors ? throw new ErrorResponseException(LastRequest, errors) : response;
    }

    /// <summary>Sends a request, and retries it while leaders or coordinators are not ready, as every client does.</summary>
    public TResponse Send<TResponse>(IRequestFor<TResponse> request, Route? route = null)
        where TResponse : IMessage<TResponse>
    {
        RequireAllowed(target, request.ApiKey);
        ApiVersion sent = new(request.ApiKey, Version(request.ApiKey));
        for (long started = Stopwatch.GetTimestamp(); ; Thread.Sleep(PauseMs))
        {
            token.ThrowIfCancellationRequested();
            ServerConnection connection = (route ?? To(target.Client))();
            LastRequest = sent;
            connection.Send(request, sent.Version);
            TResponse response = connection.Receive(request, sent.Version);
            Errors errors = Errors.Of(response);
            if (errors.Overlaps(Retriable) && Stopwatch.GetElapsedTime(started) < target.Timeout) continue;
            if (target.Own is null && errors.Overlaps(Unauthorized))
            {
                throw new CheckSkippedException($"this user is not authorized for {sent.Api}");
            }

            _isSubjectSent |= sent == subject;
            HasSubjectSucceeded |= sent == subject && errors.Count == 0;
            return response;
        }
    }

    /// <summary>Asserts that a call fails with this error code and no other.</summary>
    public void Refused(ErrorCode expected, Action call)
    {
        try
        {
            call();
        }
        catch (ErrorResponseException refusal)
        {
            Same([expected], refusal.Errors, "the errors");
            return;
        }

        throw new CheckFailedException($"{LastRequest} succeeded, but should return {expected}");
    }

    public void Equal<T>(T expected, T actual, [CallerArgumentExpression(nameof(actual))] string what = "") =>
        Assert(EqualityComparer<T>.Default.Equals(expected, actual), $"{what} is {actual}, but should be {expected}");

    public void Same<T>(IEnumerable<T> expected, IEnumerable<T> actual, [CallerArgumentExpression(nameof(actual))] string what = "")
    {
        (T[] wanted, T[] found) = ([.. expected], [.. actual]);
        Assert(wanted.SequenceEqual(found), $"{what}: [{string.Join(", ", found)}], but should be [{string.Join(", ", wanted)}]");
    }

    public void True(bool condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        Assert(condition, $"this does not hold: {what}");

    /// <summary>Repeats requests and assertions until they pass: a change reaches the brokers after its response.</summary>
    public void Until(Action passes, TimeSpan? timeout = null)
    {
        for (long started = Stopwatch.GetTimestamp(); ; Thread.Sleep(PauseMs))
        {
            try
            {
                passes();
                return;
            }
            catch (CheckFailedException) when (Stopwatch.GetElapsedTime(started) < (timeout ?? target.Timeout))
            {
                token.ThrowIfCancellationRequested();
            }
        }
    }

    /// <summary>Registers what to undo when the check ends, whatever its result.</summary>
    public void Finally(Action undo) => _undo.Add(undo);

    public void Dispose()
    {
        foreach (Action undo in Enumerable.Reverse(_undo))
        {
            try
            {
                undo();
            }
            catch (Exception)
            {
                // The check has its result already, and the clean-up at the end of the run reports what is left.
            }
        }

        foreach (ServerConnection connection in _connections.Values) connection.Dispose();
    }

    private void Assert(bool holds, string problem)
    {
        if (!holds) throw new CheckFailedException($"after {LastRequest}: {problem.ReplaceLineEndings(" ")}");
        HasChecked |= subject is null || _isSubjectSent;
    }

    private ServerConnection Connection(object key, Func<ServerConnection> open) =>
        _connections.TryGetValue(key, out ServerConnection? known) ? known : _connections[key] = open();

    private sealed class Errors : HashSet<ErrorCode>, IErrorCounts
    {
        public static Errors Of(IMessage response)
        {
            Errors errors = [];
            (response as IErrorResponse)?.CountErrors(errors);
            errors.Remove(ErrorCode.None);
            return errors;
        }

        void IErrorCounts.Add(ErrorCode code, string? message) => Add(code);
    }
}
