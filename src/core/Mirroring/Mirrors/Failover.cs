using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Types;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>mirror stop: makes copied topics writable now, without their source.</summary>
public static class Failover
{
    /// <param name="cluster">The destination.</param>
    /// <param name="pattern">The value of --topics.</param>
    /// <param name="names">Its entries as they were written.</param>
    /// <param name="report">Gets what each topic has.</param>
    public static void Run(ICluster cluster, ITopicSelection pattern, string[] names, CopyReport report)
    {
        MirrorTopics mirrors = new(cluster, report);
        MirrorData[] notes = Array.FindAll(mirrors.Describe().Topics, note => pattern.Matches(note.Name));
        if (notes.Length == 0) throw new CommandFailure("No copied topic matches --topics. kafka-broker mirror describe lists them.");
        foreach (string name in pattern.Unmatched(notes.ToArray(static note => note.Name))) report.Problem($"{name} is no copied topic.");

        // A restore can still be completed, so only its exact name gives that up.
        MirrorData[] restores = Array.FindAll(notes, note => note is { IsStopped: false, SourceKind: not (sbyte)MirrorSourceKind.Cluster }
            && !names.Contains(note.Name));
        foreach (MirrorData note in restores) report.Warn($"{note.Name} is being restored, and is stopped only by its exact name.");
        notes = [.. notes.Except(restores)];
        HashSet<string> stopped = [.. mirrors.Stop(notes)];
        foreach (MirrorData note in notes.Where(note => stopped.Contains(note.Name)))
        {
            string holds = note.IsStopped ? "It was stopped before."
                : note.CompleteAtMs < 0 ? "It was never noted as complete."
                : $"It has at least what the source had at {CopyReport.Time(note.CompleteAtMs)}.";
            report.Say($"{note.Name} {(report.IsDryRun ? "would be" : "is")} writable. {holds}");
            MirrorStatus status = MirrorStatus.Parse(note);
            MirrorState state = MirrorStatus.StateOf(note);
            if (state == MirrorState.Mirroring && status.HasOnlyWarnings) report.Warn($"{note.Name}: {status.Remarks}");
            if (status.WasCompacted) report.Warn($"{note.Name} may have compacted records that the source has kept.");
            if (state == MirrorState.Failing) report.Warn($"{note.Name} was failing: {status.Text}");
            if (state == MirrorState.Joining)
            {
                report.Warn($"{note.Name} had not caught up. Reset the groups and connectors that write to it, or they skip the results "
                    + "that it lacks. Groups that read it may have no offsets.");
            }
            else if (state == MirrorState.Restoring)
            {
                report.Warn($"The restore of {note.Name} had not ended, so its groups may have no offsets. Check them before they start.");
            }
        }

        if (stopped.Count > 0) report.AdviseOnLocalState();
    }
}
