using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Security;

/// <summary>
/// AlterUserScramCredentials (51): stores and removes SCRAM credentials in the metadata log (KIP-554), each user independently.
/// RESOURCE_NOT_FOUND, DUPLICATE_RESOURCE, UNSUPPORTED_SASL_MECHANISM, and UNACCEPTABLE_CREDENTIAL for an empty name or iterations out of
/// range.
/// </summary>
public sealed class AlterUserScramCredentialsHandler(ControllerShell controller)
    : IRequestHandler<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse>
{
    public AuthorizationResult<AlterUserScramCredentialsResponse> Authorize(
        RequestContext context, AlterUserScramCredentialsRequest request) =>
        context.RequireOnCluster(AclOperation.Alter, request, WholeRequestErrors.To);

    public async ValueTask<AlterUserScramCredentialsResponse> HandleAsync(
        RequestContext context, AlterUserScramCredentialsRequest request, CancellationToken token) =>
        await controller.ExecuteAsync(context, (active, _) => active.AlterUserScramCredentials(request), token).WithoutHostPool();
}
