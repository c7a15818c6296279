using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools.Machines;
using static KafkaCompatBroker.Protocol.Messages.DescribeFindingsResponse;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>The properties of a running broker, made into those of another node. Dynamic ones reach it through the metadata.</summary>
internal sealed class CopiedProperties
{
    private readonly ClusterNodes _cluster;
    private readonly Dictionary<string, string> _values;

    /// <param name="cluster">At least one of its brokers has told its properties.</param>
    /// <param name="nodeId">The new node. If it still runs, it is the best model for its own paths.</param>
    /// <param name="isController">Whether the new node needs the listener of a controller.</param>
    public CopiedProperties(ClusterNodes cluster, int nodeId, bool isController)
    {
        _cluster = cluster;
        var files = cluster.Told.ToDictionary(static each => each.Key, static each => NodeConfiguration.From(each.Value)!.Static);
        Differences = [.. NodeConfiguration.Compare(files).Select(each => each.Describe(files))];
        ModelId = files.Keys
            .OrderByDescending(id => !isController || cluster.Registrations.Any(each => each.NodeId == id && each.IsController))
            .ThenByDescending(id => files.Values.Count(other => AreAlike(files[id], other)))
            .ThenByDescending(id => id == nodeId).ThenBy(static id => id).First();
        IReadOnlyList<PropertySetting> settings = files[ModelId].Settings;
        _values = settings.Where(static each => each.Value is not null).ToDictionary(static each => each.Name, static each => each.Value!);
        foreach (PropertySetting withheld in settings.Where(static each => each.Value is null))
        {
            if (Generate(withheld.Name) is { } value) _values[withheld.Name] = value;
            else (withheld.IsKnown ? Secrets : Unknown).Add(withheld.Name);
        }
    }

    /// <summary>The broker with whose files most agree.</summary>
    public int ModelId { get; }

    /// <summary>In what the files of the running brokers differ.</summary>
    public string[] Differences { get; }

    /// <summary>The properties that the new node needs, and whose values no node tells.</summary>
    public List<string> Secrets { get; } = [];

    /// <summary>Those whose values come from a config provider, which must find them on the new machine.</summary>
    public string[] Provided =>
    [
        .. _values.Where(static each => ConfigProviders.MayHaveVariable(each.Value))
            .Select(static each => $"{each.Key}={each.Value}").Order(StringComparer.Ordinal),
    ];

    /// <summary>Those that the running broker ignores.</summary>
    public List<string> Unknown { get; } = [];

    /// <summary>The paths and secrets of a host's old folder that the copy lacks. A secret appears only by its name.</summary>
    public IEnumerable<string> FindDropped(Dictionary<string, string> old) =>
        from each in old
        let isSecret = PropertyCatalog.IsSecret(each.Key, each.Value) || Secrets.Contains(each.Key) || Unknown.Contains(each.Key)
        where isSecret || PropertyCatalog.DefinitionOf(each.Key).Scope == PropertyScope.Local
        where each.Value != _values.GetValueOrDefault(each.Key)
        select isSecret ? each.Key : $"{each.Key}={each.Value}";

    /// <summary>The running broker's own properties, in place of those of a file whose comments and order are kept.</summary>
    public string Into(string text) =>
        PropertiesText.With(PropertiesText.Without(text, JavaProperties.Parse(text).Keys.Except(_values.Keys).ToHashSet()), _values);

    /// <summary>Gives the properties of a node the addresses under which it has registered.</summary>
    public string WithRegistration(string text, int id)
    {
        Dictionary<string, string> properties = JavaProperties.Parse(text);
        string[] bound = PropertyValues.Items(properties.GetValueOrDefault("listeners", ""));
        string[] advertised = PropertyValues.Items(properties.GetValueOrDefault("advertised.listeners", ""));
        if (advertised is [] || bound is []) return text;
        foreach (RegistrationData known in _cluster.Registrations.Where(each => each.NodeId == id))
        {
            int shown = Array.FindIndex(advertised, IsIt);
            int own = Array.FindIndex(bound, IsIt);
            if (shown < 0 || own < 0) continue;

            // Behind a mapped port, the registration does not tell which port the node binds.
            int port = ClientProperties.Address(bound[own]).Port;
            if (port == ClientProperties.Address(advertised[shown]).Port) bound[own] = $"{bound[own][..^$"{port}".Length]}{known.Port}";
            advertised[shown] = $"{known.Listener}://{NodeIdentity.Join(known.Host, known.Port)}";

            bool IsIt(string listener) => listener.StartsWith($"{known.Listener}://", StringComparison.OrdinalIgnoreCase)
                && !ConfigProviders.MayHaveVariable(listener);
        }

        return PropertiesText.With(text, new Dictionary<string, string>
        {
            ["listeners"] = string.Join(',', bound),
            ["advertised.listeners"] = string.Join(',', advertised),
        });
    }

    private static bool AreAlike(NodeConfiguration one, NodeConfiguration other) =>
        one.SharedNames.Union(other.SharedNames).All(name => one.Compared(name) == other.Compared(name));

    // A SCRAM entry has a password only on the listeners at which nodes log in to each other.
    private string? Generate(string name) =>
        name.Split('.') is ["listener", "name", var listener, "scram-sha-256" or "scram-sha-512", "sasl", "jaas", "config"]
        && !((string[])["inter.broker.listener.name", "security.inter.broker.protocol", "controller.listener.names"])
            .SelectMany(property => PropertyValues.Items(_values.GetValueOrDefault(property, "")))
            .Contains(listener, StringComparer.OrdinalIgnoreCase)
            ? $"{ClientFiles.LoginModule} required;" : null;
}
