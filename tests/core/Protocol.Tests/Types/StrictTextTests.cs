using System.Text;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Protocol.Tests.Types;

public sealed class StrictTextTests
{
    private const string Text = "a=1\nb=pa\u20acss\U0001F511\n";

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    [InlineData("utf-32BE")]
    public void A_byte_order_mark_names_the_encoding(string name)
    {
        Encoding encoding = Encoding.GetEncoding(name);

        Assert.Equal(Text, StrictText.Decode([.. encoding.Preamble, .. encoding.GetBytes(Text)]));
        Assert.Equal("", StrictText.Decode([.. encoding.Preamble]));
    }

    [Fact]
    public void Text_without_a_mark_is_UTF_8() => Assert.Equal(Text, StrictText.Decode(Encoding.UTF8.GetBytes(Text)));

    [Theory]
    [InlineData("61 0A FC 0A 62", "line 2 is not UTF-8")]
    [InlineData("EFBBBF 0A 0A E282", "line 3 is not UTF-8")]
    [InlineData("FFFE 6100 0A00 00D8 0A00 6200", "line 2 is not UTF-16")]
    [InlineData("FFFE 0A01 00DC 0A00", "line 1 is not UTF-16")]
    [InlineData("FFFE 0A00 00D8", "line 2 is not UTF-16")]
    [InlineData("FFFE 61", "line 1 is not UTF-16")]
    [InlineData("FEFF 000A 000A 00", "line 3 is not UTF-16BE")]
    [InlineData("FFFE0000 0A000000 00001100 0A000000", "line 2 is not UTF-32")]
    [InlineData("0000FEFF 0000000A 0000", "line 2 is not UTF-32BE")]
    public void Invalid_bytes_are_refused_by_their_line(string hex, string reason) =>
        Assert.Equal(reason, Assert.Throws<FormatException>(() => StrictText.Decode(Convert.FromHexString(hex.Replace(" ", "")))).Message);

    [Fact]
    public void Any_bytes_after_a_mark_are_decoded_or_refused()
    {
        Random random = new(1);
        byte[] likely = [0x00, 0x0A, 0x61, 0x80, 0xD8, 0xDC, 0xE2, 0xF0];
        foreach (Encoding encoding in StrictText.Encodings.SelectMany(static each => Enumerable.Repeat(each, 200)))
        {
            byte[] bytes = [.. encoding.Preamble, .. random.GetItems(likely, random.Next(10))];
            Assert.True(Xunit.Record.Exception(() => StrictText.Decode(bytes)) is null or FormatException, Convert.ToHexString(bytes));
        }
    }
}
