using System.Text.Json.Nodes;

namespace KafkaCompatBroker.WebConsole.Api;

/// <param name="Takes">Its arguments, separated by spaces. list.field is a field of the objects in a list. All others are refused.</param>
internal sealed record ApiCall(Func<ConsoleCall, Task<JsonObject>> RunAsync, string Takes);

/// <summary>The calls under /console/api/. A read-only console serves the queries and refuses the changes.</summary>
internal static class ApiCalls
{
    private const string OfEveryChange = "topicId confirm";
    private const string List = "filter sort descending page";
    private const string Configs = "type name configs.name configs.value isNew";
    private const string Acl = "principal permission operation host type name pattern";

    private const string Search = "topic partition from at until text where unevaluated zoneOffsets.text zoneOffsets.ms fields.path "
        + "cursor.partition cursor.start cursor.end cursor.reached";

    private const string Replay = $"{Search} target targetId partitioner replayId step skipsRefused "
        + "passed.target passed.targets passed.partition passed.offset";

    private const string Message = "topic key value partition partitioner headers.key headers.keyBytes headers.value "
        + "keySubject keySchemaId keySchemaGuid keyInHeader keyMessage keyOriginal "
        + "valueSubject valueSchemaId valueSchemaGuid valueInHeader valueMessage valueOriginal";

    public static IReadOnlyDictionary<string, ApiCall> Queries { get; } = new Dictionary<string, ApiCall>
    {
        ["rights"] = new(RightCalls.DescribeAsync, ""),
        ["overview"] = new(OverviewCalls.DescribeAsync, ""),
        ["nodes"] = new(NodeCalls.DescribeAsync, ""),
        ["broker/directories"] = new(BrokerCalls.ListDirectoriesAsync, "broker"),
        ["broker/replicas"] = new(BrokerCalls.ListReplicasAsync, $"{List} broker"),
        ["topics"] = new(TopicCalls.ListAsync, $"{List} internal stars.topic"),
        ["topics/deleted"] = new(CopyCalls.ListDeletedAsync, ""),
        ["topic"] = new(TopicCalls.DescribeAsync, "topic"),
        ["configs"] = new(ConfigCalls.DescribeAsync, $"{List} type name"),
        ["configs/loss"] = new(LossPreview.DescribeAsync, $"{Configs} {OfEveryChange}"),
        ["records"] = new(RecordCalls.SearchAsync, Search),
        ["record"] = new(RecordCalls.ReadAsync, $"{Search} offset"),
        ["records/sample"] = new(SendCalls.SampleAsync, "topic"),
        ["records/preview"] = new(SendCalls.PreviewAsync, $"{Message} {OfEveryChange}"),
        ["records/export"] = new(RecordCalls.ExportAsync, $"{Search} topicId"),
        ["records/count"] = new(ReplayCalls.CountAsync, $"{Search} topicId target"),
        ["subjects"] = new(SubjectCalls.ListAsync, List),
        ["subject"] = new(SubjectCalls.DescribeAsync, "subject version"),
        ["groups"] = new(GroupCalls.ListAsync, List),
        ["group"] = new(GroupCalls.DescribeAsync, $"{List} group"),
        ["offsets/plan"] = new(ResetPreview.PlanAsync, $"group topic partition to at {PlanRows("reached")}"),
        ["users"] = new(UserCalls.ListAsync, List),
        ["acls"] = new(AclCalls.ListAsync, List),
        ["acls/check"] = new(AclCalls.CheckAsync, "principal groups host operation type name"),
        ["quotas"] = new(QuotaCalls.ListAsync, List),
        ["clients"] = new(ClientCalls.ListAsync, $"{List} internal"),
        ["clients/metrics"] = new(ClientCalls.ListMetricsAsync, List),
        ["subscriptions"] = new(ConfigCalls.ListSubscriptionsAsync, List),
    };

    /// <summary>The calls that read keys, values, headers or schemas.</summary>
    public static IReadOnlySet<string> MessageQueries { get; } = new HashSet<string>
    {
        "records", "record", "records/sample", "records/preview", "records/export", "records/count", "records/replay",
        "subjects", "subject",
    };

    public static IReadOnlyDictionary<string, ApiCall> Changes { get; } = new Dictionary<string, ApiCall>
    {
        ["nodes/alter"] = Change(
            NodeCalls.AlterAsync, "operation broker topic topics.topic topics.topicId factor acceptsUnavoidable isDryRun"),
        ["partitions/reassign"] = Change(NodeCalls.ReassignAsync, "topic partition replicas.id"),
        ["leaders/elect"] = Change(NodeCalls.ElectAsync, ""),
        ["topics/create"] = Change(TopicCalls.CreateAsync, "topic partitions replicas configs.name configs.value"),
        ["topics/grow"] = Change(TopicCalls.GrowAsync, "topic partitions"),
        ["topics/delete"] = Change(TopicCalls.DeleteAsync, "topic"),
        ["configs/set"] = Change(ConfigCalls.SetAsync, Configs),
        ["records/send"] = Change(SendCalls.SendAsync, Message),
        ["records/replay"] = Change(ReplayCalls.CopyAsync, Replay),
        ["records/delete"] = Change(RecordCalls.DeleteAllAsync, "topic"),
        ["subjects/register"] = Change(
            SubjectCalls.RegisterAsync, "subject schemaType schema references.name references.subject references.version"),
        ["subjects/level"] = Change(SubjectCalls.SetLevelAsync, "subject level"),
        ["subjects/delete"] = Change(SubjectCalls.DeleteAsync, "subject version"),
        ["groups/delete"] = Change(GroupCalls.DeleteAsync, "group"),
        ["members/remove"] = Change(GroupCalls.RemoveMemberAsync, "group member instanceId"),
        ["offsets/set"] = Change(OffsetCalls.SetAsync, $"group {PlanRows("offsets")}"),
        ["offsets/delete"] = Change(OffsetCalls.DeleteAsync, "group topic"),
        ["users/set"] = Change(UserCalls.SetAsync, "user password mechanism isNew keepConnections"),
        ["users/delete"] = Change(UserCalls.DeleteAsync, "user mechanism"),
        ["acls/create"] = Change(AclCalls.CreateAsync, Acl),
        ["acls/delete"] = Change(AclCalls.DeleteAsync, Acl),
        ["quotas/set"] = Change(QuotaCalls.SetAsync, "entity.type entity.name key value"),
    };

    private static ApiCall Change(Func<ConsoleCall, Task<JsonObject>> run, string takes) => new(run, $"{takes} {OfEveryChange}");

    // The rows of offsets/plan are sent back whole.
    private static string PlanRows(string list) => string.Join(' ', ResetPreview.RowFields.Split(' ').Select(field => $"{list}.{field}"));
}
