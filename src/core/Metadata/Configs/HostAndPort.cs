using System.Globalization;

namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>Reads <c>HOST:PORT</c>. Uri and IPEndPoint cannot, because they take no empty host.</summary>
public static class HostAndPort
{
    /// <summary>Null without a port. The host has no brackets and may be empty, and the caller must check it.</summary>
    public static (string Host, int Port)? Parse(string text) => text.LastIndexOf(':') is >= 0 and var colon
        && ushort.TryParse(text.AsSpan(colon + 1).Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port)
            ? (text[..colon].Trim().Trim('[', ']'), port) : null;
}
