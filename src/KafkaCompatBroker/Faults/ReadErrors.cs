using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Faults;

/// <summary>
/// Errors for APIs that read topics. The handler runs first and its results are replaced, because a request within a fetch session or for
/// all metadata does not name its topics.
/// </summary>
internal static class ReadErrors
{
    public static async ValueTask<IMessage?> FetchAsync(InterceptedRequest request)
    {
        var response = (FetchResponse)(await request.HandleAsync().WithoutHostPool())!;
        foreach (var topic in Failing(request, response.Responses, topic => request.NameOf(topic.Topic, topic.TopicId)))
        {
            topic.Partitions = Array.ConvertAll(topic.Partitions, partition => new FetchResponse.PartitionData
            {
                PartitionIndex = partition.PartitionIndex,
                ErrorCode = request.Error,
                HighWatermark = -1,
                Records = ReadOnlyMemory<byte>.Empty,
            });
        }

        return response;
    }

    public static async ValueTask<IMessage?> ListOffsetsAsync(InterceptedRequest request)
    {
        var response = (ListOffsetsResponse)(await request.HandleAsync().WithoutHostPool())!;
        foreach (var topic in Failing(request, response.Topics, static topic => topic.Name))
        {
            topic.Partitions = Array.ConvertAll(topic.Partitions, partition => new ListOffsetsResponse.ListOffsetsPartitionResponse
            {
                PartitionIndex = partition.PartitionIndex,
                ErrorCode = request.Error,
            });
        }

        return response;
    }

    public static async ValueTask<IMessage?> MetadataAsync(InterceptedRequest request)
    {
        var response = (MetadataResponse)(await request.HandleAsync().WithoutHostPool())!;
        foreach (var topic in Failing(request, response.Topics, static topic => topic.Name))
        {
            topic.ErrorCode = request.Error;
            topic.Partitions = [];
        }

        return response;
    }

    private static TTopic[] Failing<TTopic>(InterceptedRequest request, TTopic[] topics, Func<TTopic, string?> nameOf) =>
        request.TakeError(topics.Select(nameOf)) ? Array.FindAll(topics, topic => request.Fails(nameOf(topic))) : [];
}
