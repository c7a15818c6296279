using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Security.Sasl;

/// <summary>The stored SCRAM credential of a password, and the identity that it authenticates.</summary>
public sealed record ScramCredential(byte[] Salt, byte[] StoredKey, byte[] ServerKey, int Iterations, SaslIdentity Identity)
{
    /// <summary>Makes the credential of a password.</summary>
    public static ScramCredential Of(ScramHash hash, string password, byte[] salt, int iterations, SaslIdentity identity)
    {
        byte[] salted = hash.Salt(password, salt, iterations);
        return new(salt, hash.Hash(hash.Sign(salted, "Client Key")), hash.Sign(salted, "Server Key"), iterations, identity);
    }
}
