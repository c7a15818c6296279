using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>The options that give a node other names than its host. Its folder keeps them for later commands.</summary>
internal sealed class NodeNames(GivenOptions given)
{
    public static readonly Option Further = new("names", "HOST=LIST", "Further names and addresses in the certificate of a host.");
    public static readonly Option ForClients = new("client-name", "HOST=NAME", "The name that a host advertises to clients.");

    private readonly Dictionary<string, string[]> _further = Parse(given, Further);
    private readonly Dictionary<string, string[]> _forClients = Parse(given, ForClients);

    public void Check(string[] hosts)
    {
        if (_further.Keys.Concat(_forClients.Keys).Except(hosts).FirstOrDefault() is { } other)
        {
            throw new ToolFailure($"{other} is given a name, but is not among the hosts: {string.Join(", ", hosts)}.");
        }

        string[] advertised = [.. _forClients.Values.SelectMany(static names => names)];
        if (_forClients.Values.Any(static names => names.Length > 1) || advertised.Distinct().Count() < advertised.Length)
        {
            throw new ToolFailure($"--{ForClients.Name} takes one name that leads to that node alone. Give others with --{Further.Name}.");
        }
    }

    public bool AreIn(NodeFolder folder) =>
        FurtherOf(folder, folder.Host).SequenceEqual(folder.Names) && ClientNameOf(folder, folder.Host) == folder.ClientName;

    public string? ClientNameOf(NodeFolder folder, string host) =>
        _forClients.TryGetValue(host, out string[]? names) ? names.FirstOrDefault() : folder.ClientName;

    public void WriteTo(NodeFolder folder, string host)
    {
        string? clientName = ClientNameOf(folder, host);
        if (clientName != folder.ClientName && folder.Has(NodeFolder.Properties))
        {
            string text = folder.ReadProperties();
            folder.WriteProperties(ServerProperties.WithClientName(text, clientName ?? host));
        }

        if (_further.ContainsKey(host) || _forClients.ContainsKey(host)) folder.WriteNames(FurtherOf(folder, host), clientName);
    }

    private string[] FurtherOf(NodeFolder folder, string host) => _further.GetValueOrDefault(host) ?? folder.Names;

    private static Dictionary<string, string[]> Parse(GivenOptions given, Option option)
    {
        Dictionary<string, string[]> byHost = [];
        foreach (string value in given.Values(option.Name))
        {
            if (value.Split('=') is not [var host, var list]) throw given.Refuse($"--{option.Name} takes {option.Value}, not {value}");
            string[] names = list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
            byHost[host] = Array.Find(names, static name => !NodeFolder.IsHost(name)) is { } wrong
                ? throw new ToolFailure($"--{option.Name}: '{wrong}' is no host name or address. Give no ports or brackets.")
                : [.. byHost.GetValueOrDefault(host, []), .. names];
        }

        return byHost;
    }
}
