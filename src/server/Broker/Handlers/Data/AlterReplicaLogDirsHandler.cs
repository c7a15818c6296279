using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Directories;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>
/// AlterReplicaLogDirs (key 34), v1-v2: moves replicas between this broker's log directories (KIP-113). An unknown directory is
/// LOG_DIR_NOT_FOUND, an offline one KAFKA_STORAGE_ERROR, a cordoned one INVALID_REPLICA_ASSIGNMENT. A replica that is already in the
/// directory stays, and any move of it is cancelled. A replica that is not on this broker yet gets REPLICA_NOT_AVAILABLE and will be
/// created there. A topic name too long for the future replica's directory is INVALID_TOPIC_EXCEPTION. The response is sent when the move
/// starts; DescribeLogDirs shows its progress.
/// </summary>
public sealed class AlterReplicaLogDirsHandler(PartitionHost host, LogStore logs)
    : IRequestHandler<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>
{
    public AuthorizationResult<AlterReplicaLogDirsResponse> Authorize(RequestContext context, AlterReplicaLogDirsRequest request) =>
        context.RequireOnCluster(AclOperation.Alter, request, Refuse);

    // Runs on the thread pool, because it creates and deletes directories and waits for moves in progress.
    public ValueTask<AlterReplicaLogDirsResponse> HandleAsync(
        RequestContext context, AlterReplicaLogDirsRequest request, CancellationToken token) =>
        new(Workers.Run(() => Alter(request), token));

    private AlterReplicaLogDirsResponse Alter(AlterReplicaLogDirsRequest request)
    {
        var outcomes = request.Dirs
            .SelectMany(directory => directory.Topics.SelectMany(topic => topic.Partitions.Select(index =>
                (topic.Name, Partition: index, Error: Alter(directory.Path, topic.Name, index)))));
        return new AlterReplicaLogDirsResponse
        {
            Results = outcomes.GroupBy(outcome => outcome.Name, StringComparer.Ordinal)
                .ToArray(topic => new AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult
                {
                    TopicName = topic.Key,
                    Partitions = topic.ToArray(outcome => new AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult
                    {
                        PartitionIndex = outcome.Partition,
                        ErrorCode = outcome.Error,
                    }),
                }),
        };
    }

    private ErrorCode Alter(string path, string topic, int index)
    {
        if (!FutureLogs.HasRoomFor(new(topic, index))) return ErrorCode.InvalidTopicException;
        LogDirectory? directory = logs.Directories.FirstOrDefault(candidate => candidate.Path == path);
        if (directory is null) return ErrorCode.LogDirNotFound;
        if (directory.IsOffline) return ErrorCode.KafkaStorageError;

        if (host.Directories.IsCordoned(host.Image, directory)) return ErrorCode.InvalidReplicaAssignment;

        ErrorCode error = host.Find(topic, index, out Partition? partition);
        if (partition is null)
        {
            if (error != ErrorCode.KafkaStorageError) host.Directories.SetPreferred(new(topic, index), directory);
            return error == ErrorCode.NotLeaderOrFollower ? ErrorCode.ReplicaNotAvailable : error;
        }

        try
        {
            return host.Moves.Start(partition, directory) ? ErrorCode.None : ErrorCode.ReplicaNotAvailable;
        }
        catch (IOException)
        {
            return ErrorCode.KafkaStorageError;
        }
    }

    private static AlterReplicaLogDirsResponse Refuse(AlterReplicaLogDirsRequest request, ErrorCode code, string text) => new()
    {
        Results = request.Dirs.SelectMany(static directory => directory.Topics).GroupBy(static topic => topic.Name, StringComparer.Ordinal)
            .ToArray(topic => new AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult
            {
                TopicName = topic.Key,
                Partitions = topic.SelectMany(static dirTopic => dirTopic.Partitions)
                    .ToArray(index => new AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult
                    {
                        PartitionIndex = index,
                        ErrorCode = code,
                    }),
            }),
    };
}
