using System.Diagnostics;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Tiering.Tests.TestPartition;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>The quotas, timeouts and switches that hold the work on the store back.</summary>
public sealed class LimitTests : IAsyncLifetime, IDisposable
{
    private const string CopyQuota = "remote.log.manager.copy.max.bytes.per.second";
    private const string FetchQuota = "remote.log.manager.fetch.max.bytes.per.second";

    private readonly TestStore _store = new();
    private TestPartition _partition = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _partition.Broker.DisposeAsync();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task The_copy_quota_holds_a_copy_back_until_it_is_raised()
    {
        await StartAsync((CopyQuota, "1"));
        await _partition.CreateAsync();
        await _partition.ProduceAsync(0, 5);
        DirectoryInfo unfinished = new(Path.Combine(_store.Path, ".unfinished"));
        await UntilAsync(() => Directory.Exists(unfinished.FullName)
            && unfinished.GetFiles("*.log") is [{ Length: IObjectContent.PieceBytes }]);

        await _partition.ProduceAsync(5, 13);
        Assert.Empty(_store.Objects("*.log"));

        await _partition.AlterBrokersAsync((CopyQuota, "1000000000"));
        await _partition.UntilOffsetAsync(EarliestLocal, 12);
        await _partition.AssertRecordsAsync(0, 13);
    }

    [Fact]
    public async Task Remote_fetches_are_empty_beyond_the_fetch_quota_until_it_is_raised()
    {
        await StartAsync((FetchQuota, "1"));
        await _partition.FillAsync();
        await _partition.AssertRecordsAsync(0, 4);

        FetchResponse.PartitionData throttled = await _partition.FetchAsync(4);

        Assert.Equal((ErrorCode.None, 0, 13), (throttled.ErrorCode, throttled.Records?.Length ?? 0, throttled.HighWatermark));
        await _partition.AssertRecordsAsync(12, 13);
        await _partition.AlterBrokersAsync((FetchQuota, "1000000000"));
        await _partition.AssertRecordsAsync(4, 13);
    }

    [Fact]
    public async Task The_fetch_quota_does_not_delay_the_local_partitions_of_a_fetch()
    {
        await StartAsync((FetchQuota, "1"), ("remote.fetch.max.wait.ms", "3600000"));
        await _partition.FillAsync();
        await _partition.AssertRecordsAsync(0, 4);
        await _partition.Broker.CreateTopicAsync("local");
        FetchRequest request = TestRequests.Fetch(_partition.Topic, 0, offset: 4);
        (request.MinBytes, request.MaxWaitMs) = (1, 3_600_000);
        request.Topics = [.. request.Topics, .. TestRequests.Fetch("local", 0).Topics];

        Task<FetchResponse> fetched = UntilAsync(
            () => _partition.CallAsync(request, 12), static response => response.Responses[1].Partitions[0].Records?.Length > 0);
        await _partition.CallAsync(TestRequests.Produce("local", 0, Batches.Of("value")), 9);

        FetchResponse.PartitionData remote = (await fetched).Responses[0].Partitions[0];
        Assert.Equal((ErrorCode.None, 0), (remote.ErrorCode, remote.Records?.Length ?? 0));
    }

    [Fact]
    public async Task With_copying_disabled_remote_records_stay_readable_and_expire_and_copying_later_continues()
    {
        await StartAsync();
        await _partition.FillAsync();

        await _partition.AlterAsync(("remote.log.copy.disable", "true"), ("local.retention.bytes", "-2"));
        await _partition.Broker.RestartAsync();
        await _partition.ProduceAsync(13, 21);
        await _partition.AssertRecordsAsync(0, 21);
        await _partition.AlterAsync(("retention.bytes", "4200000"));
        await _partition.UntilOffsetAsync(OffsetListing.Earliest, 4);
        await UntilAsync(() => _store.Objects("*.log").Length == 2);
        await _partition.UntilOffsetAsync(LatestTiered, 11);

        await _partition.AlterAsync(("remote.log.copy.disable", "false"), ("local.retention.bytes", "200000"));
        await _partition.UntilOffsetAsync(EarliestLocal, 20);
        Assert.Equal(4, _store.Objects("*.log").Length);
        await _partition.AssertRecordsAsync(4, 21);
    }

    [UnixTheory]
    [InlineData(0, 100)]
    [InlineData(100, int.MaxValue)]
    public async Task A_search_by_time_in_a_store_that_hangs_times_out_and_holds_nothing_else_up(int requestMs, int propertyMs)
    {
        await StartAsync(("remote.list.offsets.request.timeout.ms", $"{propertyMs}"));
        await _partition.FillAsync();

        // Opening a named pipe for reading blocks, as a mount that hangs does.
        string index = _store.Objects("*.timeindex")[1];
        File.Delete(index);
        using Process mkfifo = Process.Start("mkfifo", [index]);
        await mkfifo.WaitForExitAsync();
        ListOffsetsRequest request = new OffsetListing().Request([new(_partition.Topic, 0)], StartMs + 6);
        request.TimeoutMs = requestMs;

        ListOffsetsResponse response = await _partition.CallAsync(request, 11);

        Assert.Equal(ErrorCode.RequestTimedOut, response.Topics[0].Partitions[0].ErrorCode);
        await _partition.ProduceAsync(13, 17);
        await _partition.UntilOffsetAsync(EarliestLocal, 16);
        await _partition.AssertRecordsAsync(0, 17);

        // This releases the blocked thread.
        File.OpenHandle(index, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
    }

    private async Task StartAsync(params (string Name, string Value)[] overrides) =>
        _partition = new TestPartition(await TestBroker.StartAsync(_store.PropertiesWith(overrides)));

    private sealed class UnixTheoryAttribute : TheoryAttribute
    {
        public UnixTheoryAttribute() => Skip = OperatingSystem.IsWindows() ? "it needs mkfifo" : null;
    }
}
