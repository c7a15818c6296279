using System.Buffers.Text;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Copying.Stores;
using KafkaCompatBroker.Schemas;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Machines;
using KafkaCompatBroker.Tools.Mirrors;
using KafkaCompatBroker.Tools.Subjects;

namespace KafkaCompatBroker.Tools.Erasing;

/// <summary>kafka-broker erase: its options, and the parts that erasing and checking share.</summary>
internal static class EraseTool
{
    // Every request of a search has all keys.
    private const int KeysMax = 100_000;

    // A broker that is down makes the result incomplete, and need not be awaited for long.
    private const string TimeoutMs = "20000";

    public static readonly Option Windows =
        new("windows", null, "Also erases the keys that Kafka Streams has made of these keys and a window or a session.");

    public static readonly Option IfExists = new("if-exists", null, "Exits with 0 even if none of the keys has a record in the topic.");

    private static readonly Option Key = new("key", "KEY", "The key, as text. Repeat it for several.");
    private static readonly Option KeysFile = new("keys-file", "FILE", "A file with one key in each line.");
    private static readonly Option AsBase64 = new("base64", null, "The keys are bytes, in Base64.");
    private static readonly Option Check =
        new("check", null, "Only searches, in the topics with these names or patterns, or else in all but the internal ones.");
    private static readonly Option Backups = new("backups", "STORE", "Also searches this store of kafka-broker backup.");
    private static readonly Option Keep = new("keep", "AGE", "The --keep of the backups, which tells when a restore point expires.");

    public static CommandGroup Commands { get; } = new(
        "erase",
        new GroupCommand(
            " [TOPIC...]", "erases keys from a compacted topic, and exits with 0 only if no broker has a value of them any more",
            [
                Key, KeysFile, AsBase64, Windows, IfExists, Check, Backups, Keep, CopyOptions.StoreConfig, .. RegistryAddress.Options,
                RecoveryPlan.Yes, Option.Json,
            ],
            Run));

    private static int Run(ToolContext context, string[] topics, GivenOptions given) => CopyOptions.Run(context, given, report =>
    {
        bool isCheck = given.Has(Check.Name);
        if (!isCheck && topics.Length != 1) throw given.Refuse($"Name one topic, or add --{Check.Name} to search several.");
        bool needsStore = given.Has(Keep.Name) || given.Has(CopyOptions.StoreConfig.Name);
        if (needsStore && !given.Has(Backups.Name)) throw given.Missing(Backups.Name);
        long? keepMs = given.Value(Keep.Name) is { } age ? BackupTool.ParseAge(age, report) : null;
        string[] texts = ReadKeys(given);
        using BackupStore? store = given.Value(Backups.Name) is { } location
            ? StoreOptions.Open(context, location, given.Value(CopyOptions.StoreConfig.Name), report) : null;

        ClusterConnection connection = ClusterConnection.Choose(context, given);
        connection.Properties.TryAdd("request.timeout.ms", TimeoutMs);
        connection.Properties.TryAdd("default.api.timeout.ms", connection.Properties["request.timeout.ms"]);
        using ClusterClient client = new(connection.Settings(context));
        SearchedTopics searched = new(topics, client.FindRegistryTopic());
        RegistryKeys registry = new(context, given, connection);
        WantedKeys keys = new(texts, given.Has(AsBase64.Name), registry.Keys) { TakesWindows = given.Has(Windows.Name) };
        using ClusterSearch search = new(client, searched, keys, report);
        Receipt receipt = new([.. texts.Distinct()], isCheck) { AcceptsAbsence = given.Has(IfExists.Name) };
        if (isCheck) search.Run();
        else new Erasure(client, topics[0], search, receipt, report).Run(forms => Confirm(context, given, forms));
        SearchEntries.AddTo(receipt, search, registry.Advice);
        if (store is not null) BackupEntries.AddTo(receipt, store, searched, keys, keepMs, report);
        else receipt.Add(new(EntryKind.Skipped, $"Backups were not searched. To search them, pass --{Backups.Name} {Backups.Value}."));
        receipt.Print(context, report);
    });

    private static string[] ReadKeys(GivenOptions given)
    {
        if (!given.Has(Key.Name) && !given.Has(KeysFile.Name)) throw given.Refuse($"Pass --{Key.Name} or --{KeysFile.Name}.");
        string[] keys = [.. given.Values(Key.Name), .. given.Values(KeysFile.Name).SelectMany(KeyFile.Read)];
        if (keys.Length is 0 or > KeysMax) throw new ToolFailure($"There are {keys.Length} keys. Pass from 1 to {KeysMax} at a time.");
        return given.Has(AsBase64.Name) && Array.Find(keys, static key => !Base64.IsValid(key, out int bytes) || bytes == 0) is { } wrong
            ? throw new ToolFailure($"--{AsBase64.Name}: {ShellText.OneLine(wrong)} is not Base64.") : keys;
    }

    private static void Confirm(ToolContext context, GivenOptions given, IEnumerable<string> forms)
    {
        if (given.Has(RecoveryPlan.Yes.Name)) return;
        string list = string.Concat(Receipt.Some(forms).Select(static form => $"  {ShellText.OneLine(form)}\n"));
        if (!context.IsInteractive || given.Has(Option.Json.Name))
        {
            throw new UnconfirmedException($"This would erase:\n{list}Nothing was changed. To continue, pass --{RecoveryPlan.Yes.Name}.");
        }

        bool agrees = context.Agrees($"This will erase:\n{list}That cannot be undone. Continue?");
        if (!agrees) throw new UnconfirmedException("Nothing was changed.");
    }
}
