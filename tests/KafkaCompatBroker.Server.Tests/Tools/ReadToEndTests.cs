using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Records;
using KafkaCompatBroker.Tools.Tests.Mirrors;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>Where consume --to-end ends. The tests move the fetcher and mark its gaps themselves.</summary>
public sealed class ReadToEndTests : IAsyncLifetime, IDisposable
{
    private static readonly TopicPartition Rows = new("rows", 0);
    private static readonly SourceSettings Whole = new() { Fetch = new() { ResetTo = PartitionOffsets.Earliest } };

    private CopiedCluster _cluster = null!;
    private ClusterClient _client = null!;
    private RecordFetcher _fetcher = null!;

    public async Task InitializeAsync()
    {
        _cluster = await CopiedCluster.StartAsync(CopiedCluster.Authorizer);
        _client = new(new ClientSettings([new("127.0.0.1", _cluster.Node.Port)]));
        _fetcher = new(_client, Whole.Fetch);
    }

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    public void Dispose() => _client.Dispose();

    [Theory]
    [InlineData("compact", true, true, true, 3)]
    [InlineData("compact,delete", true, true, true, 3)]
    [InlineData("compact", true, false, false, 2)]
    [InlineData("delete", true, true, false, 2)]
    [InlineData("delete", false, true, false, 3)]
    [InlineData("", true, true, false, 3)]
    public async Task A_gap_moves_the_end_of_a_whole_read_unless_the_topic_is_known_not_to_be_compacted(
        string policy, bool mayReadPolicy, bool isWhole, bool isKnownTable, long end)
    {
        await _cluster.Node.CreateTopicAsync("rows", 1, ("cleanup.policy", policy));
        if (!mayReadPolicy) await AllowOnlyReadingAndWritingAsync();
        Write(2);
        ReadToEnd ends = new(_client, _fetcher, Whole with { HasLimit = !isWhole });

        // The topic may not exist at the first poll.
        ends.FindEnds([]);
        Assert.False(ends.HasEnd(Rows));
        ends.FindEnds([Rows]);
        Assert.Equal((true, isKnownTable), (ends.IsUnfinished(Rows), ends.MayPassEnd(Rows)));

        Write(1);
        Write(1, transactionalId: "open");
        _fetcher.Seek(Rows, new(1));
        _fetcher.Gaps.Add(Rows);
        ends.FindEnds([Rows]);
        Assert.Equal((2, end == 3), (_fetcher.Ends[Rows], ends.MayPassEnd(Rows)));

        _fetcher.Seek(Rows, new(2));
        Assert.Equal(end == 3, ends.IsUnfinished(Rows));
        ends.FindEnds([Rows]);
        ends.FindEnds([Rows]);
        Assert.Equal((end, end == 3), (_fetcher.Ends[Rows], ends.MayPassEnd(Rows)));

        _fetcher.Seek(Rows, new(end));
        Assert.False(ends.IsUnfinished(Rows));
        Assert.False(ends.IsUnfinished(new("rows", 1)));
    }

    [Fact]
    public async Task The_end_is_behind_an_open_transaction_and_a_gap_never_moves_it_back()
    {
        await _cluster.Node.CreateTopicAsync("rows", 1, ("cleanup.policy", "compact"));
        Write(2, transactionalId: "open");
        ReadToEnd ends = new(_client, _fetcher, Whole);
        ends.FindEnds([Rows]);

        _fetcher.Seek(Rows, new(2));
        _fetcher.Gaps.Add(Rows);
        ends.FindEnds([Rows]);

        Assert.Equal(2, _fetcher.Ends[Rows]);
    }

    [Fact]
    public async Task An_offset_is_beyond_the_log_only_if_the_log_has_not_grown_to_it()
    {
        await _cluster.Node.CreateTopicAsync("rows");
        Write(2);
        ReadToEnd ends = new(_client, _fetcher, Whole);
        ends.FindEnds([Rows]);

        Write(1);

        Assert.Equal([false, false, true], ((long[])[2, 3, 4]).Select(offset => ends.IsBeyondLog(Rows, offset)));
    }

    [Fact]
    public void A_read_has_stalled_when_no_poll_has_made_progress_for_the_timeout()
    {
        ReadToEnd ends = new(_client, _fetcher, Whole);
        (long nowMs, long longAgoMs) = (Environment.TickCount64, Environment.TickCount64 - _client.Settings.ApiTimeoutMs);

        Assert.True(ends.HasStalled(longAgoMs, hasProgressed: false));
        Assert.True(ends.HasStalled(nowMs, hasProgressed: false));
        Assert.False(ends.HasStalled(longAgoMs, hasProgressed: true));
        Assert.False(ends.HasStalled(nowMs, hasProgressed: false));
    }

    private async Task AllowOnlyReadingAndWritingAsync()
    {
        await _cluster.Node.AllowAsync("User:ANONYMOUS", AclOperation.Read, AclResourceType.Topic, "rows");
        await _cluster.Node.AllowAsync("User:ANONYMOUS", AclOperation.Write, AclResourceType.Topic, "rows");
        await UntilAsync(() => _cluster.Node.Server.Metadata.Image.Acls.Count == 2);
    }

    private void Write(int count, string? transactionalId = null)
    {
        RecordSender sender = new(_client, "rows", new() { TransactionalId = transactionalId })
        {
            Failed = static record => throw record.Error,
        };
        for (int at = 0; at < count; at++) sender.Add(Batches.TimestampMs, "key"u8.ToArray(), "value"u8.ToArray());
        sender.Flush();
    }
}
