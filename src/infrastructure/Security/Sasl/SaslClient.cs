using System.Security.Cryptography;
using System.Text;
using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Security.Sasl;

/// <summary>The client side of one SASL authentication.</summary>
public interface ISaslClient
{
    /// <summary>Kafka's name of the mechanism.</summary>
    string Mechanism { get; }

    /// <summary>The client's first message.</summary>
    byte[] First();

    /// <summary>The client's next message; null when the server's response completes the exchange.</summary>
    /// <exception cref="FormatException">The server failed to prove that it knows the password, or its response is malformed.</exception>
    byte[]? Next(ReadOnlySpan<byte> response);

    /// <summary>The message for the user when the server has refused the credentials for this reason.</summary>
    string? DescribeRefusal(string? reason) => reason;
}

/// <summary>PLAIN: sends the password in clear text.</summary>
public sealed class PlainClient(string user, string password) : ISaslClient
{
    public string Mechanism => SaslMechanisms.Plain;

    public byte[] First() => Encoding.UTF8.GetBytes($"\0{user}\0{password}");

    public byte[]? Next(ReadOnlySpan<byte> response) => null;
}

/// <summary>SCRAM (RFC 5802).</summary>
/// <param name="hash">The mechanism.</param>
/// <param name="user">The user, or the id of a delegation token.</param>
/// <param name="password">The user's password.</param>
/// <param name="nonce">The client's random nonce, different for each authentication.</param>
/// <param name="isToken">User and password are those of a delegation token.</param>
public sealed class ScramClient(ScramHash hash, string user, string password, string nonce, bool isToken = false) : ISaslClient
{
    private const int IterationsMax = 1_000_000;

    private readonly string _bare = $"n={Escape(user)},r={nonce}{(isToken ? ",tokenauth=true" : "")}";
    private byte[]? _expected;

    public string Mechanism => hash.Mechanism;

    public byte[] First() => Encoding.UTF8.GetBytes("n,," + _bare);

    public byte[]? Next(ReadOnlySpan<byte> response)
    {
        string text = Encoding.UTF8.GetString(response);
        if (_expected is null) return Prove(text);
        byte[] signature = Base64(ValueOf(text.Split(','), "v="));
        return CryptographicOperations.FixedTimeEquals(signature, _expected)
            ? null : throw new FormatException("the server does not know the password");
    }

    private byte[] Prove(string challenge)
    {
        string[] parts = challenge.Split(',');
        string bothNonces = ValueOf(parts, "r=");
        if (!bothNonces.StartsWith(nonce, StringComparison.Ordinal) || !int.TryParse(ValueOf(parts, "i="), out int iterations)
            || iterations is < 1 or > IterationsMax)
        {
            throw new FormatException("the server's challenge cannot be read");
        }

        byte[] salted = hash.Salt(password, Base64(ValueOf(parts, "s=")), iterations);
        string withoutProof = $"c=biws,r={bothNonces}";
        string authMessage = $"{_bare},{challenge},{withoutProof}";
        byte[] clientKey = hash.Sign(salted, "Client Key");
        _expected = hash.Sign(hash.Sign(salted, "Server Key"), authMessage);
        byte[] proof = ScramHash.Xor(clientKey, hash.Sign(hash.Hash(clientKey), authMessage));
        return Encoding.UTF8.GetBytes($"{withoutProof},p={Convert.ToBase64String(proof)}");
    }

    private static string ValueOf(string[] parts, string key) =>
        parts.FirstOrDefault(part => part.StartsWith(key, StringComparison.Ordinal))?[key.Length..]
            ?? throw new FormatException("the server's response cannot be read");

    private static byte[] Base64(string text) => Convert.FromBase64String(text);

    private static string Escape(string name) =>
        name.Replace("=", "=3D", StringComparison.Ordinal).Replace(",", "=2C", StringComparison.Ordinal);
}
