using System.Text;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>The client side of OAUTHBEARER (RFC 7628): sends a token, with extensions for the server (KIP-342).</summary>
public sealed class OAuthClient(string token, IEnumerable<(string Name, string Value)> extensions) : ISaslClient
{
    public string Mechanism => SaslMechanisms.OAuth;

    public byte[] First() => Encoding.UTF8.GetBytes(
        $"n,,\u0001auth=Bearer {token}{string.Concat(extensions.Select(static pair => $"\u0001{pair.Name}={pair.Value}"))}\u0001\u0001");

    // A non-empty response from the server is an error, which the client must acknowledge.
    public byte[]? Next(ReadOnlySpan<byte> response) => response.IsEmpty ? null : [1];
}
