using KafkaCompatBroker.Tools.Applying;

namespace KafkaCompatBroker.Tools.Tests.Applying;

public sealed class ValuesFileTests
{
    [Theory]
    [InlineData("A=30", "30")]
    [InlineData("  A : 30 \t", "30")]
    [InlineData("export A=30", "30")]
    [InlineData("export\tA=30 # days", "30")]
    [InlineData("export A=\"3 # 0\" # days", "3 # 0")]
    [InlineData("A='$x\\y'", "$x\\y")]
    [InlineData("A=CN=a b,O=c#d", "CN=a b,O=c#d")]
    [InlineData("A=M\\u00fc\\\r\n  ller", "Müller")]
    [InlineData("A=User:\n  A=Group:", "Group:")]
    [InlineData("A=1\n\uFEFFA=", "")]
    public void A_line_of_a_properties_file_or_of_a_shell_sets_a_value(string line, string value) =>
        Assert.Equal(new() { ["A"] = value, ["export"] = "1" }, ValuesFile.Parse("f", $"# a\\\r\n! b\r\n\r\n{line}\rexport=1"));

    [Theory]
    [InlineData("cluster.id=staging", true)]
    [InlineData("cluster-id=q1Sh-9_ISia_zwGINzRvyQ", true)]
    [InlineData("CLUSTER_ID=q1Sh-9_ISia_zwGINzRvyQ", true)]
    [InlineData("CLUSTER_ID=eu1", false)]
    [InlineData("bootstrap.servers=x", false)]
    [InlineData("SOURCE_CLUSTER_ID=q1Sh-9_ISia_zwGINzRvyQ", false)]
    public void Any_name_is_read_and_the_cluster_id_has_several_spellings(string line, bool isClusterId)
    {
        (string name, string value) = Assert.Single(ValuesFile.Parse("f", line));

        Assert.Equal(isClusterId, ValuesFile.IsClusterId(name, value));
    }

    [Theory]
    [InlineData("""{"A": 30}""", "it is JSON")]
    [InlineData("A", "NAME=VALUE")]
    [InlineData("set A=30", "NAME=VALUE")]
    [InlineData("A;30", "NAME=VALUE")]
    [InlineData("[production]", "NAME=VALUE")]
    [InlineData("production:\n  A: 30", "YAML")]
    [InlineData("production: # live\n\n  A: 30", "YAML")]
    [InlineData("A=30 # days", "comment")]
    [InlineData("A=\\u12", "hexadecimal")]
    [InlineData("A=\"30", "shell")]
    [InlineData("export A=1 B=2", "shell")]
    [InlineData("export A=\"$B\"", "shell")]
    [InlineData("export A=$((30*24))", "shell")]
    public void Any_other_line_is_refused_by_its_number(string line, string cause) => Assert.Matches(
        $"^f: line 3 cannot be read, because .*{cause}",
        Assert.Throws<ToolFailure>(() => ValuesFile.Parse("f", $"B=1\r\n\r\n{line}")).Message);
}
