using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Topics;

/// <summary>
/// The common part of creating and deleting topics and partitions (KIP-599): the controller applies the client's mutation quota, and the
/// response carries the throttle time.
/// </summary>
internal static class TopicChange
{
    public static async ValueTask<TResponse> RunAsync<TResponse>(
        ControllerShell controller,
        RequestContext context,
        short firstStrictVersion,
        Func<MetadataController, MutationQuota?, Decision<TResponse>> command,
        CancellationToken token)
        where TResponse : IThrottledResponse
    {
        bool isStrict = context.ApiVersion >= firstStrictVersion;
        MutationQuota? quota = null;
        TResponse response = await controller.ExecuteAsync(
            context, (active, nowMs) => command(active, quota = context.Quota?.Mutations(isStrict, nowMs)), token).WithoutHostPool();
        response.ThrottleTimeMs = quota?.ThrottleMs ?? 0;
        return response;
    }
}
