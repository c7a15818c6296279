using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>What cluster config shows: each value in force, where it comes from, and which brokers have it.</summary>
internal sealed class PropertyListing(ToolContext context, BrokerProperties brokers, string[] asked)
{
    private readonly string[] _names = asked is not [] ? [.. asked.Select(NodeConfiguration.MainName).Distinct()]
        : [.. brokers.ByNode.Values.SelectMany(static each => each.SharedNames).Distinct().Order(StringComparer.Ordinal)];

    private IEnumerable<string> NotChecked =>
    [
        .. brokers.Down.Select(static id => $"broker {id}: it is down, or cannot be reached"),
        .. brokers.Partial.Select(static id =>
            $"what DescribeConfigs hides on broker {id}: that needs DESCRIBE on the cluster, and is not possible with Apache Kafka"),
    ];

    public bool Shows(string name) => _names.Contains(name);

    public void PrintText()
    {
        TextTable table = new(Column.Names("PROPERTY"), new("NODES", 6, Grows: true), new("SOURCE", 8, Grows: true), new("VALUE", 0));
        foreach (string name in _names)
        {
            foreach (Variant variant in VariantsOf(name))
            {
                string written = variant.Setting.Name == name ? "" : $" ({variant.Setting.Name}={variant.Setting.Value})";
                table.Add(
                    ShellText.OneLine(name), variant.Nodes.Length == brokers.ByNode.Count ? "all" : string.Join(',', variant.Nodes),
                    NameOf(variant.Setting.Source), ShellText.OneLine((variant.Value ?? "(hidden)") + written));
            }
        }

        table.Write(context);
        context.Out.WriteLine();
        foreach (string line in NotChecked) context.Out.WriteLine($"Not checked: {line}");
        string differing = ShellText.OneLine(string.Join(", ", _names.Where(Differs)));
        context.Out.WriteLine(differing == "" ? "The brokers agree." : $"The brokers differ in: {differing}");
    }

    public void PrintJson()
    {
        IEnumerable<string> properties = _names.Select(name =>
            $"\n{{\"name\":{Json.Quote(name)},\"differs\":{(Differs(name) ? "true" : "false")},"
            + $"\"values\":[{string.Join(',', VariantsOf(name).Select(JsonOf))}]}}");
        context.Out.WriteLine(
            $$"""{"properties":[{{string.Join(',', properties)}}],"notChecked":[{{string.Join(',', NotChecked.Select(Json.Quote))}}]}""");

        static string JsonOf(Variant variant) =>
            $"{{\"value\":{Json.Quote(variant.Value)},\"source\":\"{NameOf(variant.Setting.Source)}\","
            + $"\"setAs\":{Json.Quote(variant.Setting.Name)},\"nodes\":[{string.Join(',', variant.Nodes)}]}}";
    }

    private static string NameOf(PropertySource source) => source switch
    {
        PropertySource.File => "file",
        PropertySource.Environment => "environment",
        PropertySource.Cluster => "dynamic-default",
        PropertySource.Broker => "dynamic-broker",
        _ => "default",
    };

    // DescribeConfigs neither lists the added properties nor shows those of the authorizer, so it proves no difference in them.
    private IEnumerable<KeyValuePair<int, NodeConfiguration>> Telling(string name) => brokers.ByNode.Where(each =>
        !brokers.Partial.Contains(each.Key) || !AddedProperties.Contains(name));

    private bool Differs(string name) => !PropertyCatalog.DefinitionOf(name).MayDiffer && Telling(name)
        .Where(each => !brokers.Partial.Contains(each.Key) || each.Value.ValueOf(name) is not null)
        .DistinctBy(each => (each.Value.Compared(name), AsSet(each.Value).Compared(name))).Count() > 1;

    // A default that depends on the cluster may equal a value that is set. The doctor and a joining node still see a difference.
    private static NodeConfiguration AsSet(NodeConfiguration broker) =>
        new([.. broker.Settings.Where(static each => each.Source != PropertySource.Default)]);

    private IEnumerable<Variant> VariantsOf(string name) =>
        from broker in Telling(name)
        group broker.Key by (Value: broker.Value.ValueOf(name), Setting: broker.Value.Find(name)) into alike
        select new Variant(alike.Key.Value, alike.Key.Setting, [.. alike]);

    private sealed record Variant(string? Value, PropertySetting Setting, int[] Nodes);
}
