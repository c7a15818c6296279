namespace KafkaCompatBroker.Tools.Tests;

[CollectionDefinition(nameof(ToolCluster))]
public sealed class ToolClusterCollection : ICollectionFixture<ToolCluster>;
