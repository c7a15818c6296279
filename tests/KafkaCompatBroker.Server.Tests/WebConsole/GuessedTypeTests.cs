using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.WebConsole.Records;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>Bytes do not say their type, and a wrong guess must not hide a record.</summary>
public sealed class GuessedTypeTests
{
    private static readonly string[] Fields = ["key", "value", "header.h"];

    [Theory]
    [InlineData("41424344", "== 1094861636", true)]
    [InlineData("41424344", "== '1094861636'", true)]
    [InlineData("41424344", "contains '1094861636'", true)]
    [InlineData("41424344", "== 'ABCD'", true)]
    [InlineData("41424344", "== 'abcd'", false)]
    [InlineData("41424344", "contains '486'", false)]
    [InlineData("41424344", "!= 1094861636", null)]
    [InlineData("41424344", "!= 7", true)]
    [InlineData("31323334", "> 5000", false)]
    [InlineData("4142", "== 16706", true)]
    [InlineData("22612222", "== 576791074", true)]
    [InlineData("ffffffff", "== 4294967295", true)]
    [InlineData("ffffffff", "> 5", false)]
    [InlineData("41ac0000", "== 21.5", true)]
    [InlineData("41ac0000", "< 100", null)]
    [InlineData("0000002a", "< 5", false)]
    [InlineData("61620000", "contains 'ab'", false)]
    [InlineData("4035800000000000", "== 4626744929681408000", true)]
    [InlineData("4035800000000000", "== 4626744929681408001", false)]
    [InlineData("4035800000000000", "> 4000000000000000000", null)]
    [InlineData("4035800000000000", "> 100", false)]
    [InlineData("4035800000000000", "> 100.0", false)]
    [InlineData("4035800000000000", "> 10", true)]
    [InlineData("4341c37937e08000", "== 1e16", true)]
    [InlineData("4341c37937e08000", "< 1e17", null)]
    [InlineData("123e4567e89b02d3a456426614174000", "== '123E4567-E89B-02D3-A456-426614174000'", true)]
    [InlineData("67453e129be81342a456426614174000", "== '123e4567-e89b-4213-a456-426614174000'", true)]
    public void A_comparison_considers_the_other_types(string hex, string comparison, bool? holds) =>
        Assert.All(Fields, field => Assert.Equal(holds, Evaluate(Convert.FromHexString(hex), $"{field} {comparison}")));

    [Theory]
    [InlineData("== 'OK'", null)]
    [InlineData("contains 'OK'", null)]
    [InlineData("== 17059659", true)]
    [InlineData("== 7", false)]
    public void A_number_may_be_a_record_whose_schema_is_unknown(string comparison, bool? holds) =>
        Assert.Equal(holds, Evaluate(Convert.FromHexString("0000000001044f4b"), $"value {comparison}"));

    [Theory]
    [InlineData("Int32", -1_000, 1_000, "0")]
    [InlineData("Int32", 1.4e9, 1.7e9, "1600000000")]
    [InlineData("Int32", 1e8, 2e9, "1000000000")]
    [InlineData("Int64", 0, 1e5, "500")]
    [InlineData("Int64", 1e18, 4e18, "2000000000000000000")]
    [InlineData("Double", -200, 200, "100")]
    [InlineData("Double", -200, 200, "-0.5")]
    [InlineData("Double", 1.4e9, 1.7e9, "1600000000")]
    public void An_ordinary_number_that_is_shown_with_its_type_raises_no_doubt(string type, double first, double last, string constant)
    {
        Random random = new(1);
        for (int round = 0; round < 100; round++)
        {
            double number = first + (random.NextDouble() * (last - first));
            byte[] bytes = type switch
            {
                "Int32" => BitConverter.GetBytes((int)number),
                "Int64" => BitConverter.GetBytes((long)number),
                _ => BitConverter.GetBytes(number),
            };
            Array.Reverse(bytes);
            if (ReadableText.Guess(bytes).Format != type) continue;
            string[] comparisons = [$"< {constant}", $"> {constant}", $"== {constant}", $"!= {constant}", "contains '4'"];
            Assert.All(comparisons, comparison => Assert.NotNull(Evaluate(bytes, $"value {comparison}")));
        }
    }

    [Fact]
    public void Whatever_a_serializer_has_written_is_found()
    {
        Random random = new(1);
        for (int round = 0; round < 300; round++)
        {
            // Printable bytes are the ones that are taken for text.
            byte[] bytes = [.. Enumerable.Range(0, 16).Select(_ => (byte)(round % 2 == 0 ? random.Next(256) : random.Next(32, 127)))];
            Check(2, BitConverter.ToInt16(bytes));
            Check(4, BitConverter.ToInt32(bytes));
            Check(8, BitConverter.ToInt64(bytes));
            if (BitConverter.ToSingle(bytes) is var single && float.IsFinite(single)) Check(4, single);
            if (BitConverter.ToDouble(bytes) is var number && double.IsFinite(number)) Check(8, number);
            Assert.True(Evaluate(bytes, $"key == '{new Guid(bytes, bigEndian: true)}'"));

            void Check(int length, IFormattable value)
            {
                byte[] written = [.. bytes.Take(length).Reverse()];
                string text = value.ToString(null, System.Globalization.CultureInfo.InvariantCulture);
                Assert.All(Fields, field => Assert.True(Evaluate(written, $"{field} == {text}"), $"{field} == {text}"));
                Assert.True(Evaluate(written, "", text), text);
            }
        }
    }

    private static bool? Evaluate(byte[] bytes, string filter, string text = "")
    {
        RecordBatchBuilder builder = new(new RecordBatchOptions());
        builder.Append(0, bytes, bytes, [new("h", bytes)]);
        RecordBatchView.TryRead(builder.Build(), out RecordBatchView batch);
        using RecordReader records = new(batch);
        records.MoveNext();
        RecordDecoder decoder = new("topic", null, CancellationToken.None);
        FieldFilter fields = new(filter);
        bool isMatch = fields.Matches(records.Current, decoder) && new TextFilter(text).Matches(records.Current, decoder);
        return isMatch || fields.Doubt is null ? isMatch : null;
    }
}
