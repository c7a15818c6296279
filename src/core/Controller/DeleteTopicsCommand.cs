using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Quotas;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using static KafkaCompatBroker.Protocol.Messages.DeleteTopicsRequest;
using static KafkaCompatBroker.Protocol.Messages.DeleteTopicsResponse;

namespace KafkaCompatBroker.Controller;

/// <summary>Decides DeleteTopics: by name, from v6 also by id (KIP-516).</summary>
internal static class DeleteTopicsCommand
{
    public static Decision<DeleteTopicsResponse> Decide(ControllerContext context, DeleteTopicsRequest request, MutationQuota? quota)
    {
        if (!context.Settings.IsTopicDeletionEnabled) return Decision<DeleteTopicsResponse>.WithoutRecords(Disabled(request));
        var results = new List<DeletableTopicResult>();
        var toDelete = new Dictionary<Uuid, TopicImage>();
        HashSet<Uuid> namedTwice = [];
        foreach (IGrouping<(string? Name, Uuid Id), DeleteTopicState> group in All(request)
            .GroupBy(static state => (state.Name, state.TopicId)))
        {
            CommandError? error = Find(context.Image, group.Key.Name, group.Key.Id, group.Count(), out TopicImage? topic)
                ?? CommandError.OfRule(context.Rules.CheckDelete(topic!.Name, context.Principal));
            if (error is null && !toDelete.TryAdd(topic!.Id, topic))
            {
                // Named twice, once by name and once by id: neither is trusted.
                namedTwice.Add(topic.Id);
                error = new CommandError(ErrorCode.InvalidRequest, "The provided topic name maps to an ID that was already supplied.");
            }

            results.Add(new DeletableTopicResult
            {
                Name = topic?.Name ?? group.Key.Name,
                TopicId = topic?.Id ?? group.Key.Id,
                ErrorCode = error?.Code ?? ErrorCode.None,
                ErrorMessage = error?.Message,
            });
        }

        results.RemoveAll(result => result.ErrorCode == ErrorCode.None && namedTwice.Contains(result.TopicId));
        foreach (DeletableTopicResult result in results)
        {
            if (result.ErrorCode != ErrorCode.None || quota?.TryTake(toDelete[result.TopicId].Partitions.Length) != false) continue;
            result.ErrorCode = CommandError.QuotaExceeded.Code;
            result.ErrorMessage = CommandError.QuotaExceeded.Message;
        }

        Uuid[] ids = results.Where(static result => result.ErrorCode == ErrorCode.None).ToArray(static result => result.TopicId);
        IMessage[] records =
        [
            .. ids.Select(static id => new RemoveTopicRecord { TopicId = id }),
            .. ids.Where(id => context.Image.MirrorNoteOf(id) is not null).Select(static id => MirrorNotes.Record(id, null)),
        ];
        return new Decision<DeleteTopicsResponse>(records, new DeleteTopicsResponse { Responses = [.. results] });
    }

    private static DeleteTopicsResponse Disabled(DeleteTopicsRequest request) => new()
    {
        Responses = All(request).ToArray(static state => new DeletableTopicResult
        {
            Name = state.Name,
            TopicId = state.TopicId,
            ErrorCode = ErrorCode.TopicDeletionDisabled,
            ErrorMessage = "Topic deletion is disabled.",
        }),
    };

    private static IEnumerable<DeleteTopicState> All(DeleteTopicsRequest request) =>
        request.Topics.Concat(request.TopicNames.Select(static name => new DeleteTopicState { Name = name }));

    private static CommandError? Find(MetadataImage image, string? name, Uuid id, int mentions, out TopicImage? topic)
    {
        topic = null;
        bool hasId = id != default;
        if (name is not null && hasId)
        {
            return new CommandError(ErrorCode.InvalidRequest, "You may not specify both topic name and topic id.");
        }

        if (name is null && !hasId) return new CommandError(ErrorCode.InvalidRequest, "Neither topic name nor id were specified.");
        if (mentions > 1) return new CommandError(ErrorCode.InvalidRequest, hasId ? "Duplicate topic id." : "Duplicate topic name.");
        topic = hasId ? image.Topic(id) : image.Topic(name!);
        if (topic is not null) return null;
        return hasId
            ? new CommandError(ErrorCode.UnknownTopicId, ErrorCode.UnknownTopicId.Text())
            : new CommandError(ErrorCode.UnknownTopicOrPartition, ErrorCode.UnknownTopicOrPartition.Text());
    }
}
