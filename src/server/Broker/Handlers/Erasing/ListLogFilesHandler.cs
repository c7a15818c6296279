using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Scrubbing;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.ListLogFilesResponse;

namespace KafkaCompatBroker.Broker.Handlers.Erasing;

/// <summary>ListLogFiles (20018): this broker's files with records of some topics, and a gap for every place that it cannot list.</summary>
public sealed class ListLogFilesHandler(PartitionHost host, LogStore logs, IDiskReads disk)
    : IRequestHandler<ListLogFilesRequest, ListLogFilesResponse>
{
    public AuthorizationResult<ListLogFilesResponse> Authorize(RequestContext context, ListLogFilesRequest request) =>
        Array.TrueForAll(request.Topics ?? [], topic => context.MayTopic(AclOperation.Read, topic)) ? null
        : new ListLogFilesResponse { ErrorCode = ErrorCode.TopicAuthorizationFailed };

    public async ValueTask<ListLogFilesResponse> HandleAsync(RequestContext context, ListLogFilesRequest request, CancellationToken token)
    {
        Listing listing = new(context, request.Topics?.ToHashSet());
        foreach (LogDirectory directory in logs.Directories)
        {
            if (!disk.CanRead(directory))
            {
                listing.AddGap(null, $"The log directory {directory.Path} has failed or is stalled. Run kafka-broker doctor.");
            }
            else
            {
                listing.HasChanged |= await disk.RunAsync(directory.Path, () => List(directory, listing)).WithoutHostPool();
            }
        }

        // This comes last, because a segment may have moved to the remote store meanwhile.
        List<TopicPartition>? stored = host.Tier is { } tier ? await tier.FindStoredAsync().WithoutHostPool() : [];
        if (stored is null) listing.AddGap(null, "It cannot tell now which topics have remote segments. Run kafka-broker doctor.");
        IEnumerable<string> tiered = logs.Logs.Where(static log => log.Tier.LocalStartOffset > log.LogStartOffset)
            .Select(static log => log.TopicPartition).Concat(stored ?? []).Select(static partition => partition.Topic).Distinct();
        foreach (string topic in tiered.Where(listing.Includes))
        {
            listing.AddGap(topic, $"{topic} has segments in the remote store, which is not searched. Wait for retention, or purge them.");
        }

        return new() { HasChanged = listing.HasChanged, Directories = [.. listing.Directories], Gaps = [.. listing.Gaps] };
    }

    /// <returns>Whether something has gone meanwhile.</returns>
    private bool List(LogDirectory directory, Listing listing)
    {
        bool hasChanged = false;
        string[] names = [];
        Try(null, directory.Path, () => names = directory.Store.DirectoryNames(directory.Path));

        // Only root can list lost+found, and no broker writes there. The records of the metadata log have no keys.
        foreach (string name in names.Where(static name => name != "lost+found" && !name.StartsWith(LogStore.MetadataPartition.Topic)))
        {
            string? topic = SegmentName.TopicOf(name);
            if (topic is not null && !listing.Includes(topic)) continue;
            string path = Path.Combine(directory.Path, name);
            List<LogFile> files = [];
            Try(topic, path, () => files = LogFiles.In(path, ref hasChanged));
            if (files.Count > 0 && (topic is not null || listing.IncludesUnnamed())) listing.Directories.Add(Describe(name, topic, files));
        }

        return hasChanged;

        void Try(string? topic, string path, Action work)
        {
            try
            {
                work();
            }
            catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
            {
                listing.AddGap(topic, $"{path} cannot be listed: {cause.Message}");
            }
        }

        DirectoryData Describe(string name, string? topic, List<LogFile> files)
        {
            bool isReplica = SegmentName.TryParseFuture(name, out _, out int index)
                || SegmentName.TryParseDirectory(name, out _, out index);
            PartitionLog? log = isReplica && topic is not null ? logs.Find(new(topic, index)) : null;
            return new()
            {
                LogDirectory = directory.Path,
                Name = name,
                Topic = topic,
                PartitionIndex = log is null ? -1 : index,
                IsMirrored = log is not null && host.Image.CopiedFrom(log.TopicId) is not null,
                FileDeleteDelayMs = log?.Config.FileDeleteDelayMs ?? 0,
                Files = [.. files.Select(static file =>
                    new FileData { Name = file.Name, SizeBytes = file.SizeBytes, ModifiedMs = file.ModifiedMs })],
            };
        }
    }

    /// <param name="topics">Null for all.</param>
    private sealed class Listing(RequestContext context, HashSet<string>? topics)
    {
        public bool HasChanged { get; set; }

        public List<DirectoryData> Directories { get; } = [];

        public List<GapData> Gaps { get; } = [];

        public void AddGap(string? topic, string text)
        {
            if (!Gaps.Exists(gap => gap.Text == text)) Gaps.Add(new() { Topic = topic, Text = text });
        }

        public bool Includes(string topic) => topics?.Contains(topic) ?? Require(
            context.MayQuietly(AclOperation.Read, AclResourceType.Topic, topic), "It has topics that you may not read. Name the topics.");

        public bool IncludesUnnamed() => Require(
            context.MayQuietly(AclOperation.Alter, AclResourceType.Cluster),
            "It has a directory with records of an unknown topic, whose search needs ALTER on the cluster.");

        private bool Require(bool isAllowed, string gap)
        {
            if (!isAllowed) AddGap(null, gap);
            return isAllowed;
        }
    }
}
