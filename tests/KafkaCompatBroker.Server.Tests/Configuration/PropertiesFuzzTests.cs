using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Configuration.Tests;

/// <summary>A damaged properties file is read or rejected with a message; nothing else is thrown.</summary>
public sealed class PropertiesFuzzTests
{
    [Fact]
    public void Syntax() => Fuzz.Text(
        ["# comment\r\n! other\na=b\\\n  c\nkey\\ 2 : \\u00e9\\t\n  third value\\\\\nempty"],
        static text => Fuzz.RunsWithout<FormatException>(() => JavaProperties.Parse(text)));

    [Fact]
    public void Values() => Fuzz.Text(
        [
            """
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@localhost:9093
            controller.listener.names=CONTROLLER
            listeners=INSIDE://[::1]:9092,CONTROLLER://:9093
            advertised.listeners=INSIDE://host:9092
            inter.broker.listener.name=INSIDE
            listener.security.protocol.map=INSIDE:SASL_SSL,CONTROLLER:PLAINTEXT
            max.connections.per.ip.overrides=127.0.0.1:5
            log.dirs=/a,/b
            log.retention.hours=5
            log.cleaner.min.cleanable.ratio=0.5
            """,
        ],
        static text =>
        {
            Dictionary<string, string> properties = [];
            return Fuzz.RunsWithout<FormatException>(() => properties = JavaProperties.Parse(text))
                && Fuzz.RunsWithout<BrokerConfigException>(() => BrokerConfig.From(properties));
        });
}
