namespace KafkaCompatBroker.Compatibility.Tests.OwnTools;

[CollectionDefinition(nameof(ToolCluster))]
public sealed class ToolClusterCollection : ICollectionFixture<ToolCluster>;
