using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>Where a store comes from at one moment. A store is opened again when its source is no longer equal.</summary>
/// <param name="Name">The property, for messages.</param>
/// <param name="Path">The file; null for PEM in properties.</param>
/// <param name="Password">The password of the file.</param>
internal sealed record StoreSource(string Name, string? Path, string? Password)
{
    private const string KeyLocation = "ssl.keystore.location";
    private const string InlineKey = "ssl.keystore.key";
    private const string TrustLocation = "ssl.truststore.location";
    private const string InlineTrust = "ssl.truststore.certificates";

    public string? Certificates { get; private init; }

    public string? Key { get; private init; }

    public string? KeyPassword { get; private init; }

    /// <summary>A property that is also set and has the same rank, so that the source is ambiguous.</summary>
    public string? Conflict { get; private init; }

    public (DateTime WrittenAt, long Length) FileVersion { get; } = VersionOf(Path);

    /// <summary>Null when there is no key store.</summary>
    public static StoreSource? OfKeys(ListenerProperties properties)
    {
        StoreSource? source = Choose(properties, InlineKey, KeyLocation, "ssl.keystore.password");
        if (source is null) return null;
        source = source with { KeyPassword = properties.Text("ssl.key.password") };
        return source.Path is not null ? source
            : source with { Key = properties.Text(InlineKey), Certificates = properties.Text("ssl.keystore.certificate.chain") };
    }

    /// <summary>Without a property of Kafka, Java's default trust store counts. Null for the authorities of the system.</summary>
    public static StoreSource? OfTrust(ListenerProperties properties)
    {
        if (Choose(properties, InlineTrust, TrustLocation, "ssl.truststore.password") is { } source)
        {
            return source.Path is not null ? source : source with { Certificates = properties.Text(InlineTrust) };
        }

        bool isOfSystem = properties.SystemProperty(JavaOptions.TrustStoreType)?.ToUpperInvariant() is "WINDOWS-ROOT" or "KEYCHAINSTORE";
        return !isOfSystem && properties.SystemProperty(JavaOptions.TrustStore) is { } path
            ? new StoreSource($"-D{JavaOptions.TrustStore}={path}", path, properties.SystemProperty(JavaOptions.TrustStorePassword)) : null;
    }

    /// <summary>Whether a trust store is set under the listener's prefix.</summary>
    public static bool HasOwnTrust(ListenerProperties properties) =>
        !string.IsNullOrEmpty(properties.Own(TrustLocation)) || !string.IsNullOrEmpty(properties.Own(InlineTrust));

    /// <summary>The generated text would hold passwords and keys.</summary>
    public override string ToString() => Name;

    private static StoreSource? Choose(ListenerProperties properties, string inline, string location, string password)
    {
        int ofInline = RankOf(inline);
        int ofFile = RankOf(location);
        if (ofFile <= ofInline) return ofInline == 0 ? null : new(inline, null, null) { Conflict = ofFile == ofInline ? location : null };
        string? path = properties.Text(location);
        return new StoreSource($"{location}={path}", path, properties.Text(password));

        // A store of the listener replaces one of the node, in whichever form each is given.
        int RankOf(string name) => string.IsNullOrEmpty(properties.Text(name)) ? 0 : properties.Own(name) is null ? 1 : 2;
    }

    private static (DateTime, long) VersionOf(string? path)
    {
        if (path is null) return default;
        try
        {
            // Opened, so that links are followed: Kubernetes and certbot renew what a link points to.
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
            return (File.GetLastWriteTimeUtc(file), RandomAccess.GetLength(file));
        }
        catch (Exception cause) when (OperatorInput.IsUnreadable(cause) || cause is NotSupportedException)
        {
            return default;
        }
    }
}
