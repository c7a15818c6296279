namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>
/// A unit of work in a shard's mailbox. A command is both its own work item and its own reply, so most requests need only that object.
/// </summary>
internal interface IShardWork
{
    void Run();
}

/// <summary>Work that is not a command.</summary>
internal sealed class ShardAction(Action act) : IShardWork
{
    public void Run() => act();
}
