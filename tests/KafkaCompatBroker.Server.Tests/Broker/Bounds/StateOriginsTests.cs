using KafkaCompatBroker.Broker.Partitions.Bounds;
using KafkaCompatBroker.Coordinators;

namespace KafkaCompatBroker.Broker.Tests.Bounds;

public sealed class StateOriginsTests
{
    private readonly StateOrigins _origins = new(isByTopic: false);
    private readonly List<StateHolder> _holders = [];

    [Theory]
    [InlineData("report-{0}", "report-")]
    [InlineData("job-{0:D32}", "job-")]
    [InlineData("orders-v2-sink-{1}-{0}", "orders-v2-sink-")]
    [InlineData("g{0}", "g")]
    [InlineData("line\nbreak-{0}", "line?break-")]
    public void The_commonest_prefix_is_named_with_its_creator_and_not_a_later_or_an_earlier_client(string pattern, string prefix)
    {
        Create("gone", 5_000, static at => $"deleted-{at}");
        _holders.Clear();
        Create("culprit", 3_000, at => string.Format(null, pattern, at, at % 4));
        Create("billing", 1_000, static at => $"billing-{at}");

        Assert.Matches(
            $"^; ids that begin with '{prefix.Replace("?", "[?]", StringComparison.Ordinal)}' hold 7. % .* 'culprit' at host$",
            _origins.Describe(CoordinatorBound.Sample(_holders, stepBytes: 290)));
    }

    [Fact]
    public void Random_ids_have_no_prefix_and_a_client_that_has_created_few_is_not_blamed()
    {
        Random random = new(1);
        for (int at = 0; at < 2_000; at++) _holders.Add(new($"{random.NextInt64():x16}"[1..], 100));
        Create("billing", 3, static at => $"billing-{at}");
        Assert.Equal("", _origins.Describe([.. _holders]));

        Create("culprit", 400, _ => $"{random.NextInt64():x16}"[1..]);
        Assert.Equal("; their busiest creator is client 'culprit' at host", _origins.Describe([.. _holders]));
    }

    [Fact]
    public void Numbered_clients_count_together_and_a_bystander_with_the_same_prefix_is_not_blamed()
    {
        for (int at = 0; at < 1_000; at++) _holders.Add(new($"shop-{at}", 100));
        Create("checkout", 1, static _ => "shop-checkout");
        Assert.DoesNotContain("client", _origins.Describe([.. _holders]), StringComparison.Ordinal);

        for (int at = 0; at < 500; at++) Create($"producer-{at}", 1, _ => $"shop-{at}-new");
        Assert.EndsWith("client 'producer-*' at host", _origins.Describe([.. _holders]), StringComparison.Ordinal);
    }

    [Fact]
    public void One_large_group_outweighs_many_small_ones()
    {
        Create("small", 500, static at => $"small-{at}");
        _holders.Add(new("leaky7", 450_000));
        Assert.Equal("; ids that begin with 'leaky7' hold 90 % of that", _origins.Describe(CoordinatorBound.Sample(_holders, 250)));
    }

    private void Create(string client, int count, Func<int, string> name)
    {
        for (int at = 0; at < count; at++)
        {
            _holders.Add(new(name(at), 100));
            _origins.NoteCreation(_holders[^1].Id, client, "/host");
        }
    }
}
