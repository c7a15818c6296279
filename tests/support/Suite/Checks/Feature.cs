namespace KafkaCompatBroker.Suite.Checks;

/// <summary>The rows of the table by feature.</summary>
internal static class Feature
{
    public const string Producing = "Producing";
    public const string Compression = "Compression";
    public const string Idempotence = "Idempotent producers";
    public const string Consuming = "Fetching and offsets";
    public const string Retention = "Retention and compaction";
    public const string Topics = "Topics";
    public const string Configs = "Configs";
    public const string ClassicGroups = "Classic groups";
    public const string ConsumerGroups = "Consumer groups (KIP-848)";
    public const string Commits = "Committed offsets";
    public const string Transactions = "Transactions";
    public const string ShareGroups = "Share groups";
    public const string Streams = "Kafka Streams";
    public const string Connect = "Kafka Connect";
    public const string Authentication = "TLS and SASL";
    public const string Acls = "ACLs";
    public const string Tokens = "Delegation tokens";
    public const string Quotas = "Quotas";
    public const string Telemetry = "Client telemetry";
    public const string Cluster = "Cluster and metadata";
    public const string Replicas = "Replicas and log directories";
    public const string Controller = "Controller and quorum";
}
