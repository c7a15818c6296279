using System.Net;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Security.Listeners;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Serving.Authentication;

/// <summary>
/// Lets a node hand one of its connections over to a console user, whose certificate or address it cannot present to brokers. The node
/// sends an Envelope without a request; from then on the connection has the user's principal and host. Only a super user may do this, so
/// permissions can only shrink. Without an authorizer everybody has all permissions, and any client of the inter-broker listener may: the
/// audit log names it beside the user. Apache Kafka closes the connection on such a request, as this broker does for all others.
/// </summary>
internal static class ConnectionHandover
{
    public static EnvelopeRequest Of(Principal user, IPAddress host) =>
        new() { RequestPrincipal = ForwardedRequest.Encode(user), ClientHostAddress = host.GetAddressBytes() };

    /// <summary>Handles a request that the listener does not otherwise serve, if it is a handover that is allowed.</summary>
    /// <exception cref="WireFormatException">The request is malformed.</exception>
    public static bool TryTake(Connection connection, RequestHead head, ListenerIdentity listener, Authorizer? authorizer, ILogger logger)
    {
        var session = (ClientSession)connection.State!;
        if (head is not { Key: ApiKey.Envelope, Version: 0 } || connection.OpenRequests > 0) return false;
        if (session.Principal is { IsByToken: true } or { IntroducedBy: not null }) return false;
        if (!(authorizer?.Rules?.IsSuperUserByName(session.Principal) ?? listener.ServesNodes)) return false;

        WireReader reader = new(head.ReadBody(session, out _));
        EnvelopeRequest envelope = EnvelopeRequest.Read(ref reader, head.Version);
        if (envelope is not { RequestData.IsEmpty: true, RequestPrincipal: { } name, ClientHostAddress.Length: 4 or 16 }) return false;

        Principal user = ForwardedRequest.PrincipalOf(name) with { IntroducedBy = session.Principal.Text };
        IPAddress host = new(envelope.ClientHostAddress.Span);
        string both = $"{user}, introduced by {session.Principal},";
        BrokerLog.ConsoleLogIn(logger, both, host);
        session.HandOver(user, new IPEndPoint(host, 0));
        byte[] response = ForwardedRequest.Encode(new EnvelopeResponse(), head.Key, head.Version, head.CorrelationId);
        connection.OpenSlot().Complete(new ResponseFrame(response));
        return true;
    }
}
