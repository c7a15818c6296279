using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.OwnTools;

/// <summary>The tools in scripts as people write them, and at a terminal.</summary>
[Collection(nameof(ToolCluster))]
public sealed class ShellTests(ToolCluster cluster)
{
    [BrokerExecutableFact]
    public async Task Health_checks_and_pipes_work_under_pipefail() => Assert.Equal(
        "up\ndown\nhealthy\n50000\n1\n1\n49999\nshell-0\n",
        await BashAsync("""
            export KAFKA_HEAP_OPTS=-Xmx256M JMX_PORT=9999
            kafka-broker-api-versions.sh --bootstrap-server=$B | grep -q 'id: 1' && echo up
            kafka-topics --bootstrap-server $B --describe --topic absent > /dev/null 2>&1 || echo down
            seq 50000 | kafka-console-producer.sh --bootstrap-server $B --topic shell
            ill=$(kafka-topics.sh --bootstrap-server $B --describe --topic shell --under-replicated-partitions)
            [ -z "$ill" ] && echo healthy
            kafka-topics.sh --bootstrap-server $B --list | grep ^shell |
              xargs -n1 kafka-run-class.sh kafka.tools.GetOffsetShell --bootstrap-server $B --topic | awk -F: '{ n += $3 } END { print n }'
            kafka-console-consumer.sh --bootstrap-server $B --topic shell --from-beginning | head -n 1
            kafka-console-consumer.sh --bootstrap-server $B --topic shell --from-beginning --max-messages 1 \
              --command-config "$FOLDER/config/consumer.properties"
            kafka-consumer-groups.sh --bootstrap-server $B --describe --group test-consumer-group | awk 'NR > 2 { print $6 }'
            folder=$(kafka-log-dirs.sh --bootstrap-server $B --describe --topic-list shell | tail -n 1 |
              jq -r '.brokers[].logDirs[] | .logDir + "/" + .partitions[].partition')
            kafka-dump-log.sh --files "$folder"/*.log --print-data-log | grep -q 'payload: 1$' && basename "$folder"
            """));

    [BrokerExecutableFact]
    public async Task A_consumer_ends_with_its_reader_and_commits_no_record_that_stayed_in_the_pipe()
    {
        string topic = await cluster.NewTopicAsync("1\n2\n3\n");
        Assert.Equal("1\n1\n2\n3\n", await BashAsync($$"""
            read="kafka-console-consumer.sh --bootstrap-server $B --topic {{topic}} --group {{topic}} --from-beginning"
            $read --command-property auto.commit.interval.ms=600000 | head -n 1
            $read --max-messages 2 | head -n 2
            $read --max-messages 1
            """));
    }

    [BrokerExecutableFact]
    public async Task Tools_run_without_an_environment_without_bash_and_with_closed_descriptors()
    {
        string topic = await cluster.NewTopicAsync("a\n");
        Assert.Equal($"{topic}\n22\nsent\nclosed\na\n", await BashAsync($$"""
            cd "$FOLDER/bin"
            env -i PATH=/usr/bin:/bin DOTNET_ROOT="$DOTNET_ROOT" sh kafka-topics.sh --bootstrap-server $B --list --topic {{topic}}
            sh kafka-storage.sh random-uuid | tr -d '\n' | wc -c
            kafka-console-producer.sh --bootstrap-server $B --topic {{topic}} <&- && echo sent
            read="kafka-console-consumer.sh --bootstrap-server $B --topic {{topic}} --group {{topic}} --from-beginning"
            $read >&- 2>&- && echo closed
            $read --max-messages 1 2> /dev/full
            """));
    }

    [BrokerExecutableFact]
    public async Task A_pipe_that_does_not_block_loses_nothing()
    {
        string topic = await cluster.NewTopicAsync(new string('x', 499_999) + "\n");
        Assert.Equal("500000\n", await BashAsync($$"""
            {
              perl -MFcntl -e 'fcntl(STDOUT, F_SETFL, O_NONBLOCK)'
              kafka-console-consumer.sh --bootstrap-server $B --topic {{topic}} --from-beginning --max-messages 1
            } | dd bs=1 status=none | wc -c
            """));
    }

    [BrokerExecutableFact]
    public async Task A_producer_that_is_terminated_sends_the_lines_that_it_has_read()
    {
        string topic = await cluster.NewTopicAsync();
        Assert.Equal($"143\n{topic}:0:400\n", await BashAsync($$"""
            end() { kafka-get-offsets.sh --bootstrap-server $B --topic {{topic}}; }
            exec 3< <(seq 400; exec tail --pid=$$ -f /dev/null 2>&-)
            {{cluster.Line("kafka-configs.sh")}} --alter --client slow --add-config producer_byte_rate=2000 > /dev/null
            kafka-console-producer.sh --bootstrap-server $B --topic {{topic}} --sync --command-property client.id=slow <&3 &
            until [ "$(end | cut -d: -f3)" -gt 1 ]; do :; done
            kill $!
            wait $! || echo $?
            end
            """));
    }

    [BrokerExecutableFact]
    public async Task Bash_completes_tools_commands_options_and_topics()
    {
        await cluster.NewTopicAsync(name: "completed");
        Assert.Equal(
            "delegation-tokens delete-records\ndescribe\n--status\n--if-exists --if-not-exists\n"
            + "local\n--override\nformat\nrebuild\ncompleted\n",
            await BashAsync("""
                set +eo pipefail
                . "$FOLDER/completion.sh"
                for COMP_LINE in 'kafka-broker del' 'kafka-metadata-quorum.sh de' 'kafka-broker metadata-quorum describe --st' \
                  'bin/kafka-topics.sh --if' 'kafka-broker cluster lo' 'kafka-broker start --o' 'kafka-storage.sh fo' 'kafka-broker tier ' \
                  "kafka-console-consumer --bootstrap-server $B --topic compl"; do
                  COMP_POINT=${#COMP_LINE} _kafka_complete_bash
                  echo "${COMPREPLY[*]}"
                done
                """));
    }

    [BrokerExecutableFact]
    public async Task A_script_that_reads_through_a_terminal_gets_no_escape_sequences()
    {
        string topic = await cluster.NewTopicAsync("a\n");
        Assert.Equal("a\r\nProcessed a total of 1 messages\r\n", await BashAsync($"""
            TERM=xterm script -qec "kafka-console-consumer.sh --bootstrap-server $B --topic {topic} --from-beginning --max-messages 1" \
              /dev/null
            """));
    }

    [KafkaToolsFact]
    public void Every_script_of_Apache_Kafka_is_there() => Assert.All(
        Directory.GetFiles(Path.Combine(Requirements.KafkaHome!, "bin"), "*.sh"),
        script => Assert.True(File.Exists(Path.Combine(Requirements.BrokerHome, "bin", Path.GetFileName(script)))));

    private async Task<string> BashAsync(string script) => (await CommandResult.RunAsync(
        "bash", ["-eo", "pipefail", "-c", $"PATH=$FOLDER/bin:$PATH\n{script}"],
        environment: new Dictionary<string, string> { ["FOLDER"] = Requirements.BrokerHome, ["B"] = cluster.Servers })).Succeeded().Output;
}
