using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>The command line of kafka-broker restore.</summary>
internal static class RestoreOptions
{
    public static readonly Option Deleted = new(
        "deleted", null,
        "Restores deleted topics that the brokers still keep under delete.topic.keep.ms. Without --topics, lists them.");
    public static readonly Option Stray = new(
        "stray", null,
        "Restores from stray logs, which are on the brokers' disks but not in the metadata. Without --topics, lists them.");
    public static readonly Option As = new("as", "NAME", "Restores the one topic of --topics under this name.");
    public static readonly Option Exact = new(
        "exact", null,
        "With --at: also restores the batches of the next restore point up to that time. Group offsets stay at the earlier one.");
    public static readonly Option Id = new(
        "id", "ID",
        "With --deleted or --stray: selects a topic by its listed ID, if several had the same name. The ID in the name of a stray "
        + "directory selects only that directory.");
    public static readonly Option Discard =
        new("discard", null, "With --deleted or --stray: removes the topics of --topics, by exact name, for good.");
    public static readonly Option DiscardRestored =
        new("discard-restored", null, "With --stray: removes a topic's stray logs once they are restored, compared and fsynced.");
    public static readonly Option Force = new(
        "force", null,
        "Restores even if the topics may not fit on the disks. With --deleted or --stray, continues without brokers that are down. With "
        + "--stray, also skips damaged batches, and lets --discard remove logs that are only partly restored.");
    public static readonly Option SkipGroups = new("skip-groups", null, "Does not restore consumer group offsets.");

    public static readonly Option AddGroups =
        new("add-groups", null, "For topics that were restored with --skip-groups: sets the offsets that groups lack.");

    public static readonly Option AcceptLoss =
        new("accept-loss", null, "With --from: leaves out damaged batches and missing objects, names them, and exits with 1.");

    public static readonly Option AcceptIncomplete =
        new("accept-incomplete", null, "With --from: uses an incomplete restore point, rewinds groups, and exits with 1.");

    public static readonly Option AcceptSchemas =
        new("accept-schemas", null, "With --from: restores topics although their schema IDs mean other schemas in this cluster.");

    public static readonly Option AcceptReaders =
        new("accept-readers", null, "With --as: restores the topic although users who may not read the original can read the copy.");

    public static readonly Option[] All =
    [
        CopyOptions.From, Deleted, Stray, As, Exact, Id, Discard, DiscardRestored, Force, SkipGroups, CopyOptions.At, CopyOptions.Topics,
        CopyOptions.StoreConfig, CopyOptions.Override, CopyOptions.Factor, CopyOptions.Server, Option.Config, CopyOptions.DryRun,
        CopyOptions.Rate, AddGroups, AcceptLoss, AcceptIncomplete, AcceptSchemas, AcceptReaders,
        Option.Json with { Help = "Prints the list of --deleted or --stray as one JSON object." },
    ];

    /// <exception cref="UsageException">The options do not fit together.</exception>
    public static void Check(GivenOptions given)
    {
        if (((Option[])[CopyOptions.From, Deleted, Stray]).Count(source => given.Has(source.Name)) != 1)
        {
            throw given.Refuse("Exactly one of the following arguments is required: [from], [deleted], [stray]");
        }

        given.Exclude(Deleted.Name, CopyOptions.At.Name, CopyOptions.StoreConfig.Name, DiscardRestored.Name);
        given.Exclude(Stray.Name, CopyOptions.At.Name, CopyOptions.StoreConfig.Name);
        given.Exclude(CopyOptions.From.Name, Id.Name, Discard.Name, DiscardRestored.Name);
        given.Exclude(Option.Json.Name, CopyOptions.From.Name, CopyOptions.Topics.Name);
        given.Exclude(AcceptLoss.Name, Deleted.Name, Stray.Name);
        given.Exclude(AcceptIncomplete.Name, Deleted.Name, Stray.Name);
        given.Exclude(AcceptSchemas.Name, Deleted.Name, Stray.Name);
        given.Exclude(AddGroups.Name, SkipGroups.Name, Stray.Name, Discard.Name);
        given.Exclude(Discard.Name, As.Name, SkipGroups.Name, CopyOptions.Override.Name, CopyOptions.Factor.Name, DiscardRestored.Name);
        if (given.Has(Exact.Name) && !given.Has(CopyOptions.At.Name)) throw given.Missing(CopyOptions.At.Name);
        if (given.Has(AcceptReaders.Name) && !given.Has(As.Name)) throw given.Missing(As.Name);
        if (!given.Has(CopyOptions.Topics.Name) && Array.Exists([As, Discard, DiscardRestored, Id], option => given.Has(option.Name)))
        {
            throw given.Missing(CopyOptions.Topics.Name);
        }

        if (given.Value(As.Name) is { } name && TopicName.FindProblem(name) is { } problem)
        {
            throw new ToolFailure($"--as {name}: {problem}");
        }
    }
}
