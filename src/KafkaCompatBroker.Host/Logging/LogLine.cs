using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Host.Logging;

/// <summary>One event of the log, as one line in either layout. Whatever a client has put into it, it stays one line of text.</summary>
internal sealed record LogLine(LogLevel Level, string Logger, EventId Event, string Message, Exception? Cause)
{
    /// <summary>In the layout that log readers of Kafka expect.</summary>
    public byte[] ToText(DateTimeOffset localTime)
    {
        var line = new StringBuilder(128 + Message.Length);
        line.Append(CultureInfo.InvariantCulture, $"[{localTime:yyyy-MM-dd HH:mm:ss,fff}] {LevelNames.Of(Level)} ");
        foreach (var letter in (Cause is null ? Message : $"{Message}: {Cause}").ReplaceLineEndings(" | "))
        {
            // A terminal would interpret these characters, or reverse the text direction.
            if (char.GetUnicodeCategory(letter) is UnicodeCategory.Control or UnicodeCategory.Format)
            {
                line.Append(CultureInfo.InvariantCulture, $"\\u{(int)letter:x4}");
            }
            else
            {
                line.Append(letter);
            }
        }

        return Encoding.UTF8.GetBytes(line.Append(" (").Append(Logger).Append(")\n").ToString());
    }

    /// <summary>As JSON, in the names of the Elastic Common Schema.</summary>
    /// <param name="utcTime">When it happened.</param>
    /// <param name="nodeId">The node that logged the event.</param>
    /// <param name="fields">The message's structured parameters.</param>
    public byte[] ToJson(DateTimeOffset utcTime, int nodeId, IEnumerable<KeyValuePair<string, object?>> fields)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(bytes, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            json.WriteStartObject();
            json.WriteString("@timestamp", utcTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));
            json.WriteString("log.level", LevelNames.Of(Level));
            json.WriteString("log.logger", Logger);
            json.WriteString("message", Message);
            json.WriteString("event.code", $"{Event.Id}");
            json.WriteString("event.action", Event.Name);
            if (Cause is not null) json.WriteString("error.stack_trace", Cause.ToString());
            json.WriteStartObject("labels");
            foreach (var (name, value) in Labels(nodeId, fields))
            {
                json.WriteString(name, Convert.ToString(value, CultureInfo.InvariantCulture));
            }

            json.WriteEndObject();
            json.WriteEndObject();
        }

        return [.. bytes.WrittenSpan, (byte)'\n'];
    }

    // The labels have the same names as metric labels, and are strings like them: a log store rejects a field whose type differs from line
    // to line.
    private static Dictionary<string, object> Labels(int nodeId, IEnumerable<KeyValuePair<string, object?>> fields)
    {
        var labels = new Dictionary<string, object> { ["node_id"] = nodeId };
        foreach (var (name, value) in fields)
        {
            if (value is TopicPartition partition)
            {
                labels["topic"] = partition.Topic;
                labels["partition"] = partition.Partition;
            }
            else if (value is not null && name != "{OriginalFormat}")
            {
                labels.TryAdd(LabelOf(name), value);
            }
        }

        return labels;
    }

    private static string LabelOf(string field) => field switch
    {
        "Group" => "consumergroup",
        "Api" => "request",
        _ => JsonNamingPolicy.SnakeCaseLower.ConvertName(field),
    };
}
