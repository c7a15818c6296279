using System.Text;

namespace KafkaCompatBroker.Security.Sasl;

/// <summary>PLAIN (RFC 4616): one message with authorization id, user and password.</summary>
public sealed class PlainExchange(PlainUsers users) : ISaslExchange
{
    private const int PartCount = 3;

    public string? ClaimedUser { get; private set; }

    public SaslStep Evaluate(ReadOnlySpan<byte> message)
    {
        string[] parts = Encoding.UTF8.GetString(message).Split('\0');
        if (parts.Length != PartCount)
        {
            return SaslStep.Fail($"Invalid SASL/PLAIN response: expected {PartCount} tokens, got {parts.Length}");
        }

        string authorizationId = parts[0];
        string user = parts[1];
        string password = parts[2];
        if (user.Length == 0) return SaslStep.Fail("Authentication failed: username not specified");
        ClaimedUser = user;
        if (password.Length == 0) return SaslStep.Fail("Authentication failed: password not specified");
        if (!users.Matches(user, password)) return SaslStep.Fail("Authentication failed: Invalid username or password");
        return authorizationId.Length == 0 || authorizationId == user
            ? SaslStep.Done([], new SaslIdentity(user))
            : SaslStep.Fail("Authentication failed: Client requested an authorization id that is different from username");
    }
}
