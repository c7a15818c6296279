using System.Buffers.Text;
using System.Text;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>A password or token that came by HTTP.</summary>
/// <param name="ClaimedUser">The name that came with a password.</param>
/// <param name="Clients">Each makes a SASL client of one mechanism that can send it.</param>
internal sealed record Credentials(string? ClaimedUser, params Func<ISaslClient>[] Clients)
{
    public bool IsToken { get; private init; }

    /// <summary>Gets the cause of a refusal, which is otherwise only for the operator.</summary>
    public Action<string>? Refused { get; init; }

    public static Credentials OfPassword(string user, string password) => new(
        user,
        () => new ScramClient(ScramHash.Sha512, user, password, NodeSecurity.NewNonce()),
        () => new ScramClient(ScramHash.Sha256, user, password, NodeSecurity.NewNonce()),
        () => new PlainClient(user, password));

    public static Credentials OfToken(string token) => new(null, () => new OAuthClient(token, [])) { IsToken = true };

    /// <summary>Reads Basic or Bearer from an Authorization header. Anything else has no clients, and so is refused.</summary>
    public static Credentials OfHeader(string header)
    {
        if (header.Split(' ', 2, StringSplitOptions.TrimEntries) is not [var scheme, { Length: > 0 } value]) return new(ClaimedUser: null);
        if (scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase)) return OfToken(value);
        return scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase) && Base64.IsValid(value)
            && Encoding.UTF8.GetString(Convert.FromBase64String(value)).Split(':', 2) is [{ Length: > 0 } user, { Length: > 0 } password]
            ? OfPassword(user, password) : new(ClaimedUser: null);
    }
}
