using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Handlers.Topics;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Mirrors;

/// <summary>AlterMirrors (20004): creates, grows and stops copied topics, and notes when copies and backups were complete.</summary>
public sealed class AlterMirrorsHandler(ControllerShell controller) : IRequestHandler<AlterMirrorsRequest, AlterMirrorsResponse>
{
    public static AlterMirrorsResponse Refuse(AlterMirrorsRequest request, ErrorCode code, string message) =>
        new() { ErrorCode = code, ErrorMessage = message };

    /// <summary>The refusal of a broker whose active controller would not understand the request; null if it may.</summary>
    public static AlterMirrorsResponse? RefuseForwarding(MetadataImage image, int controllerId) =>
        !image.ForeignNodes().Contains(controllerId) ? null : new()
        {
            ErrorCode = ErrorCode.UnsupportedVersion,
            ErrorMessage = $"The active controller, node {controllerId}, runs Apache Kafka. Upgrade it.",
        };

    /// <summary>ALTER on the cluster, and what CreateTopics or CreatePartitions needs. A dry run also needs what the copy will.</summary>
    public AuthorizationResult<AlterMirrorsResponse> Authorize(RequestContext context, AlterMirrorsRequest request)
    {
        if (!context.MayCluster(AclOperation.Alter)) return Refuse(request, ErrorCode.ClusterAuthorizationFailed, RefusalText);
        AclOperation[] needed = (MirrorOperation)request.Operation switch
        {
            MirrorOperation.Create when !context.MayQuietly(AclOperation.Create, AclResourceType.Cluster) => [AclOperation.Create],
            MirrorOperation.AddPartitions => [AclOperation.Alter],
            _ => [],
        };
        if (request is { Operation: (sbyte)MirrorOperation.Create, ValidateOnly: true })
        {
            needed = [.. needed, AclOperation.Read, AclOperation.Write];
        }

        if (needed.Length == 0) return default;
        (request.Topics, AlterMirrorsRequest.TopicData[] refused) =
            Split(request.Topics, topic => Array.TrueForAll(needed, operation => context.MayTopic(operation, topic.Name)));
        return new Action<AlterMirrorsResponse>(response => response.Topics =
        [
            .. response.Topics,
            .. refused.ToArray(topic => new AlterMirrorsResponse.TopicResult
            {
                Name = topic.Name,
                ErrorCode = ErrorCode.TopicAuthorizationFailed,
                ErrorMessage = $"It needs {string.Join(", ", needed.Select(AclNames.Of))} on the topic.",
            }),
        ]);
    }

    public ValueTask<AlterMirrorsResponse> HandleAsync(RequestContext context, AlterMirrorsRequest request, CancellationToken token) =>
        TopicChange.RunAsync(
            controller, context, firstStrictVersion: 0, (active, quota) => active.AlterMirrors(request, context.WallClockMs, quota), token);
}
