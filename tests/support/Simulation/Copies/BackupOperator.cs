using System.Globalization;
using KafkaCompatBroker.Mirroring.Backups;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Restores;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Simulation.Copies.CopyPromises;
using StoredPoint = KafkaCompatBroker.Mirroring.Points.Point;

namespace KafkaCompatBroker.Simulation.Copies;

/// <summary>Makes backups over some days, and restores one into a new cluster. The operator does what the messages advise.</summary>
internal sealed class BackupOperator(CopyHistory history)
{
    private static readonly CopyFilter All = new(new Dictionary<string, string>());
    private static readonly CopyFilter OnlyJobs = new(new Dictionary<string, string> { ["topics.include"] = Applications.Jobs });
    private static readonly RestoreTerms Whole = new(All, new Dictionary<string, string>());

    private readonly CopyPromises _promises = new(history);
    private readonly HashSet<Uuid> _saved = [];
    private int _runs;

    // The end of the input when the last whole backup that exited with 0 began.
    private long _savedInput;

    private ModelCluster Copy => history.Destination;

    private ModelStore Store => history.Store;

    private SimulatedRandom Random => history.Random;

    public void Run()
    {
        if (history.Has(CopyFeatures.LargeTopic)) history.Applications.CreateLarge();
        for (int runs = Random.Next(1, 5); runs > 0; runs--)
        {
            history.Wait(Random.Chance(300) ? 100_000_000 : 60_000);
            if (history.Has(CopyFeatures.TwoCommands)) history.SecondCommand = () => BackUp(All);
            if (history.Has(CopyFeatures.Subsets) && Random.Chance(300)) BackUp(OnlyJobs);
            if (history.Has(CopyFeatures.DamagedStore) && runs > 1 && Store.Objects.Count > 0) Store.Objects.Remove(DrawObject());
            BackUp(All);
        }

        history.SecondCommand = null;
        bool isCalm = Random.Chance(500);
        if (Random.Chance(300)) BackUpOnOrdinaryDay();
        if (isCalm) BackUpCalmly();
        else if (history.Has(CopyFeatures.Outages) && history.Source.Topics.ContainsKey(Connector.Lines)) BackUpWithoutLines();
        if (history.Has(CopyFeatures.Subsets)) BackUp(All, new(Applications.Jobs));
        history.HasFaults = false;
        history.Source.DownUntilMs = long.MaxValue;
        if (Store.Points.Values.LastOrDefault(static point => point.Selection is null) is not { } newest) return;
        if (isCalm && history.Has(CopyFeatures.DeletedTopics) && Random.Chance(500)) RestoreDeleted();
        else if (isCalm && history.Has(CopyFeatures.DamagedStore)) RestoreDamaged(newest);
        else if (isCalm && Random.Chance(400)) RestoreExact();
        else RestoreAll(newest, isCalm);
    }

    private string DrawObject() => Random.Pick([.. Store.Objects.Keys]);

    private ModelCommand BackUp(CopyFilter filter, NamedTopics? topics = null)
    {
        long input = history.Source[Applications.Input].End;
        ModelCommand done = history.Run(
            "backup",
            command =>
            {
                BackupRun run = new(history.Source, Store, command, filter)
                {
                    Name = $"run{_runs++}",
                    StartCopier = logs => command.Start(new(history, logs)),
                };
                (StoredPoint point, StoredPoint? previous) = run.Run(topics);
                _saved.UnionWith(point.Topics.Where(static topic => topic.IsComplete()).Select(static topic => topic.Id));
                new BackupExpiry(Store, command, givenUp: null).Run(history.WallClockMs - 3_600_000, point.Selection, previous);
            },
            history.DrawKill(4_000));

        // Of two backups that overlap, the one that began first ends last here. Either may have the newest point.
        if (done.IsSuccess && filter == All && topics is null) _savedInput = input;
        PointTopic[] kept = [.. Store.Points.Values.SelectMany(static point => point.Topics).Where(static topic => topic.IsComplete())];
        Require(_saved.IsSubsetOf(kept.Select(static topic => topic.Id)), "only a covered point is deleted", done);
        bool hasObjects = kept.SelectMany(static topic => topic.AllObjects()).All(stored => Store.Objects.ContainsKey(stored.Key));
        Require(hasObjects || history.Has(CopyFeatures.DamagedStore), "no named object is deleted", done);
        return done;
    }

    private void BackUpCalmly()
    {
        history.HasFaults = false;
        history.Applications.StopAtMs = 0;
        history.Wait(200_000);
        ModelCommand backup = BackUp(All);
        Require(backup.IsSuccess, "a healthy source can be backed up", backup);
    }

    private void BackUpWithoutLines()
    {
        history.Wait(60_000);
        history.Source[Connector.Lines].OfflineUntilMs = long.MaxValue;
        BackUp(All);
    }

    private void BackUpOnOrdinaryDay()
    {
        history.HasFaults = false;
        history.Wait(200_000);
        history.Applications.BeginOrdinaryDay();
        history.Wait(Random.Next(30_000));
        ModelCommand backup = BackUp(All);
        Require(backup.IsSuccess, "a healthy cluster yields a complete point", backup);
    }

    private ModelCommand Restore(RestoreTerms terms, long? atMs = null, bool isExact = false) => history.Run(
        "restore",
        command =>
        {
            RestoreRun run = new(Copy, terms, command, () => command.Start(new(history, null, new(Store, command, terms.AcceptsLoss))));
            new BackupRestore(Copy, Store, terms, run, command).Run(atMs, isExact);
        },
        history.DrawKill(3_000));

    private void RestoreAll(StoredPoint newest, bool isCalm)
    {
        // The tiered topic does not fit without its remote storage.
        long large = newest.Topics.FirstOrDefault(static topic => topic.Name == Applications.Large)
            ?.AllObjects().Sum(each => each.Bytes) ?? 0;
        if (large > 20_000) Copy.Mirrors.DiskBytes = newest.Bytes() - (large / 2);
        if (history.Has(CopyFeatures.DamagedStore) && Store.Objects.Count > 0 && Random.Chance(500)) Store.Objects.Remove(DrawObject());
        ModelCommand verify = history.Run("verify", command => new BackupVerification(Store, command, static _ => { }).Run(atMs: null));
        Require(verify.Lines[^1].Contains(CopyReport.Time(newest.TimeMs), StringComparison.Ordinal), "one rule chooses a point", verify);
        if (history.Has(CopyFeatures.TwoCommands)) history.SecondCommand = () => Restore(Whole);
        history.HasFaults = !isCalm;
        ModelCommand restore = Restore(Whole);
        history.HasFaults = false;
        history.SecondCommand = null;
        if (!restore.IsSuccess && !isCalm) restore = Restore(Whole);
        bool isWhole = verify.IsSuccess && !verify.Names("left out");
        Require(restore.IsSuccess == isWhole, "an intact point is restored, and no other", $"{verify}; {restore}");

        if (!newest.Topics.All(static topic => topic.IsComplete())) Choose(restore);
        if (Copy.Topics.ContainsKey(Applications.Results)) _promises.CheckWork();
        if (!restore.IsSuccess || newest.Topics.Count == 1) return;
        _promises.CheckWhole(restore);
        Require(Copy[Applications.Input].End >= _savedInput, "a restore has what the last backup had", _savedInput);
        if (isCalm) _promises.CheckStrength(Copy.Topics.Keys);
        Require(!isCalm || Connector.Position(Copy) == Connector.Position(history.Source), "a connector goes on where it was", restore);
    }

    /// <summary>Runs one of the two commands that a refusal names.</summary>
    private void Choose(ModelCommand refused)
    {
        Require(Copy.Topics.Count == 0, "an incomplete point changes nothing", refused);
        string? time = refused.Lines[^1].Split("restore --at ") is [_, var rest] ? rest.Split(' ')[0] : null;
        ModelCommand chosen = time is null || Random.Chance(500) ? Restore(Whole with { AcceptsIncomplete = true })
            : Restore(Whole, DateTimeOffset.Parse(time, CultureInfo.InvariantCulture).ToUnixTimeMilliseconds());
        if (history.Has(CopyFeatures.DamagedStore) || Copy.Topics.ContainsKey(Applications.Large)) return;
        Require(Copy.Topics.Count > 0 && Copy.Topics.Values.All(static topic => topic.Note!.IsStopped), "an advised restore works", chosen);
    }

    /// <summary>A point that is made of two others must be a state of one log too.</summary>
    private void RestoreExact()
    {
        if (Store.Points.Values.Where(static point => point.Selection is null).ToArray() is not [.., var earlier, var later]) return;
        if (earlier.IsComplete() && earlier.Topics.Count > 1 && Random.Chance(500))
        {
            long atMs = earlier.TimeMs + Random.Next((int)(later.TimeMs - earlier.TimeMs));
            ModelCommand restore = Restore(Whole, atMs, isExact: true);
            Require(restore.IsSuccess, "--exact works after a complete point", restore);
            _promises.CheckWork();
            return;
        }

        string topic = Random.Pick([Table.Name, Applications.Middle, Applications.Events]);
        if (!Restore(Whole with { Pattern = new NamedTopics(topic) }, later.TimeMs - 1, isExact: true).IsSuccess) return;
        _promises.CheckRecords();
        long? start = earlier.Topics.FirstOrDefault(each => each.Name == topic)?.Partitions[0].Start;
        Require(Copy[topic].Start == (start ?? Copy[topic].Start), "an exact point continues the earlier one", topic);
    }

    private void RestoreDamaged(StoredPoint newest)
    {
        if (newest.Topics.Single(static topic => topic.Name == Applications.Input).AllObjects().ToArray() is not [_, ..] objects) return;
        byte[] bytes = Store.Objects[Random.Pick(objects).Key].Bytes;
        bytes[Random.Next(bytes.Length)] ^= (byte)(1 << Random.Next(8));
        Require(!Restore(Whole).IsSuccess, "damage is named", Applications.Input);
        ModelCommand restore = Restore(Whole with { AcceptsLoss = true });
        _promises.CheckRecords();
        HashSet<ModelRecord> restored = [.. Copy[Applications.Input].Committed()];
        int lost = history.Source[Applications.Input].Batches.Count(batch => !restored.IsSupersetOf(batch.Records));
        Require(lost <= 1 && Copy.Topics[Applications.Input].Note!.IsStopped, "one damaged batch costs that batch", restore);
        Require(lost == 0 || !restore.IsSuccess, "damage is named", restore);
    }

    private void RestoreDeleted()
    {
        StoredPoint? last = Store.Points.Values.LastOrDefault(point => point.Topics.Any(topic => topic.Name == Applications.Scratch
            && topic.IsComplete() && topic.AllObjects().All(stored => Store.Objects.ContainsKey(stored.Key))));
        if (last is null || Store.Points.Values.Count(point => point.TimeMs == last.TimeMs) > 1) return;
        RestoreTerms terms = Whole with { Pattern = new NamedTopics(Applications.Scratch) };
        ModelCommand restore = Restore(terms, last.TimeMs, isExact: true);
        if (restore.Names("needs a later restore point")) restore = Restore(terms, last.TimeMs);
        Require(Copy.Topics.GetValueOrDefault(Applications.Scratch)?.Note!.IsStopped == true, "an advised restore works", restore);
    }
}
