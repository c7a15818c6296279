using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Keeping;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.DescribeStraysResponse;

namespace KafkaCompatBroker.Broker.Handlers.Mirrors;

/// <summary>DescribeStrays (20010): lists this broker's stray logs or discards some, on the read threads of their directories.</summary>
public sealed class DescribeStraysHandler(LogStore logs, IReadOnlyList<string> dataDirectories, IDiskReads disk, TimeProvider time)
    : IRequestHandler<DescribeStraysRequest, DescribeStraysResponse>
{
    // Finding the ends of thousands of logs, or deleting them, can take longer than a client waits for one response.
    private const long WorkMsMax = 10_000;

    /// <summary>The right on a topic is checked later, because only the stray log has its name.</summary>
    public AuthorizationResult<DescribeStraysResponse> Authorize(RequestContext context, DescribeStraysRequest request) =>
        context.RequireOnCluster(
            AclOperation.Alter, request, static (_, code, text) => new DescribeStraysResponse { ErrorCode = code, ErrorMessage = text });

    public async ValueTask<DescribeStraysResponse> HandleAsync(
        RequestContext context, DescribeStraysRequest request, CancellationToken token)
    {
        HashSet<string>? topics = request.Topics is null ? null : [.. request.Topics];
        HashSet<string>? discarded = request.DiscardedPaths is null ? null : [.. request.DiscardedPaths];
        AclOperation needed = discarded is null ? AclOperation.Read : AclOperation.Delete;
        long deadlineMs = time.MonotonicMs() + WorkMsMax;
        List<DirectoryData> directories = [];
        List<LogData> found = [];
        foreach (LogDirectory directory in logs.Directories)
        {
            DirectoryData described = await DescribeAsync(directory).WithoutHostPool();
            if (dataDirectories.Contains(directory.Path)) directories.Add(described);
            foreach (StrayLogReader log in described.HasFailed ? [] : directory.Kept.StrayReaders)
            {
                string topic = log.Stray.Name.Topic;
                if (topics?.Contains(topic) == false || discarded?.Contains(log.Stray.Path) == false) continue;
                if (time.MonotonicMs() >= deadlineMs) return new() { IsPartial = true, Logs = [.. found] };
                LogData? result = !context.MayTopic(needed, topic)
                    ? new() { Topic = topic, ErrorCode = ErrorCode.TopicAuthorizationFailed }
                    : await disk.RunAsync(directory.Path, () => discarded is null ? log.Describe() : Discard(directory, log))
                        .WithoutHostPool();
                if (result is not null) found.Add(result);
            }
        }

        return new() { Directories = [.. directories], Logs = [.. found] };
    }

    private static LogData Discard(LogDirectory directory, StrayLogReader log)
    {
        LogData result = log.DescribeName();
        if (directory.DiscardStray(log.Stray.Path)) return result;
        result.ErrorCode = ErrorCode.KafkaStorageError;
        result.ErrorMessage = $"The log directory {directory.Path} has failed. Discard the log again when it is back.";
        return result;
    }

    private async Task<DirectoryData> DescribeAsync(LogDirectory directory) => directory.IsOffline || directory.Disk.IsStalled
        ? new() { Path = directory.Path, HasFailed = true }
        : new()
        {
            Path = directory.Path,
            SpareBytes = await disk.RunAsync(directory.Path, directory.Reserve.SpareBytes).WithoutHostPool() ?? -1,
        };
}
