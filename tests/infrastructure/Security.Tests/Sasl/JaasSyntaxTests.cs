using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.Tests.Sasl;

/// <summary>JAAS configuration as Java reads it, from wherever Java finds it.</summary>
public sealed class JaasSyntaxTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("jaas files ");

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData("""a.B required x="\101\60\7\400";""", "A0\a 0")]
    [InlineData("""a.B required x="\a\v\q";""", "\a\vq")]
    [InlineData("a.B required x=\"open\n;", "open")]
    [InlineData("a.B required x=word// comment\n;", "word")]
    [InlineData("a.B required x=word/* comment */;", "word")]
    [InlineData("a.B required / a comment\n x=word;", "word")]
    [InlineData("a.B required\"x\"=word\"y\"=z;", "word")]
    [InlineData("a.B\u0001required x=a\u00a0b;", "a\u00a0b")]
    public void A_value_is_what_java_reads(string text, string expected) => Assert.Equal(expected, JaasText.ReadModule(text).Option("x"));

    [Theory]
    [InlineData("a.B required x=/etc/kafka.keytab\n y;", null)]
    [InlineData("a.B required x=/etc/kafka.keytab\n y=z;", "/etc/kafka.keytab")]
    [InlineData("a.B required x=kafka/host@REALM\n;", "kafka/host@REALM")]
    [InlineData("a.B required x=https://issuer/token\n;", "https://issuer/token")]
    [InlineData("a.B required x=\"two\nlines\";", "two\nlines")]
    public void A_value_that_java_would_reject_or_cut_is_read_whole(string text, string? expected)
    {
        if (expected is null) Assert.Throws<FormatException>(() => JaasText.ReadModule(text));
        else Assert.Equal(expected, JaasText.ReadModule(text).Option("x"));
    }

    [Fact]
    public void Double_braces_stay_and_an_empty_variable_is_no_password()
    {
        const string File = "KafkaServer { a.B required x=\"${{a}${b}}${c}\"; };";
        Assert.Equal("${{a}${b}}c", JaasText.ReadFile(File, static name => name)["KafkaServer"].Single().Option("x"));
        Assert.Throws<FormatException>(() => JaasText.ReadFile("KafkaServer { a.B required user_ann=\"${c}\"; };", static _ => ""));
    }

    [Theory]
    [InlineData("{0}")]
    [InlineData("={0}")]
    [InlineData("file:{0}")]
    [InlineData("=file://{0}")]
    public void Users_come_from_all_plain_modules_of_the_file_however_it_is_named(string location)
    {
        string path = Write("jaas.conf", """
            KafkaServer { a.PlainLoginModule required user_ann=first; a.PlainLoginModule required user_ann=second user_bob=third; };
            """);
        ListenerProperties properties = new("USERS", new ConfigResolver(new Dictionary<string, string>
        {
            [JavaOptions.JaasFile] = location.Replace("{0}", path, StringComparison.Ordinal),
        }));
        Assert.Equal([("ann", "first"), ("bob", "third")], properties.JaasModule("PLAIN")!.OptionsUnder("user_"));
    }

    [Fact]
    public void The_variable_that_java_applies_last_counts()
    {
        Dictionary<string, string> environment = [];
        foreach (string variable in (string[])
        [
            "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "KAFKA_HEAP_OPTS", "KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_GC_LOG_OPTS", "KAFKA_JMX_OPTS",
            "KAFKA_LOG4J_OPTS", "KAFKA_OPTS", "EXTRA_ARGS", "_JAVA_OPTIONS",
        ])
        {
            environment[variable] = $"-Xmx1G -D{JavaOptions.JaasFile}=\"/of {variable}\"";
            Assert.Equal($"/of {variable}", JavaOptions.ForSecurity(environment, isServer: true)[JavaOptions.JaasFile]);
        }

        environment.Remove("_JAVA_OPTIONS");
        Assert.Equal("/of KAFKA_OPTS", JavaOptions.ForSecurity(environment, isServer: false)[JavaOptions.JaasFile]);
    }

    [Fact]
    public void Argument_files_and_the_file_in_the_home_directory_count()
    {
        string arguments = Write("arguments", $"-D{JavaOptions.TrustStore}=/new\n# -D{JavaOptions.TrustStore}=/old\n");
        string ofUser = Write(".java.login.config", "");
        var found = JavaOptions.ForSecurity(
            new Dictionary<string, string> { ["JDK_JAVA_OPTIONS"] = $"'@{arguments}'", ["HOME"] = _directory.FullName }, isServer: true);
        Assert.Equal(("/new", ofUser), (found[JavaOptions.TrustStore], found[JavaOptions.JaasFile]));
    }

    private string Write(string name, string text)
    {
        string path = Path.Combine(_directory.FullName, name);
        File.WriteAllText(path, text);
        return path;
    }
}
