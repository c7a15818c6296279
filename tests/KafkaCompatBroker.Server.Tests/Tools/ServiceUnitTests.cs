using System.Net;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools.Tests;

// The expected values are those of systemd.unit(5), systemd.exec(5) and systemd.syntax(7).
public sealed class ServiceUnitTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("unit-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData("A=%S/kafka", "/var/lib/kafka")]
    [InlineData("A=50%%off", "50%off")]
    [InlineData("A=%%H", "%H")]
    [InlineData("A=5%-", "5%-")]
    [InlineData("\"A=%n and %N\"", "kafka-broker.service and kafka-broker")]
    [InlineData("A=3\\\nB=24", "3")]
    public void Variables_are_read_as_systemd_reads_them(string setting, string value) =>
        Assert.Equal(value, Read($"Environment={setting}").Variables["A"]);

    [Fact]
    public void Specifiers_are_expanded_in_the_command_but_not_in_a_file_of_variables()
    {
        string variables = Path.Combine(_directory.FullName, "variables");
        File.WriteAllText(variables, "A=%H\\\nx\n");

        ServiceUnit unit = Read($"ExecStart=\nExecStart=/bin/broker start %E/%H.properties\nEnvironmentFile={variables}");

        Assert.Equal(($"/etc/{Dns.GetHostName()}.properties", "%Hx"), (unit.PropertiesFile, unit.Variables["A"]));
    }

    [Fact]
    public void An_unknown_specifier_is_refused_by_name_without_the_value_around_it()
    {
        string message = Assert.Throws<ToolFailure>(() => Read("Environment=PASSWORD=secret%z")).Message;

        Assert.Contains("%z", message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", message, StringComparison.Ordinal);
    }

    private ServiceUnit Read(string lines)
    {
        string file = Path.Combine(_directory.FullName, "kafka-broker.service");
        File.WriteAllText(file, $"[Service]\nDescription=%z\nExecStart=/bin/broker start /server.properties\n{lines}\n");
        return new([file]);
    }
}
