using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>How to set the properties that only the nodes' files can set. That depends on where the nodes run.</summary>
internal static class RestartAdvice
{
    private const string ByHand = "Set them in each node's properties file, variables or --override, and restart the node.";

    public static string ForLocalCluster(Dictionary<string, string> values) =>
        values.Keys.Any(static name => PropertyCatalog.DefinitionOf(name).IsOfOneNode)
            ? "Run kafka-broker cluster local --stop, edit each node's properties file, and run kafka-broker cluster local."
            : "Run this where you started the nodes, with their --dir if you gave one:\n"
                + $"kafka-broker cluster local --stop && kafka-broker cluster local {ShellText.Assignments(values, "--override ")}";

    /// <param name="hosts">The machine of each node.</param>
    /// <param name="isOwnNode">Whether the command has connected to the node of this machine's systemd unit.</param>
    public static string ForMachines(Dictionary<string, string> values, string[] hosts, bool isOwnNode)
    {
        string command = $"sudo kafka-broker nodes restart {ShellText.Assignments(values, "--set ")}";
        if (hosts is [_]) command += $" --{NodeRestart.Unavoidable.Name}";
        if (hosts is [_] && isOwnNode) return $"This edits the file and restarts the node:\n{command}";

        // A machine has only one unit, so nodes that share a host were started in another way.
        if (hosts is ["localhost" or "127.0.0.1" or "::1"] || hosts.Distinct().Count() < hosts.Length) return ByHand;

        // The command passes two shells, this machine's and the node's.
        string remote = !command.Contains('\'', StringComparison.Ordinal) ? command
            : command.AsSpan().ContainsAny("\"$`\\!") ? ShellText.Quote(command) : $"\"{command}\"";
        return "For containers, change their variables or the chart's values. "
            + "With the systemd service, this loop edits each file and restarts the nodes one after the other:\n"
            + $"for h in {string.Join(' ', hosts.Select(ShellText.Quote))}; do ssh $h {remote} || break; done";
    }
}
