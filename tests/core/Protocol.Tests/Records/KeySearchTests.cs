using System.Text;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Protocol.Tests.Records;

public sealed class KeySearchTests
{
    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    [InlineData(CompressionType.Snappy)]
    [InlineData(CompressionType.Lz4)]
    [InlineData(CompressionType.Zstd)]
    public void Values_count_in_every_codec_and_tombstones_do_not(CompressionType codec)
    {
        byte[] log = [.. Batch(codec, 0, ("anna", "a"), ("annabel", "b")), .. Batch(codec, 2, ("anna", ""), ("anna", null), ("bob", null))];

        Assert.Equal(new(2, 2, 0), Search("anna", log));
        Assert.Null(Search("bob", log).Text);
        Assert.Null(Search("ann", [.. log, .. new byte[100_000]]).Text);
    }

    [Fact]
    public void A_batch_with_a_wrong_checksum_is_searched_and_what_cannot_be_read_proves_nothing()
    {
        byte[] flipped = Batch(CompressionType.None, 0, ("anna", "a"));
        flipped[^2] ^= 1;
        byte[] compressed = Batch(CompressionType.Lz4, 1, ("anna", "a"));

        Assert.Equal(new(1, 0, flipped.Length), Search("anna", flipped));
        Assert.NotNull(Search("anny", flipped).Text);
        Assert.Equal(new(0, null, compressed.Length - 1), Search("anna", compressed[..^1]));
        Assert.Equal(new(0, null, compressed.Length + 20), Search("anna", [.. new byte[20], .. compressed]));
    }

    [Fact]
    public void A_search_is_clean_only_if_every_place_was_searched_completely_and_has_no_value()
    {
        KeyFinding clean = default, value = new(1, 5, 0);
        KeyFinding?[] places = [clean, value, null, new(0, null, UnreadableBytes: 1), clean with { UndecodedKeys = 1 }];
        foreach (KeyFinding?[] pair in places.SelectMany(_ => places, static (first, second) => new[] { first, second }))
        {
            KeySearch search = new(static (_, _) => false);
            foreach (KeyFinding? place in pair) search.Count(place);

            int values = pair.Count(place => place == value);
            (string result, string words) = values > 0 ? ("found", $"not erased from {values} of them")
                : pair.All(place => place == clean) ? ("clean", "none has a value") : ("incomplete", "may not be erased");
            Assert.Equal((result, result == "clean"), (search.Result, search.IsClean));
            Assert.Matches($"^Searched 2 files: .*{words}", Assert.Single(search.Summary("2 files", [])));
        }
    }

    [Theory]
    [InlineData(1, 9, "^has a value .* offset 5$")]
    [InlineData(2, 9, "^has 2 values .* offset 5$")]
    [InlineData(0, 9, "^may have .* 9 bytes")]
    [InlineData(0, 0, "^may have .* 3 records .*--registry-config")]
    public void A_finding_says_what_is_most_certain(long values, long unreadableBytes, string pattern) =>
        Assert.Matches(pattern, new KeyFinding(values, 5, unreadableBytes) { UndecodedKeys = 3 }.Text);

    [Theory]
    [InlineData("t", "t")]
    [InlineData(null, "")]
    public void Keys_that_only_a_schema_could_compare_are_counted_unless_they_are_tombstones(string? topic, string asked)
    {
        byte[] log = Batch(CompressionType.None, 0, ("anna", "a"), ("bob", "b"), ("bob", null));

        KeyFinding found = new KeySearch((name, _) => name == asked ? null : false).Search(new MemoryStream(log), topic);

        Assert.Equal(new(0, null, 0) { UndecodedKeys = 2 }, found);
    }

    [Fact]
    public void The_summary_has_each_found_key_in_a_form_that_can_be_typed_and_the_topics_that_were_left_out()
    {
        RecordBatchBuilder batch = new(new RecordBatchOptions());
        foreach (byte[] key in (byte[][])[[0xFF], [.. "anna"u8], [.. "a\n"u8], [.. "anna"u8]]) batch.Append(1_000, key, [1]);
        KeySearch search = new(static (_, _) => true);

        search.Search(new MemoryStream(batch.Build()), "t");

        Assert.Equal(
            [
                "Found the key in Base64: /w==", "Found the key in Base64: YQo=", "Found the key anna, in Base64: YW5uYQ==",
                "Not searched, because they are outside --topics: a, b",
            ],
            search.Summary("1 file", ["a", "b"]).SkipLast(1));
    }

    [Fact]
    public void Fuzz_any_bytes_give_a_finding() => Fuzz.Bytes(
        [Batch(CompressionType.None, 0, ("anna", "a")), Batch(CompressionType.Lz4, 0, ("anna", "a"), ("bob", null))],
        static bytes => Search("anna", bytes).UnreadableBytes == 0);

    private static KeyFinding Search(string key, byte[] bytes) =>
        new KeySearch((_, record) => Ascii.Equals(record.Key, key)).Search(new MemoryStream(bytes), "t");

    private static byte[] Batch(CompressionType codec, long offset, params (string Key, string? Value)[] records)
    {
        RecordBatchBuilder batch = new(new RecordBatchOptions { BaseOffset = offset, Codec = codec });
        foreach ((string key, string? value) in records)
        {
            batch.Append(1_000, Encoding.UTF8.GetBytes(key), value is null ? null : Encoding.UTF8.GetBytes(value), []);
        }

        return batch.Build();
    }
}
