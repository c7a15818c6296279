using System.Diagnostics.CodeAnalysis;

namespace KafkaCompatBroker.Security.Sasl;

/// <summary>A client's first message: n,[a=AUTHZID],n=USER,r=NONCE[,EXTENSIONS].</summary>
internal sealed record ScramFirstMessage(string Bare, string AuthorizationId, string User, string Nonce, bool IsTokenId)
{
    private const string TokenExtension = "tokenauth=true";

    public static bool TryParse(string text, [NotNullWhen(true)] out ScramFirstMessage? message)
    {
        message = null;
        string[] header = text.Split(',', 3);
        // Any other first letter asks for channel binding, which is not supported.
        if (header.Length != 3 || header[0] != "n" || (header[1].Length > 0 && !header[1].StartsWith("a=", StringComparison.Ordinal)))
        {
            return false;
        }

        string[] parts = header[2].Split(',');
        int at = parts[0].StartsWith("m=", StringComparison.Ordinal) ? 1 : 0;
        if (parts.Length < at + 2 || !parts[at].StartsWith("n=", StringComparison.Ordinal)
            || !parts[at + 1].StartsWith("r=", StringComparison.Ordinal) || parts[at + 1].Length == 2)
        {
            return false;
        }

        string? authorizationId = header[1].Length == 0 ? "" : NameOf(header[1][2..]);
        string? user = NameOf(parts[at][2..]);
        if (authorizationId is null || string.IsNullOrEmpty(user)) return false;
        bool isTokenId = parts.AsSpan(at + 2).ToArray().Any(
            static extension => extension.Equals(TokenExtension, StringComparison.OrdinalIgnoreCase));
        message = new ScramFirstMessage(header[2], authorizationId, user, parts[at + 1][2..], isTokenId);
        return true;
    }

    // Commas and equals signs of a name are written =2C and =3D.
    private static string? NameOf(string text)
    {
        string name = text.Replace("=2C", ",", StringComparison.Ordinal).Replace("=3D", "\0", StringComparison.Ordinal);
        return name.Contains('=', StringComparison.Ordinal) ? null : name.Replace('\0', '=');
    }
}

/// <summary>A client's last message: c=BINDING,r=NONCE[,EXTENSIONS],p=PROOF.</summary>
internal sealed record ScramFinalMessage(string WithoutProof, string Nonce, byte[] Proof)
{
    private const string ProofMark = ",p=";

    public static bool TryParse(string text, [NotNullWhen(true)] out ScramFinalMessage? message)
    {
        message = null;
        int proof = text.LastIndexOf(ProofMark, StringComparison.Ordinal);
        if (proof < 0) return false;
        string[] parts = text[..proof].Split(',');
        bool isWhole = parts.Length >= 2 && parts[0].StartsWith("c=", StringComparison.Ordinal)
            && parts[1].StartsWith("r=", StringComparison.Ordinal);
        if (!isWhole) return false;
        string encoded = text[(proof + ProofMark.Length)..];
        byte[] bytes = new byte[encoded.Length];
        if (!Convert.TryFromBase64String(encoded, bytes, out int length)) return false;
        message = new ScramFinalMessage(text[..proof], parts[1][2..], bytes[..length]);
        return true;
    }
}
