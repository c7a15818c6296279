using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Metadata.Tests.Security;

/// <summary>The guards themselves. AccessGuardTests shows that every front end has them. The requester is ann, of the group ops.</summary>
public sealed class AclEditTests
{
    private const string Placeholder = "Describe Nobody:placeholder";
    private const string Administers = "kafka-cluster Alter";

    private static readonly Requester Ann = new(Identity.Of(["User:ann", "Group:ops"]), IsSuperUser: false);

    [Theory]
    [InlineData(true, "a", "", "a", $"a {Placeholder}")]
    [InlineData(true, "a, a Write, b", "", "a, a Write", $"a {Placeholder}")]
    [InlineData(true, "a*, a", "", "a*", $"a* {Placeholder}")]
    [InlineData(false, "a", "", "a", "")]
    [InlineData(true, "a, a User:bob", "", "a", "")]
    [InlineData(true, "ab, a*", "", "ab", "")]
    [InlineData(true, "a", "a User:bob", "a", "")]
    [InlineData(true, "b", "", "a", "")]
    [InlineData(true, "a+b", "", "a+b", "")]
    public void A_placeholder_is_added_only_where_a_removal_would_open_a_resource(
        bool isOpen, string before, string added, string removed, string placeholders) =>
        Assert.Equal(TestAcls.Parse(placeholders), Edit(isOpen, before, added, removed, Ann).Placeholders);

    [Fact]
    public void Only_what_the_cluster_lacks_is_added_and_the_brokers_are_not_asked_without_need()
    {
        AclEdit edit = new(TestAcls.Parse("a"), TestAcls.Parse("a, b"), [], new(() => throw new InvalidOperationException()), new(Ann));

        Assert.Equal(TestAcls.Parse("b"), edit.Added);
        Assert.Null(edit.FindRefusal());
    }

    [Theory]
    [InlineData(false, "", "a, a+b", "", "'a+b' would match no topic")]
    [InlineData(true, "a+b", "", "a+b", null)]
    [InlineData(true, $"a* {Placeholder}", "", $"a* {Placeholder}", "would open Topic a* to everybody. If that is meant")]
    [InlineData(true, $"a {Placeholder}, a", "", $"a {Placeholder}", null)]
    [InlineData(false, $"a {Placeholder}", "", $"a {Placeholder}", null)]
    [InlineData(true, "a", "* All", "", "would lock out all clients that have no ACL")]
    [InlineData(true, "* User:bob", "* All", "", null)]
    [InlineData(false, "", "* All", "", null)]
    [InlineData(true, "", "* Read", "", null)]
    [InlineData(true, "", "a All", "", null)]
    [InlineData(false, "", "a Deny Users:bob", "", "Write User:bob")]
    [InlineData(false, "", "a Groups:ops", "", "Write Group:ops")]
    [InlineData(false, "a Deny Users:eve", "a Deny Users:bob", "", "Write User:bob")]
    [InlineData(false, "", "a Deny Usr:bob", "", "no ACL allows anything to the type Usr")]
    [InlineData(false, "a Users:eve", "a Deny Users:bob", "", null)]
    [InlineData(false, "a Deny Service:web", "a Deny Service:shop", "", null)]
    [InlineData(false, "", "a Service:web, a Deny Service:shop", "", null)]
    [InlineData(false, "a Deny Users:bob, a Deny User:sho*", "", "a Deny Users:bob, a Deny User:sho*", null)]
    public void Refuses_a_mistake_the_last_placeholder_and_closing_everything(
        bool isOpen, string before, string added, string removed, string? refusal)
    {
        string? found = Edit(isOpen, before, added, removed, Ann).FindRefusal();

        if (refusal is null) Assert.Null(found);
        else Assert.Contains(refusal, found);
    }

    [Theory]
    [InlineData(true, "", "a", "", AclRisk.LocksOutOthers)]
    [InlineData(true, "a Group", "a", "", AclRisk.LocksOutOthers)]
    [InlineData(true, "a* User:bob", "ab", "", AclRisk.None)]
    [InlineData(false, "", "a", "", AclRisk.None)]
    [InlineData(true, "a", "", "a", AclRisk.None)]
    [InlineData(false, Administers, "", Administers, AclRisk.LocksOutRequester)]
    [InlineData(true, Administers, "", Administers, AclRisk.LocksOutRequester)]
    [InlineData(false, "kafka-cluster All Group:ops", "", "kafka-cluster All Group:ops", AclRisk.LocksOutRequester)]
    [InlineData(false, Administers, $"{Administers} Deny User:*", "", AclRisk.LocksOutRequester)]
    [InlineData(false, Administers, $"{Administers} Deny @10.0.0.1", "", AclRisk.LocksOutRequester)]
    [InlineData(false, $"{Administers} @10.0.0.1", "", $"{Administers} @10.0.0.1", AclRisk.LocksOutRequester)]
    [InlineData(false, $"{Administers}, {Administers} Group:ops", "", Administers, AclRisk.None)]
    [InlineData(false, $"{Administers}, {Administers} User:bob", "", $"{Administers} User:bob", AclRisk.None)]
    [InlineData(false, "", $"{Administers} Deny", "", AclRisk.None)]
    [InlineData(false, Administers, "kafka-cluster Describe Deny User:*", "", AclRisk.LocksOutRequester)]
    [InlineData(false, Administers, "kafka-cluster Describe Deny Group:ops", "", AclRisk.LocksOutRequester)]
    [InlineData(false, Administers, "kafka-cluster Describe Deny User:bob", "", AclRisk.None)]
    [InlineData(false, Administers, "a Describe Deny User:*", "", AclRisk.None)]
    public void Asks_before_somebody_is_locked_out(bool isOpen, string before, string added, string removed, AclRisk risk)
    {
        AclEdit edit = Edit(isOpen, before, added, removed, Ann);

        Assert.Equal(risk, edit.FindRisk(TestAcls.Parse(added + removed).Single()));
        Assert.Equal(risk == AclRisk.None, edit.FindWarning() is null);
    }

    [Fact]
    public void Only_the_acl_that_locks_the_requester_out_has_that_risk()
    {
        const string All = $"{Administers}, {Administers} User:bob, kafka-cluster Describe, a Alter";
        AclEdit edit = Edit(isOpen: false, All, "", All, Ann);

        Assert.Equal([AclRisk.LocksOutRequester, AclRisk.None, AclRisk.None, AclRisk.None], TestAcls.Parse(All).Select(edit.FindRisk));
    }

    [Fact]
    public void A_super_user_cannot_lock_itself_out_and_an_unknown_requester_may_be_any_administrator()
    {
        const string OfBob = $"{Administers} User:bob";

        Assert.Null(Edit(isOpen: false, Administers, "", Administers, Ann with { IsSuperUser = true }).FindWarning());
        Assert.NotNull(Edit(isOpen: false, OfBob, "", OfBob, requester: null).FindWarning());
        Assert.Null(Edit(isOpen: false, "", OfBob, "", requester: null).FindWarning());
    }

    [Fact]
    public void One_warning_names_each_closed_resource_once_and_the_own_loss() => Assert.Matches(
        @"first ACL of Topic a, Group b\* may lock out .*\. This may take away your own permission",
        Edit(isOpen: true, Administers, "a, a Write, b* Group", Administers, Ann).FindWarning());

    private static AclEdit Edit(bool isOpen, string before, string added, string removed, Requester? requester) =>
        new(TestAcls.Parse(before), TestAcls.Parse(added), TestAcls.Parse(removed), new(() => isOpen), new(() => requester));
}
