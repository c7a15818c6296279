using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Security;

/// <summary>DisconnectUser (20017): closes a user's connections on this node, or has its delegation tokens deleted.</summary>
internal sealed class DisconnectUserHandler(
    UserConnections connections, ClusterView cluster, IActiveController controller, TimeProvider time)
    : IRequestHandler<DisconnectUserRequest, DisconnectUserResponse>
{
    // The console waits four seconds for a broker.
    private static readonly TimeSpan MetadataTimeout = TimeSpan.FromSeconds(3);

    public static DisconnectUserResponse Refuse(DisconnectUserRequest request, ErrorCode code, string text) => new() { ErrorCode = code };

    public AuthorizationResult<DisconnectUserResponse> Authorize(RequestContext context, DisconnectUserRequest request) =>
        context.RequireOnCluster(AclOperation.Alter, request, Refuse);

    public async ValueTask<DisconnectUserResponse> HandleAsync(
        RequestContext context, DisconnectUserRequest request, CancellationToken token)
    {
        if (request.DeleteTokens) return await DeleteTokensAsync(context, request, token).WithoutHostPool();

        // A client that reconnects must not find the old password here.
        using CancellationTokenSource deadline = new(MetadataTimeout, time);
        while (cluster.Image is var image && !HasAwaited(image, request))
        {
            if (deadline.IsCancellationRequested) return new() { ErrorCode = ErrorCode.RequestTimedOut };
            await cluster.Publisher.AppliedAsync(image.Offset + 1).WaitAsync(deadline.Token).SuppressThrowing();
        }

        (int closed, int ofNodes) = connections.Close(request.User, context.Session);
        return new() { ClosedConnections = closed, NodeConnections = ofNodes };
    }

    private static bool HasAwaited(MetadataImage image, DisconnectUserRequest request)
    {
        if (request.AwaitedSalt is not { } salt) return true;
        var credentials = image.ScramCredentials.Values.Where(credential => credential.Name == request.User);
        return salt.IsEmpty ? !credentials.Any() : credentials.Any(credential => credential.Salt.Span.SequenceEqual(salt.Span));
    }

    private async Task<DisconnectUserResponse> DeleteTokensAsync(
        RequestContext context, DisconnectUserRequest request, CancellationToken token)
    {
        context.Session.HasDeletedOwnTokens |= context.Principal.IsByToken && context.Principal.Name == request.User;
        try
        {
            if (cluster.ActiveControllerId is var active && (active < 0 || cluster.Image.IsOwnController(active)))
            {
                return await controller.DeleteTokensAsync(request, context, token).WithoutHostPool();
            }
        }
        catch (CloseConnectionException)
        {
            // A controller of Apache Kafka has become active meanwhile, and refuses the Envelope.
        }

        bool hasTokens = cluster.Image.DelegationTokens.Values.Any(each => UserRules.HasToken(request.User, each));
        return new() { ErrorCode = hasTokens ? ErrorCode.UnsupportedVersion : ErrorCode.None };
    }
}
