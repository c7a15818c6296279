using System.Text.Json;

namespace KafkaCompatBroker.Testing;

/// <summary>The vectors under Golden/records: how Apache Kafka reads some bytes and responds to them.</summary>
public static class GoldenRecords
{
    public static IEnumerable<JsonElement> Lines(string file)
    {
        string path = Path.Combine(AppContext.BaseDirectory, "Golden", "records", file);
        foreach (string line in File.ReadLines(path))
        {
            using var document = JsonDocument.Parse(line);
            yield return document.RootElement.Clone();
        }
    }

    public static byte[] Bytes(this JsonElement line) => Convert.FromHexString(line.GetProperty("hex").GetString()!);

    public static string Case(this JsonElement line) => line.GetProperty("case").GetString()!;

    public static JsonElement[] Batches(this JsonElement line) =>
        [.. line.GetProperty("read").GetProperty("batches").EnumerateArray()];
}
