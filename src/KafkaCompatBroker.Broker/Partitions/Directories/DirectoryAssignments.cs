using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.Directories;

/// <summary>
/// Reports a replica's log directory to the controller whenever the metadata differs (KIP-858), so that the controller knows which replicas
/// are lost when a directory fails. Checks replicas whose metadata changed and those that moved. Nothing is persisted: a restart checks all
/// replicas. A withdrawn replica (<see cref="ReplicaWithdrawals"/>) is reported as being in the directory LOST.
/// </summary>
internal sealed class DirectoryAssignments(
    PartitionHost host, LogStore logs, IActiveController controller, Func<long> brokerEpoch, TimeProvider time) : IDisposable
{
    private const int PartitionsMax = 2_000;

    private static readonly TimeSpan RetryBackoff = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly HashSet<TopicIdPartition> _pending = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly WithdrawalReviews _reviews = new(host, logs, time);
    private bool _isSending;

    /// <summary>
    /// Checks all replicas of the latest image, and those that change later. Call it after the partition host has subscribed.
    /// </summary>
    public void Follow(MetadataPublisher publisher)
    {
        CancellationToken stopping = _stopping.Token;
        host.Moves.Moved += partition =>
        {
            host.Fetchers?.Relocate(partition);
            Report([partition.Id]);
        };
        host.Withdrawals.Changed += changed =>
        {
            Report(changed);
            _reviews.Start(stopping);
        };
        _reviews.Start(stopping);
        publisher.Follow(
            image => Report(Misplaced(image, image, image.TopicsById.Keys)),
            (before, after, changes) =>
            {
                if (changes.ChangedTopics.Count > 0) host.Withdrawals.Review();
                bool keptDirectories = RecordVersions.KeepsDirectories(before.MetadataVersion);
                Report(Misplaced(before, after, keptDirectories ? changes.ChangedTopics : after.TopicsById.Keys));
            });
    }

    public void Dispose()
    {
        _stopping.Cancel();
        _stopping.Dispose();
    }

    private List<TopicIdPartition> Misplaced(MetadataImage before, MetadataImage image, IEnumerable<Uuid> topics)
    {
        List<TopicIdPartition> misplaced = [];
        if (!RecordVersions.KeepsDirectories(image.MetadataVersion)) return misplaced;

        foreach (TopicImage topic in topics.Select(image.Topic).OfType<TopicImage>())
        {
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                PartitionImage partition = topic.Partitions[index];
                if (!partition.Replicas.Contains(host.BrokerId) || DirectoryOf(new(topic.Id, index)) is not { } directory) continue;

                // A leader of Apache Kafka may take a withdrawn replica back into the ISR. And Apache Kafka's controller elects a
                // returning replica only after a second report.
                bool mustRepeat = directory == Uuid.LostDirectory
                    ? partition.Isr.Contains(host.BrokerId)
                    : partition.Leader == PartitionImage.NoLeader
                        && RecordedDirectory(before.Topic(topic.Id)?.Partition(index)) == Uuid.LostDirectory;
                if (mustRepeat || RecordedDirectory(partition) != directory) misplaced.Add(new(topic.Id, index));
            }
        }

        return misplaced;
    }

    private Uuid? RecordedDirectory(PartitionImage? partition) =>
        partition is not null && Array.IndexOf(partition.Replicas, host.BrokerId) is >= 0 and var at && at < partition.Directories.Length
            ? partition.Directories[at] : null;

    private Uuid? DirectoryOf(TopicIdPartition id)
    {
        if (host.Withdrawals.IsWanted(id)) return Uuid.LostDirectory;
        host.Find(id.TopicId, id.Partition, out Partition? replica);
        return replica is not null && logs.DirectoryOf(replica.Log).Id is var directory && directory != Uuid.Zero ? directory : null;
    }

    private void Report(IReadOnlyList<TopicIdPartition> partitions)
    {
        lock (_lock)
        {
            _pending.UnionWith(partitions);
            if (_isSending || _pending.Count == 0 || _stopping.IsCancellationRequested) return;
            _isSending = true;
        }

        _ = SendAllAsync(_stopping.Token);
    }

    private async Task SendAllAsync(CancellationToken token)
    {
        // The thread that publishes an image must not wait for these requests.
        await Workers.Switch();
        while (Take() is { Length: > 0 } batch)
        {
            Task<bool> sending = SendAsync(batch, token);
            await sending.SuppressThrowing();
            if (token.IsCancellationRequested) return;
            if (sending.IsCompletedSuccessfully && sending.Result) continue;
            lock (_lock) _pending.UnionWith(batch);
            await Task.Delay(RetryBackoff, time, token).OnWorker().SuppressThrowing();
        }
    }

    private TopicIdPartition[] Take()
    {
        lock (_lock)
        {
            TopicIdPartition[] batch = [.. _pending.Take(PartitionsMax)];
            _pending.ExceptWith(batch);
            _isSending = batch.Length > 0;
            return batch;
        }
    }

    /// <summary>
    /// False if the request must be retried. A partition that the controller does not know as a replica of this broker is not retried: a
    /// later image will show that.
    /// </summary>
    private async Task<bool> SendAsync(TopicIdPartition[] batch, CancellationToken token)
    {
        MetadataImage image = host.Image;
        AssignReplicasToDirsRequest request = new()
        {
            BrokerId = host.BrokerId,
            BrokerEpoch = brokerEpoch(),
            Directories = batch.GroupBy(DirectoryOf).Where(static group => group.Key is not null)
                .ToArray(static directory => new AssignReplicasToDirsRequest.DirectoryData
                {
                    Id = directory.Key!.Value,
                    Topics = directory.GroupBy(static partition => partition.TopicId)
                        .ToArray(static topic => new AssignReplicasToDirsRequest.TopicData
                        {
                            TopicId = topic.Key,
                            Partitions =
                            topic.ToArray(static partition =>
                                new AssignReplicasToDirsRequest.PartitionData { PartitionIndex = partition.Partition }),
                        }),
                }),
        };
        if (request.Directories.Length == 0) return true;
        AssignReplicasToDirsResponse response = await controller.AssignReplicasToDirsAsync(request, token).WithoutHostPool();
        foreach (AssignReplicasToDirsResponse.DirectoryData directory in response.Directories)
        {
            if (directory.Id == Uuid.LostDirectory) DeliverWithdrawals(directory, image);
        }

        return response.ErrorCode == ErrorCode.None;
    }

    private void DeliverWithdrawals(AssignReplicasToDirsResponse.DirectoryData lost, MetadataImage imageAtRequest)
    {
        foreach (AssignReplicasToDirsResponse.TopicData topic in lost.Topics)
        {
            foreach (AssignReplicasToDirsResponse.PartitionData partition in topic.Partitions)
            {
                TopicIdPartition id = new(topic.TopicId, partition.PartitionIndex);
                PartitionImage? before = imageAtRequest.Topic(id.TopicId)?.Partition(id.Partition);
                int leaderEpoch = before?.Leader == host.BrokerId ? before.LeaderEpoch : -1;
                if (partition.ErrorCode == ErrorCode.None) host.Withdrawals.Accepted(id, leaderEpoch);
                else host.Withdrawals.Refused(id);
            }
        }
    }
}
