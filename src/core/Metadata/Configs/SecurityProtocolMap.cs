namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>The security protocols, and the parser of listener.security.protocol.map, which assigns one to each listener.</summary>
public static class SecurityProtocolMap
{
    private const string Property = "listener.security.protocol.map";

    /// <summary>Names of the protocols; the index of each is its id on the wire.</summary>
    public static IReadOnlyList<string> Protocols { get; } = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"];

    /// <summary>Reads <c>NAME:PROTOCOL,NAME:PROTOCOL</c>.</summary>
    /// <param name="text">The property's value.</param>
    /// <param name="protocols">Protocols by listener name in upper case.</param>
    /// <returns>Null when all are good, else the reason in one line.</returns>
    public static string? TryParse(string text, out Dictionary<string, string> protocols)
    {
        protocols = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (string entry in ConfigText.SplitList(text))
        {
            int colon = entry.LastIndexOf(':');
            if (colon <= 0) return $"Error parsing configuration property '{Property}': '{entry}' is not NAME:PROTOCOL";
            string protocol = entry[(colon + 1)..].Trim().ToUpperInvariant();
            if (!Protocols.Contains(protocol)) return $"Invalid security protocol `{protocol}` defined in {Property}";
            protocols[entry[..colon].Trim().ToUpperInvariant()] = protocol;
        }

        return null;
    }
}
