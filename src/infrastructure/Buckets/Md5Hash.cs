using System.Security.Cryptography;

namespace KafkaCompatBroker.Buckets;

/// <summary>The hash by which stores confirm an upload. It protects against damage, not against an attacker.</summary>
public static class Md5Hash
{
    /// <summary>Null on a system that forbids MD5.</summary>
    public static IncrementalHash? TryCreate()
    {
        try
        {
            return IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        }
        catch (Exception cause) when (cause is CryptographicException or PlatformNotSupportedException)
        {
            return null;
        }
    }
}
