using System.Net;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Metadata.Tests.Security;

/// <summary>Removing an allowing ACL never grants.</summary>
public sealed class RevocationTests
{
    private static readonly string[] Names = ["a", "a-", "a-b", "a-v", "a-value", "a-b-value", "b"];
    private static readonly string[] Patterns = ["*", "_schemas", "_schemas/", .. Names, .. Names.Select(name => $"_schemas/{name}")];
    private static readonly AclOperation[] Operations = [AclOperation.Read, AclOperation.Write, AclOperation.Describe];
    private static readonly Principal[] Clients = [new("User", "ann"), new("User", "bob") { Groups = new(["team"]) }];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_client_gains_a_topic_a_group_or_a_subject(bool isOpen)
    {
        for (int seed = 0; seed < 1_500; seed++)
        {
            Random random = new(seed);
            Acl[] before = [.. random.GetItems(Patterns, random.Next(1, 9)).Select(name => Draw(random, name)).Distinct()];
            Acl[] removed = Array.FindAll(before, acl => acl.Permission == AclPermission.Allow && random.Next(2) == 0);
            AclEdit edit = new(before, [], removed, new(() => isOpen), new(() => null));
            Acl[] after = [.. before.Except(removed), .. edit.Placeholders];

            Assert.Empty(
                from gained in Permissions(after, isOpen).Except(Permissions(before, isOpen))
                select $"seed {seed}: {gained} without {string.Join<Acl>("; ", removed)} of {string.Join<Acl>("; ", before)}");
        }
    }

    private static Acl Draw(Random random, string name) => new(
        random.Next(5) == 0 ? AclResourceType.Group : AclResourceType.Topic, name,
        name != "*" && random.Next(3) > 0 ? AclPatternType.Prefixed : AclPatternType.Literal,
        random.GetItems(["User:ann", "User:ann", "User:ann", "User:*", "Group:team"], 1)[0],
        random.GetItems(["*", "*", "127.0.0.0/8", "192.0.2.1"], 1)[0], random.GetItems([.. Operations, AclOperation.All], 1)[0],
        random.Next(6) == 0 ? AclPermission.Deny : AclPermission.Allow);

    private static IEnumerable<(string, AclOperation, string, string)> Permissions(Acl[] acls, bool isOpen)
    {
        MetadataImage image = TestAcls.ImageOf(acls);
        AclAuthorizer authorizer = new(new HashSet<string>(), isOpen);
        ClientAddress host = ClientAddress.Of(IPAddress.Loopback);
        foreach (Principal client in Clients)
        {
            SubjectRights subjects = new(authorizer, image, "_schemas", client, host);
            Identity identity = authorizer.IdentityOf(image, client);
            foreach ((AclOperation operation, string name) in Operations.SelectMany(_ => Names, static (one, name) => (one, name)))
            {
                if (subjects.Allows(operation, name)) yield return (client.Text, operation, "subject", name);
                if (Allows(AclResourceType.Topic)) yield return (client.Text, operation, "topic", name);
                if (Allows(AclResourceType.Group)) yield return (client.Text, operation, "group", name);

                bool Allows(AclResourceType type) => authorizer.Decide(image.AclIndex, identity, host, operation, type, name).IsAllowed;
            }
        }
    }
}
