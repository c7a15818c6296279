using System.Net;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Metadata.Tests.Security;

public sealed class SubjectRightsTests
{
    private static readonly Principal Ann = new("User", "ann") { Groups = new(["team"]) };
    private static readonly ClientAddress Here = ClientAddress.Of(IPAddress.Loopback);

    [Fact]
    public void The_acls_of_the_topic_and_of_the_subject_count_like_those_of_one_resource()
    {
        string?[] kinds = [null, "User:bob", "User:ann", "Deny"];
        Assert.Empty(
            from isOpen in (bool[])[false, true]
            from ofTopic in kinds
            from ofSubject in kinds
            let both = new[] { ofTopic, ofSubject }
            let acls = $"{(ofTopic is null ? "" : $"_schemas {ofTopic}")},{(ofSubject is null ? "" : $"_schemas/s {ofSubject}")}"
            let expected = !both.Contains("Deny") && (both.Contains("User:ann") || (isOpen && both is [null, null]))
            where RightsOf(acls, isOpen).Allows(AclOperation.Read, "s") != expected
            select (acls, isOpen));
    }

    [Fact]
    public void Without_an_authorizer_everything_is_allowed() => Assert.True(
        new SubjectRights(null, TestAcls.ImageOf(TestAcls.Parse("_schemas Deny")), "_schemas", Ann, Here).Allows(AclOperation.Read, "s"));

    [Theory]
    [InlineData("billing-* _schemas/billing-*", "billing-value", false)]
    [InlineData("billing-* _schemas/billing-*", "billing-key", false)]
    [InlineData("billing-v* _schemas/billing-v*", "billing-value", false)]
    [InlineData("billing-* _schemas/billing-*", "billing-totals-value", true)]
    [InlineData("billing-* _schemas/billing-*", "billing-com.example.Bill", true)]
    [InlineData("billing* _schemas/billing*", "billing-value", true)]
    [InlineData("_schemas/billing-*", "billing-value", false)]
    [InlineData("billing-* _schemas/billing-* billing", "billing-value", false)]
    [InlineData("billing-* _schemas/billing-* _schemas/billing-value", "billing-value", true)]
    [InlineData("billing-* _schemas/billing-* _schemas/billing-v*", "billing-value", false)]
    [InlineData("billing-* _schemas/billing-* _schemas/b*", "billing-value", true)]
    [InlineData("billing-* _schemas/billing-* _schemas", "billing-value", true)]
    public void A_prefix_of_subjects_reaches_only_those_of_the_topics_that_begin_with_it(string granted, string subject, bool isAllowed)
    {
        foreach (string principal in (string[])["User:ann", "User:*", "Group:team"])
        {
            string acls = string.Join(',', granted.Split(' ').Select(name => $"{name} {principal}"));
            Assert.Equal(isAllowed, RightsOf(acls).Allows(AclOperation.Read, subject));
        }
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("_schemas", true)]
    [InlineData("_schemas/s", true)]
    [InlineData("_schemas/s Group:team, orders, _schemas/t User:bob", true)]
    [InlineData("_schemas/billing-value*", true)]
    [InlineData("_schemas/s*, _schemas/s Deny", true)]
    [InlineData("_schemas/s, _schemas/s Deny", false)]
    [InlineData("_schemas/s, _schemas Deny", false)]
    [InlineData("_schemas/s User:bob", false)]
    [InlineData("_schemas/s Write", false)]
    [InlineData("_schemas/s Group", false)]
    [InlineData("orders", false)]
    public void A_client_may_list_subjects_if_it_can_read_one(string acls, bool isAllowed) =>
        Assert.Equal(isAllowed, RightsOf(acls).AllowsAny(AclOperation.Read));

    [Fact]
    public void A_refusal_names_the_user_and_both_resources_and_the_whole_registry_has_no_subject() => Assert.Matches(
        "Alter on topic _schemas .* _schemas/, .*User:ann", RightsOf("").Explain(AclOperation.Alter, SubjectRights.Registry));

    private static SubjectRights RightsOf(string acls, bool isOpen = false) =>
        new(new(new HashSet<string>(), isOpen), TestAcls.ImageOf(TestAcls.Parse(acls)), "_schemas", Ann, Here);
}
