using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Tools.Tests.Mirrors;

public sealed class MirroredRightsTests : MirroredClusters
{
    [Fact]
    [Trait("Group", "Slow")]
    public async Task Verify_reports_an_acl_that_is_not_copied_and_promote_refuses_a_topic_that_is_open_only_here()
    {
        await Old.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation All --topic orders");
        await MirrorUntilAsync("mirror describe", " ago");

        await Old.RunAsync("acls --add --allow-principal User:ann --operation Read --group shop");
        string source = Source("acls.principals=User:ann");

        await New.FailsAsync($"mirror verify {source}", "has not added these ACLs");
        await New.FailsAsync($"mirror promote {source}", "none here, where everybody may use them");
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_topic_without_acls_is_promoted_where_that_closes_it()
    {
        await New.DisposeAsync();
        New = await CopiedCluster.StartAsync(
            CopiedCluster.Authorizer[0], "allow.everyone.if.no.acl.found=false", "super.users=User:ANONYMOUS");
        await Old.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation All --topic orders");
        await New.RunAsync("acls --add --allow-principal User:ann --operation Read --topic orders");
        await MirrorUntilAsync("mirror describe", " ago");

        Assert.Contains("and none here: orders", (await New.RunAsync($"mirror promote {Source("acls.principals=User:ann")}")).Errors);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_topic_stays_closed_when_the_mirror_removes_its_last_acl()
    {
        await Old.RunAsync("acls --add --allow-principal User:bob --operation Read --topic pay");
        await New.RunAsync("acls --add --allow-principal User:ann --operation Read --topic pay --resource-pattern-type prefixed");
        await MirrorUntilAsync("mirror describe", " ago");

        await New.RunAsync($"mirror promote {Source("acls.principals=User:ann")}");

        Assert.Equal(
            ["Nobody:placeholder"], Regex.Matches((await New.RunAsync("acls --list")).Output, @"\w+:\w+").Select(match => match.Value));
    }

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_topic_that_loses_its_last_acl_is_open_only_if_it_is_open_at_the_source(bool isSourceOpen)
    {
        if (!isSourceOpen) await CloseSourceAsync();
        await New.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation All --topic orders");
        await New.RunAsync("acls --add --allow-principal User:ann --operation Read --topic pay --resource-pattern-type prefixed");
        await MirrorUntilAsync("mirror describe", " ago");

        await New.RunAsync($"mirror promote {Source("acls.principals=User:ann")}");

        Assert.Equal(
            !isSourceOpen, (await New.RunAsync("acls --list")).Output.Contains("Nobody:placeholder", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_copy_of_a_deleted_topic_keeps_its_rights(bool isCreatedAgain)
    {
        const string Denial = "--deny-principal User:ann --operation Read --topic salaries";
        string source = Source("acls.principals=User:(ann|bob|ANONYMOUS)");
        await Old.Node.CreateTopicAsync("salaries");
        await Old.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation All --topic salaries");
        await Old.RunAsync($"acls --add {Denial}");
        await using (ToolRun first = new(New.Line($"mirror run {source}"))) await New.UntilShownAsync("acls --list", "ANONYMOUS");

        await Old.RunAsync("topics --delete --topic salaries");
        if (isCreatedAgain) await Old.Node.CreateTopicAsync("salaries");
        await Old.RunAsync($"acls --remove --force {Denial}");
        await Old.RunAsync("acls --add --allow-principal User:bob --operation Read --topic salaries --group later");
        await using ToolRun second = new(New.Line($"mirror run {source}"));
        await New.UntilShownAsync("acls --list", "later");

        string rights = (await New.RunAsync("acls --list --topic salaries")).Output;
        Assert.DoesNotContain("User:bob", rights);
        Assert.Contains("User:ann", rights);
    }

    [Fact]
    public async Task The_copy_of_a_topic_that_the_source_hides_loses_grants_and_gains_none()
    {
        const string Grants = "--allow-principal User:ANONYMOUS --allow-principal User:ann --operation All --topic orders";
        string source = Source("acls.principals=User:(ann|bob)");
        await Old.RunAsync($"acls --add {Grants}");
        await New.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation All --topic orders");
        await using (ToolRun first = new(New.Line($"mirror run {source}"))) await New.UntilShownAsync("acls --list", "User:ann");

        await Old.RunAsync("acls --add --allow-principal User:bob --operation Read --topic orders");
        await Old.RunAsync($"acls --remove --force {Grants}");
        await using ToolRun second = new(New.Line($"mirror run {source}"));

        await UntilAsync(async () => !(await New.RunAsync("acls --list")).Output.Contains("User:ann", StringComparison.Ordinal));
        Assert.DoesNotContain("User:bob", (await New.RunAsync("acls --list")).Output);
    }

    [Fact]
    public async Task Topics_that_an_open_source_does_not_have_stay_closed_when_it_removes_their_prefix()
    {
        const string Prefix = "--allow-principal User:ANONYMOUS --operation All --topic order --resource-pattern-type prefixed";
        string source = Source("acls.principals=User:ANONYMOUS");
        await Old.Node.CreateTopicAsync("orders-old");
        await New.Node.CreateTopicAsync("orders-local");
        await Old.RunAsync($"acls --add {Prefix}");
        await using (ToolRun first = new(New.Line($"mirror run {source}"))) await New.UntilShownAsync("acls --list", "PREFIXED");

        await Old.RunAsync("topics --delete --topic orders-old");
        await Old.RunAsync($"acls --remove --force {Prefix}");
        await using ToolRun second = new(New.Line($"mirror run {source}"));

        await New.UntilShownAsync("acls --list --topic orders-old", "Nobody:placeholder");
        Assert.Contains("Nobody:placeholder", (await New.RunAsync("acls --list --topic orders-local")).Output);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_topic_without_acls_is_not_promoted_if_that_opens_it_only_here()
    {
        await CloseSourceAsync();
        await MirrorUntilAsync("mirror describe", " ago");

        await New.FailsAsync($"mirror promote {Source("acls.principals=User:ann")}", "opens them to everybody here: orders");
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_topic_that_was_created_here_keeps_its_rights()
    {
        await New.Node.CreateTopicAsync("local");
        await New.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation All --topic loc --resource-pattern-type prefixed");
        await New.RunAsync("acls --add --allow-principal User:ann --operation Read --topic local --topic planned");
        await New.RunAsync("acls --add --deny-principal User:bob --operation Read --topic local --topic planned");
        await New.RunAsync("acls --add --deny-principal User:bob --operation Read --topic secret- --resource-pattern-type prefixed");
        string before = (await New.RunAsync("acls --list")).Output;
        await Old.RunAsync("acls --add --deny-principal User:ann --operation Read --topic local");
        await Old.RunAsync("acls --add --allow-principal User:eve --operation Read --topic local --topic __amazon_msk_canary");
        await MirrorUntilAsync("mirror describe", " ago");

        await New.RunAsync($"mirror promote {Source("acls.principals=.*")}");

        Assert.Equal(before, (await New.RunAsync("acls --list")).Output);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Promote_refuses_a_reader_who_is_in_a_group_only_here()
    {
        const string List = "configs --alter --entity-type brokers --entity-default --add-config acl.group.shop=";
        await Old.RunAsync("acls --add --allow-principal User:ANONYMOUS --allow-principal Group:shop --operation All --topic orders");
        await Old.RunAsync($"{List}User:ann;User:bob");
        await New.RunAsync($"{List}User:ann;User:eve");
        await MirrorUntilAsync("mirror describe", " ago");

        await New.FailsAsync($"mirror promote {Source("acls.principals=.*")}", "User:eve is listed in Group:shop only here");
        await New.RunAsync($"{List}User:ann");
        await New.RunAsync($"mirror promote {Source("acls.principals=.*")}");
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Rights_on_subjects_follow_the_source_but_for_those_of_local_and_promoted_topics()
    {
        const string Grant = "acls --add --allow-principal User:ann --operation Read";
        await Old.Node.CreateTopicAsync("_schemas");
        await Old.Node.CreateTopicAsync("moved");
        await Old.Node.CreateTopicAsync("gone");
        await New.Node.CreateTopicAsync("local");
        await MirrorUntilAsync("mirror describe", " ago");
        await New.RunAsync("mirror stop --topics moved");
        await Old.RunAsync("topics --delete --topic gone");
        await New.RunAsync($"{Grant} --topic _schemas/gone-value --topic _schemas/orders-value --topic _schemas/shop.Order");
        await New.RunAsync($"{Grant} --topic _schemas/local-key --topic _schemas/moved-value");
        await Old.RunAsync($"{Grant} --topic _schemas/orders-key --topic _schemas/local-value");

        await New.RunAsync($"mirror promote {Source("acls.principals=User:ann")}");

        string rights = (await New.RunAsync("acls --list")).Output;
        Assert.Equal(
            ["local-key", "moved-value", "orders-key"], Regex.Matches(rights, "(?<=_schemas/)[^,]+").Select(match => match.Value).Order());
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task The_user_of_a_local_topic_keeps_its_groups_and_verify_lists_them_all()
    {
        string[] groups = [.. Enumerable.Range(0, 7).Select(number => $"report-{number}")];
        await New.Node.CreateTopicAsync("local");
        await New.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation All --topic local");
        await New.RunAsync($"acls --add --allow-principal User:ann --topic local --group {string.Join(" --group ", groups)}");
        await New.RunAsync("acls --add --allow-principal User:bob --operation Read --group revoked");
        string source = Source("acls.principals=User:(ann|bob)");
        await using (ToolRun mirror = new(New.Line($"mirror run {source}"))) await New.UntilShownAsync("mirror describe", " ago");

        string warnings = (await New.RunAsync($"mirror verify {source}")).Errors;

        Assert.All(groups, group => Assert.Matches($"stay here .* of a local topic's user: .*{group}", warnings));
        Assert.DoesNotContain("User:bob", (await New.RunAsync("acls --list")).Output);
    }

    private async Task CloseSourceAsync()
    {
        await Old.DisposeAsync();
        Old = await CopiedCluster.StartAsync(
            CopiedCluster.Authorizer[0], "allow.everyone.if.no.acl.found=false", "super.users=User:ANONYMOUS");
        await Old.Node.CreateTopicAsync("orders");
    }
}
