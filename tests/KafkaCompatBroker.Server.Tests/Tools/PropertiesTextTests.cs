using System.Text;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Tools.Tests;

public sealed class PropertiesTextTests
{
    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void An_edit_keeps_the_other_values_of_a_file_with_a_byte_order_mark(string encoding)
    {
        using ScratchDirectory scratch = new();
        string file = scratch["client.properties"];
        File.WriteAllText(file, "# €\na=pa€ss\nb=\\€\\\\€\\\n  ä\n密=😀\n", Encoding.GetEncoding(encoding));
        Dictionary<string, string> added = new() { ["c"] = "€" };

        File.WriteAllBytes(file, PropertiesText.Encode(PropertiesText.With(JavaProperties.ReadText(file), added)));

        Assert.Equal(new(added) { ["a"] = "pa€ss", ["b"] = "€\\€ä", ["密"] = "😀" }, JavaProperties.ReadFile(file));
    }

    [Fact]
    public void A_file_without_a_mark_keeps_every_byte()
    {
        using ScratchDirectory scratch = new();
        byte[] content = [.. "a=pa€ss\\\n"u8, .. Enumerable.Range(0, 256).Select(static value => (byte)value)];
        File.WriteAllBytes(scratch["file"], content);

        Assert.Equal(content, PropertiesText.Encode(JavaProperties.ReadText(scratch["file"])));
    }
}
