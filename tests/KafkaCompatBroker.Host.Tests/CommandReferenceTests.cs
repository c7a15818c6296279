using System.Collections;
using System.Text;
using KafkaCompatBroker.Tools;
using KafkaCompatBroker.Tools.Tiering;

namespace KafkaCompatBroker.Host.Tests;

public sealed class CommandReferenceTests
{
    private static readonly string[] Commands =
    [
        "cluster init", "cluster add", "cluster renew", "cluster local", "nodes install", "nodes renew", "nodes restart",
        "nodes start", "recover disk", "recover voters", "recover majority", "recover accept-loss", "recover restored", "recover metadata",
        "cluster trust", "user add", "user grant", "user list", "user remove", "login", "logout", "whoami", "doctor",
        "nodes", "nodes maintenance", "nodes resume", "nodes drain", "nodes decommission", "nodes add-voter", "nodes grow",
        "balance", "backup", "backup list", "backup verify", "backup forget-time", "restore", "mirror", "mirror run",
        "mirror describe", "mirror verify", "mirror promote", "mirror stop", "tier rebuild",
    ];

    [Fact]
    public void The_reference_has_the_help_of_every_command_that_Kafka_lacks()
    {
        string expected = "# Commands\n<!-- Generated: run CommandReferenceTests with UPDATE_DOCS=1. -->\n\n"
            + "Each command prints its section with `--help`. [Kafka's tools](tools.md) have Kafka's options.\n\n" + Block(Usage.Text)
            + string.Concat(Commands.Select(command => $"\n## {command}\n{Block(HelpOf([.. command.Split(' '), "--help"]))}"));

        Assert.Equal(expected, GeneratedPage.Current("commands.md", expected));
    }

    [Theory]
    [InlineData("start")]
    [InlineData("check")]
    [InlineData("scrub")]
    public void A_command_without_a_help_of_its_own_prints_the_usage(string command) =>
        Assert.Equal(HostVerb.Help, HostOptions.Parse([command, "--help"]).Verb);

    private static string Block(string text) => $"```text\n{text.Trim().Replace(" \n", "\n", StringComparison.Ordinal)}\n```\n";

    private static string HelpOf(string[] arguments)
    {
        using MemoryStream output = new();
        using (ToolContext context = new(Stream.Null, output, output, new Hashtable()))
        {
            _ = Toolbox.Run(arguments[0], arguments[1..], () => context)
                ?? new TierCommand(file => RemoteStores.Open(file, context.Environment)).Run(arguments[1..], context);
        }

        return Encoding.UTF8.GetString(output.ToArray());
    }
}
