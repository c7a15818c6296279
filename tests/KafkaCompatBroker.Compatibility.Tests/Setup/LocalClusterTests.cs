using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Setup;

/// <summary>cluster local has fixed ports, so each test has a network of its own. Its processes end with its namespace.</summary>
public sealed class LocalClusterTests
{
    private static readonly string[] OwnNamespaces = ["--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child"];

    [NamespaceFact]
    public async Task Overrides_reach_every_node_and_last_and_stop_ends_only_these_nodes() => Assert.Equal(
        "3 registries\nrefused\nNode 2 has stopped.\n2 registries\n3 registries\n"
        + "Node 1 has stopped.\nNode 2 has stopped.\nNode 3 has stopped.\n0 registries\n3 clean\nidle\nthe other node runs\n",
        await BashAsync("""
            registries() {
              for port in 8081 8082 8083; do (: < /dev/tcp/127.0.0.1/$port) 2> /dev/null && echo; done | wc -l | sed 's/$/ registries/' || :
            }
            kafka-broker > other.log &
            registry=schema.registry.listeners=http://127.0.0.1:8081
            kafka-broker cluster local --override $registry --override num.partition=2 > said 2>&1
            grep -q "did you mean 'num.partitions'" said
            registries
            kafka-broker cluster local --override $registry > /dev/null
            kafka-broker cluster local --override num.partitions=5 2> said || grep -q 'another value of num.partitions' said && echo refused
            kafka-broker cluster local --stop --node-id 2
            registries
            kafka-broker cluster local > /dev/null
            registries
            kafka-broker cluster local --stop
            registries
            echo "$(cat kafka-local/*.log | grep -c 'Kafka Server stopped') clean"
            kafka-broker cluster local --stop | grep -q 'No node' && echo idle
            kafka-broker topics --bootstrap-server localhost:9092 --list > /dev/null && echo 'the other node runs'
            """));

    [NamespaceFact]
    public async Task A_refused_override_changes_nothing_and_a_node_that_was_started_by_hand_is_named() => Assert.Equal(
        "bad value\nvariable\nport\naddress\nunchanged\nby hand\n",
        await BashAsync("""
            refused() { ! kafka-broker cluster local "${@:2}" 2> said && grep -q "$1" said; }
            refused num.partitions --override num.partitions=many && [ ! -e kafka-local ] && echo 'bad value'
            KAFKA_NUM_PARTITIONS=2 refused 'variable sets num.partitions' --override num.partitions=3 && echo variable
            refused 'Choose another' --override schema.registry.listeners=http://127.0.0.1:19092 && echo port
            refused 'has not started' --override schema.registry.listeners=http://192.0.2.1:8081 && echo address
            grep -q 'num.partitions\|schema.registry' kafka-local/*.properties || echo unchanged
            (cd kafka-local && exec kafka-broker start node3.properties > /dev/null) &
            until (: < /dev/tcp/127.0.0.1/39093) 2> /dev/null; do sleep 0.1; done
            kafka-broker cluster local > /dev/null
            refused 'earlier release: 3' --stop > /dev/null && kill -0 $! && echo 'by hand'
            """));

    [NamespaceFact]
    public async Task An_override_keeps_the_other_values_of_a_file_with_a_byte_order_mark() => Assert.Equal(
        "unchanged\nssl.key.password=pa\\u20acss\n",
        await BashAsync("""
            kafka-broker cluster local > /dev/null
            kafka-broker cluster local --stop > /dev/null
            file=kafka-local/node1.properties
            { printf '\xef\xbb\xbf'; cat $file; printf 'ssl.key.password=pa\xe2\x82\xacss\n'; } > marked
            cp marked $file
            ! kafka-broker cluster local --override num.partitions=many 2> said && cmp marked $file && echo unchanged
            kafka-broker cluster local --override num.partitions=2 > /dev/null
            grep ^ssl.key.password $file
            """));

    [NamespaceFact]
    public async Task The_command_that_cluster_config_advises_sets_a_static_property() => Assert.Equal(
        "3\n",
        await BashAsync("""
            kafka-broker cluster local > /dev/null
            kafka-broker cluster config --bootstrap-server localhost:19092 'super.users=User:a;User:b' > said && exit 1
            eval "$(grep ^kafka-broker said)" > /dev/null
            cat kafka-local/*.properties | grep -c '^super.users=User.*;User'
            """));

    [NamespaceFact]
    public async Task A_developers_broker_needs_no_options_except_under_Kafkas_names() => Assert.Equal(
        "Created topic orders.\nhello\norders\n1\n1\n1\ndeleted\n",
        await BashAsync("""
            kafka-broker > broker.log &
            kafka-broker topics --create --topic orders
            echo hello | kafka-broker produce orders
            kafka-broker consume orders --max-messages 1
            folder=$(dirname "$(command -v kafka-broker)")
            . "$folder/completion.sh"
            until _kafka_choices '' kafka-broker consume; do :; done
            PATH=$folder/bin:$PATH
            for tool in kafka-topics.sh kafka-topics 'kafka-run-class.sh org.apache.kafka.tools.TopicCommand'; do
              $tool --delete --topic orders 2>&1 | grep -cF 'Missing required argument "[bootstrap-server]"'
            done
            kafka-broker topics --delete --topic orders && echo deleted
            """));

    private static async Task<string> BashAsync(string script)
    {
        using ScratchDirectory scratch = new();
        string path = $"{Requirements.BrokerHome}:{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin";
        CommandResult result = await CommandResult.RunAsync(
            "unshare", [.. OwnNamespaces, "bash", "-ec", $"ip link set lo up\n{script}"],
            environment: new Dictionary<string, string> { ["PATH"] = path }, workingDirectory: scratch.Path);
        return result.Succeeded().Output;
    }

    private sealed class NamespaceFactAttribute : FactAttribute
    {
        public NamespaceFactAttribute() => Skip = Requirements.NoBrokerExecutable ?? Requirements.NoNamespaces(OwnNamespaces);
    }
}
