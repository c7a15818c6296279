using System.Net;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>
/// Encodes and decodes the contents of an Envelope (KIP-590): the request with its header, the principal, and the response with its header.
/// </summary>
internal static class ForwardedRequest
{
    private const int CorrelationIdBytes = 4;
    private const short PrincipalVersion = 0;

    /// <summary>Wraps a client's request in an Envelope.</summary>
    public static EnvelopeRequest Seal(RequestContext context, ReadOnlyMemory<byte> body)
    {
        var header = new RequestHeader
        {
            RequestApiKey = (short)context.ApiKey,
            RequestApiVersion = context.ApiVersion,
            CorrelationId = context.CorrelationId,
            ClientId = context.ClientId,
        };
        using var request = new WireBuffer();
        header.Write(request, ApiTable.RequestHeaderVersion(context.ApiKey, context.ApiVersion));
        request.WriteRaw(body.Span);
        return new EnvelopeRequest
        {
            RequestData = request.ToArray(),
            RequestPrincipal = Encode(context.Principal),
            ClientHostAddress = (context.RemoteAddress as IPEndPoint)?.Address.GetAddressBytes() ?? [],
        };
    }

    public static byte[] Encode(Principal principal)
    {
        using var buffer = new WireBuffer();
        buffer.WriteInt16(PrincipalVersion);
        new PrincipalWithGroups
        {
            Type = principal.Type,
            Name = principal.Name,
            TokenAuthenticated = principal.IsByToken,
            Groups = principal.Groups.Names,
            IntroducedBy = principal.IntroducedBy ?? "",
        }.Write(buffer, PrincipalVersion);
        return buffer.ToArray();
    }

    /// <summary>Decodes the principal of an Envelope.</summary>
    /// <exception cref="WireFormatException">The bytes are not a valid principal.</exception>
    public static Principal PrincipalOf(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        if (reader.ReadInt16() != PrincipalVersion) throw new WireFormatException("The principal is in an unknown version.");
        PrincipalWithGroups data = PrincipalWithGroups.Read(ref reader, PrincipalVersion);
        return new Principal(data.Type, data.Name)
        {
            IsByToken = data.TokenAuthenticated,
            Groups = new(data.Groups),
            IntroducedBy = data.IntroducedBy is "" ? null : data.IntroducedBy,
        };
    }

    /// <summary>Encodes the response to a request that came in an Envelope.</summary>
    public static byte[] Encode(IMessage response, RequestContext context) =>
        Encode(response, context.ApiKey, context.ApiVersion, context.CorrelationId);

    /// <summary>Encodes a response with its header.</summary>
    public static byte[] Encode(IMessage response, ApiKey key, short version, int correlationId)
    {
        using var buffer = new WireBuffer();
        buffer.WriteInt32(correlationId);
        if (ApiTable.ResponseHeaderVersion(key, version) > 0) buffer.WriteUnsignedVarint(0);
        response.Write(buffer, version);
        return buffer.ToArray();
    }

    /// <summary>Decodes a response from an Envelope, so that the forwarding node can raise its throttle time.</summary>
    /// <exception cref="WireFormatException">The bytes are not a valid response of this type.</exception>
    public static TResponse Decode<TResponse>(ReadOnlyMemory<byte> response, RequestContext context)
        where TResponse : IMessage<TResponse>
    {
        if (response.Length < CorrelationIdBytes) throw new WireFormatException("The forwarded response has a truncated header.");
        var reader = new WireReader(response[CorrelationIdBytes..]);
        if (ApiTable.ResponseHeaderVersion(context.ApiKey, context.ApiVersion) > 0) reader.SkipTaggedFields();
        return TResponse.Read(ref reader, context.ApiVersion);
    }
}
