namespace KafkaCompatBroker.Metadata.Security;

/// <summary>What an ACL allows beside the operation that it names.</summary>
public static class ImpliedOperations
{
    public static bool Implies(AclOperation allowed, AclOperation other) => other switch
    {
        AclOperation.Describe => allowed is AclOperation.Read or AclOperation.Write or AclOperation.Delete or AclOperation.Alter,
        AclOperation.DescribeConfigs => allowed is AclOperation.AlterConfigs,
        _ => false,
    };
}
