using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>How one request of a node is put to the active controller.</summary>
/// <param name="Here">Serves it in this process.</param>
/// <param name="ErrorOf">The error in which another node's answer says NOT_CONTROLLER.</param>
/// <param name="TooLate">The answer when no controller gave one in time. Null for what the node's life in the cluster depends on, which
/// has a connection of its own and ends in a <see cref="TimeoutException"/>.</param>
public readonly record struct ControllerCall<TResponse>(
    Func<ControllerShell, Task<TResponse>> Here, Func<TResponse, ErrorCode> ErrorOf, Func<TResponse>? TooLate = null)
{
    /// <summary>Whose request it is: it travels in an Envelope, and is judged by his rights and not by those of this node.</summary>
    public RequestContext? Client { get; init; }
}

/// <summary>What a node asks of the active controller.</summary>
public static class ControllerCalls
{
    private const ErrorCode TimedOut = ErrorCode.RequestTimedOut;

    // The epoch of a broker comes from the offset of the next record: commands are carried out one by one.
    public static Task<BrokerRegistrationResponse> RegisterAsync(
        this IActiveController controller, BrokerRegistrationRequest request, CancellationToken token) =>
        controller.AskAsync(request, new ControllerCall<BrokerRegistrationResponse>(
            shell => shell.ExecuteAsync((active, nowMs) => active.RegisterBroker(request, active.Image.Offset + 1, nowMs), token),
            static answer => answer.ErrorCode), token);

    public static Task<ControllerRegistrationResponse> RegisterControllerAsync(
        this IActiveController controller, ControllerRegistrationRequest request, CancellationToken token) =>
        controller.AskAsync(request, new ControllerCall<ControllerRegistrationResponse>(
            shell => shell.ExecuteAsync((active, _) => active.RegisterController(request), token),
            static answer => answer.ErrorCode), token);

    public static Task<BrokerHeartbeatResponse> HeartbeatAsync(
        this IActiveController controller, BrokerHeartbeatRequest request, CancellationToken token) =>
        controller.AskAsync(request, new ControllerCall<BrokerHeartbeatResponse>(
            shell =>
            {
                shell.Hear(request.BrokerId, request.BrokerEpoch);
                return shell.ExecuteAsync((active, nowMs) => active.BrokerHeartbeat(request, nowMs), token);
            },
            static answer => answer.ErrorCode), token);

    public static Task<AssignReplicasToDirsResponse> AssignReplicasToDirsAsync(
        this IActiveController controller, AssignReplicasToDirsRequest request, CancellationToken token) =>
        controller.AskAsync(request, new ControllerCall<AssignReplicasToDirsResponse>(
            shell => shell.ExecuteAsync((active, _) => active.AssignReplicasToDirs(request), token),
            static answer => answer.ErrorCode,
            static () => new() { ErrorCode = TimedOut }), token);

    public static Task<AllocateProducerIdsResponse> AllocateProducerIdsAsync(
        this IActiveController controller, AllocateProducerIdsRequest request, CancellationToken token) =>
        controller.AskAsync(request, new ControllerCall<AllocateProducerIdsResponse>(
            shell => shell.ExecuteAsync((active, _) => active.AllocateProducerIds(request), token),
            static answer => answer.ErrorCode,
            static () => new() { ErrorCode = TimedOut }), token);

    public static Task<AlterPartitionResponse> AlterPartitionAsync(
        this IActiveController controller, AlterPartitionRequest request, CancellationToken token) =>
        controller.AskAsync(request, new ControllerCall<AlterPartitionResponse>(
            shell => shell.ExecuteAsync((active, _) => active.AlterPartition(request), token),
            static answer => answer.ErrorCode,
            static () => new() { ErrorCode = TimedOut }), token);

    public static Task<CreateTopicsResponse> CreateTopicsAsync(
        this IActiveController controller, CreateTopicsRequest request, CancellationToken token) =>
        controller.AskAsync(request, new ControllerCall<CreateTopicsResponse>(
            shell => shell.ExecuteAsync((active, _) => active.CreateTopics(request), token),
            static answer => answer.Topics.FirstOrDefault()?.ErrorCode ?? ErrorCode.None,
            () => WholeRequestErrors.To(request, TimedOut, TimedOut.Message())), token);

    public static Task<AlterConfigsResponse> AlterConfigsAsync(
        this IActiveController controller, AlterConfigsRequest request, RequestContext client, CancellationToken token) =>
        controller.AskAsync(request, new ControllerCall<AlterConfigsResponse>(
            shell => shell.ExecuteAsync((active, _) => active.AlterConfigs(request), token),
            static response => response.Responses.FirstOrDefault()?.ErrorCode ?? ErrorCode.None,
            () => WholeRequestErrors.To(request, TimedOut, TimedOut.Message()))
        {
            Client = client,
        }, token);

    public static Task<IncrementalAlterConfigsResponse> IncrementalAlterConfigsAsync(
        this IActiveController controller, IncrementalAlterConfigsRequest request, RequestContext client, CancellationToken token) =>
        controller.AskAsync(request, new ControllerCall<IncrementalAlterConfigsResponse>(
            shell => shell.ExecuteAsync((active, _) => active.IncrementalAlterConfigs(request), token),
            static answer => answer.Responses.FirstOrDefault()?.ErrorCode ?? ErrorCode.None,
            () => WholeRequestErrors.To(request, TimedOut, TimedOut.Message()))
        {
            Client = client,
        }, token);
}
