namespace KafkaCompatBroker.Storage.Metadata;

/// <summary>The empty files beside the metadata log by which an operator tells a node what it cannot know.</summary>
public static class OperatorFiles
{
    public const string AcceptLoss = "metadata-accept-loss";
    public const string Restored = "metadata-restored";

    /// <summary>The first election needs all voters. It is inside the log's directory, so that no later format inherits it.</summary>
    public const string AwaitAllVoters = "await-all-voters";
}
