using System.Net;
using KafkaCompatBroker.Broker.Handlers.Data;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Security;

/// <summary>A new topic has its partitions a moment before guards know its name.</summary>
public sealed class NewTopicTests
{
    [Fact]
    public void An_id_that_the_guard_does_not_know_never_reaches_the_handler()
    {
        (ConfigResolver properties, MetadataPublisher publisher) = (new(SecuredBroker.Properties()), new());
        RequestContext context = new()
        {
            ApiKey = ApiKey.Produce,
            ApiVersion = 13,
            CorrelationId = 0,
            ClientId = null,
            Session = new(CancellationToken.None),
            Listener = new("CLIENTS", ApiListeners.Broker, "PLAINTEXT"),
            ConnectionId = 0,
            RemoteAddress = new IPEndPoint(IPAddress.Loopback, 1),
            LocalAddress = new IPEndPoint(IPAddress.Loopback, 2),
            WallClockMs = 0,
            Authorizer = Authorizer.From(properties, publisher, static () => null, NullLoggerFactory.Instance),
        };
        ProduceResponse? refusal = new ProduceHandler(null!, null!, null!, null!)
            .Authorize(context, new() { Acks = 1, TopicData = [new() { TopicId = RandomId.Next(), PartitionData = [new()] }] }).Refusal;

        Assert.Equal(ErrorCode.UnknownTopicId, refusal?.Responses[0].PartitionResponses[0].ErrorCode);
        Assert.Equal(
            ErrorCode.UnknownTopicId,
            new FetchAuthorization(context, replicaId: -1, [], MetadataImage.Empty).Authorize(new(RandomId.Next(), "", 0)));
    }
}
