using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Clients;
using KafkaCompatBroker.Simulation.Replication.Nodes;
using KafkaCompatBroker.Simulation.Replication.Tiered;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Simulation.Replication.Restored;

/// <summary>
/// Writes to one tiered partition, copies the disks of all nodes, and puts any of the copies back, up to three times. A restore undoes
/// committed records, so the partition is judged by <see cref="RestoreChecks"/> and not by the checks of <see cref="ClusterHistory"/>.
/// </summary>
internal sealed class RestoreHistory : Actor
{
    private const int RestoresMax = 3;
    private const int TimeoutMs = 30_000;
    private const long YearMs = 365L * 24 * 3_600_000;

    // The epochs of a busy second run ahead of the clock, and nobody restores disks within seconds.
    private const int RestoreTakesMs = 120_000;

    private readonly RestoreChecks _checks;
    private readonly RestoredClient _client;
    private readonly List<RestorePoint> _copies = [];
    private readonly bool _hasWrongClocks;
    private long _clockErrorMs;
    private bool _wasClockAhead;
    private bool _wasCreatedTiered;
    private bool _wasStoreDown;
    private int _restores;

    public RestoreHistory(ClusterHistory history)
        : base(history, Outside)
    {
        _checks = new RestoreChecks(history);
        _client = new RestoredClient(history, _checks);
        _hasWrongClocks = Random.Chance(400);
    }

    /// <summary>It is added to its topic, so that a restore can undo even that.</summary>
    public static TopicPartition Name { get; } = new(ClusterHistory.Topic, 1);

    private bool IsTiered => History.Metadata.Image.IsTiered(Name.Topic);

    private PartitionImage? Placement => History.Metadata.Image.Topic(Name.Topic)!.Partition(Name.Partition);

    public async Task RunAsync()
    {
        await StartAsync();
        if (Random.Chance(200)) _copies.Add(new RestorePoint(History, _checks));
        await AddPartitionAsync();
        if (Random.Chance(600)) await RestartAsync();
        await _client.WriteAsync(Random.Next(8));
        await CopyAsync();
        for (int count = Random.Next(4, 12); count > 0; count--)
        {
            await _client.WriteAsync(Random.Next(12));
            await SleepAsync(Random.Next(700));
            Func<Task> step = Random.Pick<Func<Task>>(
                [CopyAsync, RestoreAsync, RestoreAsync, RestartAsync, KillAsync, LoseMetadataAsync, RebuildAsync, TierAsync, DeleteAsync]);
            Tell($"{step.Method.Name}");
            await step();
            await _client.ReadAsync(mustSucceed: false);
        }

        await FinishAsync();
        End();
    }

    private async Task StartAsync()
    {
        SetClock(mayBeBehind: true);
        History.Quorum.StartAll();
        Array.ForEach(History.Machines, machine => machine.Start());
        await UntilAsync(() => History.Machines.All(machine => History.Serving(machine.Id) is not null), "brokers do not start");
        Administrator administrator = new(History);
        await administrator.CreateAsync(TieredChecks.MetadataPartition.Topic, 1);
        _wasCreatedTiered = Random.Chance(750);
        await administrator.CreateAsync(Name.Topic, 1, _wasCreatedTiered);
        await AlterAsync(TieredChecks.MetadataPartition, "retention.ms", "-1");
        await AlterAsync(Name, "retention.ms", "-1");
        History.IsFaulty = true;
    }

    private async Task FinishAsync()
    {
        History.IsFaulty = false;
        await TierAsync();
        await RestartAsync();
        await _client.WriteAsync(2);

        // As the command advises, the refused segments of other histories are moved away. The checks may not know them all.
        _checks.MoveAway(await new Rebuilder(History, _client).RunAsync(isInterrupted: false), onlyForeign: true);
        _checks.MoveAway(await new Rebuilder(History, _client).RunAsync(isInterrupted: false), onlyForeign: false);
        await UntilAsync(IsUploaded, "the local records are not uploaded");

        // The second reader knows the markers that the first has found.
        await _client.ReadAsync(mustSucceed: true);
        await _client.ReadAsync(mustSucceed: true);

        // A leader leaves the segments of later epochs alone, so the clock has to catch up with those of a wrong one.
        await StopAllAsync(isKilled: false);
        _checks.MoveAwayIncomplete();
        PassTime(2 * YearMs);
        History.Quorum.Clock.AheadMs -= _clockErrorMs;
        await StartAllAsync(hasRemotePart: false);
        await AlterAsync(Name, "retention.ms", "1");
        await UntilAsync(() => _checks.FindOrphan() is null, "an object outlives the retention");
    }

    private async Task CopyAsync()
    {
        bool isStopped = Random.Chance(500);
        if (isStopped) await StopAllAsync(isKilled: false);
        _copies.Add(new RestorePoint(History, _checks));
        if (isStopped) await StartAllAsync(_checks.HasRemotePart);
    }

    private async Task RestoreAsync()
    {
        if (_restores++ >= RestoresMax) return;
        await StopAllAsync(isKilled: true);
        RestorePoint copy = Random.Pick(_copies);
        Tell($"restores copy {_copies.IndexOf(copy)}");
        PassTime(RestoreTakesMs);
        copy.Restore(isDeclared: Random.Chance(500));

        // A clock that is behind the epoch of the copy is like one that was restored with it, which nothing protects against.
        SetClock(mayBeBehind: (Placement?.LeaderEpoch ?? 0) < ClockEpochs.Lowest);
        _checks.AreEpochsFromClock = IsTiered && _clockErrorMs == 0 && !_wasClockAhead;

        // Until the first restore the store has one history, which the only replica must continue, also from its first epoch.
        bool mustContinue = _restores == 1 && History.Machines.Length == 1 && _wasCreatedTiered && Placement is not null
            && !_hasWrongClocks && !History.Swarm.DeletesRecords;
        long storedEnd = _checks.StoredEnd;
        await StartAllAsync(copy.HasRemotePart);
        _checks.ContinuedEnd = mustContinue && !_wasStoreDown ? storedEnd : 0;
    }

    private async Task RestartAsync()
    {
        await StopAllAsync(isKilled: Random.Chance(500));
        PassTime(Random.Pick([0, RestoreTakesMs]));
        if (Random.Chance(300)) SetClock(mayBeBehind: true);
        await StartAllAsync(_checks.HasRemotePart);
    }

    // The store takes some milliseconds for each object, so a kill can fall into any step of an upload.
    private async Task KillAsync()
    {
        await _client.WriteAsync(2);
        int objects = History.Objects.Count;
        for (int waitedMs = 0; waitedMs < 1_000 && History.Objects.Count == objects; waitedMs++) await SleepAsync(1);
        await SleepAsync(Random.Next(30));
        if (Random.Chance(500)) _copies.Add(new RestorePoint(History, _checks));
        if (Placement is { Leader: >= 0 and var leader }) History.Machines[leader].Kill(Random.Next(800));
    }

    private async Task LoseMetadataAsync()
    {
        await StopAllAsync(isKilled: false);
        _checks.NoteLostMetadata();
        foreach (BrokerMachine machine in History.Machines)
        {
            machine.WhileDown = () => machine.Disk.TrySyncAfter(
                () => machine.Disk.DeleteDirectory(Path.Combine(ClusterSettings.Directory, $"{TieredChecks.MetadataPartition}")));
        }

        await StartAllAsync(hasRemotePart: false);
    }

    private async Task RebuildAsync()
    {
        Task rebuilding = new Rebuilder(History, _client).RunAsync(isInterrupted: Random.Chance(300));
        await _client.WriteAsync(Random.Next(6));
        await rebuilding;
    }

    private Task TierAsync() => AlterAsync(Name, "remote.storage.enable", "true");

    private async Task DeleteAsync()
    {
        if (History.Swarm.DeletesRecords) await _client.DeleteRecordsAsync();
    }

    private async Task AlterAsync(TopicPartition partition, string name, string value)
    {
        IncrementalAlterConfigsRequest request = ConfigRequests.Alter(ConfigResourceType.Topic, partition.Topic, [(name, value)]);
        while (History.Metadata.Image.ConfigsOf(ConfigResource.Topic(partition.Topic)).GetValueOrDefault(name) != value)
        {
            await History.Quorum.CallAsync(this, (controller, _) => controller.IncrementalAlterConfigs(request));
        }
    }

    private async Task AddPartitionAsync()
    {
        CreatePartitionsRequest request = new() { Topics = [new() { Name = Name.Topic, Count = Name.Partition + 1, Assignments = null }] };
        while (Placement is null)
        {
            await SleepAsync(100);
            await History.Quorum.CallAsync(this, (controller, _) => controller.CreatePartitions(request));
        }
    }

    private async Task StopAllAsync(bool isKilled)
    {
        const int UntilStartedMs = int.MaxValue / 2;
        await UntilAsync(() => History.Machines.All(machine => History.Serving(machine.Id) is not null), "a broker does not return");
        foreach (BrokerMachine machine in History.Machines)
        {
            if (isKilled) machine.Kill(UntilStartedMs);
            else machine.Running!.StopFor(UntilStartedMs);
        }

        await UntilAsync(() => History.Machines.All(static machine => machine.Running is null), "a broker does not stop");
        _checks.NoteLogStarts();
    }

    // A cluster without remote segments cannot tell an empty mount point from a new store.
    private async Task StartAllAsync(bool hasRemotePart)
    {
        StoreOutage[] outages = [StoreOutage.Refuses, StoreOutage.Hangs, hasRemotePart ? StoreOutage.Empty : StoreOutage.Refuses];
        History.Outage = Random.Chance(400) ? Random.Pick(outages) : StoreOutage.None;
        _wasStoreDown = History.Outage != StoreOutage.None;
        Tell($"starts all nodes; outage of the store: {History.Outage}");
        Array.ForEach(History.Machines, static machine => machine.Start());
        bool hasRecords = Logs().Count(static log => log.LogStartOffset < log.LogEndOffset) == History.Machines.Length;
        await AddPartitionAsync();
        if (_wasStoreDown && hasRecords) await _client.WriteAsync(Random.Next(1, 6), violation: "NoWait");
        else await SleepAsync(Random.Next(2_000));
        History.Outage = StoreOutage.None;
    }

    // A controller whose clock is not set counts its epochs, as those of Apache Kafka and of earlier releases do.
    private void SetClock(bool mayBeBehind)
    {
        long unsetMs = mayBeBehind ? -NodeClock.StartMs : 0;
        long errorMs = _hasWrongClocks ? Random.Pick([0, unsetMs, unsetMs, YearMs]) : 0;
        History.Quorum.Clock.AheadMs += errorMs - _clockErrorMs;
        _clockErrorMs = errorMs;
        _wasClockAhead |= errorMs > 0;
    }

    private void PassTime(long elapsedMs)
    {
        History.Quorum.Clock.AheadMs += elapsedMs;
        foreach (BrokerMachine machine in History.Machines) machine.Clock.AheadMs += elapsedMs;
    }

    private IEnumerable<PartitionLog> Logs() => History.Machines.Select(static machine => machine.LastLog(Name)).OfType<PartitionLog>();

    private bool IsUploaded() => Logs().Any(static log => log.Tier.LocalStartOffset == log.LogEndOffset);

    private async Task UntilAsync(Func<bool> isReached, string obstacle)
    {
        for (long untilMs = History.Timeline.NowMs + TimeoutMs; !isReached(); await SleepAsync(20))
        {
            if (History.Timeline.NowMs > untilMs) throw new InvariantViolation("Heals", obstacle);
        }
    }
}
