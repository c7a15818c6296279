using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metadata.Tests.Security;

public sealed class UserRulesTests
{
    [Theory]
    [InlineData("node", true)]
    [InlineData("ANONYMOUS", true)]
    [InlineData("*", true)]
    [InlineData("anonymous", false)]
    public void A_name_whose_acls_concern_others_is_reserved(string user, bool isReserved) =>
        Assert.Equal(isReserved ? true : null, UserRules.CheckUnreserved(user)?.Contains($"User:{user} is reserved"));

    [Theory]
    [InlineData("Ann.B_c-1@example.com", true)]
    [InlineData("", false)]
    [InlineData(".ann", false)]
    [InlineData("a/b", false)]
    [InlineData("a;b", false)]
    [InlineData("zoë", false)]
    public void A_new_name_is_safe_in_a_file_name_and_in_a_list(string user, bool isSafe) =>
        Assert.Equal(isSafe ? null : true, UserRules.CheckNewName(user)?.Contains("use letters, digits"));

    [Fact]
    public void The_passwords_of_the_caller_and_of_the_nodes_are_protected()
    {
        Assert.Contains("You are ann", UserRules.CheckOther("ann", "User:ann"));
        Assert.Null(UserRules.CheckOther("ann", "User:bob"));
        Assert.Null(UserRules.CheckNoNode("ann", ["peer"], confirmation: null));
        Assert.Matches(@"as peer, .* another user\.$", UserRules.CheckNoNode("peer", ["peer"], confirmation: null));
        Assert.EndsWith("another user, or confirm.", UserRules.CheckNoNode("peer", ["peer"], "confirm"));
    }

    [Fact]
    public void A_refusal_says_where_the_name_is_listed_and_what_to_do()
    {
        Assert.Matches(@"ann is a super user.* out of super\.users", UserRules.OfSuperUser("ann"));
        Assert.Matches("ann is in a, b, .* meant, confirm", UserRules.OfListedName("ann", ["a", "b"], "confirm"));
    }

    [Fact]
    public void A_removed_user_loses_its_grants_and_keeps_its_denials() =>
        Assert.Equal(TestAcls.Parse("a"), UserRules.GrantsOf("ann", TestAcls.Parse("a, b Deny, c User:anna, d User:*, e Group:ann")));

    [Theory]
    [InlineData("User:ann", "User:bob", true)]
    [InlineData("User:bob", "User:ann", true)]
    [InlineData("User:bob", "User:bob", false)]
    public void The_owner_and_the_requester_have_a_token(string owner, string requester, bool has) =>
        Assert.Equal(has, UserRules.HasToken("ann", new DelegationTokenRecord { Owner = owner, Requester = requester }));

    [Theory]
    [InlineData("acl.group.ops", "User:bob;User:ann", true)]
    [InlineData("acl.group.ops", "User:anna", false)]
    [InlineData("acl.group.ops", null, false)]
    [InlineData("super.users", "User:ann", false)]
    public void A_user_is_found_in_the_lists_of_groups(string property, string? value, bool isIn) =>
        Assert.Equal(isIn, UserRules.IsIn("ann", property, value));

    [Theory]
    [InlineData("User:bob;User:ann;User:anna", "User:bob;User:anna")]
    [InlineData("User:ann", "")]
    public void Only_the_user_leaves_a_list(string before, string after) => Assert.Equal(after, UserRules.Without("ann", before));
}
