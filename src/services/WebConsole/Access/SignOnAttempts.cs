using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>Keeps a sign-on that has begun in a signed cookie, so that strangers take no memory of the node.</summary>
internal sealed class SignOnAttempts
{
    public const int LifetimeSeconds = 300;

    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);

    /// <summary>The value of the cookie.</summary>
    public string Seal(string state, string target, long nowMs)
    {
        string content = $"{nowMs + (LifetimeSeconds * 1000)}.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(target))}";
        return $"{content}.{Sign($"cookie {content} {state}")}";
    }

    /// <summary>The target; null unless this node has made the cookie for this state, and recently.</summary>
    public string? Open(string state, string? cookie, long nowMs) => cookie?.Split('.') is [var end, var target, var signature]
        && CryptographicOperations.FixedTimeEquals(
            Encoding.UTF8.GetBytes(signature), Encoding.UTF8.GetBytes(Sign($"cookie {end}.{target} {state}")))
        && nowMs < long.Parse(end, CultureInfo.InvariantCulture) ? Encoding.UTF8.GetString(Base64Url.DecodeFromChars(target)) : null;

    /// <summary>The secret of PKCE (RFC 7636). It follows from the state, so that not even the cookie has it.</summary>
    public string VerifierOf(string state) => Sign($"verifier {state}");

    private string Sign(string text) => Base64Url.EncodeToString(HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes(text)));
}
