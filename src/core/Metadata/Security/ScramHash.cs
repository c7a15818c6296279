using System.Security.Cryptography;
using System.Text;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metadata.Security;

/// <summary>The cryptographic functions of a SCRAM mechanism (RFC 5802).</summary>
public sealed class ScramHash
{
    private ScramHash(string mechanism, sbyte number, HashAlgorithmName algorithm, int bytes)
    {
        Mechanism = mechanism;
        Number = number;
        Algorithm = algorithm;
        Bytes = bytes;
    }

    public static ScramHash Sha256 { get; } = new("SCRAM-SHA-256", 1, HashAlgorithmName.SHA256, SHA256.HashSizeInBytes);

    public static ScramHash Sha512 { get; } = new("SCRAM-SHA-512", 2, HashAlgorithmName.SHA512, SHA512.HashSizeInBytes);

    public string Mechanism { get; }

    /// <summary>As metadata records number it.</summary>
    public sbyte Number { get; }

    public HashAlgorithmName Algorithm { get; }

    public int Bytes { get; }

    /// <summary>The mechanism of a name; null when it is none of these.</summary>
    public static ScramHash? Of(string mechanism) =>
        mechanism == Sha256.Mechanism ? Sha256 : mechanism == Sha512.Mechanism ? Sha512 : null;

    /// <summary>The mechanism of a number in requests and records; null when it is none of these.</summary>
    public static ScramHash? Of(sbyte number) => number == Sha256.Number ? Sha256 : number == Sha512.Number ? Sha512 : null;

    public byte[] Salt(string password, byte[] salt, int iterations) =>
        Rfc2898DeriveBytes.Pbkdf2(Encoding.UTF8.GetBytes(password), salt, iterations, Algorithm, Bytes);

    public byte[] Hash(ReadOnlySpan<byte> bytes) => CryptographicOperations.HashData(Algorithm, bytes);

    public byte[] Sign(ReadOnlySpan<byte> key, string text) => CryptographicOperations.HmacData(
        Algorithm, key, Encoding.UTF8.GetBytes(text));

    /// <summary>The credential that RFC 5802 allows a server to store for a password.</summary>
    public UserScramCredentialRecord Credential(string user, byte[] salt, int iterations, ReadOnlySpan<byte> saltedPassword) => new()
    {
        Name = user,
        Mechanism = Number,
        Salt = salt,
        StoredKey = Hash(Sign(saltedPassword, "Client Key")),
        ServerKey = Sign(saltedPassword, "Server Key"),
        Iterations = iterations,
    };

    /// <summary>Exclusive or of two values of this length.</summary>
    public static byte[] Xor(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other)
    {
        byte[] result = one.ToArray();
        for (int at = 0; at < result.Length; at++) result[at] ^= other[at];
        return result;
    }
}
