using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Configs;

/// <summary>
/// AlterClientQuotas (49): sets and removes quotas of users, client ids and IP addresses in the metadata log (KIP-546), each entity
/// independently. INVALID_REQUEST for an invalid entity, key or value, including a host name that does not resolve. All versions behave the
/// same.
/// </summary>
public sealed class AlterClientQuotasHandler(ControllerShell controller)
    : IRequestHandler<AlterClientQuotasRequest, AlterClientQuotasResponse>
{
    public AuthorizationResult<AlterClientQuotasResponse> Authorize(RequestContext context, AlterClientQuotasRequest request) =>
        context.RequireOnCluster(AclOperation.AlterConfigs, request, WholeRequestErrors.To);

    public async ValueTask<AlterClientQuotasResponse> HandleAsync(
        RequestContext context, AlterClientQuotasRequest request, CancellationToken token) =>
        await ExecuteAsync(context, request, await UnknownHostsAsync(request, token).WithoutHostPool(), token).WithoutHostPool();

    private Task<AlterClientQuotasResponse> ExecuteAsync(
        RequestContext context, AlterClientQuotasRequest request, IReadOnlySet<string> unknownHosts, CancellationToken token) =>
        controller.ExecuteAsync(context, (active, _) => active.AlterClientQuotas(request, unknownHosts), token);

    private static async Task<IReadOnlySet<string>> UnknownHostsAsync(AlterClientQuotasRequest request, CancellationToken token)
    {
        HashSet<string> unknown = new(StringComparer.Ordinal);
        foreach (AlterClientQuotasRequest.EntityData part in request.Entries.SelectMany(static entry => entry.Entity))
        {
            if (part is { EntityType: "ip", EntityName: { Length: > 0 } name } && !IPAddress.TryParse(name, out _)
                && !await IsKnownAsync(name, token).WithoutHostPool())
            {
                unknown.Add(name);
            }
        }
        return unknown;
    }

    private static async Task<bool> IsKnownAsync(string host, CancellationToken token)
    {
        try
        {
            return (await SocketCalls.ResolveAsync(host, token).WithoutHostPool()).Length > 0;
        }
        catch (Exception cause) when (cause is SocketException or ArgumentException)
        {
            return false;
        }
    }
}
