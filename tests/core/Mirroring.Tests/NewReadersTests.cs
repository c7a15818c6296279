using System.Text.RegularExpressions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Restores;

namespace KafkaCompatBroker.Mirroring.Tests;

public sealed class NewReadersTests
{
    /// <summary>An ACL is +PRINCIPAL or -PRINCIPAL, perhaps with @HOST. Group:staff lists User:bob. User:admin administers.</summary>
    [Theory]
    [InlineData("+User:* -User:ann", "+User:*", false, "User:ann")]
    [InlineData("+User:* -User:ann", "+User:* -User:ann", false, "")]
    [InlineData("+User:ann", "", false, "")]
    [InlineData("+User:ann", "", true, "User:*")]
    [InlineData("", "+User:ann", true, "")]
    [InlineData("", "+User:ann", false, "User:ann")]
    [InlineData("+User:ann", "+User:admin", false, "")]
    [InlineData("+Group:staff", "+User:bob", false, "")]
    [InlineData("+User:bob", "+Group:staff", false, "Group:staff")]
    [InlineData("+Group:staff -User:bob", "+Group:staff", false, "User:bob")]
    [InlineData("+Group:staff -User:ann", "+Group:staff", false, "User:ann as a member of Group:staff")]
    [InlineData("+User:ann@10.0.0.0/8", "+User:ann@10.1.2.3", false, "")]
    [InlineData("+User:ann -User:ann@10.0.0.0/8", "+User:ann@10.1.2.3", false, "User:ann")]
    [InlineData("+User:ann@10.0.0.0/9", "+User:ann@10.0.0.0/8", false, "User:ann")]
    [InlineData("+User:ann@10.0.0.0/9 +User:ann@10.128.0.0/9", "+User:ann@10.0.0.0/8", false, "")]
    public void A_reader_is_new_if_only_the_copy_admits_it(string original, string copy, bool isOpen, string expected)
    {
        string[] gained = NewReaders.Find(
            [.. Parse("old", original), .. Parse("new", copy)], [], ("old", "new"), isOpen, static _ => ["User:bob"], ["User:admin"]);

        Assert.Equal(expected, string.Join(", ", gained));
    }

    /// <summary>The cluster does not tell whether it is open, as Kafka does not. Null stands for properties that cannot be read.</summary>
    [Theory]
    [InlineData("+User:ann", "", "", null)]
    [InlineData("+User:ann", "", "allow.everyone.if.no.acl.found=", "User:*")]
    [InlineData("+User:ann", "", null, "User:*")]
    [InlineData("+Group:staff", "+User:bob", "acl.group.staff=User:bob", null)]
    [InlineData("+Group:staff", "+User:bob", "", "User:bob")]
    public void A_restore_is_refused_unless_the_cluster_shows_that_nobody_gains(string original, string copy, string? shown, string? gained)
    {
        Acl[] ours = [.. Parse("old", original), .. Parse("new", copy)];
        Dictionary<string, string>? properties = shown?.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(static each => each.Split('=')).ToDictionary(static pair => pair[0], static pair => pair[1]);
        ICluster cluster = Stub.Of<ICluster>(
            (nameof(ICluster.Settings), Stub.Of<ISettingCalls>((nameof(ISettingCalls.ReadAcls), ours))),
            (nameof(ICluster.Mirrors),
                Stub.Of<IMirrorCalls>((nameof(IMirrorCalls.AreServed), false), (nameof(IMirrorCalls.DescribeBroker), properties))));

        Exception? refusal = Record.Exception(() => NewReaders.RequireNone(cluster, new("source", 0, []), "old", "new"));

        if (gained is null) Assert.Null(refusal);
        else Assert.Matches($"because {Regex.Escape(gained)} could read new, .*--accept-readers", refusal?.Message);
    }

    private static IEnumerable<Acl> Parse(string topic, string acls) =>
        from text in acls.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        let permission = text[0] == '+' ? AclPermission.Allow : AclPermission.Deny
        let parts = $"{text[1..]}@*".Split('@')
        select new Acl(AclResourceType.Topic, topic, AclPatternType.Literal, parts[0], parts[1], AclOperation.Read, permission);
}
