using System.Text;

namespace KafkaCompatBroker.Protocol.Types;

/// <summary>Decodes what people have written. A replacement character would silently change a password, a schema or a record.</summary>
public static class StrictText
{
    /// <summary>Those with a byte order mark. The mark of little-endian UTF-32 begins with that of UTF-16, so it comes first.</summary>
    public static IReadOnlyList<Encoding> Encodings { get; } =
    [
        new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true),
        new UTF32Encoding(bigEndian: false, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UTF32Encoding(bigEndian: true, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true),
        new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true),
    ];

    /// <summary>Decodes what the byte order mark names, and otherwise <paramref name="unmarked"/> or UTF-8.</summary>
    /// <exception cref="FormatException">The message has the number of the line, and none of its contents.</exception>
    public static string Decode(byte[] bytes, Encoding? unmarked = null)
    {
        Encoding? marked = FindMarked(bytes);
        Encoding encoding = marked ?? unmarked ?? Encodings[0];
        ReadOnlySpan<byte> text = bytes.AsSpan(marked?.Preamble.Length ?? 0);
        try
        {
            return encoding.GetString(text);
        }
        catch (DecoderFallbackException problem)
        {
            string before = Encoding.GetEncoding(encoding.CodePage).GetString(text[..problem.Index]);
            throw new FormatException($"line {before.AsSpan().Count('\n') + 1} is not {encoding.WebName.ToUpperInvariant()}");
        }
    }

    /// <summary>As <see cref="Decode"/>, but the message of an error says how to fix the file.</summary>
    /// <param name="name">What the message begins with; null if the caller names the file.</param>
    public static string DecodeFile(string? name, byte[] bytes, Encoding? unmarked = null)
    {
        try
        {
            return Decode(bytes, unmarked);
        }
        catch (FormatException problem)
        {
            string fix = FindMarked(bytes) is null
                ? ". Save the file as UTF-8." : ", which the file's byte order mark announces. Type that line again and save the file.";
            throw new FormatException((name is null ? "" : $"{name}: ") + problem.Message + fix, problem);
        }
    }

    private static Encoding? FindMarked(byte[] bytes) => Encodings.FirstOrDefault(each => bytes.AsSpan().StartsWith(each.Preamble));
}
