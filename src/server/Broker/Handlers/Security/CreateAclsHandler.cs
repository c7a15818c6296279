using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Security;

/// <summary>
/// CreateAcls (30): adds ACLs, each independently. INVALID_REQUEST for an invalid ACL, UNSUPPORTED_VERSION for an address range before
/// metadata.version 4.4-IV1, SECURITY_DISABLED for each entry without an authorizer. An entry with an UNKNOWN (0) field closes the
/// connection, as in Kafka. All versions behave the same.
/// </summary>
public sealed class CreateAclsHandler(ControllerShell controller) : IRequestHandler<CreateAclsRequest, CreateAclsResponse>
{
    public AuthorizationResult<CreateAclsResponse> Authorize(RequestContext context, CreateAclsRequest request) =>
        context.RequireOnCluster(AclOperation.Alter, request, WholeRequestErrors.To);

    public async ValueTask<CreateAclsResponse> HandleAsync(RequestContext context, CreateAclsRequest request, CancellationToken token)
    {
        foreach (CreateAclsRequest.AclCreation entry in request.Creations)
        {
            if (entry.ResourceType == 0 || entry.ResourcePatternType == 0 || entry.Operation == 0 || entry.PermissionType == 0)
            {
                throw new CloseConnectionException("CreateAcls with an unknown kind in an entry");
            }
        }

        return context.Authorizer.IsOn
            ? await controller.ExecuteAsync(context, (active, _) => active.CreateAcls(request), token).WithoutHostPool()
            : WholeRequestErrors.To(request, ErrorCode.SecurityDisabled, "No Authorizer is configured.");
    }
}
