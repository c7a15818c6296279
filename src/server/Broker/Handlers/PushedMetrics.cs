using System.Globalization;
using System.Text;
using Google.Protobuf;
using static Google.Protobuf.WireFormat;

namespace KafkaCompatBroker.Broker.Handlers;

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
        try
        {
            foreach (ByteString resources in Messages(ByteString.CopyFrom(push), DataResources))
            {
                List<KeyValuePair<string, string>> ofClient = LabelsOf(Message(resources, ResourcesResource), ResourceAttributes);
                foreach (ByteString metric in Messages(resources, ResourcesScopes).SelectMany(scope => Messages(scope, ScopeMetrics)))
                {
                    ReadMetric(metric, ofClient, values);
                }
            }
        }
        catch (InvalidProtocolBufferException cause)
        {
            throw new FormatException(cause.Message, cause);
        }

        return values;
    }

    // A gauge is a sum that has nothing but points.
    private static void ReadMetric(ByteString metric, List<KeyValuePair<string, string>> ofClient, List<PushedValue> values)
    {
        string name = Text(metric, MetricName);
        ByteString sum = Message(metric, MetricSum);
        bool isCounter = Varint(sum, SumIsMonotonic) is not (null or 0);
        bool isDelta = Varint(sum, SumTemporality) == DeltaTemporality;
        foreach (ByteString point in Messages(sum.IsEmpty ? Message(metric, MetricGauge) : sum, SumPoints))
        {
            if (values.Count == ValuesMax) return;
            double value = First(point, PointDouble, WireType.Fixed64)?.ReadDouble()
                ?? First(point, PointInteger, WireType.Fixed64)?.ReadSFixed64() ?? 0;

            // Java clients send NaN for the mean of no samples.
            if (!double.IsFinite(value)) continue;
            values.Add(new(name, [.. LabelsOf(point, PointAttributes), .. ofClient], value, isCounter, isDelta));
        }
    }

    private static List<KeyValuePair<string, string>> LabelsOf(ByteString message, int field) =>
    [
        .. from attribute in Messages(message, field).Take(LabelsMax)
           let value = Message(attribute, AttributeValue)
           let text = Varint(value, ValueInteger)?.ToString(CultureInfo.InvariantCulture) ?? Text(value, ValueText)
           select KeyValuePair.Create(Text(attribute, AttributeKey), text),
    ];

    private static string Text(ByteString message, int field)
    {
        ReadOnlySpan<byte> bytes = Message(message, field).Span;
        return Encoding.UTF8.GetString(bytes[..Math.Min(bytes.Length, TextBytesMax)]);
    }

    private static long? Varint(ByteString message, int field) => First(message, field, WireType.Varint)?.ReadInt64();

    // A field that is left out is empty.
    private static ByteString Message(ByteString message, int field) => Messages(message, field).FirstOrDefault(ByteString.Empty);

    private static IEnumerable<ByteString> Messages(ByteString message, int field)
    {
        CodedInputStream input = message.CreateCodedInput();
        while (SkipTo(input, field, WireType.LengthDelimited)) yield return input.ReadBytes();
    }

    private static CodedInputStream? First(ByteString message, int field, WireType type) =>
        message.CreateCodedInput() is var input && SkipTo(input, field, type) ? input : null;

    private static bool SkipTo(CodedInputStream input, int field, WireType type)
    {
        while (input.ReadTag() is not 0 and var tag)
        {
            if (tag == MakeTag(field, type)) return true;
            input.SkipLastField();
        }

        return false;
    }
}
