using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Configs;

/// <summary>The entities that a kafka-configs command describes or alters.</summary>
/// <param name="Types">topics, users and so on; two for the clients of a user.</param>
/// <param name="Names">Their names in the same order. An empty name is the default entity, and a name may be missing.</param>
internal sealed record ConfigEntities(IReadOnlyList<string> Types, IReadOnlyList<string> Names)
{
    public const string Topics = "topics";
    public const string Brokers = "brokers";
    public const string Loggers = "broker-loggers";
    public const string Users = "users";
    public const string Clients = "clients";
    public const string Ips = "ips";
    public const string Groups = "groups";
    public const string Metrics = "client-metrics";

    private static readonly string[] AllTypes = [Topics, Clients, Users, Brokers, Ips, Metrics, Groups, Loggers];

    private static readonly (string Option, string Type)[] Short =
    [
        ("topic", Topics), ("client", Clients), ("user", Users), ("broker", Brokers), ("broker-logger", Loggers), ("ip", Ips),
        ("client-metrics", Metrics), ("group", Groups),
    ];

    private static readonly (string Option, string Type)[] Defaults =
        [("client-defaults", Clients), ("user-defaults", Users), ("broker-defaults", Brokers), ("ip-defaults", Ips)];

    public string Type => Types[0];

    public string? Name => Names.Count > 0 ? Names[0] : null;

    /// <summary>The singular of the entity type: "topic" for "topics".</summary>
    public string Singular => Type == Metrics ? "client-metric" : Type[..^1];

    /// <exception cref="ToolFailure">The options do not fit together.</exception>
    public static ConfigEntities Read(GivenOptions given)
    {
        List<string> types = [.. given.Values("entity-type")];
        List<string> names =
        [
            .. given.All.Where(static pair => pair.Key is "entity-name" or "entity-default")
                .Select(static pair => pair.Key == "entity-name" ? pair.Value! : ""),
        ];
        bool isLong = types.Count + names.Count > 0;
        foreach ((string option, string type) in Short.Where(flag => given.Has(flag.Option)))
        {
            types.Add(type);
            names.Add(given.Value(option)!);
        }

        foreach ((string option, string type) in Defaults.Where(flag => given.Has(flag.Option)))
        {
            types.Add(type);
            names.Add("");
        }

        if (isLong && (Short.Any(flag => given.Has(flag.Option)) || Defaults.Any(flag => given.Has(flag.Option))))
        {
            throw new ToolFailure("--entity-{type,name,default} should not be used in conjunction with specific entity flags");
        }

        ConfigEntities entities = new(types, names);
        entities.Check(given.Has("alter"));
        return entities;
    }

    private static bool IsAddress(string name)
    {
        try
        {
            return IPAddress.TryParse(name, out _) || Dns.GetHostAddresses(name).Length > 0;
        }
        catch (Exception problem) when (problem is SocketException or ArgumentException)
        {
            return false;
        }
    }

    private void Check(bool isChange)
    {
        if (Types.GroupBy(static type => type).FirstOrDefault(static same => same.Count() > 1) is { } twice)
        {
            throw new ToolFailure($"Duplicate entity type(s) specified: {twice.Key}");
        }

        if (Types.FirstOrDefault(static type => !AllTypes.Contains(type)) is { } unknown)
        {
            throw new ToolFailure(
                $"Invalid entity type {unknown}, the entity type must be one of {string.Join(", ", AllTypes)} with a --bootstrap-server or "
                + "--bootstrap-controller argument");
        }

        if (Types.Count == 0) throw new ToolFailure("At least one entity type must be specified");
        if (Types.Count > 1 && !(Types.Count == 2 && Types.Contains(Users) && Types.Contains(Clients)))
        {
            throw new ToolFailure("Only 'users' and 'clients' entity types may be specified together");
        }

        if (Names.Count > Types.Count) throw new ToolFailure("More entity names specified than entity types");
        if (Type is Brokers or Loggers && Name is { Length: > 0 } && !int.TryParse(Name, out _))
        {
            throw new ToolFailure($"The entity name for {Type} must be a valid integer broker id, but it is: {Name}");
        }

        if (Type == Ips && Name is { Length: > 0 } && !IsAddress(Name))
        {
            throw new ToolFailure($"The entity name for {Type} must be a valid IP or resolvable host, but it is: {Name}");
        }

        if (!isChange && Type == Loggers && string.IsNullOrEmpty(Name))
        {
            throw new ToolFailure($"An entity name must be specified with --describe of {Type}");
        }

        if (!isChange && Type is Topics or Groups or Metrics && Name is "")
        {
            throw new ToolFailure($"--entity-default must not be specified with --describe of {Type}");
        }

        if (!isChange) return;
        if (Type is Users or Clients or Brokers or Ips && Names.Count < Types.Count)
        {
            throw new ToolFailure("An entity-name or default entity must be specified with --alter of users, clients, brokers or ips");
        }

        if (Type is not (Users or Clients or Brokers or Ips) && string.IsNullOrEmpty(Name))
        {
            throw new ToolFailure($"An entity name must be specified with --alter of {Type}");
        }
    }
}
