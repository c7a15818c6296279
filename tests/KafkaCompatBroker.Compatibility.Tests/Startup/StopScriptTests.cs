using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

/// <summary>Which processes kafka-server-stop.sh signals. It runs in a PID namespace, where it sees only those of the test.</summary>
public sealed class StopScriptTests
{
    // Stand-ins with the command lines of nodes and tools: a shell whose "script" is named like the first argument.
    private const string Processes = """
        for name in start console-consumer check kafka-broker.dll kafka.Kafka org.apache.kafka.tools.TopicCommand; do
          echo 'trap "echo $NAME >> stopped; exit" TERM; touch $NAME.ready; until [ -e finished ]; do sleep 0.05; done' > $name
        done
        printf 'process.roles = controller, broker\r\nnode.id 2\r\n' > combined.properties
        printf 'process.roles=broker\nbroker.id=3\n' > broker.properties
        run() {
          local name=$1 program=$2
          shift 2
          (NAME=$name exec -a "$program" bash "$@") &
          until [ -e $name.ready ]; do sleep 0.01; done
        }
        run file /opt/previous/kafka-broker start combined.properties
        run override ./kafka-broker start combined.properties --override node.id=4
        KAFKA_NODE_ID=5 KAFKA_PROCESS_ROLES=controller run variables kafka-broker start
        run defaults dotnet kafka-broker.dll start
        run java /usr/bin/java kafka.Kafka broker.properties
        run consumer kafka-broker console-consumer --topic start
        run check kafka-broker check combined.properties
        run java-tool java org.apache.kafka.tools.TopicCommand --topic kafka.Kafka
        touch stopped
        """;

    // Hides /proc, and gives the script ps and lsof with the output that they have on macOS.
    private const string WithoutProc = """
        mkdir proc && mount --rbind /proc proc && mount -t tmpfs none /proc || exit
        ps() {
          if [ "$1" = -Eww ]; then cat proc/$5/cmdline proc/$5/environ | tr '\0' ' '; return; fi
          for pid in $PIDS; do echo "  $pid $(tr '\0' ' ' < proc/$pid/cmdline)"; done
        }
        lsof() { printf 'p%s\nfcwd\nn%s\n' $3 "$(readlink proc/$3/cwd)"; }
        export -f ps lsof
        export PIDS=$(jobs -p)
        """;

    [PidNamespaceTheory]
    [InlineData("", "0 defaults file java override variables")]
    [InlineData("--node-id=1", "0 defaults")]
    [InlineData("--node-id 2", "0 file")]
    [InlineData("--node-id=3", "0 java")]
    [InlineData("--node-id=4", "0 override")]
    [InlineData("--node-id=5", "0 variables")]
    [InlineData("--process-role=broker,controller", "0 defaults file override")]
    [InlineData("--node-id=", "1")]
    [InlineData("--node-id=6", "1")]
    [InlineData("", "0 defaults file java override variables", WithoutProc)]
    [InlineData("--node-id 2", "0 file", WithoutProc)]
    [InlineData("--node-id=5", "0 variables", WithoutProc)]
    public async Task The_script_stops_the_nodes_that_are_meant_and_no_tool(string options, string expected, string setup = "")
    {
        using ScratchDirectory scratch = new();

        // A process that has a signal pending runs its trap before it can end for another reason.
        string script = $$"""
            {{Processes}}
            {{setup}}
            "$STOP" {{options}} > /dev/null 2>&1
            code=$?
            touch finished
            wait
            echo $code $(sort stopped)
            """;
        CommandResult result = await CommandResult.RunAsync(
            "unshare", [.. PidNamespaceTheoryAttribute.Options, "bash", "-c", script],
            environment: new Dictionary<string, string> { ["STOP"] = NodeCluster.Script("kafka-server-stop.sh") },
            workingDirectory: scratch.Path);
        Assert.Equal($"{expected}\n", result.Succeeded().Output);
    }

    private sealed class PidNamespaceTheoryAttribute : TheoryAttribute
    {
        public static readonly string[] Options = ["--map-root-user", "--pid", "--fork", "--mount-proc"];

        public PidNamespaceTheoryAttribute() => Skip = Requirements.NoNamespaces(Options);
    }
}
