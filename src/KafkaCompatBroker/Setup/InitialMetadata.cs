using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.LocalClients;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Setup;

/// <summary>Stores the users and ACLs of the options in the metadata log of a cluster that has just started.</summary>
internal sealed class InitialMetadata(LocalClient client, KafkaBrokerOptions options)
{
    private const int ScramIterations = 4096;

    /// <summary>Completes when every node has applied them, and the topics that were created before.</summary>
    public async Task StoreAsync(CancellationToken token)
    {
        // A request may name a user only once.
        foreach (ScramHash hash in options.Users.Count > 0 ? [ScramHash.Sha256, ScramHash.Sha512] : Array.Empty<ScramHash>())
        {
            await Polling.RetryAsync("creating the users", () => StoreUsersAsync(hash), token).WithoutHostPool();
        }

        if (options.Acls.Count > 0) await Polling.RetryAsync("creating the ACLs", StoreAclsAsync, token).WithoutHostPool();
        await client.WaitForMetadataAsync(token).WithoutHostPool();
    }

    private static IEnumerable<Acl> Describe(KafkaAcl acl)
    {
        (AclResourceType Type, string? Name)[] resources =
        [
            (AclResourceType.Topic, acl.Topic), (AclResourceType.Group, acl.Group), (AclResourceType.TransactionalId, acl.TransactionalId),
            (AclResourceType.Cluster, acl.Cluster ? AclNames.Cluster : null),
        ];
        if (resources.All(static resource => resource.Name is null))
        {
            throw new KafkaBrokerException($"The ACL of {acl.Principal} needs a Topic, a Group, a TransactionalId or Cluster.");
        }

        return
            from resource in resources
            where resource.Name is not null
            let isPrefixed = acl.Prefixed && resource.Type != AclResourceType.Cluster
            select new Acl(
                resource.Type, resource.Name!, isPrefixed ? AclPatternType.Prefixed : AclPatternType.Literal, acl.Principal,
                AclNames.Wildcard, (AclOperation)acl.Operation, acl.Deny ? AclPermission.Deny : AclPermission.Allow);
    }

    private async Task StoreUsersAsync(ScramHash hash)
    {
        var upsertions = options.Users.Select(user => ConfigRequests.Credential(user.Key, user.Value, hash, ScramIterations));
        var response = await client.SendAsync(new AlterUserScramCredentialsRequest { Upsertions = [.. upsertions] }).WithoutHostPool();
        foreach (var result in response.Results) LocalClient.Check(result.ErrorCode, $"User {result.User}", result.ErrorMessage);
    }

    private async Task StoreAclsAsync()
    {
        CreateAclsRequest request = AclRequests.Create(options.Acls.SelectMany(Describe));
        CreateAclsResponse response = await client.SendAsync(request).WithoutHostPool();
        foreach ((var acl, var result) in request.Creations.Zip(response.Results))
        {
            LocalClient.Check(result.ErrorCode, $"The ACL of {acl.Principal} on {acl.ResourceName}", result.ErrorMessage);
        }
    }
}
