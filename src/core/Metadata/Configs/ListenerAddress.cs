namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>One item of listeners or advertised.listeners: <c>NAME://HOST:PORT</c>.</summary>
/// <param name="Name">Listener name, in upper case.</param>
/// <param name="Host">Host without the brackets of an IPv6 address; empty for none.</param>
/// <param name="Port">Port; 0 lets the kernel choose.</param>
public sealed record ListenerAddress(string Name, string Host, int Port)
{
    private const string Separator = "://";

    /// <summary>Reads a list of listeners.</summary>
    /// <param name="texts">The items.</param>
    /// <param name="areBound">Whether the listeners are bound on this machine, in which case no two can share a port.</param>
    /// <param name="addresses">The listeners, as many as could be read.</param>
    /// <returns>Null when all are good, else the reason in Apache Kafka's words.</returns>
    public static string? TryParse(IReadOnlyList<string> texts, bool areBound, out List<ListenerAddress> addresses)
    {
        addresses = [];
        foreach (string text in texts)
        {
            int nameEnd = text.IndexOf(Separator, StringComparison.Ordinal);
            if (nameEnd <= 0) return $"Unable to parse a listener name from {text}";
            string name = text[..nameEnd].Trim().ToUpperInvariant();
            if (HostAndPort.Parse(text[(nameEnd + Separator.Length)..]) is not var (host, port))
            {
                return ErrorMessage(texts, $"Unable to parse {text} to a broker endpoint");
            }

            if (addresses.Exists(other => other.Name == name))
            {
                return ErrorMessage(texts, $"Each listener must have a different name, listeners: [{string.Join(", ", texts)}]");
            }

            if (areBound && port != 0 && addresses.Exists(other => other.Port == port && other.Host == host))
            {
                return ErrorMessage(texts, $"Each listener must have a different port, listeners: [{string.Join(", ", texts)}]");
            }

            addresses.Add(new ListenerAddress(name, host, port));
        }

        return null;
    }

    /// <summary>The error message for invalid listeners, naming all of them and the reason.</summary>
    public static string ErrorMessage(IReadOnlyList<string> texts, string reason) =>
        $"Error creating broker listeners from '[{string.Join(", ", texts)}]': {reason}";
}
