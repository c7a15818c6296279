using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>
/// AlterReplicaLogDirs (key 34), v1-v2: moves replicas between the log directories of this broker (KIP-113). A path that is no log
/// directory of this broker is LOG_DIR_NOT_FOUND, an offline one KAFKA_STORAGE_ERROR, a cordoned one INVALID_REPLICA_ASSIGNMENT; a replica
/// that is there already stays, and a move of it elsewhere is given up. One that is not here yet will be made there: REPLICA_NOT_AVAILABLE.
/// A topic name that leaves no room for the name of a copy is INVALID_TOPIC_EXCEPTION. The answer comes when a move begins; DescribeLogDirs
/// shows how far it is.
/// </summary>
public sealed class AlterReplicaLogDirsHandler(PartitionHost host, LogStore logs)
    : IRequestHandler<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>
{
    public AuthorizationResult<AlterReplicaLogDirsResponse> Authorize(RequestContext context, AlterReplicaLogDirsRequest request) =>
        context.RequireOnCluster(AclOperation.Alter, request, Refuse);

    // On the pool: it creates and deletes directories, and waits for the moves that are in progress.
    public ValueTask<AlterReplicaLogDirsResponse> HandleAsync(
        RequestContext context, AlterReplicaLogDirsRequest request, CancellationToken token) => new(Task.Run(() => Alter(request), token));

    private AlterReplicaLogDirsResponse Alter(AlterReplicaLogDirsRequest request)
    {
        var outcomes = request.Dirs
            .SelectMany(directory => directory.Topics.SelectMany(topic => topic.Partitions.Select(index =>
                (topic.Name, Partition: index, Error: Alter(directory.Path, topic.Name, index)))));
        return new AlterReplicaLogDirsResponse
        {
            Results =
            [
                .. outcomes.GroupBy(outcome => outcome.Name, StringComparer.Ordinal)
                .Select(topic => new AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult
                {
                    TopicName = topic.Key,
                    Partitions =
                    [
                        .. topic.Select(outcome => new AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult
                        {
                            PartitionIndex = outcome.Partition,
                            ErrorCode = outcome.Error,
                        }),
                    ],
                }),
            ],
        };
    }

    private ErrorCode Alter(string path, string topic, int index)
    {
        if (!FutureLogs.HasRoomFor(new(topic, index)))
            return ErrorCode.InvalidTopicException;
        LogDirectory? directory = logs.Directories.FirstOrDefault(candidate => candidate.Path == path);
        if (directory is null)
            return ErrorCode.LogDirNotFound;
        if (directory.IsOffline)
            return ErrorCode.KafkaStorageError;

        if (host.Directories.IsCordoned(host.Image, directory))
            return ErrorCode.InvalidReplicaAssignment;

        ErrorCode error = host.Find(topic, index, out Partition? partition);
        if (partition is null)
        {
            if (error != ErrorCode.KafkaStorageError)
                host.Directories.Wish(new(topic, index), directory);
            return error == ErrorCode.NotLeaderOrFollower ? ErrorCode.ReplicaNotAvailable : error;
        }

        try
        {
            if (partition.Log.LogDirectory == path)
                host.Moves.Cancel(partition.Name);
            else
                host.Moves.Start(partition, directory);
            return ErrorCode.None;
        }
        catch (IOException)
        {
            return ErrorCode.KafkaStorageError;
        }
    }

    private static AlterReplicaLogDirsResponse Refuse(AlterReplicaLogDirsRequest request, ErrorCode code, string text) => new()
    {
        Results =
        [
            .. request.Dirs.SelectMany(static directory => directory.Topics).GroupBy(static topic => topic.Name, StringComparer.Ordinal)
            .Select(topic => new AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult
            {
                TopicName = topic.Key,
                Partitions =
                [
                    .. topic.SelectMany(static one => one.Partitions)
                        .Select(index => new AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult
                        {
                            PartitionIndex = index, ErrorCode = code,
                        }),
                ],
            }),
        ],
    };
}
