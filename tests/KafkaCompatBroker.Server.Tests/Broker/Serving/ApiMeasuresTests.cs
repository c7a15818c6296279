using KafkaCompatBroker.Broker.Serving.Measuring;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Serving;

public sealed class ApiMeasuresTests
{
    private static readonly double[] Shares = [0.5, 0.99, 0.999];

    private readonly ApiMeasures _measures = new("Produce", 13);

    [Fact]
    public void Percentiles_are_nearly_right()
    {
        for (int microseconds = 1; microseconds <= 100_000; microseconds++)
        {
            _measures[RequestStage.Total].Add(5, TimeSpan.FromMicroseconds(microseconds), 1);
        }

        double[] found = Read(5);
        Assert.InRange(found[0], 45, 55);
        Assert.InRange(found[1], 88, 115);
        Assert.InRange(found[2], 88, 115);
    }

    [Fact]
    public void A_sample_counts_as_often_as_its_weight()
    {
        _measures[RequestStage.Total].Add(5, TimeSpan.FromMicroseconds(1_000), 7);
        _measures[RequestStage.Total].Add(5, TimeSpan.FromMicroseconds(500_000), 1);
        Assert.InRange(Read(5)[0], 0.8, 1.3);
        Assert.InRange(Read(5)[1], 400, 600);
    }

    [Fact]
    public void Only_this_span_and_the_one_before_count()
    {
        _measures[RequestStage.Total].Add(5, TimeSpan.FromMicroseconds(8_000), 1);
        Assert.InRange(Read(6)[0], 7, 10);
        Assert.Equal(0, Read(7)[0]);
        _measures[RequestStage.Total].Add(8, TimeSpan.FromMicroseconds(2_000), 1);
        Assert.InRange(Read(8)[0], 1.5, 2.6);
    }

    [Fact]
    public void Each_part_of_a_response_counts_its_error()
    {
        _measures.Count(
            9,
            new ProduceResponse
            {
                Responses =
                [
                    new() { PartitionResponses = [new(), new() { ErrorCode = ErrorCode.NotLeaderOrFollower }] },
                    new() { PartitionResponses = [new() { ErrorCode = ErrorCode.NotLeaderOrFollower }] },
                ],
            });
        _measures.Count(9, null);

        Assert.Equal(2, _measures.ByVersion[9]);
        Assert.Equal(2, _measures.Errors[ErrorCode.None]);
        Assert.Equal(2, _measures.Errors[ErrorCode.NotLeaderOrFollower]);
    }

    private double[] Read(long span) => RecentDurations.Percentiles([_measures[RequestStage.Total]], span, Shares);
}
