using System.Globalization;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;

namespace KafkaCompatBroker.Node.Tests.Extremes;

/// <summary>Where a property is set. Positive values are the resource types of IncrementalAlterConfigs.</summary>
public enum Scope { Quota = -1, File = 0, Topic = 2, AllBrokers = 4, Group = 32 }

/// <summary>An extreme value that the definition of a numeric property accepts.</summary>
/// <param name="Extreme">"least", "largest", or else the value.</param>
internal sealed partial record Setting(Scope Scope, string Name, string Value, string Extreme)
{
    private static readonly string[] Notable = ["-1", "0", "2147483649", "4294967297"];

    private static readonly string[] Bounds =
    [
        $"{double.MinValue}", $"{long.MinValue}", $"{int.MinValue}", $"{short.MinValue}", "1",
        $"{short.MaxValue}", $"{int.MaxValue}", $"{long.MaxValue / 2}", $"{long.MaxValue}", $"{double.MaxValue}",
    ];

    private static readonly ConfigDefinition[] OfBrokers =
    [
        .. ConfigDefinitions.Broker.Definitions.Where(static definition => definition.Name is not ("node.id" or "broker.id")),
        .. ConfigDefinitions.BrokerQuota.Definitions, .. BalanceDefinitions.All, .. DeletionDefinitions.All,
    ];

    public static IReadOnlyList<Setting> All { get; } =
    [
        .. Of(Scope.File, OfBrokers),
        .. Of(Scope.AllBrokers, OfBrokers.Where(static definition => definition.UpdateMode != ConfigUpdateMode.ReadOnly)),
        .. Of(Scope.Topic, ConfigDefinitions.Topic.Definitions),
        .. Of(Scope.Group, ConfigDefinitions.Group.Definitions),
        .. QuotaNames.SelectMany(static name => Of(Scope.Quota, name, "", text => Number(text) > 0 && Number(text) <= QuotaMax(name))),
        .. AddedProperties.Sections.SelectMany(static section => section.Properties)
            .Where(static property => property.GetType().GenericTypeArguments[0].IsValueType)
            .SelectMany(static property => Of(Scope.File, property.Name, "", text => Trial.Accepts(new() { [property.Name] = text }))),
    ];

    public static string[] QuotaNames =>
        ["producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate", "connection_creation_rate"];

    public bool IsLarge => Extreme == "largest" || Number(Value) > int.MaxValue;

    /// <summary>Whether a node that obeys the value may refuse or delay the workload, or delete what it has written.</summary>
    public bool IsRestrictive =>
        IsLarge ? RestrictsIfLarge().IsMatch(Name) : Scope == Scope.Quota || RestrictsIfSmall().IsMatch($"{this}");

    public bool NeedsSecondBroker => BetweenNodes().IsMatch(Name);

    public static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    public override string ToString() => $"{Name}={Value}";

    private static double QuotaMax(string name) =>
        name == "connection_creation_rate" ? int.MaxValue : name.Contains("byte") ? long.MaxValue : double.MaxValue;

    private static IEnumerable<Setting> Of(Scope scope, IEnumerable<ConfigDefinition> definitions) =>
        from definition in definitions
        where definition.Type is ConfigType.Short or ConfigType.Int or ConfigType.Long or ConfigType.Double
        from setting in Of(scope, definition.Name, definition.Validator?.Description ?? "", text => definition.Parse(text, out _) is null)
        select setting;

    private static IEnumerable<Setting> Of(Scope scope, string name, string range, Func<string, bool> accepts)
    {
        string[] values = [.. Notable.Concat(Bounds).Concat(Numbers().Matches(range).Select(static bound => bound.Value))
            .Where(accepts).DistinctBy(Number).OrderBy(Number)];
        return from value in values
               let extreme = value == values[0] ? "least" : value == values[^1] ? "largest" : value
               where extreme != value || Notable.Contains(value)
               select new Setting(scope, name, value, extreme);
    }

    [GeneratedRegex(@"-?\d+(\.\d+)?")]
    private static partial Regex Numbers();

    [GeneratedRegex(@"num\.partitions|replication\.factor|linger|rebalance\.delay|reserve\.bytes|^group\.min\.session|^broker\.heartbeat"
        + @"|^replica\.fetch\.(backoff|wait|min)|^controller\.quorum\.retry")]
    private static partial Regex RestrictsIfLarge();

    // Matches NAME=VALUE. A retention of -1 has no limit.
    [GeneratedRegex(@"((?<!min\.)session|commit|write|registration|transaction\.max|^request|quorum\.\w+)\.timeout"
        + @"|^(log\.|offsets\.)?retention\.\w+=\d|id\.expiration\.ms|^max\.connection|timestamp|^default\.replication"
        + @"|message\.(max\.)?bytes|(socket\.request|offset\.metadata)\.max|(^internal.*|topic|state\.log)\.segment")]
    private static partial Regex RestrictsIfSmall();

    [GeneratedRegex(@"^(replica|num\.replica|controller\.quorum|broker|request\.|initial)|throttled")]
    private static partial Regex BetweenNodes();
}
