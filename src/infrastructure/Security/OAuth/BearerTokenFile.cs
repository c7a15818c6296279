using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>A file with the token that an issuer such as Kubernetes demands for its keys.</summary>
public sealed class BearerTokenFile
{
    private const string Property = PropertyCatalog.BearerTokenFile;
    private const string Mechanism = SaslMechanisms.OAuth;

    // In characters; HTTP servers refuse longer headers.
    private const int LengthMax = 64 * 1024;

    private readonly string _path;

    private BearerTokenFile(string path) => _path = path;

    /// <summary>Null when the listener has none.</summary>
    /// <exception cref="BrokerConfigException">The token could reach somebody else than the issuer.</exception>
    internal static BearerTokenFile? From(ListenerProperties properties, string urlProperty, IssuerEndpoint endpoint)
    {
        if (properties.Text(Property, Mechanism)?.Trim() is not { Length: > 0 } path) return null;
        // Otherwise whoever may alter configs could have a file of this machine sent to a server of their own.
        if (Array.Exists([Property, urlProperty], name => properties.Text(name, Mechanism) != properties.OfFile.Text(name, Mechanism)))
        {
            throw new BrokerConfigException($"{Property} and its {urlProperty} can be set only in the node's properties file.");
        }

        return endpoint.IsHttps ? new(path)
            : throw new BrokerConfigException($"{Property}: the token is sent only over HTTPS, so {urlProperty} must begin with https:.");
    }

    /// <summary>Reads the file anew, because its token is replaced before it expires.</summary>
    /// <exception cref="IOException">The file has no token; the message quotes none of it.</exception>
    internal string Read()
    {
        try
        {
            using StreamReader file = new(_path);
            char[] text = new char[LengthMax];
            string token = new string(text, 0, file.ReadBlock(text)).Trim();
            return file.EndOfStream && token.Length > 0 && !token.AsSpan().ContainsAnyExceptInRange('!', '~')
                ? token : throw new FormatException("expected one token, without spaces or line breaks in it");
        }
        catch (Exception cause) when (OperatorInput.IsUnreadable(cause))
        {
            throw new IOException($"{Property}={_path}: {cause.Message}", cause);
        }
    }
}
