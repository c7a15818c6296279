using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.ObjectStorage.Settings;

/// <summary>The parts of https://ACCOUNT.blob.core.windows.net/CONTAINER/PREFIX. An emulator has the account in the path.</summary>
/// <param name="Account">Null if the URL does not tell it, as with a custom domain.</param>
internal sealed record ContainerUrl(string Endpoint, string? Account, string Container, string[] Prefix)
{
    private const int EmulatorPort = 10000;

    /// <param name="knownEndpoint">That of the properties, which tells where the container's name begins.</param>
    public static ContainerUrl Parse(Uri url, string? knownEndpoint)
    {
        string[] labels = url.Host.Split('.');
        if (labels.Skip(1).Contains("dfs")) throw new BrokerConfigException($"{url} is Data Lake's endpoint: write .blob. for .dfs.");
        string server = url.GetLeftPart(UriPartial.Authority);
        string[] path = [.. url.AbsolutePath.Split('/', StringSplitOptions.RemoveEmptyEntries).Select(Uri.UnescapeDataString)];
        bool hasAccountInHost = labels.Skip(1).Contains("blob");
        bool hasAccountInPath = knownEndpoint is not null ? knownEndpoint.StartsWith(server + "/", StringComparison.Ordinal)
            : !hasAccountInHost && (url.HostNameType != UriHostNameType.Dns || labels is [_] || url.Port == EmulatorPort);
        return (hasAccountInPath, path) switch
        {
            (true, [var account, var container, .. var prefix]) => new($"{server}/{account}", account, container, prefix),
            (false, [var container, .. var prefix]) => new(server, hasAccountInHost ? labels[0] : null, container, prefix),
            _ => throw new BrokerConfigException(
                $"{url} names no container: expected {server}{(hasAccountInPath ? "/ACCOUNT" : "")}/CONTAINER."),
        };
    }
}
