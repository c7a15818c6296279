using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Security;

/// <summary>Delegation token requests are allowed only for clients that have authenticated, and not with a token.</summary>
internal static class TokenRequests
{
    public static bool IsAllowed(RequestContext context) =>
        !context.Principal.IsByToken && context.Principal.Text != Principal.Anonymous.Text;

    /// <summary>Parses a principal as it is stored in a token.</summary>
    public static (string Type, string Name) Parse(string principal)
    {
        int colon = principal.IndexOf(':', StringComparison.Ordinal);
        return (principal[..colon], principal[(colon + 1)..]);
    }

    /// <summary>The broker's check before forwarding: returns an error response, or null to forward the request.</summary>
    public static CreateDelegationTokenResponse? RefuseCreation(RequestContext context) =>
        IsAllowed(context) ? null : CreateDelegationTokenHandler.Refuse(context, ErrorCode.DelegationTokenRequestNotAllowed);

    /// <inheritdoc cref="RefuseCreation"/>
    public static RenewDelegationTokenResponse? RefuseRenewal(RequestContext context) => IsAllowed(context) ? null
        : new RenewDelegationTokenResponse { ErrorCode = ErrorCode.DelegationTokenRequestNotAllowed, ExpiryTimestampMs = -1 };

    /// <inheritdoc cref="RefuseCreation"/>
    public static ExpireDelegationTokenResponse? RefuseEnd(RequestContext context) => IsAllowed(context) ? null
        : new ExpireDelegationTokenResponse { ErrorCode = ErrorCode.DelegationTokenRequestNotAllowed, ExpiryTimestampMs = -1 };
}
