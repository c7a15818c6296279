using System.Collections;

namespace KafkaCompatBroker.Configuration.Tests;

/// <summary>Results are those of Apache Kafka 4.4.0 for the same properties.</summary>
public sealed class ConfigProvidersTests : IDisposable
{
    private const string Package = "org.apache.kafka.common.config.provider.";
    private readonly ScratchDirectory _scratch = new();

    public ConfigProvidersTests()
    {
        _scratch.Write("secrets.properties", "password = s3cret \n");
        Directory.CreateDirectory(_scratch["keys"]);
        File.WriteAllText(Path.Combine(_scratch["keys"], "token"), "t0ken\n");
    }

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("${env:HOST}:9092", "example:9092")]
    [InlineData("${env:HOST}-${file:{dir}/secrets.properties:password}", "example-s3cret ")]
    [InlineData("${directory:{dir}/keys:token}", "t0ken\n")]
    [InlineData("${env:MISSING}", "${env:MISSING}")]
    [InlineData("${file:{dir}/secrets.properties:missing}", "${file:{dir}/secrets.properties:missing}")]
    [InlineData("${directory:{dir}/keys:missing}", "${directory:{dir}/keys:missing}")]
    [InlineData("${other:HOST}", "${other:HOST}")]
    [InlineData("$env:HOST}", "$env:HOST}")]
    public void A_value_comes_from_its_provider(string text, string expected) =>
        Assert.Equal(InScratch(expected), Resolve(InScratch(text)));

    [Fact]
    public void Without_a_provider_a_placeholder_stays_literal() =>
        Assert.Equal("${env:HOST}", ConfigProviders.Resolve(
            new Dictionary<string, string> { ["broker.rack"] = "${env:HOST}" }, new Hashtable { ["HOST"] = "x" })["broker.rack"]);

    [Theory]
    [InlineData("config.providers.env.param.allowlist.pattern", "H.*", "${env:HOST}${env:OTHER}", "example${env:OTHER}")]
    [InlineData("config.providers.file.param.allowed.paths", "{dir}", "${file:{dir}/secrets.properties:password}", "s3cret ")]
    [InlineData("config.providers.file.param.allowed.paths", "{dir}/keys", "${file:{dir}/secrets.properties:password}",
        "${file:{dir}/secrets.properties:password}")]
    public void A_provider_gives_no_more_than_it_is_allowed_to(string parameter, string allowed, string text, string expected) =>
        Assert.Equal(InScratch(expected), Resolve(InScratch(text), (parameter, InScratch(allowed))));

    [Theory]
    [InlineData("${file:{dir}/none.properties:password}", "none.properties")]
    [InlineData("${env:path:HOST}", "Path is not supported")]
    public void An_unreadable_source_is_named_in_the_error(string text, string reason) =>
        Assert.Contains(
            reason, Assert.Throws<BrokerConfigException>(() => Resolve(InScratch(text))).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("config.providers.env.class", "no.Such")]
    [InlineData("config.providers.env.param.allowlist.pattern", "[")]
    [InlineData("config.providers.file.param.allowed.paths", "/nowhere")]
    public void A_provider_that_cannot_be_created_is_refused(string name, string value) =>
        Assert.Contains(
            value, Assert.Throws<BrokerConfigException>(() => Resolve("x", (name, value))).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("${file:{dir}/secrets:b}", "a=1\nb=hidden\\user", "in line 2, \\u is not")]
    [InlineData("${file:{dir}/secrets:b}", "a=1\n\nb=hidden\u00fc", "line 3 is not UTF-8. Save the file as UTF-8.")]
    [InlineData("${directory:{dir}:secrets}", "hidden\u00fc", "line 1 is not UTF-8. Save the file as UTF-8.")]
    public void A_malformed_file_is_refused_by_its_line_and_without_its_contents(string variable, string latin1, string reason)
    {
        File.WriteAllText(InScratch("{dir}/secrets"), latin1, System.Text.Encoding.Latin1);
        string message = Assert.Throws<BrokerConfigException>(() => Resolve(InScratch(variable))).Message;
        Assert.Contains(reason, message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_is_read_as_UTF_8()
    {
        File.WriteAllText(InScratch("{dir}/secrets"), "a=Müller");
        Assert.Equal("Müller", Resolve(InScratch("${file:{dir}/secrets:a}")));
    }

    private string InScratch(string text) => text.Replace("{dir}", _scratch.Path, StringComparison.Ordinal);

    private static string Resolve(string text, params (string Name, string Value)[] more)
    {
        var properties = new Dictionary<string, string>
        {
            ["config.providers"] = "env,file,directory",
            ["config.providers.env.class"] = Package + "EnvVarConfigProvider",
            ["config.providers.file.class"] = Package + "FileConfigProvider",
            ["config.providers.directory.class"] = Package + "DirectoryConfigProvider",
            ["broker.rack"] = text,
        };
        foreach (var (name, value) in more)
        {
            properties[name] = value;
        }

        return ConfigProviders.Resolve(properties, new Hashtable { ["HOST"] = "example", ["OTHER"] = "other" })["broker.rack"];
    }
}
