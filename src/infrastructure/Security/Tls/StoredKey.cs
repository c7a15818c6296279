namespace KafkaCompatBroker.Security.Tls;

/// <summary>A decrypted private key of a store.</summary>
/// <param name="Pkcs8">The key in PKCS#8.</param>
/// <param name="Certificates">Certificates in DER, among them that of the key and those of its issuers.</param>
public sealed record StoredKey(byte[] Pkcs8, IReadOnlyList<byte[]> Certificates);
