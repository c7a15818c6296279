using System.Globalization;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Broker.Tests.Transactions;

/// <summary>
/// Producers whose epoch is bumped with every transaction (KIP-890), step by step. Each table was run against Apache Kafka 4.4, whose
/// responses are on the right.
/// </summary>
public sealed class EpochBumpTests : IAsyncLifetime
{
    private TestBroker _broker = null!;
    private TestClient _client = null!;

    public async Task InitializeAsync()
    {
        _broker = await TestBroker.StartAsync(new Dictionary<string, string>
        {
            ["transaction.state.log.num.partitions"] = "1",
            ["transaction.state.log.replication.factor"] = "1",
            ["transaction.state.log.min.isr"] = "1",
        });
        await _broker.CreateTopicAsync("t");
        _client = await _broker.ConnectAsync();
        await _client.LoadTransactionsAsync();
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _broker.DisposeAsync();
    }

    [Theory]
    [InlineData("a gap", """
        write 0 0 1 : 0 at 0
        commit 0 : 0 next 1
        write 1 3 1 : 45
        write 1 0 1 : 0 at 2
        write 1 2 1 : 45
        write 1 1 1 : 0 at 3
        commit 1 : 0 next 2
        write 2 1 1 : 45
        write 2 0 2 : 0 at 5
        write 2 3 1 : 45
        abort 2 : 0 next 3
        """)]
    [InlineData("duplicates and late batches", """
        write 0 0 2 : 0 at 0
        commit 0 : 0 next 1
        write 0 0 2 : 47
        write 1 0 2 : 0 at 3
        write 1 0 2 : 0 at 3
        write 0 2 1 : 47
        commit 1 : 0 next 2
        write 1 2 1 : 47
        """)]
    [InlineData("epochs that nobody has do not hinder the right one", """
        write 0 0 1 : 0 at 0
        write 1 1 1 : 47
        write 0 1 2 : 0 at 1
        abort 0 : 0 next 1
        write 2 0 1 : 47
        write 1 0 2 : 0 at 4
        write 2 2 1 : 47
        write 1 2 2 : 0 at 6
        write 1 4 2 : 0 at 8
        abort 1 : 0 next 2
        """)]
    [InlineData("empty transactions", """
        abort 0 : 0 next 1
        write 1 1 1 : 45
        write 1 0 1 : 0 at 0
        abort 1 : 0 next 2
        abort 2 : 0 next 3
        write 3 0 1 : 0 at 2
        write 3 2 1 : 45
        """)]
    public async Task Every_step_gets_the_same_response_as_from_Kafka(string name, string table)
    {
        InitProducerIdResponse producer = await UntilSettledAsync(() => _client.InitAsync(name), static response => response.ErrorCode);
        List<string> played = [];
        int endedEpoch = -1;
        string[] lines = table.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        foreach (string[] words in lines.Select(static line => line.Split(" : ")[0].Split(' ')))
        {
            producer.ProducerEpoch = short.Parse(words[1], CultureInfo.InvariantCulture);
            // A partition knows that a batch is late only by the marker.
            if (producer.ProducerEpoch <= endedEpoch) await _client.UntilMarkedAsync(name);
            if (words[0] != "write") endedEpoch = producer.ProducerEpoch;
            string response = words[0] == "write"
                ? await WriteAsync(name, producer, Number(words[2]), Number(words[3]))
                : await EndAsync(name, producer, isCommit: words[0] == "commit");
            played.Add($"{string.Join(' ', words)} : {response}");
        }

        Assert.Equal(lines, played);
    }

    private static int Number(string word) => int.Parse(word, CultureInfo.InvariantCulture);

    // Retries on the errors that every client retries.
    private static Task<TResult> UntilSettledAsync<TResult>(Func<Task<TResult>> ask, Func<TResult, ErrorCode> errorOf) =>
        UntilAsync(ask, response => errorOf(response) is not (ErrorCode.ConcurrentTransactions or ErrorCode.NotEnoughReplicas
            or ErrorCode.NotCoordinator or ErrorCode.CoordinatorLoadInProgress or ErrorCode.CoordinatorNotAvailable));

    private async Task<string> WriteAsync(string id, InitProducerIdResponse producer, int sequence, int count)
    {
        RecordBatchOptions options = new()
        {
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.ProducerEpoch,
            BaseSequence = sequence,
            IsTransactional = true,
        };
        ReadOnlyMemory<byte> records = Batches.Build(options, [.. Enumerable.Repeat("r", count)]);
        ProduceResponse.PartitionProduceResponse response = await UntilSettledAsync(
            async () => (await _client.CallAsync(
                TestRequests.Produce("t", 0, records, transaction: id), 12)).Responses[0].PartitionResponses[0],
            static response => response.ErrorCode);
        return response.ErrorCode == ErrorCode.None ? $"0 at {response.BaseOffset}" : $"{(short)response.ErrorCode}";
    }

    private async Task<string> EndAsync(string id, InitProducerIdResponse producer, bool isCommit)
    {
        EndTxnResponse response = await UntilSettledAsync(
            () => _client.EndAsync(id, producer, isCommit, 5), static response => response.ErrorCode);
        return response.ErrorCode == ErrorCode.None ? $"0 next {response.ProducerEpoch}" : $"{(short)response.ErrorCode}";
    }
}
