using System.Text;

namespace KafkaCompatBroker.LoadGenerator.Librdkafka;

/// <summary>The values that a producer sends in turn: JSON events with random numbers, which compress about as logs do.</summary>
internal static class RecordValues
{
    // Far more than a compressor's window, so that it never finds a whole value again.
    private const int PoolBytes = 4 << 20;

    private static readonly string[] Actions = ["view", "click", "search", "add-to-cart", "checkout", "sign-in", "sign-out", "refund"];

    public static byte[][] Create(int recordBytes)
    {
        var random = new Random(1);
        return [.. Enumerable.Range(0, Math.Max(1, PoolBytes / recordBytes)).Select(_ => Value(random, recordBytes))];
    }

    private static byte[] Value(Random random, int recordBytes)
    {
        var text = new StringBuilder();
        while (text.Length < recordBytes)
        {
            text.Append(null, $"{{\"user\":{random.Next(1_000_000)},\"action\":\"{Actions[random.Next(Actions.Length)]}\",");
            text.Append(null, $"\"session\":\"{random.NextInt64():x16}\",\"amount\":{random.Next(10_000)}}}");
        }

        return Encoding.ASCII.GetBytes(text.ToString(0, recordBytes));
    }
}
