using System.Text.Json;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>
/// Sends each golden batch to its own partition, as it was sent to a running Kafka, and compares the responses field by field.
/// </summary>
public sealed class GoldenProduceTests : OneBrokerTests
{
    private const short ProduceVersion = 12;

    /// <summary>Kafka accepts these although they are wrong; no client sends them, so they are refused.</summary>
    private static readonly string[] RefusedThoughKafkaAccepts =
    [
        "record-key-length-minus-2", "record-value-length-minus-5", "record-offset-delta-7", "record-offset-delta-negative",
        "record-offset-delta-repeated", "record-offset-delta-gap",
    ];

    [Theory]
    [InlineData("create-time")]
    [InlineData("append-time")]
    [InlineData("compacted")]
    [InlineData("recompress-gzip")]
    [InlineData("small-messages")]
    [InlineData("recent-only")]
    public async Task Batches_get_the_same_responses_as_from_Kafka(string topic)
    {
        JsonElement[] cases = [.. GoldenRecords.Lines("append.jsonl")
            .Where(line => line.GetProperty("topic").GetString() == topic && line.TryGetProperty("topicConfigs", out _))];
        var configs = cases[0].GetProperty("topicConfigs").EnumerateObject().Select(config => (config.Name, config.Value.GetString()!));
        await Broker.CreateTopicAsync(topic, cases.Length, [.. configs]);
        Dictionary<string, byte[]> batches = GoldenRecords.Lines("batches.jsonl").Concat(GoldenRecords.Lines("damaged.jsonl"))
            .ToDictionary(line => line.Case(), line => line.Bytes());

        List<string> wrong = [];
        for (int partition = 0; partition < cases.Length; partition++)
        {
            JsonElement line = cases[partition];
            ProduceResponse.PartitionProduceResponse response = await ProduceAsync(ProduceVersion, topic, partition, batches[line.Case()]);
            if (Difference(line, response) is { } difference)
            {
                wrong.Add($"{line.Case()}: {difference}");
            }
            else if (!await IsStoredAsync(line, topic, partition, response))
            {
                wrong.Add($"{line.Case()}: other bytes are stored");
            }
        }

        Assert.Empty(wrong);
        Assert.True(cases.Length > 150, $"{cases.Length} cases");
    }

    [Fact]
    public async Task Requests_get_the_same_responses_as_from_Kafka()
    {
        Uuid id = await Broker.CreateTopicAsync("create-time", partitions: 2);
        List<string> wrong = [];
        int compared = 0;
        foreach (JsonElement line in GoldenRecords.Lines("append.jsonl")
            .Where(line => line.Case().StartsWith("produce-", StringComparison.Ordinal)))
        {
            compared++;
            if (await RequestDifferenceAsync(line, id) is { } difference) wrong.Add($"{line.Case()}: {difference}");
        }

        Assert.Empty(wrong);
        Assert.True(compared > 25, $"{compared} compared");
    }

    private static string? Difference(JsonElement line, ProduceResponse.PartitionProduceResponse response)
    {
        JsonElement expected = line.GetProperty("answer");
        if (RefusedThoughKafkaAccepts.Contains(line.Case())) return response.ErrorCode == ErrorCode.None ? "accepted" : null;
        if (!expected.TryGetProperty("error", out JsonElement error) || error.GetString() == "UNKNOWN_SERVER_ERROR")
        {
            return response.ErrorCode is ErrorCode.InvalidRecord or ErrorCode.CorruptMessage ? null : $"{response.ErrorCode}";
        }

        if ((short)response.ErrorCode != expected.GetProperty("errorCode").GetInt16())
        {
            return $"{response.ErrorCode} instead of {error}";
        }

        if (expected.GetProperty("baseOffset") is { ValueKind: JsonValueKind.Number } baseOffset
            && baseOffset.GetInt64() != response.BaseOffset)
        {
            return $"base offset {response.BaseOffset}";
        }

        if (expected.TryGetProperty("logStartOffset", out JsonElement logStart) && logStart.GetInt64() != response.LogStartOffset)
        {
            return $"log start offset {response.LogStartOffset} instead of {logStart}";
        }

        if (expected.TryGetProperty("errorMessage", out JsonElement message)
            && message.ValueKind == JsonValueKind.Null != (response.ErrorMessage is null))
        {
            return $"message {response.ErrorMessage}";
        }

        if (expected.GetProperty("logAppendTime").GetString() == "none" != (response.LogAppendTimeMs == -1))
        {
            return $"append time {response.LogAppendTimeMs}";
        }

        return !expected.TryGetProperty("recordErrors", out JsonElement recordErrors)
            || recordErrors.EnumerateArray().Select(element => element.GetProperty("batchIndex").GetInt32())
            .SequenceEqual(response.RecordErrors.Select(errorMessage => errorMessage.BatchIndex))
                ? null
                : "other record errors";
    }

    private async Task<bool> IsStoredAsync(JsonElement line, string topic, int partition, ProduceResponse.PartitionProduceResponse answer)
    {
        FetchResponse response = await Client.CallAsync(TestRequests.Fetch(topic, partition, 0, int.MaxValue), ProduceVersion);
        byte[] stored = response.Responses[0].Partitions[0].Records!.Value.ToArray();
        if (answer.ErrorCode != ErrorCode.None) return stored.Length == 0;
        return !line.TryGetProperty("stored", out JsonElement expected)
            || !expected.TryGetProperty("hex", out JsonElement hex)
            || Convert.ToHexStringLower(stored) == hex.GetString();
    }

    private async Task<string?> RequestDifferenceAsync(JsonElement line, Uuid topicId)
    {
        short version = line.GetProperty("produceVersion").GetInt16();
        ProduceRequest request = Request(
            line.GetProperty("topic").GetString()!,
            line.GetProperty("partition").GetInt32(),
            line.TryGetProperty("hex", out _) ? line.Bytes() : null);
        request.Acks = line.GetProperty("acks").GetInt16();
        request.TransactionalId = line.TryGetProperty("transactionalId", out JsonElement transactionalId)
            ? transactionalId.GetString() : null;
        if (version >= 13)
        {
            request.TopicData[0].TopicId = line.Case() switch
            {
                "produce-v13-unknown-topic-id" => new Uuid(1, 1234),
                "produce-v13-zero-topic-id" => Uuid.Zero,
                _ => topicId,
            };
        }

        using TestClient client = await Broker.ConnectAsync();
        if (request.Acks == 0)
        {
            await client.SendAsync(request, version);
            bool mustClose = line.GetProperty("answer").GetProperty("connection").GetString() == "closed by the broker";
            return await ServesAsync(client) == mustClose ? "connection" : null;
        }

        ProduceResponse response = await client.CallAsync(request, version);
        return Difference(line, response.Responses[0].PartitionResponses[0]);
    }

    private static async Task<bool> ServesAsync(TestClient client)
    {
        try
        {
            await client.CallAsync(new ApiVersionsRequest { ClientSoftwareName = "test", ClientSoftwareVersion = "1" }, 3);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static ProduceRequest Request(string topic, int partition, byte[]? records) =>
        TestRequests.Produce(topic, partition, records is null ? null : (ReadOnlyMemory<byte>?)records);

    private async Task<ProduceResponse.PartitionProduceResponse> ProduceAsync(short version, string topic, int partition, byte[] records)
    {
        ProduceResponse response = await Client.CallAsync(Request(topic, partition, records), version);
        return response.Responses[0].PartitionResponses[0];
    }
}
