using System.Net;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Security.Tls;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>The text of a node's server.properties, which Apache Kafka accepts too.</summary>
internal static class ServerProperties
{
    public const int ClientPort = 9092;
    public const int ControllerPort = 9093;
    public const string Administrator = "admin";

    private const string Bootstrap = "controller.quorum.bootstrap.servers";

    private const string CompanyStores = $"""

        # Clients and browsers see a certificate of the company or the first site. That authority does not count between nodes.
        listener.name.client.ssl.keystore.location=/etc/kafka/{NodeFolder.CompanyKey}
        listener.name.client.ssl.truststore.location=/etc/kafka/{NodeFolder.CompanyAuthority}
        listener.name.http.ssl.keystore.location=/etc/kafka/{NodeFolder.CompanyKey}
        listener.name.schemaregistry.ssl.keystore.location=/etc/kafka/{NodeFolder.CompanyKey}

        """;

    /// <summary>The properties of node 1 of a new cluster.</summary>
    public static string OfFirst(string[] voters, string logDirectories, bool hasCompanyCertificates)
    {
        (int replicas, int inSync) = voters.Length == 1 ? (1, 1) : (3, 2);
        return $"""
            # kafka-broker cluster config shows and changes the properties of all nodes.
            node.id=1
            process.roles=broker,controller
            log.dirs={PropertiesText.Escape(logDirectories)}
            {Bootstrap}={string.Join(',', voters.Select(static host => NodeIdentity.Join(host, ControllerPort)))}
            # With an empty disk the node joins the others, and does not vote as the disk that it has lost.
            initial.controllers=none

            # Applications use CLIENT. Only the nodes need to reach the other two ports.
            listeners=CLIENT://:{ClientPort},CONTROLLER://:{ControllerPort},NODE://:9094
            advertised.listeners=CLIENT://{At(ClientPort)},CONTROLLER://{At(ControllerPort)},NODE://{At(9094)}
            listener.security.protocol.map=CLIENT:SASL_SSL,CONTROLLER:SSL,NODE:SSL
            controller.listener.names=CONTROLLER
            inter.broker.listener.name=NODE

            # Nodes authenticate by certificates of the cluster's authority, all as User:{UserRules.NodeUser}.
            ssl.keystore.type=PEM
            ssl.keystore.location=/etc/kafka/{NodeFolder.Key}
            ssl.truststore.type=PEM
            ssl.truststore.location=/etc/kafka/{NodeFolder.Authority}
            listener.name.controller.ssl.client.auth=required
            listener.name.node.ssl.client.auth=required
            listener.name.controller.ssl.principal.mapping.rules={PrincipalRules.OfNodes}
            listener.name.node.ssl.principal.mapping.rules={PrincipalRules.OfNodes}
            {(hasCompanyCertificates ? CompanyStores : "")}
            # Applications need a password and ACLs: kafka-broker user add.
            sasl.enabled.mechanisms={ClientFiles.DefaultMechanism}
            listener.name.client.scram-sha-512.sasl.jaas.config={ClientFiles.LoginModule} required;
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:{UserRules.NodeUser};User:{Administrator}

            # The console and the metrics take the same users, over HTTPS.
            http.listener=0.0.0.0:9404
            http.ssl.enable=true
            metrics.login.required=true

            # The replicas of each partition, and how many of them must have a record with acks=all.
            default.replication.factor={replicas}
            min.insync.replicas={inSync}
            offsets.topic.replication.factor={replicas}
            transaction.state.log.replication.factor={replicas}
            transaction.state.log.min.isr={inSync}
            share.coordinator.state.topic.replication.factor={replicas}
            share.coordinator.state.topic.min.isr={inSync}
            # A deleted topic can be restored for a day.
            delete.topic.keep.ms=86400000

            """;

        string At(int port) => NodeIdentity.Join(voters[0], port);
    }

    /// <param name="name">Null changes nothing.</param>
    public static string WithClientName(string text, string? name)
    {
        const string Property = "advertised.listeners";
        const string Prefix = "CLIENT://";
        if (name is null) return text;
        string[] listeners = JavaProperties.Parse(text).GetValueOrDefault(Property, "").Split(',', StringSplitOptions.TrimEntries);
        int index = Array.FindIndex(listeners, static listener => listener.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase));
        if (index < 0) throw new ToolFailure($"--client-name needs {Prefix} in {Property}. Edit that property, and give --names.");
        listeners[index] = Prefix + NodeIdentity.Join(name, ClientProperties.Address(listeners[index]).Port);
        return PropertiesText.With(text, new Dictionary<string, string> { [Property] = string.Join(',', listeners) });
    }

    /// <summary>The properties of a node that is like another, but for its id, its host, its roles and its rack.</summary>
    public static string Like(string text, int id, string host, bool isController)
    {
        Dictionary<string, string> model = JavaProperties.Parse(text);
        string[] controllerNames = Items("controller.listener.names");
        string[] servers = Items(Bootstrap);
        if (!IsLoopback(host) && servers.Length > 0 && servers.All(static server => IsLoopback(ClientProperties.Address(server).Host)))
        {
            throw new ToolFailure($"{host} could not reach {Bootstrap}={model[Bootstrap]}. Put the controllers' host names there.");
        }

        if (!Items("process.roles").Contains("broker") || (isController && !Items("listeners").Any(IsForControllers)))
        {
            throw new ToolFailure("Give --broker-only, or give --like the properties of a node that is a broker and a controller.");
        }

        Dictionary<string, string> changes = new()
        {
            ["node.id"] = $"{id}",
            ["process.roles"] = isController ? "broker,controller" : "broker",
            ["initial.controllers"] = "none",
        };
        IEnumerable<ConfigDefinition> addresses = PropertyCatalog.WithFixedNames.Where(static each => each.Scope == PropertyScope.Address);
        foreach (string name in addresses.Select(static each => each.Name).Append("listeners"))
        {
            Move(name, keeps: static old => old is "0.0.0.0" or "::" || IsLoopback(old));
        }

        Move("advertised.listeners", keeps: static _ => false);
        if (isController && servers is [var first, ..])
        {
            changes[Bootstrap] = string.Join(',', servers.Union([NodeIdentity.Join(host, ClientProperties.Address(first).Port)]));
        }

        return PropertiesText.With(PropertiesText.Without(text, ["broker.id", "broker.rack", "cordoned.log.dirs"]), changes);

        string[] Items(string name) =>
            model.GetValueOrDefault(name, "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

        bool IsForControllers(string listener) => controllerNames.Contains(listener.Split(':')[0], StringComparer.OrdinalIgnoreCase);

        void Move(string name, Func<string, bool> keeps)
        {
            if (!model.ContainsKey(name)) return;
            changes[name] = string.Join(',',
                from listener in Items(name)
                where isController || !IsForControllers(listener)
                select MoveAddress(listener, host, keeps));
        }
    }

    // A variable of a config provider is resolved on the new machine.
    private static string MoveAddress(string url, string host, Func<string, bool> keeps)
    {
        if (ConfigProviders.MayHaveVariable(url)) return url;
        DnsEndPoint address = ClientProperties.Address(url.TrimEnd('/'));
        string scheme = url.Split("://") is [var name, _] ? $"{name}://" : "";
        return keeps(address.Host) ? url : scheme + NodeIdentity.Join(host, address.Port);
    }

    private static bool IsLoopback(string host) =>
        host == "localhost" || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));
}
