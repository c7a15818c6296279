using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.Tests.Sasl;

public sealed class JaasTextTests
{
    [Fact]
    public void A_property_holds_one_module_however_it_is_written()
    {
        JaasModule module = JaasText.ReadModule(
            """
            org.apache.kafka.common.security.plain.PlainLoginModule required
               username="admin"   // who we are
               password = 'it"s =; {secret}'
               user_ann="a\"b\\c\n" /* a
               user */ user_a.b-c=plain123;
            """);
        Assert.Equal("org.apache.kafka.common.security.plain.PlainLoginModule", module.ClassName);
        Assert.Equal("it\"s =; {secret}", module.Option("password"));
        Assert.Equal("a\"b\\c\n", module.Option("user_ann"));
        Assert.Equal("plain123", module.Option("user_a.b-c"));
        Assert.Null(module.Option("user"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("a.B")]
    [InlineData("a.B required x=\"secret\"")]
    [InlineData("a.B maybe x=\"secret\";")]
    [InlineData("a.B required x \"secret\";")]
    [InlineData("a.B required x=;")]
    [InlineData("a.B required x=\"secret;")]
    [InlineData("a.B required; a.C required y=\"secret\";")]
    public void What_cannot_be_read_is_refused_without_its_secrets(string text) =>
        Assert.DoesNotContain("secret", Assert.Throws<FormatException>(() => JaasText.ReadModule(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void Variables_of_a_file_are_filled_or_refused()
    {
        const string File = "// an old Mac\rKafkaServer { a.B required user_ann=\"}${a}-${b}${\"; };";
        Assert.Equal("}aa-bb${", JaasText.ReadFile(File, static name => name + name)["KafkaServer"].Single().Option("user_ann"));
        Assert.Throws<FormatException>(() => JaasText.ReadFile(File, static _ => null));
        Assert.Equal("${a}", JaasText.ReadModule("a.B required x='${a}';").Option("x"));
    }

    [Fact]
    public void A_file_holds_contexts()
    {
        var contexts = JaasText.ReadFile(
            """
            KafkaServer {
              a.Plain required user_ann="x";
              a.Scram required;
            };
            sasl_ssl.KafkaServer { a.Scram required username="bob" password="y"; };
            """);
        Assert.Equal(["a.Plain", "a.Scram"], contexts["KafkaServer"].Select(static module => module.ClassName));
        Assert.Equal("bob", contexts["sasl_ssl.KafkaServer"].Single().Option("username"));
    }
}
