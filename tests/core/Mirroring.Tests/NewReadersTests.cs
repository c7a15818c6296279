using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Restores;

namespace KafkaCompatBroker.Mirroring.Tests;

public sealed class NewReadersTests
{
    /// <summary>An ACL is a principal after + or -. Group:staff lists User:bob, and User:admin is an administrator.</summary>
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
    public void A_reader_is_new_if_only_the_copy_admits_it(string original, string copy, bool isOpen, string expected) => Assert.Equal(
        expected, string.Join(", ", NewReaders.Find(Parse(original), [], Parse(copy), isOpen, static _ => ["User:bob"], ["User:admin"])));

    private static Acl[] Parse(string acls) =>
    [
        .. from text in acls.Split(' ', StringSplitOptions.RemoveEmptyEntries)
           let permission = text[0] == '+' ? AclPermission.Allow : AclPermission.Deny
           select new Acl(AclResourceType.Topic, "*", AclPatternType.Literal, text[1..], "*", AclOperation.Read, permission),
    ];
}
