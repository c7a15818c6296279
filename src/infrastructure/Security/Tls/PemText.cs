using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>
/// Reads certificates and keys in PEM. Line breaks may be missing, as in a property that continues over several lines. Unlike .NET's
/// reader, this one never skips a damaged block in silence. No message repeats any of the text.
/// </summary>
internal static partial class PemText
{
    /// <summary>The certificates in DER; at least one.</summary>
    /// <exception cref="FormatException">There is none, or a block is damaged.</exception>
    public static IReadOnlyList<byte[]> Certificates(string pem)
    {
        // OpenSSL appends its trust settings to a TRUSTED CERTIFICATE.
        byte[][] certificates = Blocks(pem, "CERTIFICATE")
            .ToArray(static block => new AsnReader(Body(block), AsnEncodingRules.BER).ReadEncodedValue().ToArray());
        return certificates.Length > 0 ? certificates : throw new FormatException("there is no CERTIFICATE");
    }

    /// <summary>The private keys, decrypted and in PKCS#8.</summary>
    /// <exception cref="FormatException">A block is damaged, or the password is wrong.</exception>
    public static IEnumerable<byte[]> Keys(string pem, string? password) =>
        Blocks(pem, "PRIVATE KEY").Select(block => Key(block, password));

    private static byte[] Key(Match block, string? password)
    {
        string label = block.Groups["label"].Value;
        byte[] body = Body(block);
        if (label == "PRIVATE KEY") return body;
        if (label == "ENCRYPTED PRIVATE KEY")
        {
            return EncryptedKeys.TryDecrypt(body, Required(password))
                ?? throw new FormatException("the password of the key is wrong, or its encryption is not supported");
        }

        if (block.Groups["cipher"] is { Success: true } cipher)
        {
            body = EncryptedKeys.DecryptTraditional(
                body, cipher.Value, Convert.FromHexString(block.Groups["vector"].Value), Required(password));
        }

        using AsymmetricAlgorithm key = label switch
        {
            "RSA PRIVATE KEY" => RSA.Create(),
            "EC PRIVATE KEY" => ECDsa.Create(),
            _ => throw new FormatException("the key is neither RSA nor EC"),
        };
        key.ImportFromPem(PemEncoding.Write(label, body));
        return key.ExportPkcs8PrivateKey();
    }

    private static string Required(string? password) =>
        password ?? throw new FormatException("the key is encrypted and there is no ssl.key.password");

    private static IEnumerable<Match> Blocks(string pem, string labelEnd) =>
        Block().Matches(pem).Where(block => block.Groups["label"].Value.EndsWith(labelEnd, StringComparison.Ordinal));

    private static byte[] Body(Match block) => block.Groups["end"].Success
        ? Convert.FromBase64String(block.Groups["body"].Value)
        : throw new FormatException($"a {block.Groups["label"].Value} block is damaged or has no END line");

    [GeneratedRegex(
        """
        -----BEGIN\ (?<label>[A-Z0-9\ ]{1,40})-----\s*
        (?:Proc-Type:\ 4,ENCRYPTED\s*DEK-Info:\ (?<cipher>[A-Z0-9-]+),(?<vector>[0-9A-Fa-f]+))?
        (?<body>[A-Za-z0-9+/=\s]*)(?<end>-----END\ )?
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Block();
}
