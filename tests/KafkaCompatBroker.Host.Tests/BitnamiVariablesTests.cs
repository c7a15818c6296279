using System.Collections;
using System.Text;
using KafkaCompatBroker.Host.Configuration;

namespace KafkaCompatBroker.Host.Tests;

public sealed class BitnamiVariablesTests : IDisposable
{
    private const string Name = "KAFKA_CLIENT_PASSWORDS";

    private readonly ScratchDirectory _scratch = new();

    private string Secret => _scratch["secret"];

    private BitnamiVariables Variables => new(new Hashtable { [Name + "_FILE"] = Secret });

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("utf-8", false)]
    [InlineData("utf-8", true)]
    [InlineData("utf-16", true)]
    public void A_file_gives_the_value_without_its_line_end(string name, bool isMarked)
    {
        Encoding encoding = Encoding.GetEncoding(name);
        File.WriteAllBytes(Secret, [.. isMarked ? encoding.Preamble : [], .. encoding.GetBytes("pä€ss\r\n")]);

        Assert.Equal("pä€ss", Variables[Name]);
    }

    [Fact]
    public void A_password_that_is_not_UTF_8_is_refused_and_not_shown()
    {
        File.WriteAllBytes(Secret, Encoding.Latin1.GetBytes("päss\n"));

        Assert.Equal(
            $"{Name}_FILE={Secret}: line 1 is not UTF-8. Save the file as UTF-8.",
            Assert.Throws<FormatException>(() => Variables[Name]).Message);
    }
}
