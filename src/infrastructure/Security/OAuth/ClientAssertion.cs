using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>
/// The assertion that a client sends to an issuer instead of a secret (KIP-1139): a JWT from a file, or one that the client signs. Files
/// are read each time.
/// </summary>
internal sealed class ClientAssertion(ListenerProperties properties, TimeProvider time)
{
    public const string Needs = $"{FileProperty} or {KeyProperty}";

    private const string Mechanism = SaslMechanisms.OAuth;
    private const string FileProperty = "sasl.oauthbearer.assertion.file";
    private const string KeyProperty = "sasl.oauthbearer.assertion.private.key.file";

    /// <summary>Returns a function that creates assertions; null when none is configured.</summary>
    /// <exception cref="BrokerConfigException">The key or the template cannot be read.</exception>
    public static Func<string>? From(ListenerProperties properties, TimeProvider time)
    {
        if (properties.Text(FileProperty, Mechanism) is { } file) return () => File.ReadAllText(file).Trim();
        if (properties.Text(KeyProperty, Mechanism) is null) return null;
        Func<string> make = new ClientAssertion(properties, time).Make;
        _ = OperatorInput.Read(KeyProperty, make);
        return make;
    }

    private string Make()
    {
        JsonElement template = JsonText.ObjectOf(
            Text("sasl.oauthbearer.assertion.template.file") is { } file ? File.ReadAllBytes(file) : "{}"u8);
        JsonObject header = Part("header");
        JsonObject claims = Part("payload");
        foreach (string property in (string[])
            ["sasl.oauthbearer.assertion.claim.aud", "sasl.oauthbearer.assertion.claim.iss", "sasl.oauthbearer.assertion.claim.sub"])
        {
            if (Text(property) is { } value) claims[property.Split('.')[^1]] ??= value;
        }

        long unixSeconds = time.GetUtcNow().ToUnixTimeSeconds();
        claims["iat"] = unixSeconds;
        claims["exp"] = unixSeconds + properties.Number("sasl.oauthbearer.assertion.claim.exp.seconds", Mechanism);
        claims["nbf"] = unixSeconds - properties.Number("sasl.oauthbearer.assertion.claim.nbf.seconds", Mechanism);
        if (properties.IsOn("sasl.oauthbearer.assertion.claim.jti.include", Mechanism)) claims["jti"] = Guid.NewGuid().ToString();
        bool isCurve = "ES256".Equals(Text("sasl.oauthbearer.assertion.algorithm"), StringComparison.OrdinalIgnoreCase);
        header["alg"] = isCurve ? "ES256" : "RS256";
        header["typ"] = "JWT";
        return JwtToken.Compose(header, claims, bytes => Sign(bytes, isCurve));

        JsonObject Part(string name) =>
            template.TryGetProperty(name, out JsonElement part) && part.ValueKind == JsonValueKind.Object ? JsonObject.Create(part)! : [];
    }

    private byte[] Sign(byte[] bytes, bool isCurve)
    {
        using AsymmetricAlgorithm key = isCurve ? ECDsa.Create() : RSA.Create();
        string pem = File.ReadAllText(Text(KeyProperty)!);
        if (Text("sasl.oauthbearer.assertion.private.key.passphrase") is { } passphrase) key.ImportFromEncryptedPem(pem, passphrase);
        else key.ImportFromPem(pem);
        return key is RSA rsa
            ? rsa.SignData(bytes, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : ((ECDsa)key).SignData(bytes, HashAlgorithmName.SHA256);
    }

    private string? Text(string property) => properties.Text(property, Mechanism);
}
