using System.IO.Compression;
using System.Text;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Metrics.Tests;

public class MetricsTextTests
{
    private static readonly MetricRow<Part>[] Rows =
    [
        new(Metric.Gauge("size", "Size."), static part => part.Size),
        new(Metric.Gauge("leader", "Leader."), static _ => 1) { IsSummable = false },
    ];

    [Fact]
    public void Any_text_stays_the_value_of_its_label()
    {
        using MetricsText text = Text(10);
        text.Add(Metric.Gauge("m", "Help."), 1.5, ("topic", "a\\b\"c\nd\u0001é</script>"), ("partition", "7"));
        Assert.Equal(
            "# HELP m Help.\n# TYPE m gauge\nm{topic=\"a\\\\b\\\"c\\nd\u0001é</script>\",partition=\"7\"} 1.5\n", Read(text));
    }

    [Fact]
    public void Metrics_with_too_many_series_are_added_up_by_topic()
    {
        Part[] parts = [new("a", 0, 1), new("a", 1, 2), new("b", 0, null), new("c", 0, 4)];
        using MetricsText whole = Text(4);
        whole.Add(Rows[..1], parts);
        Assert.Equal(
            "# HELP size Size.\n# TYPE size gauge\nsize{t=\"a\",p=\"0\"} 1\nsize{t=\"a\",p=\"1\"} 2\nsize{t=\"c\",p=\"0\"} 4\n",
            Read(whole));
        Assert.Empty(whole.Folded);

        using MetricsText folded = Text(3);
        folded.Add(Rows, parts);
        Assert.Equal("# HELP size Size.\n# TYPE size gauge\nsize{t=\"a\",p=\"all\"} 3\nsize{t=\"c\",p=\"all\"} 4\n", Read(folded));
        Assert.Equal(["leader", "size"], folded.Folded.Order());
    }

    [Fact]
    public void Metrics_with_too_many_topics_are_added_up_altogether()
    {
        using MetricsText text = Text(3);
        text.Add(Rows, [new("a", 0, 1), new("b", 0, 2), new("c", 0, 4), new("d", 0, null)]);
        Assert.Equal("# HELP size Size.\n# TYPE size gauge\nsize{t=\"all\",p=\"all\"} 7\n", Read(text));
    }

    [Fact]
    public void Text_longer_than_a_piece_is_whole()
    {
        using MetricsText text = Text(int.MaxValue);
        Part[] parts = [.. Enumerable.Range(0, 20_000).Select(static index => new Part(new string('t', index % 200), index, index))];
        text.Add(Rows[..1], parts);
        string[] lines = Read(text).Split('\n');
        Assert.Equal(parts.Length + 3, lines.Length);
        Assert.Equal($"size{{t=\"{new string('t', 199)}\",p=\"19999\"}} 19999", lines[^2]);

        using MetricsText compressed = Text(int.MaxValue, takesGzip: true);
        compressed.Add(Rows[..1], parts);
        byte[] packed = [.. compressed.Finish().SelectMany(static piece => piece.ToArray())];
        using GZipStream unpacked = new(new MemoryStream(packed), CompressionMode.Decompress);
        Assert.Equal(lines, new StreamReader(unpacked).ReadToEnd().Split('\n'));
    }

    private static MetricsText Text(int seriesMax, bool takesGzip = false) =>
        new(new ObservationConfig("", null, seriesMax), MetricNaming.Usual, takesGzip);

    private static string Read(MetricsText text) =>
        string.Concat(text.Finish().Select(static piece => Encoding.UTF8.GetString(piece.Span)));

    private readonly record struct Part(string Topic, int Index, double? Size) : IMetricSubject<Part>
    {
        public void Label(MetricsWriter writer, bool isFolded)
        {
            writer.Label("t", Topic);
            writer.Label("p", isFolded ? "all" : $"{Index}");
        }

        public bool FoldsWith(Part other) => other.Topic == Topic;
    }
}
