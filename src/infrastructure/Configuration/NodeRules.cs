using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Configuration;

/// <summary>Checks that a node's roles, quorum and listeners are consistent. The messages are Apache Kafka's, if any.</summary>
public static class NodeRules
{
    /// <exception cref="BrokerConfigException">The node cannot start.</exception>
    public static void Check(BrokerConfig node)
    {
        Refuse(CheckNames(node) ?? CheckAddresses(node) ?? CheckQuorum(node) ?? CheckListenersOfRoles(node));
        Refuse(CheckSession(node), ControllerDefinitions.BrokerSessionTimeoutMs.Name);
        if (node.IsBroker) Refuse(CheckAdvertised(node) ?? CheckRegistryPorts(node));

        static void Refuse(string? problem, string? property = null)
        {
            if (problem is not null) throw new BrokerConfigException(problem, property);
        }
    }

    private static string? CheckNames(BrokerConfig node)
    {
        IReadOnlyDictionary<string, string> given = node.Resolver.StaticConfigs;
        if (node.Values.Get(ControllerDefinitions.BrokerId) is >= 0 and var brokerId && brokerId != node.NodeId)
        {
            return "`node.id` and `broker.id` must be set to the same value. `broker.id` is deprecated, please use `node.id` instead.";
        }

        return given.ContainsKey("inter.broker.listener.name") && given.ContainsKey("security.inter.broker.protocol")
            ? "Only one of inter.broker.listener.name and security.inter.broker.protocol should be set." : null;
    }

    private static string? CheckAddresses(BrokerConfig node)
    {
        try
        {
            _ = QuorumAddresses.ParseVoters(node.QuorumVoters);
            foreach (string server in node.QuorumBootstrapServers) _ = QuorumAddresses.ParseBootstrapServer(server);
            return null;
        }
        catch (Exception cause) when (cause is FormatException or ArgumentException)
        {
            return cause is FormatException
                ? cause.Message : $"controller.quorum.voters={string.Join(',', node.QuorumVoters)}: {cause.Message}";
        }
    }

    private static string? CheckQuorum(BrokerConfig node)
    {
        bool isVoter = node.QuorumVoters.Any(voter => voter.StartsWith($"{node.NodeId}@", StringComparison.Ordinal));
        if (node.QuorumVoters.Count == 0)
        {
            return node.QuorumBootstrapServers.Count > 0 || node.IsController ? null
                : "If using process.roles, either controller.quorum.bootstrap.servers must contain the set of bootstrap controllers or "
                    + "controller.quorum.voters must contain a parseable set of controllers.";
        }

        if (isVoter == node.IsController) return null;

        string voters = string.Join(',', node.QuorumVoters);
        return node.IsController
            ? $"If process.roles contains the 'controller' role, the node id {node.NodeId} must be included in the set of voters "
                + $"controller.quorum.voters={voters}"
            : $"If process.roles contains just the 'broker' role, the node id {node.NodeId} must not be included in the set of voters "
                + $"controller.quorum.voters={voters}";
    }

    private static string? CheckListenersOfRoles(BrokerConfig node)
    {
        IReadOnlyList<string> names = node.Values.Items(ControllerDefinitions.ControllerListenerNames);
        bool hasController = node.Listeners.Any(static listener => listener.IsController);
        if (!node.IsController)
        {
            return names.Count == 0
                ? "controller.listener.names must contain at least one value when running KRaft with just the broker role"
                : hasController
                    ? "controller.listener.names must not contain a value appearing in the 'listeners' configuration when running KRaft "
                        + "with just the broker role"
                    : null;
        }

        if (!hasController)
        {
            return "controller.listener.names must contain at least one value appearing in the 'listeners' configuration when running the "
                + "KRaft controller role";
        }

        if (names.Any(name => !node.Listeners.Any(listener => listener.Name.Equals(name, StringComparison.OrdinalIgnoreCase))))
        {
            return "controller.listener.names must only contain values appearing in the 'listeners' configuration when running the KRaft "
                + "controller role";
        }

        return !node.IsBroker && node.Listeners.Any(static listener => !listener.IsController)
            ? "The listeners config must only contain KRaft controller listeners from controller.listener.names when "
                + "process.roles=controller"
            : null;
    }

    // The broker would be fenced as soon as it has registered, and its start would never end.
    private static string? CheckSession(BrokerConfig node) =>
        node is { IsBroker: true, IsController: true } && node.Values.Get(ControllerDefinitions.BrokerSessionTimeoutMs) is <= 0 and var ms
            ? $"broker.session.timeout.ms={ms}: no broker could stay registered. Use a positive number, or remove it." : null;

    private static string? CheckAdvertised(BrokerConfig node)
    {
        string[] advertised =
            node.Listeners.Where(static listener => listener is { IsController: false, IsAdvertised: true })
                .ToArray(static listener => listener.Name);
        if (advertised.Length == 0)
        {
            return "There must be at least one broker advertised listener. Perhaps all listeners appear in controller.listener.names?";
        }

        return advertised.Contains(node.InterBrokerListener) ? null
            : "inter.broker.listener.name must be a listener name defined in advertised.listeners. The valid options based on currently "
                + $"configured listeners are {string.Join(',', advertised)}";
    }

    // The rules for listeners find their clashes with each other.
    private static string? CheckRegistryPorts(BrokerConfig node)
    {
        List<(string Name, string Host, int Port)> taken =
            [.. node.Listeners.Select(static listener => (listener.Name, listener.Host, listener.Port))];
        foreach ((string host, int port, _) in node.Registry.Listeners)
        {
            if (port != 0 && taken.Find(other => other.Port == port && Overlap(host, other.Host)) is { Name: { } name })
            {
                return $"{RegistryConfig.ListenersProperty.Name} has the port {port} of the listener {name}. Choose another.";
            }

            taken.Add((RegistryConfig.ListenerName, host, port));
        }

        return null;

        static bool Overlap(string one, string other) => Covers(one, other) || Covers(other, one);

        static bool Covers(string host, string other) => host is "" or "0.0.0.0" or "::"
            || host.Equals(other, StringComparison.OrdinalIgnoreCase) || (host, other) is ("localhost", "127.0.0.1");
    }
}
