using System.Text.Json.Nodes;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Records;
using Topic = KafkaCompatBroker.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Copies the matches of a search to another topic. They are counted first, and then exactly those ranges are copied.</summary>
internal static class ReplayCalls
{
    private const int IdLengthMax = 64;

    /// <summary>Runs one step of the count. Changes nothing.</summary>
    public static async Task<JsonObject> CountAsync(ConsoleCall call)
    {
        RecordQuestion question = new(call);
        Topic target = await FindTargetAsync(call).WithoutHostPool();
        bool hasKeys = false;
        RecordPass pass = await RecordPass.RunAsync(call, question, copies: true, (_, _, record) =>
        {
            hasKeys |= record.HasKey;
            return new(record.Offset, record.TimestampMs, Json: null);
        }).WithoutHostPool();
        pass.Response["count"] = pass.Found.Count;
        pass.Response["targetId"] = $"{target.TopicId}";
        pass.Response["hasKeys"] = hasKeys;
        pass.Response["sameRefusal"] =
            FindRefusalOfSame(target, pass.Response["ranges"]!.AsArray().Select(static range => (int)range!["partition"]!));
        pass.Response["stepMax"] = RecordPass.CopiesMax;
        return pass.Response;
    }

    /// <summary>
    /// Runs one step of the copy. A refusal means that the step has written nothing. If it fails after that, the response has a problem,
    /// says how many records were copied and how many more may have been, and has no cursor. Its "resume" has the arguments that
    /// continue without copying a confirmed record again. A record that the target refuses is named as "refused", in the response or in the
    /// details of the refusal, and is skipped if it is added to the argument "passed". With "skipsRefused" all such records are skipped,
    /// and listed as "skipped"; a step may then have a "resume" without a problem. With "replayId" and "step", a request can be repeated
    /// safely: see <see cref="ReplaySteps"/>.
    /// </summary>
    public static async Task<JsonObject> CopyAsync(ConsoleCall call)
    {
        (string? id, int? step) = (call.Given.TextOrNull("replayId", IdLengthMax), call.Given.NumberOrNull<int>("step"));
        if (id is null && step is null) return await CopyOnceAsync(call).WithoutHostPool();
        if (id is null or "" || step is not > 0) throw RefusedCallException.Invalid("Give both a replayId and a step, counted from 1.");
        return await call.Replays.RunAsync(call.Session.Principal.Text, id, step.Value, call.Given.Hash(), () => CopyOnceAsync(call))
            .WithoutHostPool();
    }

    private static async Task<JsonObject> CopyOnceAsync(ConsoleCall call)
    {
        RecordQuestion question = new(call);
        Topic target = await FindTargetAsync(call).WithoutHostPool();
        LedPartition[] targets = [.. LedPartition.AllOf(target)];
        if (question.Cursor.Count == 0) throw RefusedCallException.Invalid("cursor is missing: give the ranges of records/count.");
        bool keepsPartitions = call.Given.TextOrNull("partitioner") == "Same";
        if (keepsPartitions && FindRefusalOfSame(target, question.Cursor.Keys) is { } refusal) throw RefusedCallException.Invalid(refusal);
        ReplayMarks passed = new(call.Given.Items("passed"), targets, keepsPartitions);
        RecordPass pass = await RecordPass.RunAsync(call, question, copies: true, FoundRecord.WithCopy).WithoutHostPool();
        Partitioner? partitioner = null;
        var copies = pass.Found.Where(each => !passed.Includes(TargetOf(each), SourceOf(each))).ToLookup(each => targets[TargetOf(each)]);
        ReplayWriter.Written[] results = await new ReplayWriter(call, call.Given.Flag("skipsRefused")).WriteAsync(copies).WithoutHostPool();
        pass.Response["copied"] = results.Sum(static result => result.Copied);
        pass.Response["uncertain"] = results.Sum(static result => result.Uncertain);
        pass.Response["skipped"] = copies.Zip(results)
            .SelectMany(static each => each.Second.Skipped, static (each, index) => SourceOf(each.First.ElementAt(index))).Order()
            .ToJson(static source => new JsonObject { ["partition"] = source.Partition, ["offset"] = source.Offset });
        if (copies.Zip(results).All(static each => each.Second.Passed == each.First.Count())) return pass.Response;
        if (copies.Zip(results).FirstOrDefault(static each => each.Second.Failure is not null)
            is ({ } failed, { Failure: { } failure, Passed: var before }))
        {
            JsonObject? refused =
                ReplayWriter.IsOfRecord(failure.Error) ? passed.Describe(failed.Key.Index, SourceOf(failed.ElementAt(before))) : null;
            if (results.All(static result => result.Passed + result.Uncertain == 0))
            {
                RefusedCallException.ThrowIfError(failure.Error, failure.Message, new() { ["refused"] = refused });
            }

            (pass.Response["problem"], pass.Response["refused"]) = (failure.Message, refused);
        }

        foreach ((var same, ReplayWriter.Written result) in copies.Zip(results).Where(static each => each.Second.Passed > 0))
        {
            passed.Add(same.Key.Index, SourceOf(same.ElementAt(result.Passed - 1)));
        }

        pass.Response["cursor"] = null;
        pass.Response["resume"] = new JsonObject { ["cursor"] = pass.Response["ranges"]!.DeepClone(), ["passed"] = passed.ToJson() };
        return pass.Response;

        int TargetOf((int Partition, FoundRecord Record) found) => keepsPartitions || targets.Length == 1 || found.Record.Copy!.Key is null
            ? found.Partition % targets.Length
            : (partitioner ??= call.Given.Choice<Partitioner>("partitioner")).PartitionOf(found.Record.Copy.Key, targets.Length);
    }

    private static string? FindRefusalOfSame(Topic target, IEnumerable<int> sources) =>
        sources.DefaultIfEmpty().Max() is var last && last >= target.Partitions.Length
            ? $"{target.Name} has no partition {last}. Choose a partitioner." : null;

    private static (int Partition, long Offset) SourceOf((int Partition, FoundRecord Record) found) =>
        (found.Partition, found.Record.Offset);

    // The brokers decide again about each batch. This says so before anything is counted.
    private static async Task<Topic> FindTargetAsync(ConsoleCall call)
    {
        string name = call.Given.Text("target");
        if (name == call.Given.Text("topic")) throw RefusedCallException.Invalid("A replay needs another topic than its source.");
        Topic target = await call.Link.FindTopicAsync(name).WithoutHostPool();
        if (!target.Allows(AclOperation.Write))
        {
            throw RefusedCallException.Forbidden($"{call.Session.Principal} may not write to {name}.");
        }

        string? refusal = TopicName.IsInternal(name) ? $"{name} is an internal topic." : call.Node.Image.CopyRefusal(name);
        return refusal is null ? target : throw RefusedCallException.Invalid(refusal);
    }
}
