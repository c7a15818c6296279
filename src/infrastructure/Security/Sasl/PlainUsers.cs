using System.Security.Cryptography;
using System.Text;

namespace KafkaCompatBroker.Security.Sasl;

/// <summary>The users of the mechanism PLAIN: options user_NAME="PASSWORD" of its login module. Passwords are kept as hashes.</summary>
public sealed class PlainUsers
{
    private const string OptionPrefix = "user_";

    private readonly Dictionary<string, byte[]> _hashes;

    public PlainUsers(IReadOnlyDictionary<string, string> options) => _hashes = options
        .Where(static option => option.Key.StartsWith(OptionPrefix, StringComparison.Ordinal))
        .ToDictionary(static option => option.Key[OptionPrefix.Length..], static option => Hash(option.Value), StringComparer.Ordinal);

    public int Count => _hashes.Count;

    /// <summary>Takes as long for an unknown user as for a wrong password.</summary>
    public bool Matches(string user, string password)
    {
        bool isKnown = _hashes.TryGetValue(user, out byte[]? expected);
        return CryptographicOperations.FixedTimeEquals(Hash(password), expected ?? new byte[SHA256.HashSizeInBytes]) & isKnown;
    }

    private static byte[] Hash(string password) => SHA256.HashData(Encoding.UTF8.GetBytes(password));
}
