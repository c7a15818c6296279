using Confluent.Kafka;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>kafka-broker produce puts a key where librdkafka has put it.</summary>
[Collection(nameof(ToolCluster))]
public sealed class ProducePartitionTests(ToolCluster cluster)
{
    private const string Replicas = "1,2,1,2,1";
    private const string Reader = "--reader-property parse.key=true --reader-property null.marker=null";

    private static readonly string[] Keys = [.. Enumerable.Range(0, 30).Select(number => $"user{number}")];
    private static readonly string?[] KeysWithEmptyAndNull = [.. Keys, "", null];

    [Theory]
    [InlineData("consistent")]
    [InlineData("consistent_random")]
    [InlineData("murmur2")]
    [InlineData("murmur2_random")]
    [InlineData("fnv1a")]
    [InlineData("fnv1a_random")]
    public async Task The_property_has_the_values_of_librdkafka(string partitioner)
    {
        string topic = await cluster.NewTopicAsync(replicas: Replicas);
        string?[] keys = partitioner.EndsWith("_random", StringComparison.Ordinal) ? Keys : KeysWithEmptyAndNull;

        await ProduceAsync($"produce {topic} --command-property partitioner={partitioner}", keys);
        await WriteWithLibrdkafkaAsync(topic, partitioner, keys);

        Assert.Equal(keys.Length, await CountPlacesAsync(topic));
    }

    [Theory]
    [InlineData("consistent_random")]
    [InlineData("murmur2_random")]
    [InlineData("fnv1a_random")]
    public async Task Without_the_property_it_follows_the_keys_of_the_topic(string partitioner)
    {
        string topic = await cluster.NewTopicAsync(replicas: Replicas);

        await WriteWithLibrdkafkaAsync(topic, partitioner, Keys);
        await ProduceAsync($"produce {topic}", Keys);

        Assert.Equal(Keys.Length, await CountPlacesAsync(topic));
    }

    [Theory]
    [InlineData("produce")]
    [InlineData("produce", "consistent_random", "fnv1a_random")]
    [InlineData("console-producer", "consistent_random")]
    public async Task An_empty_topic_a_mixed_one_and_Kafkas_tool_get_the_partitioner_of_Java(string tool, params string[] earlier)
    {
        string topic = await cluster.NewTopicAsync(replicas: Replicas);
        foreach (string partitioner in earlier) await WriteWithLibrdkafkaAsync(topic, partitioner, Keys);

        await ProduceAsync($"{tool} --topic {topic}", Keys);
        int places = await CountPlacesAsync(topic);
        await WriteWithLibrdkafkaAsync(topic, "murmur2_random", Keys);

        Assert.Equal(places, await CountPlacesAsync(topic));
    }

    [Fact]
    public async Task One_key_of_librdkafka_decides_where_the_next_ones_go()
    {
        string topic = await cluster.NewTopicAsync(replicas: "1,2,1");
        await WriteWithLibrdkafkaAsync(topic, "consistent_random", ["theme"]);

        await ProduceAsync($"produce {topic}", Keys);
        await WriteWithLibrdkafkaAsync(topic, "consistent_random", Keys);

        Assert.Equal(Keys.Length + 1, await CountPlacesAsync(topic));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public async Task The_few_keys_of_librdkafka_are_still_found_after_this_command_has_added_others(int few)
    {
        string topic = await cluster.NewTopicAsync(replicas: "1,2,1");
        await WriteWithLibrdkafkaAsync(topic, "consistent_random", Keys[..few]);
        await ProduceAsync($"produce {topic}", Keys[few..(few + 9)]);

        await ProduceAsync($"produce {topic}", Keys[..few]);

        Assert.Equal(few + 9, await CountPlacesAsync(topic));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(4, 4)]
    [InlineData(4, 5)]
    public async Task The_keys_of_librdkafka_are_found_although_the_sample_has_few(int busy, int all)
    {
        string topic = await cluster.NewTopicAsync(replicas: Replicas);
        await WriteWithLibrdkafkaAsync(topic, "consistent_random", Keys[..all]);
        string[] repeated = [.. Enumerable.Range(0, all > busy ? 800 : 0).Select(number => Keys[number % busy])];
        await WriteWithLibrdkafkaAsync(topic, "consistent_random", repeated);

        await ProduceAsync($"produce {topic}", Keys[..all]);

        Assert.Equal(all, await CountPlacesAsync(topic));
    }

    private Task<string> ProduceAsync(string words, string?[] keys) =>
        cluster.RunAsync($"{words} {Reader}", string.Concat(keys.Select(key => $"{key ?? "null"}\tv\n")));

    private async Task WriteWithLibrdkafkaAsync(string topic, string partitioner, string?[] keys)
    {
        Dictionary<string, string> config = new() { ["bootstrap.servers"] = cluster.Servers, ["partitioner"] = partitioner };
        using IProducer<string?, string> producer = new ProducerBuilder<string?, string>(config).Build();
        await Task.WhenAll(keys.Select(key => producer.ProduceAsync(topic, new() { Key = key, Value = "v" })));
    }

    /// <summary>The number of different pairs of a key and a partition.</summary>
    private async Task<int> CountPlacesAsync(string topic) =>
        (await cluster.RunAsync($"consume {topic} --to-end --formatter-property print.key=true --formatter-property print.partition=true"))
        .Split('\n', StringSplitOptions.RemoveEmptyEntries).Distinct().Count();
}
