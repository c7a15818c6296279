using System.Globalization;
using System.Text;

namespace KafkaCompatBroker.Metadata.Telemetry;

/// <summary>One value that a client has pushed.</summary>
/// <param name="Name">The client's name for the metric, such as org.apache.kafka.producer.record.queue.time.avg.</param>
/// <param name="Labels">The labels of the value, then those of the client; arbitrary text.</param>
/// <param name="Value">A finite number.</param>
/// <param name="IsCounter">Whether the metric only grows.</param>
/// <param name="IsDelta">Whether the value is what was added since the last push.</param>
public sealed record PushedValue(
    string Name, IReadOnlyList<KeyValuePair<string, string>> Labels, double Value, bool IsCounter, bool IsDelta);

/// <summary>
/// Reads what clients push (KIP-714): the gauges and sums of OpenTelemetry's MetricsData. OpenTelemetry's packages only write that format.
/// </summary>
public static class PushedMetrics
{
    /// <summary>Maximum number of values read from one push. A Java client that is subscribed to all metrics has a few hundred.</summary>
    public const int ValuesMax = 1_000;

    private const int LabelsMax = 16;
    private const int TextBytesMax = 255;

    // Numbers of fields in OpenTelemetry's metrics.proto and common.proto, as MessageField.
    private const int DataResources = 1;
    private const int ResourcesResource = 1;
    private const int ResourcesScopes = 2;
    private const int ResourceAttributes = 1;
    private const int ScopeMetrics = 2;
    private const int MetricName = 1;
    private const int MetricGauge = 5;
    private const int MetricSum = 7;
    private const int SumPoints = 1;
    private const int SumTemporality = 2;
    private const int SumIsMonotonic = 3;
    private const int PointDouble = 4;
    private const int PointInteger = 6;
    private const int PointAttributes = 7;
    private const int AttributeKey = 1;
    private const int AttributeValue = 2;
    private const int ValueText = 1;
    private const int ValueInteger = 3;
    private const int DeltaTemporality = 1;

    /// <summary>The values of a push that is not compressed. Texts are cut after 255 bytes, labels after 16.</summary>
    /// <exception cref="FormatException">The bytes are not a valid message.</exception>
    public static List<PushedValue> Read(ReadOnlySpan<byte> push)
    {
        List<PushedValue> values = [];
        for (ProtobufFields resources = new(push); resources.Next(DataResources);)
        {
            List<KeyValuePair<string, string>> ofClient = LabelsOf(First(resources.Bytes, ResourcesResource).Bytes, ResourceAttributes);
            for (ProtobufFields scopes = new(resources.Bytes); scopes.Next(ResourcesScopes);)
            {
                for (ProtobufFields metrics = new(scopes.Bytes); metrics.Next(ScopeMetrics);)
                {
                    ReadMetric(metrics.Bytes, ofClient, values);
                }
            }
        }

        return values;
    }

    // A gauge is a sum that has nothing but points.
    private static void ReadMetric(ReadOnlySpan<byte> metric, List<KeyValuePair<string, string>> ofClient, List<PushedValue> values)
    {
        string name = TextOf(First(metric, MetricName));
        ReadOnlySpan<byte> sum = First(metric, MetricSum).Bytes;
        bool isCounter = First(sum, SumIsMonotonic).Bits != 0;
        bool isDelta = First(sum, SumTemporality).Bits == DeltaTemporality;
        ProtobufFields points = new(sum.IsEmpty ? First(metric, MetricGauge).Bytes : sum);
        while (values.Count < ValuesMax && points.Next(SumPoints))
        {
            double value = First(points.Bytes, PointDouble) is { Field: PointDouble } real
                ? BitConverter.UInt64BitsToDouble(real.Bits) : (long)First(points.Bytes, PointInteger).Bits;
            // Java clients send NaN for the mean of no samples.
            if (double.IsFinite(value))
            {
                values.Add(new(name, [.. LabelsOf(points.Bytes, PointAttributes), .. ofClient], value, isCounter, isDelta));
            }
        }
    }

    private static List<KeyValuePair<string, string>> LabelsOf(ReadOnlySpan<byte> message, ulong field)
    {
        List<KeyValuePair<string, string>> labels = [];
        for (ProtobufFields attributes = new(message); labels.Count < LabelsMax && attributes.Next(field);)
        {
            ReadOnlySpan<byte> value = First(attributes.Bytes, AttributeValue).Bytes;
            string text = First(value, ValueInteger) is { Field: ValueInteger } integer
                ? ((long)integer.Bits).ToString(CultureInfo.InvariantCulture) : TextOf(First(value, ValueText));
            labels.Add(new(TextOf(First(attributes.Bytes, AttributeKey)), text));
        }

        return labels;
    }

    private static string TextOf(ProtobufFields field) =>
        Encoding.UTF8.GetString(field.Bytes[..Math.Min(field.Bytes.Length, TextBytesMax)]);

    // A field that is left out is 0 or empty.
    private static ProtobufFields First(ReadOnlySpan<byte> message, ulong field)
    {
        ProtobufFields fields = new(message);
        return fields.Next(field) ? fields : default;
    }
}
