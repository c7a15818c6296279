using KafkaCompatBroker.Tools.Erasing;

namespace KafkaCompatBroker.Tools.Tests.Erasing;

public sealed class KeyFileTests
{
    [Theory]
    [InlineData("c-17,2026-03-01", "looks like a table")]
    [InlineData("c-17;Anna", "looks like a table")]
    [InlineData("c-17\tAnna", "looks like a table")]
    [InlineData("\"c-17\"", "looks like a table")]
    [InlineData("""{"id":17},""", "looks like a table")]
    [InlineData("{a,b}", "looks like a table")]
    [InlineData("""["c-17"]""", "is a JSON array")]
    [InlineData("[17, 18]", "is a JSON array")]
    [InlineData("c\0-\0", "UTF-16")]
    [InlineData("c-17\u200B", "invisible")]
    [InlineData("Mu\u0308ller", "decomposed")]
    [InlineData("1.23457E+15", "rounded")]
    public void A_line_that_is_probably_not_one_key_is_refused_by_its_number(string line, string cause)
    {
        string message = Assert.Throws<ToolFailure>(() => KeyFile.Parse("keys.csv", $"c-1\r\n\r\n{line}\r\n")).Message;

        Assert.All(["keys.csv: line 3, ", cause, "--key or --base64"], part => Assert.Contains(part, message));
    }

    [Fact]
    public void Records_and_other_ordinary_keys_are_taken_with_any_line_end() => Assert.Equal(
        ["""{"tenant":"a;b","id":17}""", "[eu]17", "Anna Müller", "1E5", "c-18"],
        KeyFile.Parse("keys", """{"tenant":"a;b","id":17}""" + "\r[eu]17\n Anna Müller\u00A0\r\n1E5\uFEFFc-18"));
}
