using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Metadata.Tests.Security;

/// <summary>A rule that can match nothing is refused with what to write instead, and every other is accepted.</summary>
public sealed class RuleMistakesTests
{
    private static readonly Acl Usual = TestAcls.Parse("orders")[0];

    [Theory]
    [InlineData("User:ann", null)]
    [InlineData("User:*", null)]
    [InlineData("Group:ops", null)]
    [InlineData("User:CN=a, O=b", null)]
    [InlineData("Service:shop", null)]
    [InlineData("User:CN=*.example.com", null)]
    [InlineData("User:*.example.com", null)]
    [InlineData("User:sho*", "is no wildcard")]
    [InlineData("User:*.eu", "is no wildcard")]
    [InlineData("Group:*-eu", "is no wildcard")]
    [InlineData("Group:*", "write User:* for all users")]
    [InlineData("user:ann", "Write User:ann.")]
    [InlineData("GROUP :ops", "Write Group:ops.")]
    [InlineData("User: ann ", "Write User:ann.")]
    [InlineData("User:user: ann", "Write User:ann.")]
    [InlineData("Service: shop", "Write Service:shop.")]
    [InlineData("User:", "Write User:NAME.")]
    public void A_principal_has_its_exact_type_and_a_plain_name(string principal, string? advice) =>
        AssertAdvice(advice, RuleMistakes.Find(Usual with { Principal = principal }));

    [Theory]
    [InlineData("10.0.0.1", null)]
    [InlineData("10.0.0.0/8", null)]
    [InlineData("0:0:0:0:0:0:0:1", null)]
    [InlineData("::1", null)]
    [InlineData("10.1", "Write an IP address")]
    [InlineData("localhost", "Write an IP address")]
    [InlineData("10.0.0.0/33", "Write an IP address")]
    public void A_host_is_a_range_or_an_address(string host, string? advice) =>
        AssertAdvice(advice, RuleMistakes.Find(Usual with { Host = host }));

    [Theory]
    [InlineData("*", null)]
    [InlineData("orders*", null)]
    [InlineData("_schemas/a+b", null)]
    [InlineData("a+b Group", null)]
    [InlineData(".*", null)]
    [InlineData("..*", null)]
    [InlineData(".", "'.' would match no topic")]
    [InlineData("a+b*", "'a+b' would match no topic")]
    [InlineData("* Group", null)]
    [InlineData("*-eu Group", "only names that contain a *")]
    [InlineData("a*b* Group", "only names that contain a *")]
    [InlineData("_schemas/*-value", "only names that contain a *")]
    [InlineData("** Group", "use the literal *")]
    public void A_name_can_be_that_of_a_resource(string acl, string? advice) =>
        AssertAdvice(advice, RuleMistakes.Find(TestAcls.Parse(acl)[0]));

    [Theory]
    [InlineData(AclResourceType.Topic, "Read Write Create Delete Alter Describe DescribeConfigs AlterConfigs")]
    [InlineData(AclResourceType.Group, "Read Delete Describe DescribeConfigs AlterConfigs")]
    [InlineData(AclResourceType.Cluster, "Create Delete Alter Describe ClusterAction DescribeConfigs AlterConfigs IdempotentWrite")]
    [InlineData(AclResourceType.TransactionalId, "Write Describe TwoPhaseCommit")]
    [InlineData(AclResourceType.DelegationToken, "Describe")]
    [InlineData(AclResourceType.User, "CreateTokens DescribeTokens")]
    public void An_operation_is_one_that_Kafka_checks_on_the_type(AclResourceType type, string operations) => Assert.Equal(
        $"All {operations}".Split(' ').Order(),
        Enum.GetValues<AclOperation>().Where(each => RuleMistakes.Find(Usual with { ResourceType = type, Operation = each }) is null)
            .Select(static each => $"{each}").Order());

    [Fact]
    public void A_wrong_operation_is_refused_with_the_right_ones() => Assert.Matches(
        "^Read on a User .* Choose CreateTokens, DescribeTokens or All",
        RuleMistakes.Find(Usual with { ResourceType = AclResourceType.User }));

    [Theory]
    [InlineData(null, null)]
    [InlineData("ann", null)]
    [InlineData("User:ann", "the user 'User:ann' would match nobody. Write ann.")]
    [InlineData("*", "Write <default>.")]
    [InlineData("", "Write <default>.")]
    public void A_quota_names_somebody_or_the_default(string? name, string? advice) =>
        AssertAdvice(advice, RuleMistakes.FindInQuota("user", name));

    private static void AssertAdvice(string? expected, string? mistake)
    {
        if (expected is null) Assert.Null(mistake);
        else Assert.Contains(expected, mistake);
    }
}
