using System.Globalization;
using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Checkpoints;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Coordinators;

/// <summary>Holds what the group coordinator allocates for a commit of ten offsets against tests/budgets.properties.</summary>
public sealed class CommitAllocationTests(ITestOutputHelper output) : CoordinatorTests
{
    private const int Commits = 500;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_commit_stays_within_its_budget(int lingerMs)
    {
        AppendLingerMs = lingerMs;
        GroupSettings settings = new();
        Images.Publish(Topic(), Partition(Local, epoch: 0));
        using CoordinatorRuntime<GroupShard> groups = new(
            Options(), (_, _) => new GroupShard(() => settings, static () => default), Host, Timers, TimeProvider.System,
            NullLogger.Instance);
        groups.SubscribeTo(Images.Publisher);
        OffsetCommitRequest request = new()
        {
            GroupId = "g",
            Topics = [new() { Name = "t", Partitions = [.. Enumerable.Range(0, 10).Select(Offset)] }],
        };
        int thread = 0;
        Action<GroupShard, ShardStep, Reply<OffsetCommitResponse>> commit = (shard, step, reply) =>
        {
            thread = Environment.CurrentManagedThreadId;
            shard.OffsetCommit(step, new GroupClient("client", "/host", ApiVersion: 8), request, reply);
        };
        await UntilAsync(async () => (await groups.ExecuteAsync("g", commit)).Error == ErrorCode.None);

        // A commit that met the thread of a timer in the mailbox ran there, and is not counted.
        List<long> counts = [];
        while (counts.Count < Commits)
        {
            thread = 0;
            long before = GC.GetAllocatedBytesForCurrentThread();
            ValueTask<ShardResult<OffsetCommitResponse>> pending = groups.ExecuteAsync("g", commit);
            if (thread == Environment.CurrentManagedThreadId) counts.Add(GC.GetAllocatedBytesForCurrentThread() - before);
            Assert.All((await pending).Response!.Topics[0].Partitions, static each => Assert.Equal(ErrorCode.None, each.ErrorCode));
            await Task.Yield();
        }

        groups.Stop();
        long median = counts.Order().ElementAt(Commits / 2);
        output.WriteLine($"{median} bytes");
        var budgets = JavaProperties.ReadFile(Path.Combine(Folders.Repository, "tests", "budgets.properties"));
        Assert.InRange(median, 1, long.Parse(budgets["shard.commit.bytes.allocated"], CultureInfo.InvariantCulture));
    }

    private static OffsetCommitRequest.OffsetCommitRequestPartition Offset(int partition) =>
        new() { PartitionIndex = partition, CommittedOffset = 5 };
}
