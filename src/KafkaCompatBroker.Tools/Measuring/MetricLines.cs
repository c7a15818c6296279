namespace KafkaCompatBroker.Tools.Measuring;

/// <summary>--print-metrics: what this client counts, under the names that Apache Kafka's clients have for it.</summary>
internal static class MetricLines
{
    public static void Print(ToolContext context, string group, string clientId, params (string Name, double Value)[] metrics)
    {
        TextTable table = new(Column.Names("Metric Name"), new("  Value", 0));
        foreach ((string name, double value) in metrics) table.Add($"{group}:{name}:{{client-id={clientId}}}", $": {value:F3}");
        table.WriteAfterEmptyLine(context);
    }
}
